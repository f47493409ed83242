// @module-tag long
import { expect, it } from 'vitest';
import { simulate } from './testing/simulation.ts';

const FIRST_SEED = Number(process.env['FAULT_SEED'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['HISTORY_SEEDS'] ?? 2) }, (_, index) => FIRST_SEED + index);

it.each(SEEDS)('R31, R32, R33: an operated cluster delivers all records under the faults of seed %i', async (seed) => {
  const { failure, acknowledged } = await simulate({ seed });
  expect(failure).toBeNull();
  expect(acknowledged).toBeGreaterThan(0);
});
