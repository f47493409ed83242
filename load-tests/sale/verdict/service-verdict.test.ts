import { expect, it } from 'vitest';
import { UNSEEN_LOG } from '../observers/log-audit.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import { WRONG_REFUSALS } from '../outcomes/failures.ts';
import { askAgain } from './ask-again.ts';
import { raceOrders } from './race-orders.ts';
import { type ServiceFacts, serviceVerdict } from './service-verdict.ts';
import type { Rest } from './wait-for-rest.ts';

function order(orderId: string, seat: string, status = 'CONFIRMED', userId = orderId): SeenOrder {
  const request = { userId, idempotencyKey: userId, statusUrl: '', orderedAt: 0, acceptedAt: 1 };
  return { ...request, orderId, seatIds: [seat], status, soldSeatIds: status === 'CONFIRMED' ? [seat] : [] };
}

const [ann, bob, pending] = [order('ann', '1'), order('bob', '2'), order('bob', '2', 'PENDING')];
const records = { count: 2, missing: 0, missingIds: new Set<string>() };

function verdictOf(facts: Partial<ServiceFacts>, rest: Partial<Rest> = {}) {
  return serviceVerdict({
    ...{ topic: 'orders', group: 'workers', orders: [ann, bob], afterFaults: null },
    ...{ races: { orders: [], failures: [] }, hasReadAgain: null },
    ...{ failures: {}, unanswered: 0, knowsAllBuyers: true, expectedLoss: 'none' },
    ...facts,
    rest: { undecided: 0, records, unread: 0, otherGroups: [], quietMs: 30_000, ...rest },
  });
}

it('L29 passes a sound service, and says what no driver shows', () => {
  expect(verdictOf({})).toMatchObject({
    verdict: { lost: { found: 0 }, oversold: { found: 0 } },
    violations: [],
    unchecked: [expect.stringContaining('what the database holds')],
  });
});

it.each<[Partial<ServiceFacts>, Partial<Rest>, string]>([
  [{}, { unread: 2 }, 'The group workers left 2 records uncommitted for 30 s.'],
  [{}, { otherGroups: [{ id: 'mails', hasMembers: false, unread: 2 }] }, 'The group mails left 2 records'],
  [{}, { records: { count: 1, missing: 1, missingIds: null } }, 'orders has 1 record for 2 accepted orders.'],
  [
    { orders: [ann, pending] },
    {},
    'no decision when nothing had moved for 30 s, although the topic orders had the records',
  ],
  [{ orders: [ann, order('ann', '2', 'CONFIRMED', 'bob')] }, {}, "1 order got the id of another buyer's order"],
  [{ failures: { FREE_SEAT_REFUSED: 1 } }, {}, 'In 1 case, the service refused a seat that no other buyer'],
  [{ failures: { RETRY_REFUSED: 2 } }, {}, 'In 2 cases, the service refused the retry'],
  [
    { afterFaults: { orders: [order('eve', '1', 'PENDING')], failures: [], hasRepeated: true } },
    {},
    'came after the faults',
  ],
])('L29 fails the check without claiming a loss: %#', (facts, rest, text) => {
  const { violations, verdict } = verdictOf(facts, rest);
  expect([violations, verdict.lost?.found]).toEqual([[expect.stringContaining(text)], 0]);
});

it('L29 calls an order lost if the log lacks it, whatever its status', () => {
  const { lost } = verdictOf({}, { records: { count: 2, missing: 1, missingIds: new Set(['bob']) } }).verdict;
  expect(lost).toMatchObject({ found: 1, examples: ['order bob for seat 2 has no record in orders'] });
});

it('L29 names what it could not check', () => {
  const otherGroups = [{ id: 'mails', hasMembers: true, unread: null }];
  const afterFaults = { orders: [], failures: [], hasRepeated: false };
  expect(verdictOf({ unanswered: 3, afterFaults }, { ...UNSEEN_LOG, otherGroups }).unchecked?.join('\n')).toMatch(
    /needs "topic".*\n.*"group".*\n.*the group mails.*\n.*Redis.*\n.*stored for 3 buyers/,
  );
});

it('L29 finds a service that has forgotten its keys and its sold seats in a fault', async () => {
  const afterFaults = await askAgain([ann], async ({ buyer }) => `new-${buyer}`, true);
  expect(verdictOf({ afterFaults })).toMatchObject({
    verdict: { oversold: { found: 1, examples: [expect.stringContaining('ann, new-ann-rival')] } },
    violations: [expect.stringContaining('1 order came from repeating a request')],
  });
});

it('L29 names the races and the second reading that it had to leave out', () => {
  expect(verdictOf({ races: null, hasReadAgain: false }).unchecked?.join('\n')).toMatch(/simultaneous.*\n.*read twice/);
});

async function verdictOfRaces(place: Parameters<typeof raceOrders>[2]) {
  const { orders, failures } = await raceOrders([7, 8], 'load', place);
  const confirmed = orders.map((one) => ({ ...one, status: 'CONFIRMED', soldSeatIds: one.seatIds }));
  const { verdict, violations } = verdictOf({ races: { orders: confirmed, failures } });
  return [verdict.oversold?.found, violations];
}

it('L29 finds a service that checks a seat or a key, and writes it later', async () => {
  let count = 0;
  expect(await verdictOfRaces(async () => `order-${++count}`)).toEqual([
    1,
    [expect.stringContaining('from repeating')],
  ]);
});

it('L29 lets a service refuse the rivals and the second click, but not all of them', async () => {
  const refusal = { type: 'failed', cause: WRONG_REFUSALS.free, problem: '', hasResponse: true } as const;
  const locked = new Set<number>();
  const lockOnce = async ({ seat, key }: { seat: number; key: string }) =>
    locked.has(seat) ? refusal : (locked.add(seat), key);
  expect(await verdictOfRaces(lockOnce)).toEqual([0, []]);
  expect(await verdictOfRaces(async () => refusal)).toEqual([0, [expect.stringContaining('5 requests came with')]]);
});
