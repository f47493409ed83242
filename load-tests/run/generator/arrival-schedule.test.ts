import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type ArrivalSchedule, arrivalSchedule, curveSchedule, shardOf, profiles } from './arrival-schedule.ts';

const arrivalTimes = (...of: Parameters<typeof arrivalSchedule>): readonly number[] => {
  const { count, at } = arrivalSchedule(...of);
  return Array.from({ length: count }, (_, index) => at(index));
};
const within = (times: readonly number[], from: number, to: number): number =>
  times.filter((time) => time >= from && time < to).length;

describe('arrivals', () => {
  it('of a constant rate are evenly spaced', () => {
    expect(arrivalTimes('constant', 4, 2)).toEqual([0, 250, 500, 750, 1000, 1250, 1500, 1750]);
  });

  it('of a spike reach the full rate within a second, and keep it', () => {
    const times = arrivalTimes('spike', 1000, 3);
    expect(times).toHaveLength(2500);
    expect(within(times, 0, 100)).toBeCloseTo(5, -1);
    expect(within(times, 900, 1000)).toBeCloseTo(95, -1);
    expect(within(times, 1000, 2000)).toBe(1000);
    expect(within(times, 2000, 3000)).toBe(1000);
  });

  it('are in order, begin immediately, and end within the requested time', async () => {
    const parameters = fc.tuple(
      fc.constantFrom(...profiles),
      fc.integer({ min: 1, max: 3000 }),
      fc.integer({ min: 1, max: 5 }),
    );
    await fc.assert(
      fc.property(parameters, ([profile, rate, seconds]) => {
        const times = arrivalTimes(profile, rate, seconds);
        expect(times[0]).toBe(0);
        expect(times.at(-1)).toBeLessThan(seconds * 1000);
        expect(times.every((time, index) => index === 0 || time > (times[index - 1] ?? 0))).toBe(true);
      }),
    );
  });
});

describe('a curve', () => {
  const schedule = curveSchedule([
    [2, 0, 100],
    [1, 0, 0],
    [2, 100, 0],
  ]);
  const times = (some: ArrivalSchedule) => Array.from({ length: some.count }, (_, index) => some.at(index));

  it('L4 has as many arrivals in each second as the area below it', () => {
    const perSecond = Map.groupBy(times(schedule), (ms) => Math.floor(ms / 1000));
    expect([0, 1, 2, 3, 4].map((second) => perSecond.get(second)?.length ?? 0)).toEqual([25, 75, 0, 75, 25]);
  });

  it('L6 is divided among the shards without gaps or repeats', () => {
    const all = [1, 2, 3].flatMap((index) => times(shardOf(schedule, { index, count: 3 })));
    expect(all.toSorted((a, b) => a - b)).toEqual(times(schedule));
  });
});
