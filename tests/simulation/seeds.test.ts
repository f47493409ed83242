// @module-tag long
import { DEFAULT_EVENTS, simulate } from '@seatlog/simulation';
import { describe, expect, it } from 'vitest';
import { isLongRun } from '../long-run.ts';
import { libraryPath, type SimulationName } from './libraries.ts';
import { runMutants } from './mutants/mutant-run.ts';
import { mutants } from './mutants/mutants.ts';
import { runSeeds } from './seed-pool.ts';

/** The weekly search sets a new one. */
const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
/** Other runs have their seeds of whole nodes in `random-faults.test.ts`. */
const SEARCHES: readonly { name: SimulationName; seeds: number; option: string }[] = [
  ...(isLongRun ? [{ name: 'nodes', seeds: 1000, option: '' } as const] : []),
  { name: 'cores', seeds: isLongRun ? 5000 : 20, option: ' --cores' },
];
const SEEDS_PER_MUTANT = 5000;
/** A scenario kills the first, and a seed the second. */
const SAMPLE_OF_MUTANTS = ['truncate-to-high-watermark', 'consumers-read-to-log-end'];
const JOBS = isLongRun ? 2 : 1;
const MINUTES = 60_000;

describe('brokers and controllers under simulated faults', () => {
  it.for(SEARCHES)(
    'F1, F2, F20 to F26, R1 to R30: keep all invariants in $seeds seeds of $name',
    { timeout: 100 * MINUTES },
    async ({ name, seeds, option }, { signal }) => {
      const library = libraryPath(name);
      const report = await runSeeds({ from: FIRST_SEED, seeds, events: DEFAULT_EVENTS, jobs: JOBS, library, signal });
      expect(
        report.failures.map(({ seed, invariant }) => `${invariant}: npm run simulate -- --seed ${seed}${option}`),
      ).toEqual([]);
      expect(report.seeds).toBe(seeds);
      // Make sure that the seeds really exercise the cluster.
      expect(report.elections).toBeGreaterThan(seeds);
      expect(report.acknowledged).toBeGreaterThan(20 * seeds);
    },
  );

  it('repeat a seed event for event', () => {
    const hashes = (): readonly string[] =>
      Array.from({ length: isLongRun ? 20 : 2 }, (_, at) => simulate({ seed: 900 + at, events: 1000 }).traceHash);
    const first = hashes();
    expect(hashes()).toEqual(first);
    expect(new Set(first).size).toBe(first.length);
  });
});

describe('the mutant', () => {
  const ids = isLongRun ? mutants.map(({ id }) => id) : SAMPLE_OF_MUTANTS;

  it.for(ids)('%s is killed', { timeout: 20 * MINUTES }, async (selection, { signal }) => {
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const options = { selection, seeds: SEEDS_PER_MUTANT, events: DEFAULT_EVENTS, jobs: JOBS, print, signal };
    expect(await runMutants(options), lines.join('\n')).toBe(true);
  });
});
