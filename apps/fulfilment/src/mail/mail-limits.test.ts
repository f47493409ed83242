import { expect, it } from 'vitest';
import { countLinkRequest, countMail } from './mail-limits.ts';

const LIMITS = { MAX_MAILS_PER_RECIPIENT: 20, MAX_MAILS_PER_ADDRESS: 100 };
const [RECIPIENT, BOTH] = ['anna@ex.org 20', 'anna@ex.org 20, ip 100'];
const tickets = [
  { seatId: 'a', amount: 0, reason: 'RETURNED' },
  { seatId: 'b', amount: 1, reason: 'OPERATOR' },
];

/** `counted` names the limits that were checked. A limit of the type `reached` refuses. */
function countsWith(reached?: string, address: string | null = 'ip') {
  const counted: string[] = [];
  const count = async (_id: string, limits: { type: string; id: string; maxMails: number }[]) => {
    counted.push(limits.map(({ id, maxMails }) => `${id} ${maxMails}`).join(', '));
    return limits.find(({ type }) => type === reached) ?? null;
  };
  return { counted, counts: { count, readAddress: async () => address } as never };
}
const send = (counts: never, request: object, order = {}, limits = {}) =>
  countMail(
    counts,
    { ...LIMITS, ...limits },
    { request } as never,
    { email: 'Ａn.na+1.2@Ex.org', paymentReference: 'pi', tickets, ...order } as never,
  );

it.each<[object, object, object, string[]]>([
  [{ kind: 'confirmation' }, {}, {}, []],
  [{ kind: 'confirmation' }, { tickets: tickets.slice(0, 1) }, {}, [BOTH]],
  [{ kind: 'confirmation' }, { paymentReference: 'guest' }, {}, []],
  [{ kind: 'confirmation', byOperator: true }, {}, {}, []],
  [{ kind: 'links' }, {}, {}, [RECIPIENT]],
  [{ kind: 'links' }, {}, { MAX_MAILS_PER_RECIPIENT: 0 }, []],
  [{ kind: 'refund', seatIds: ['a'] }, {}, { MAX_MAILS_PER_ADDRESS: 0 }, [RECIPIENT]],
  [{ kind: 'cancellation', seatIds: ['a'] }, {}, {}, [BOTH]],
  [{ kind: 'cancellation', seatIds: ['a', 'b'] }, {}, {}, []],
  [{ kind: 'refund-failed', seatIds: ['a'] }, {}, {}, []],
  [{ kind: 'moved' }, {}, {}, []],
])('E16: counts only the mails that a buyer causes: %j %j %j', async (request, order, limits, expected) => {
  const { counts, counted } = countsWith();
  expect([await send(counts, request, order, limits), counted]).toEqual([null, expected]);
});

it('E16: names the limit that is reached, and has none for an unknown client', async () => {
  const request = { kind: 'cancellation', seatIds: ['a'] };
  expect(await send(countsWith('recipient').counts, request)).toMatch(/20 mails.*PER_RECIPIENT/);
  expect(await send(countsWith('address').counts, request)).toMatch(/100 mails.*PER_ADDRESS/);
  expect(await send(countsWith('address', null).counts, request)).toBeNull();
});

it.each([
  ['ip', 100, false, 'links of a@x 3, links of ip 100'],
  ['ip', 0, true, 'links of a@x 3'],
  [null, 100, true, 'links of a@x 3'],
])('E20: counts a request for links from %s, with a limit of %i', async (address, max, isAllowed, expected) => {
  const { counts, counted } = countsWith('address');
  const limits = { ...LIMITS, MAX_MAILS_PER_ADDRESS: max };
  expect([await countLinkRequest(counts, limits, 'id', { email: 'A@x', address }, 0), counted]).toEqual([
    isAllowed,
    [expected],
  ]);
});
