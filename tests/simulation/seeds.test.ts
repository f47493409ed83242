// @module-tag long
import { describe, expect, it } from 'vitest';
import { isLongRun } from '../long-run.ts';
import { libraryPath } from './libraries.ts';
import { runMutants } from './mutants/mutant-run.ts';
import { mutants } from './mutants/mutants.ts';
import { runSeeds } from './seed-pool.ts';

/** The weekly search sets a new one. The seeds before it are in `random-faults.test.ts`. */
const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 3);
const SEEDS = isLongRun ? 2000 : 4;
const SEEDS_PER_MUTANT = 1000;
/** A test kills the first, and a seed the second. */
const SAMPLE_OF_MUTANTS = ['truncate-to-high-watermark', 'consumers-read-to-log-end'];
const JOBS = isLongRun ? 2 : 1;
const MINUTES = 60_000;

it(`F1, F2, F20 to F26, R1 to R30: whole nodes keep all invariants in ${SEEDS} seeds`, {
  timeout: 100 * MINUTES,
}, async ({ signal }) => {
  const report = await runSeeds({ from: FIRST_SEED, seeds: SEEDS, jobs: JOBS, library: libraryPath('nodes'), signal });
  expect(report.failures.map(({ seed, invariant }) => `${invariant}: npm run simulate -- --seed ${seed}`)).toEqual([]);
  expect(report.seeds).toBe(SEEDS);
  // Make sure that the seeds really exercise the cluster.
  expect(report.elections).toBeGreaterThan(SEEDS);
  expect(report.acknowledged).toBeGreaterThan(20 * SEEDS);
});

describe('the mutant', () => {
  const ids = isLongRun ? mutants.map(({ id }) => id) : SAMPLE_OF_MUTANTS;

  it.for(ids)('%s is killed', { timeout: 20 * MINUTES }, async (selection, { signal }) => {
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const options = { selection, seeds: SEEDS_PER_MUTANT, jobs: JOBS, print, signal };
    expect(await runMutants(options), lines.join('\n')).toBe(true);
  });
});
