import { expect, it } from 'vitest';
import { conclusionOf, EXPERIMENTS, hasCaughtUp, isAccepting, typicalTime } from './experiments.ts';
import { type DecidedOrder, Tickets } from './tickets.ts';

it.each([
  [[20, 100, 0, 41], 'agrees', 'With acks=1, it lost 41'],
  [[900, 100, 2, 41], 'failed', 'A guarantee is broken: the killed leader lost 2'],
  [[20, 100, 0, 0], 'differs', 'acks=all cost each buyer 100 ms. The kills are inconclusive'],
  [[900, 310, 0, 41], 'differs', 'acks=all cost each buyer 310 ms. With acks=all, the killed leader lost no'],
  [[900, -40, 0, 41], 'differs', 'The cost of acks=all could not be measured.'],
  [[900, 100, 0, 41], 'differs', 'differ from theory. Try it again.'],
  [[900, 100, 0, 70], 'differs', 'lost no accepted order. With acks=1, it lost 70.'],
  [[900, 100, 0, 70], 'differs', 'The cores of this machine were saturated', true],
])('L25 the figures %j of the experiment on acks end as %s', (values, state, text, wasSaturated = false) => {
  const plan = EXPERIMENTS.find(({ id }) => id === 'acks')!;
  const steps = plan.steps.map((step, index) => {
    const value = values[index]!;
    const agrees = value >= step.expected.min && value <= step.expected.max;
    return { ...step, markId: 1, result: { value, agrees, endedAt: 0, failed: 0, group: null, settings: {} } };
  });
  expect(conclusionOf(plan, steps, wasSaturated)).toEqual([state, expect.stringContaining(text)]);
});

it.each([
  [60, 'The price is a later ticket: without a stall, it took 60 ms instead of 25 ms.'],
  [20, 'too small to measure'],
])('L25 the experiment on the log names its price only if it was measured: %d ms', (loggedMs, text) => {
  const plan = EXPERIMENTS[0]!;
  const steps = plan.steps.map((step, index) => {
    const [value, ticketMs] = [[25, 1700, 15, 14][index]!, [25, 1700, loggedMs, 1600][index]!];
    const result = { value, ticketMs, agrees: true, endedAt: 0, failed: 0, group: null, settings: {} };
    return { ...step, markId: 1, result };
  });
  const answer = conclusionOf(plan, steps, false)[1].replaceAll('\u00a0', ' ');
  expect(answer).toContain('after 14 ms instead of 1.7 s, but their tickets still took 1.6 s');
  expect(answer).toContain(text);
});

it.each([
  ['more-partitions', [7.7, 19, 29], 30, 'agrees', /^Three at least.* differ from theory, but/],
  ['more-partitions', [11.8, 16, 24], 30, 'agrees', /^Three at least.* differ from theory, but/],
  ['more-partitions', [7.7, 15, 16], 30, 'differs', /^The figures/],
  ['more-partitions', [0, 15, 25], 30, 'differs', /^The figures/],
  ['idle-workers', [16, 15], 30, 'agrees', /^No. Two workers confirmed 16 /],
  ['idle-workers', [15, 23], 30, 'differs', /^The figures/],
  ['idle-workers', [15, 15], 15, 'differs', /accepted only 15 of 30/],
  ['hot-key', [22, 8], 30, 'agrees', /^No. The workers confirmed 22 /],
])('L25 %s with the rates %j of %d accepted orders ends as %s', (experiment, values, accepted, state, text) => {
  const plan = EXPERIMENTS.find(({ id }) => id === experiment)!;
  const steps = plan.steps.map((step, index) => {
    const value = values[index]!;
    const agrees = value >= step.expected.min && value <= step.expected.max;
    return {
      ...step,
      markId: 1,
      result: { value, agrees, accepted, endedAt: 0, failed: 0, group: null, settings: {} },
    };
  });
  expect(conclusionOf(plan, steps, false)).toEqual([state, expect.stringMatching(text)]);
});

it.each([[[10]], [[5, 50, 20]], [[45, 8, 60]]])(
  'L25 a worker that needs 100 ms per order has the rate 10, in batches of %j',
  async (sizes) => {
    const decided: DecidedOrder[] = [];
    for (let batch = 0; decided.length < 200; batch += 1) {
      const end = decided.length + sizes[batch % sizes.length]!;
      while (decided.length < end) decided.push({ orderId: `${decided.length}`, at: 100 * end, isConfirmed: true });
    }
    const tickets = new Tickets(
      async () => decided,
      () => false,
    );
    tickets.add(decided.map(({ orderId }) => ({ orderId, orderedAt: 0, acceptedAt: 0 })));
    await tickets.check(20_000, true);
    for (const from of [2000, 3300, 4000]) expect(tickets.confirmedPerSecond(from, from + 12_000)).toBeCloseTo(10);
  },
);

it.each([
  [5, 200, 0, true],
  [60, 8, 0, true],
  [60, 200, 0, false],
  [5, 8, 2000, false],
])(
  'L25 with %d uncommitted records and %d orders without a ticket, the workers have caught up since %d: %s',
  (records, backlog, since, expected) => {
    const partitions = [{ partition: 0, owner: null, backlog: records, perSecond: 30 }];
    const group = { at: 1000, isRebalancing: false, workers: [], partitions };
    expect(
      hasCaughtUp({ group, tickets: [{ at: 1000, confirmed: 30, waitMs: 0, backlog, oldestMs: 0 }] }, since, 30),
    ).toBe(expected);
  },
);

it.each([
  [[20, 19], 0, 0, true],
  [[20, 0], 20, 0, false],
  [[20, 8], 12, 0, false],
  [[0, 20], 0, 0, false],
  [[20, 19], 0, 1500, false],
])(
  'L25 after %j accepted orders and %d failures since %d, the leader may be killed: %s',
  (counts, failed, since, expected) => {
    const seconds = counts.map((accepted, n) => {
      return { at: 1000 * (n + 1), offered: 20, accepted, p50Ms: 9, p99Ms: 9, failures: { OVERLOADED: n * failed } };
    });
    expect(isAccepting({ seconds }, since, 20)).toBe(expected);
  },
);

it('L10: knows the oldest unconfirmed order of each second, while newer orders are confirmed', async () => {
  const decided = [{ orderId: 'new', at: 2600, isConfirmed: true }];
  const tickets = new Tickets(
    async () => decided.splice(0),
    () => false,
  );
  tickets.add([
    { orderId: 'old', acceptedAt: 500 },
    { orderId: 'new', acceptedAt: 2500 },
  ]);
  await tickets.check(3000, true);
  const overtaken = { at: 3000, confirmed: 1, waitMs: 100, backlog: 1, oldestMs: 2500 };
  expect(tickets.seconds).toEqual([overtaken]);
  decided.push({ orderId: 'old', at: 3500, isConfirmed: true });
  await tickets.check(4000, true);
  expect(tickets.seconds).toEqual([overtaken, { at: 4000, confirmed: 1, waitMs: 3000, backlog: 0, oldestMs: 0 }]);
});

it.each([
  [0, 20],
  [2, 90],
  [40, 90],
])('L25 with %d failed buyers, the typical time is %d ms', (failed, expected) => {
  expect(typicalTime([10, 20, 90], failed)).toBe(expected);
});
