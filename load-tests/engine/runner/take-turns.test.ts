import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import type { Run, Turn } from '../run-folder/attempt.ts';
import { normal } from '../statistics/difference.ts';
import { type Ranking, rankValues } from '../statistics/rank-values.ts';
import { syntheticList } from '../testing/synthetic-run.ts';
import { nextRound, takeTurns } from './take-turns.ts';

const TURN_MS = 2500;
const FIRST_TEST_MS = 27_000;

/** Standard deviations of the speed. A `neighbour` halves it for random stretches of 5 to 40 s. */
interface Machine {
  readonly drift: number;
  readonly turn: number;
  readonly shop: number;
  readonly neighbour?: true;
}
const DRIFTING: Machine = { drift: 0.25, turn: 0.06, shop: 0.03 };
/** A virtual machine whose host is busy. */
const RESTLESS: Machine = { drift: 0.25, turn: 0.14, shop: 0 };
const DISTURBED: Machine = { drift: 0.25, turn: 0.15, shop: 0.05, neighbour: true };

/** `speeds` has the true speed of each value. */
async function compare(
  speeds: readonly number[],
  machine: Machine,
  random: SeededRandom,
  firstSpeeds: number[] = [],
): Promise<Ranking> {
  const run = syntheticList({ partitions: speeds.map((_, index) => index + 1) }, () => ({ wasCpuFull: true }));
  const noise = (deviation: number): number => Math.exp(deviation * normal(random));
  const shops = new Map(run.plan.cells.map(({ cell }, index) => [cell, speeds[index]! * noise(machine.shop)]));
  let [ms, drift, isShared, stretchEndMs] = [FIRST_TEST_MS * speeds.length, noise(machine.drift), false, 0];
  let turns: readonly Turn[] = [];
  await takeTurns(run, {
    elapsedMs: () => ms,
    onRound: (all) => (turns = all),
    async takeTurn(cell) {
      ms += TURN_MS;
      drift = drift ** 0.95 * noise(machine.drift * Math.sqrt(1 - 0.95 ** 2));
      if (machine.neighbour && ms > stretchEndMs)
        [isShared, stretchEndMs] = [!isShared, ms + 5000 + random.below(35_000)];
      const rate = (isShared ? 250 : 500) * shops.get(cell)! * drift * noise(machine.turn) * (firstSpeeds.shift() ?? 1);
      return { offeredPerSecond: 1500, ratePerSecond: rate, confirmedPerSecond: rate * noise(machine.turn / 2) };
    },
  });
  expect(ms).toBeLessThanOrEqual(run.plan.load!.compareForMs!);
  return rankValues({ ...run, turns })!;
}

async function shareOf(answer: Ranking['answer'], speeds: readonly number[], machine: Machine): Promise<number> {
  const [random, count] = [new SeededRandom(1), speeds.length > 2 ? 60 : 600];
  let found = 0;
  for (let index = 0; index < count; index += 1)
    if ((await compare(speeds, machine, random)).answer === answer) found += 1;
  return found / count;
}

describe('L20 values that take turns on a machine whose speed drifts by 25 %', () => {
  it.each([
    [2, DRIFTING],
    [2, DISTURBED],
    [5, DRIFTING],
    [5, DISTURBED],
  ])('have a false winner in at most 1 of 20 comparisons, with %d values on %j', async (length, machine) => {
    const equal = Array.from({ length }, () => 1);
    expect(await shareOf('better', equal, machine)).toBeLessThanOrEqual(0.05);
  });

  it('are mostly called the same if they are, and rarely if they differ by a quarter', async () => {
    expect(await shareOf('same', [1, 1], DRIFTING)).toBeGreaterThan(0.7);
    expect(await shareOf('same', [1, 1.25], DRIFTING)).toBeLessThanOrEqual(0.05);
  });

  it('are mostly called the same on a restless machine too, but not at the edge of the tolerance', async () => {
    expect(await shareOf('same', [1, 1], RESTLESS)).toBeGreaterThan(0.7);
    expect(await shareOf('same', [1, 1.2], RESTLESS)).toBeLessThanOrEqual(0.05);
  });

  it('are not judged by the first turns, in which one shop is still cold', async () => {
    const ranking = await compare([1, 1], { drift: 0, turn: 0, shop: 0 }, new SeededRandom(1), [0.5, 1, 0.7, 1]);
    expect(ranking).toMatchObject({ answer: 'same', rounds: 8 });
  });

  it('have no winner because one shop was slow for three rounds', async () => {
    const firstSpeeds = [1, 1, 1, 1, 1, 0.7, 1, 0.7, 1, 0.7];
    const ranking = await compare([1, 1], { drift: 0, turn: 0, shop: 0 }, new SeededRandom(1), firstSpeeds);
    expect(ranking.answer).toBe('same');
  });

  it('have a winner if the other one loses a third of its rate', async () => {
    expect(await shareOf('better', [1, 2 / 3], DRIFTING)).toBeGreaterThan(0.9);
  });
});

it('whole tests are repeated in reverse order, but only if three rounds fit and --repeats is not set', () => {
  const run = syntheticList({ partitions: [1, 2] }, () => ({ wasCpuFull: true }));
  const withRepeats: Run = { ...run, plan: { ...run.plan, load: { thresholds: [], settleMs: 0 } } };
  expect(nextRound(run, 50_000).map(({ round, cell }) => `${round} ${cell}`)).toEqual([
    '2 partitions=2',
    '2 partitions=1',
  ]);
  expect([nextRound(run, 60_000), nextRound(withRepeats, 1)]).toEqual([[], []]);
});
