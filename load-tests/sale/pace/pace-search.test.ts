import { expect, it } from 'vitest';
import type { FoundPace } from '../../run/run-folder/rehearsal.ts';
import { sum } from '../../run/statistics/sum.ts';
import { largerSale } from './larger-sale.ts';
import { PaceSearch } from './pace-search.ts';

interface Sale {
  /** Purchases per second of the API. */
  readonly capacity: number;
  readonly automatic?: number;
  readonly thinkSeconds?: number;
  readonly fans?: number;
  readonly rushSeconds?: number;
  /** The orders for which the seats suffice. */
  readonly hall?: number;
  readonly limit?: readonly [name: string, perSecond: number];
  readonly isStalled?: (second: number) => boolean;
}

/** Sells in virtual time. A third of the work of a purchase comes with the entry, and the rest with the order. */
function search(sale: Sale): FoundPace & { readonly seconds: number } {
  const { capacity, automatic = Math.min(160, capacity / 2), thinkSeconds = 12, fans = 1e6, hall = Infinity } = sale;
  const finder = new PaceSearch(1000 * thinkSeconds);
  const entered: number[] = [];
  let backlog = 0;
  let slowSeconds = 0;
  let overloadAt = -Infinity;
  let setPace = finder.pace;
  while (!finder.isOver && sum(entered) < fans && entered.length < 3600) {
    const isRush = entered.length < (sale.rushSeconds ?? 10);
    const wait = backlog / capacity + (isRush || sale.isStalled?.(entered.length) ? 3 : 0);
    slowSeconds = wait > 0.3 ? slowSeconds + 1 : 0;
    if (finder.pace !== setPace) overloadAt = -Infinity;
    setPace = finder.pace;
    if (slowSeconds >= 5) overloadAt = entered.length;
    const ceiling = capacity * 0.85 ** (1 - ((entered.length - overloadAt) / 30) ** 2);
    const limits: NonNullable<Sale['limit']>[] = [
      finder.pace === null ? ['growth', automatic] : ['setting', finder.pace],
      ['api', slowSeconds > 0 ? capacity * Math.max(0.05, 0.8 ** slowSeconds) : ceiling],
      ['arrivals', isRush ? automatic / 2 : Infinity],
      ['seats', hall - sum(entered)],
      sale.limit ?? ['none', Infinity],
    ];
    const [limit, pace] = limits.reduce((a, b) => (b[1] < a[1] ? b : a));
    const orders = sum(entered.slice(-1.5 * thinkSeconds, -0.5 * thinkSeconds)) / thinkSeconds;
    const work = (pace + 2 * orders) / 3;
    entered.push(pace);
    backlog = Math.max(0, backlog + work - capacity);
    finder.observe({
      ...{ arrivals: isRush ? fans / 10 : 0, entries: pace, orders, queue: { pace, limit } },
      ...{ steps: 1, delayedSteps: Number(work > 0.4 * capacity), slowSteps: Number(wait > 2) },
      failedRequests: Number(wait > 6),
    });
  }
  return { ...finder.result, seconds: entered.length };
}

it.each([5, 22, 90, 140, 400, 1000].flatMap((capacity) => [2, 12, 60].map((think) => [capacity, think] as const)))(
  'finds a pace just below a capacity of %d, with %d s of shopping',
  (capacity, thinkSeconds) => {
    const found = search({ capacity, thinkSeconds });
    expect(found).toMatchObject({ limit: 'shop', isLowerBound: false });
    expect(found.pace).toBeGreaterThanOrEqual(0.7 * capacity);
    expect(found.pace).toBeLessThanOrEqual(capacity);
  },
);

it.each([100, 110, 120, 130, 140])('needs only an arena and three minutes for a capacity of %d', (capacity) => {
  const { pace, seconds } = search({ capacity, automatic: 75, fans: 12_000, hall: 10_500 });
  expect(pace).toBeGreaterThanOrEqual(0.7 * capacity);
  expect(pace).toBeLessThanOrEqual(capacity);
  expect(seconds).toBeLessThan(180);
});

it('begins above the automatic pace, also after a long rush that has lowered it', () => {
  expect(search({ capacity: 140, automatic: 80, rushSeconds: 60 }).steps[0]).toMatchObject({
    pace: 104,
    outcome: 'held',
  });
});

it('ignores short stalls, and repeats a step that a long one has spoiled', () => {
  expect(search({ capacity: 140, isStalled: (second) => second % 15 === 0 }).pace).toBeGreaterThanOrEqual(105);
  const spoiled = search({ capacity: 140, isStalled: (second) => second > 40 && second < 48 });
  expect(spoiled.steps[1]).toMatchObject({ outcome: 'too-high', reason: 'slow' });
  expect(spoiled.pace).toBeGreaterThanOrEqual(105);
});

it('gives only a lower bound if one stall has spoiled the last step before the seats run out', () => {
  const found = search({ capacity: 1000, hall: 9000, isStalled: (second) => second > 38 && second < 46 });
  expect(found.steps.map(({ outcome }) => outcome)).toEqual(['held', 'too-high']);
  expect(found).toMatchObject({ limit: 'seats', isLowerBound: true });
});

it('searches downwards from a first pace that is too high', () => {
  const { pace } = search({ capacity: 20, automatic: 75 });
  expect(pace).toBeGreaterThanOrEqual(15);
  expect(pace).toBeLessThanOrEqual(20);
});

it('gives a lower bound if the queue never reaches the first step', () => {
  expect(search({ capacity: 140, hall: 6000, limit: ['arrivals', 70] })).toMatchObject({
    pace: 56,
    isLowerBound: true,
  });
});

it('has no answer for a shop that is always slow', () => {
  expect(search({ capacity: 140, isStalled: () => true })).toMatchObject({ pace: null, limit: 'shop' });
});

it.each([
  ['workers', 4.5, 4, false],
  ['provider', 100, 90, false],
  ['operator', 30, 27, true],
])('names the %s, who allow %d per second', (limit, perSecond, pace, isLowerBound) => {
  expect(search({ capacity: 140, limit: [limit, perSecond] })).toMatchObject({ limit, pace, isLowerBound });
});

it.each([
  ['fans', { fans: 8000 }],
  ['seats', { hall: 8000 }],
])('gives a lower bound if the %s run out', (limit, size) => {
  expect(search({ capacity: 1000, ...size })).toMatchObject({ limit, pace: 166, isLowerBound: true });
});

it.each([
  ['--fans 8000 --seats=9000 --pace find', undefined, '--pace find --fans 46000 --seats 92000'],
  [
    "--event 'my hall.yaml' --profile fans '--arrivals=a b.csv' --apis 2",
    undefined,
    '--apis 2 --fans 46000 --seats 92000',
  ],
  ['--target URL --event gala --fans 8000', 'URL', '--target URL --fans 46000 --event LARGER-EVENT'],
])('enlarges the sale %s', (flags, target, expected) => {
  const plan = { command: `seatlog load ${flags}`, load: { target, thresholds: [], settleMs: 0 } };
  const larger = largerSale(plan, { rate: 800, seconds: 10, think: 12_000 }, search({ capacity: 1000, fans: 8000 }));
  expect(larger?.command).toBe(`seatlog load ${expected}`);
});
