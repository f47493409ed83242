import { describe, expect, it } from 'vitest';
import { Brake } from './brake.ts';
import { type SaleOptions, VirtualSale } from '../testing/virtual-sale.ts';

const CAPACITY = 30;
const sell = (options: SaleOptions) => new VirtualSale({ fans: 2000, api: () => CAPACITY, ...options }).run();

type During = (second: number) => boolean;
const faults = {
  'no API': (during: During) => ({ api: (second: number) => (during(second) ? 0 : CAPACITY) }),
  'a tenth of the API': (during: During) => ({ api: (second: number) => CAPACITY / (during(second) ? 10 : 1) }),
  'no database': (isDatabaseDown: During) => ({ isDatabaseDown }),
};

/** Returns by how many seconds the fault delays nine tenths of the sale, at the worst of these times. */
function worstDelay(options: SaleOptions, fault: keyof typeof faults, seconds: number, times: number[]): number {
  const ends = times.map((at) => {
    const sale = sell({ ...options, ...faults[fault]((second) => second >= at && second < at + seconds) });
    expect(sale.confirmedAt).toHaveLength(2000);
    return sale.secondOf(0.9);
  });
  return Math.max(...ends) - sell(options).secondOf(0.9);
}

it.each([
  [120, 13],
  [240, null],
])(
  'L18: eight bad seconds after a draw cost under a minute, with %i s of shopping and the pace %s',
  { tags: 'long' },
  (shoppingS, pace) => {
    expect(worstDelay({ shoppingS, pace, early: 1500 }, 'no API', 8, [30, 90, 180])).toBeLessThan(60);
  },
);

describe.each([12, 60, 120, 240])('a fault at any time, with %i s of shopping', { tags: 'long' }, (shoppingS) => {
  it.each([
    ['no API', 8],
    ['no API', 60],
    ['a tenth of the API', 20],
    ['no database', 8],
    ['no database', 40],
  ] as const)('L18: %s for %i s costs at most a minute more than that', (fault, seconds) => {
    const times = [5, 25, 60, 90, 130, 180];
    expect(worstDelay({ shoppingS, pace: 13 }, fault, seconds, times)).toBeLessThan(seconds + 60);
    expect(worstDelay({ shoppingS, early: 1500 }, fault, seconds, times)).toBeLessThan(seconds + 60);
  });
});

it.each([12, 120])('L18: nobody is refused at three times a good pace, with %i s of shopping', (shoppingS) => {
  const sale = sell({ shoppingS, fans: 4000, api: () => 20, pace: 45 });
  expect(sale.limits).toContain('api');
  expect(sale.wait('basket', 1)).toBeLessThan(6);
  expect(sale.wait('turn', 1)).toBeLessThan(12);
});

describe('after 20 slow seconds', () => {
  /** Returns the highest pace ten quick seconds later. The shop serves all that is wanted, up to `CAPACITY`. */
  function paceAfter(wantedWhileSlow: (second: number) => number, wantedLater: number): number {
    const brake = new Brake();
    for (let second = 0; second < 30; second += 1) {
      const wanted = second < 20 ? wantedWhileSlow(second) : wantedLater;
      brake.adjust({ seconds: 1, wanted, served: Math.min(wanted, CAPACITY), slowPart: second < 20 ? 'api' : null });
    }
    return Math.min(wantedLater, brake.current.perSecond);
  }

  it.each([
    ['a small event', () => 2, 160],
    ['a larger one', () => 40, 160],
    ['an event with the automatic pace', () => 160, 500],
    ['a small event that was left when a large one paused', (second: number) => (second < 10 ? 160 : 2), 160],
  ])('L18, Q14: the pace of %s does not limit a far larger sale', (_name, wantedWhileSlow, wanted) => {
    expect(paceAfter(wantedWhileSlow, wanted)).toBe(wanted);
  });

  it.each([80, 100, 150])('L18: an overload at a pace of 100 still limits a pace of %i', (wanted) => {
    expect(paceAfter(() => 100, wanted)).toBeLessThan(1.2 * CAPACITY);
  });
});

it('Q5: admits nobody while the workers stand still', () => {
  const { queue } = sell({ pace: 13, isDatabaseDown: (second) => second >= 40, maxSeconds: 50 });
  expect(queue.lastRound).toMatchObject({ phase: 'paused', pace: { perSecond: 0, limit: 'workers' } });
});
