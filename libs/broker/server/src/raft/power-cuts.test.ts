import { expect, it } from 'vitest';
import { PowerCuts } from './testing/power-cuts.ts';

const SEEDS = Number(process.env['POWER_CUT_SEEDS'] ?? 2);
const FIRST_SEED = Number(process.env['POWER_CUT_SEED'] ?? 1);
const ROUNDS = 14;

it.each(Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index))(
  'F2, F26: loses no acknowledged metadata, whichever nodes lose power (seed %i)',
  { timeout: 60_000 },
  async (seed) => {
    await using cuts = new PowerCuts(seed);
    await cuts.run(ROUNDS);
    expect(await cuts.restoreAll(), cuts.scenario.join(', ')).toEqual([]);
  },
);
