// @module-tag long
import { SeededRandom } from '@seatlog/runtime/testing';
import { CONFIDENCE, differs } from '@seatlog/view-contracts/noise';
import { describe, expect, it } from 'vitest';
import type { Turn } from '../run-folder/attempt.ts';
import { normal } from '../statistics/difference.ts';
import { compareValues, isOpen, type Pair } from '../statistics/compare-values.ts';
import { syntheticList } from '../testing/synthetic-run.ts';
import { takeTurns } from './take-turns.ts';

/** In ms. Stopping and starting a shop takes most of the time of its test. */
const FAST = { test: 27_000, start: 15_000, turn: 2500 };
const SLOW = { test: 58_000, start: 46_000, turn: 2000 };

/** Standard deviations of the speed. That of a `shop` lasts. A `neighbour` halves it for random stretches of 5 to 40 s. */
interface Machine {
  readonly drift: number;
  readonly turn: number;
  readonly shop: number;
  readonly neighbour?: true;
  readonly isSlow?: true;
}
const STEADY: Machine = { drift: 0, turn: 0, shop: 0 };
const DRIFTING: Machine = { drift: 0.25, turn: 0.06, shop: 0.06 };
/** Two slow cores, on which there is just enough time for a second shop. */
const SMALL: Machine = { ...DRIFTING, turn: 0.1, isSlow: true };
const DISTURBED: Machine = { ...DRIFTING, turn: 0.15, neighbour: true };

interface Result {
  readonly pairs: readonly Pair[];
  readonly answer: 'better' | 'same' | 'undecided';
  readonly shops: number;
  readonly isOvertime: boolean;
}

/** `speeds` has the true speed of each value. */
async function compare(
  speeds: readonly number[],
  machine: Machine,
  random: SeededRandom,
  { firstSpeeds = [], forMs }: { firstSpeeds?: number[]; forMs?: number | undefined } = {},
): Promise<Result> {
  const list = syntheticList({ partitions: speeds.map((_, index) => index + 1) });
  const load = { ...list.plan.load!, ...(forMs && { compareForMs: forMs, overtimeMs: 0 }) };
  const [run, times] = [{ ...list, plan: { ...list.plan, load } }, machine.isSlow ? SLOW : FAST];
  const noise = (deviation: number): number => Math.exp(deviation * normal(random));
  const startShops = () =>
    new Map(run.plan.cells.map(({ cell }, index) => [cell, speeds[index]! * noise(machine.shop)]));
  let [ms, drift, isShared, stretchEndMs] = [times.test * speeds.length, noise(machine.drift), false, 0];
  let shops = startShops();
  let turns: readonly Turn[] = [];
  await takeTurns(run, {
    elapsedMs: () => ms,
    onWarmUp: () => undefined,
    onRound: (all) => (turns = all),
    async replaceShops() {
      [shops, ms] = [startShops(), ms + times.start * speeds.length];
    },
    async takeTurn(cell) {
      ms += times.turn;
      drift = drift ** 0.95 * noise(machine.drift * Math.sqrt(1 - 0.95 ** 2));
      if (machine.neighbour && ms > stretchEndMs)
        [isShared, stretchEndMs] = [!isShared, ms + 5000 + random.below(35_000)];
      const rate = (isShared ? 250 : 500) * shops.get(cell)! * drift * noise(machine.turn) * (firstSpeeds.shift() ?? 1);
      return { offeredPerSecond: 1500, ratePerSecond: rate, confirmedPerSecond: rate * noise(machine.turn / 2) };
    },
  });
  expect(ms).toBeLessThanOrEqual(load.compareForMs! + load.overtimeMs!);
  const pairs = compareValues({ ...run, turns });
  const answer = pairs.some(({ changes }) => changes.some(differs))
    ? 'better'
    : pairs.some(isOpen)
      ? 'undecided'
      : 'same';
  return { pairs, answer, shops: turns.at(-1)?.shop ?? 0, isOvertime: ms > load.compareForMs! };
}

/** Returns the shares of many comparisons. `covered` is for those whose reported intervals all contain the true ratio. */
async function sharesOf(speeds: readonly number[], machine: Machine, forMs?: number) {
  const [random, count] = [new SeededRandom(1), speeds.length > 2 || forMs ? 60 : 300];
  const counts = { better: 0, same: 0, undecided: 0, covered: 0, overtime: 0 };
  for (let index = 0; index < count; index += 1) {
    const { answer, pairs, isOvertime } = await compare(speeds, machine, random, { forMs });
    const covers = ({ to, changes }: Pair): boolean => {
      const ratio = speeds[to.settings.partitions - 1]! / speeds[0]!;
      return changes.every(({ interval }) => interval![0] <= ratio && ratio <= interval![1]);
    };
    counts[answer] += 1;
    if (pairs.every(covers)) counts.covered += 1;
    if (isOvertime) counts.overtime += 1;
  }
  return (name: keyof typeof counts): number => counts[name] / count;
}

describe('L20 values that take turns in lucky and unlucky shops, on a machine whose speed drifts by 25 %', () => {
  it.each([
    [2, DRIFTING],
    [2, SMALL],
    [2, DISTURBED],
    [5, SMALL],
    [5, DISTURBED],
  ])('have a false winner in at most 1 of 20 comparisons, with %d values on %j', async (length, machine) => {
    const share = await sharesOf(Array<number>(length).fill(1), machine);
    expect(share('better')).toBeLessThanOrEqual(0.05);
    expect(share('covered')).toBeGreaterThanOrEqual(CONFIDENCE);
  });

  it('rarely have a false winner even if their shops differ far more than the rule assumes', async () => {
    expect((await sharesOf([1, 1], { ...SMALL, shop: 0.1 }))('better')).toBeLessThanOrEqual(0.05);
  });

  it('rarely go into overtime if they are equal, and are called the same if they get enough time', async () => {
    expect((await sharesOf([1, 1], SMALL))('overtime')).toBeLessThan(0.2);
    expect((await sharesOf([1, 1], DRIFTING, 600_000))('same')).toBeGreaterThan(0.9);
  });

  it('are rarely called the same at the edge of the tolerance', async () => {
    const share = await sharesOf([1, 1.2], DRIFTING);
    expect(share('same')).toBeLessThanOrEqual(0.05);
    expect(share('covered')).toBeGreaterThanOrEqual(CONFIDENCE);
  });

  it('are not judged by the first turns, in which one shop is still cold', async () => {
    const ranking = await compare([1, 1], STEADY, new SeededRandom(1), { firstSpeeds: [0.5, 1, 0.7, 1] });
    expect(ranking).toMatchObject({ answer: 'same', pairs: [{ samples: 5 }], shops: 1 });
  });

  it('have no winner because one shop was slow in all its turns', async () => {
    const firstSpeeds = Array.from({ length: 14 }, (_, index) => (index % 2 === 0 ? 1 : 0.5));
    expect(await compare([1, 1], STEADY, new SeededRandom(1), { firstSpeeds })).toMatchObject({
      answer: 'undecided',
      shops: 2,
    });
  });

  it.each([DRIFTING, SMALL])('have a winner if the other one loses a third of its rate, on %j', async (machine) => {
    const share = await sharesOf([1, 2 / 3], machine);
    expect(share('better')).toBeGreaterThan(0.9);
    expect(share('covered')).toBeGreaterThanOrEqual(CONFIDENCE);
  });
});
