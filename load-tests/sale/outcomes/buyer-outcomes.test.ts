import { expect, it } from 'vitest';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import { NEVER_MS } from '../../run/statistics/numbers.ts';
import { measureOutcomes } from './buyer-outcomes.ts';

/** A number is the time to the ticket. A fan with a lost order also gives up. */
type Fate = number | 'away' | 'failed' | 'lost' | 'rejected' | 'undecided' | 'in flight';

/** A buyer orders every 100 ms, for 10 s. */
function measure(fateOf: (index: number) => Fate) {
  const buyers = Array.from({ length: 100 }, (_, index) => ({
    userId: String(index),
    at: 100 * index,
    fate: fateOf(index),
  }));
  const having = (...fates: Fate[]) => buyers.filter(({ fate }) => fates.includes(fate));
  const orders = buyers
    .filter((buyer) => !having('away', 'failed', 'in flight').includes(buyer))
    .map(({ userId, at }) => ({ userId, orderId: userId, orderedAt: at, acceptedAt: at + 10 }));
  const decisions = buyers.flatMap(({ userId, at, fate }) =>
    typeof fate === 'number' || fate === 'rejected'
      ? [[userId, { at: at + (Number(fate) || 50), isRejected: fate === 'rejected' }] as const]
      : [],
  );
  const visits = {
    counts: { offered: 100 },
    orders,
    failedBuyers: having('failed', 'lost').map((buyer) => ({ ...buyer, reason: 'TIMEOUT' })),
    turnedAway: having('away').length,
    explanations: {},
    fromSchedule: LatencyHistogram.of(orders.map(() => 10)).summary(),
  };
  const lostOrderIds = new Set(having('lost').map(({ userId }) => userId));
  const period = { beganAt: 0, sellingMs: 10_000, observedUntil: 30_000 };
  return measureOutcomes(visits, { ...period, decisions: new Map(decisions), lostOrderIds });
}

it('L8 each buyer has exactly one outcome, and each failed one a reason', () => {
  const fates: Fate[] = ['away', 'away', 'failed', 'lost', 'rejected', 'undecided', 'in flight'];
  const { buyers, buyerFailures } = measure((index) => fates[index] ?? 50);
  expect(buyers).toEqual({ ticket: 93, turnedAway: 2, failed: 2, lost: 1, unfinished: 2 });
  expect(buyerFailures.map(({ reason, count }) => `${count} ${reason}`).sort()).toEqual(['1 REJECTED', '1 TIMEOUT']);
});

it.each(['failed', 'lost'] as const)(
  'L8 slow buyers who are %s instead improve no percentile to the ticket',
  (fate) => {
    const { figures } = measure((index) => (index < 90 ? 10 * (index + 1) : fate));
    expect(figures).toMatchObject({
      confirmP50Ms: expect.closeTo(500, 0),
      confirmP95Ms: NEVER_MS,
      confirmMaxMs: NEVER_MS,
    });
  },
);

it.each([
  ['failed', NEVER_MS],
  ['lost', 10],
  ['rejected', 10],
] as const)('L8 with a tenth of the buyers %s, the p99 to the response is %d ms', (fate, ms) => {
  const { latencyMs } = measure((index) => (index < 90 ? 50 : fate));
  expect(latencyMs.fromSchedule).toMatchObject({ p50: expect.closeTo(10, 0), p99: expect.closeTo(ms, 0) });
});

it('with one failed buyer in a hundred, the p99 is the slowest ticket', () => {
  expect(measure((index) => (index === 0 ? 'failed' : index)).figures['confirmP99Ms']).toBeCloseTo(99, 0);
});

it('a buyer whose order is confirmed before the response has the ticket only with that response', () => {
  expect(measure(() => 2).figures['confirmP50Ms']).toBeCloseTo(10, 0);
});

it('buyers who were turned away count in no percentile, unless nobody got a ticket', () => {
  expect(measure((index) => (index < 90 ? 'away' : 50)).figures['confirmMaxMs']).toBeCloseTo(50, 0);
  expect(measure(() => 'away').figures['confirmP50Ms']).toBe(NEVER_MS);
});

it.each<[string, (index: number) => Fate, number]>([
  ['a fast shop', () => 50, 50],
  ['buyers who wait', (index) => (index >= 30 && index < 70 ? 7000 - 100 * index : 50), 4000],
  ['buyers who fail', (index) => (index >= 30 && index < 70 ? 'failed' : 50), 4050],
  ['buyers who fail until the end', (index) => (index >= 30 ? 'failed' : 50), 7000],
  ['a time in which nobody wants a ticket', (index) => (index >= 30 && index < 70 ? 'away' : 50), 50],
])('measures the longest time without a ticket for %s', (_, fateOf, ms) => {
  expect(measure(fateOf).figures['noTicketMs']).toBe(ms);
});

it('puts a buyer into the second of the order', () => {
  const { confirmations } = measure((index) => (index === 15 ? 3000 : index === 25 ? 'lost' : 50));
  expect(confirmations.slice(1, 3)).toMatchObject([
    { ticketP99Ms: 3000, longestTicketMs: 3000, lostBuyers: 0 },
    { ticketP99Ms: NEVER_MS, longestTicketMs: 50, lostBuyers: 1 },
  ]);
});

it('says when nobody got a ticket, the longest time first', () => {
  const { ticketGaps, figures } = measure((index) => (index >= 20 && index < 50 ? 'failed' : 50));
  expect([ticketGaps[0], ticketGaps.length, figures['noTicketMs']]).toEqual([{ fromMs: 2000, toMs: 5050 }, 10, 3050]);
});

it('L8 finds each gap between tickets, also while the buyers wait for the shop before they can order', () => {
  // Each of twelve buyers could have ordered three seconds earlier. The last one gives up instead.
  const buyers = Array.from({ length: 12 }, (_, index) => ({ userId: String(index), at: 10_000 * index + 3000 }));
  const orders = buyers
    .slice(0, -1)
    .map(({ userId, at }) => ({ userId, orderId: userId, orderedAt: at, acceptedAt: at }));
  const visits = {
    counts: { offered: 12 },
    orders,
    failedBuyers: buyers.slice(-1).map((buyer) => ({ ...buyer, reason: 'TIMEOUT' })),
    waitingSince: Object.fromEntries(buyers.map(({ userId, at }) => [userId, at - 3000])),
    turnedAway: 0,
    explanations: {},
    fromSchedule: LatencyHistogram.of([10]).summary(),
  };
  const decisions = new Map(orders.map(({ orderId, orderedAt }) => [orderId, { at: orderedAt, isRejected: false }]));
  const ending = { beganAt: 0, sellingMs: 110_000, observedUntil: 120_000, decisions };
  expect(measureOutcomes(visits, ending).ticketGaps).toEqual(buyers.map(({ at }) => ({ fromMs: at - 3000, toMs: at })));
});
