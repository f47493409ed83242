import type { MailRequest } from '@seatlog/booking-database';
import type { MailLimit } from '@seatlog/seat-lock';
import { expect, it } from 'vitest';
import { sampleOrder, sampleTicket } from '../testing/samples.ts';
import type { Order } from './content.ts';
import { countLinkRequest, countMail, type MailLimits } from './mail-limits.ts';

const LIMITS = { MAX_MAILS_PER_RECIPIENT: 20, MAX_MAILS_PER_ADDRESS: 100 };
const [RECIPIENT, BOTH] = ['anna@ex.org 20', 'anna@ex.org 20, ip 100'];
const tickets = [
  { seatId: 'a', amount: 0, reason: 'RETURNED' },
  { seatId: 'b', amount: 1, reason: 'OPERATOR' },
].map(sampleTicket);

/** `counted` names the limits that were checked. A limit of the type `reached` refuses. */
function countsWith(reached?: string, address: string | null = 'ip') {
  const counted: string[] = [];
  const count = async (_id: string, limits: readonly MailLimit[]) => {
    counted.push(limits.map(({ id, maxMails }) => `${id} ${maxMails}`).join(', '));
    return limits.find(({ type }) => type === reached) ?? null;
  };
  return { counted, counts: { count, readAddress: async () => address } };
}
const send = (
  counts: Parameters<typeof countMail>[0],
  request: MailRequest,
  order: Partial<Order> = {},
  limits: Partial<MailLimits> = {},
) =>
  countMail(
    counts,
    { ...LIMITS, ...limits },
    { messageId: 'm', orderId: 'o', request },
    sampleOrder({ email: 'Ａn.na+1.2@Ex.org', paymentReference: 'pi', tickets, ...order }),
  );

it.each<[MailRequest, Partial<Order>, Partial<MailLimits>, string[]]>([
  [{ kind: 'confirmation' }, {}, {}, []],
  [{ kind: 'confirmation' }, { tickets: tickets.slice(0, 1) }, {}, [BOTH]],
  [{ kind: 'confirmation' }, { paymentReference: 'guest' }, {}, []],
  [{ kind: 'confirmation', byOperator: true }, {}, {}, []],
  [{ kind: 'links', orderIds: [] }, {}, {}, [RECIPIENT]],
  [{ kind: 'links', orderIds: [] }, {}, { MAX_MAILS_PER_RECIPIENT: 0 }, []],
  [{ kind: 'refund', seatIds: ['a'], amount: 0, how: 'released' }, {}, { MAX_MAILS_PER_ADDRESS: 0 }, [RECIPIENT]],
  [{ kind: 'cancellation', seatIds: ['a'] }, {}, {}, [BOTH]],
  [{ kind: 'cancellation', seatIds: ['a', 'b'] }, {}, {}, []],
  [{ kind: 'refund-failed', seatIds: ['a'], amount: 1 }, {}, {}, []],
  [{ kind: 'moved', previous: { startsAt: '2998', timeZone: 'UTC', venue: null }, movedAt: 0 }, {}, {}, []],
])('E16: counts only the mails that a buyer causes: %j %j %j', async (request, order, limits, expected) => {
  const { counts, counted } = countsWith();
  expect([await send(counts, request, order, limits), counted]).toEqual([null, expected]);
});

it('E16: names the limit that is reached, and has none for an unknown client', async () => {
  const request: MailRequest = { kind: 'cancellation', seatIds: ['a'] };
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
