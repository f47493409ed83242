// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CompactionModel } from '../testing/compaction-model.ts';

const RUNS = Number(process.env['COMPACTION_RUNS'] ?? 20);
/** They kill the mutants of the cleaner, whatever the seed of the property is. */
const FIXED_SEEDS = Array.from({ length: 40 }, (_, index): [number] => [index + 1]);

describe('a compacted log', () => {
  it('K10, C3, C5, C12: has the last committed value of each key and the same producers, whatever was written', {
    timeout: 200_000 + 2000 * RUNS,
  }, async () => {
    await fc.assert(
      fc.property(fc.noShrink(fc.nat()), (seed) => new CompactionModel(seed).run()),
      { numRuns: FIXED_SEEDS.length + RUNS, examples: FIXED_SEEDS },
    );
  });

  for (const type of ['power', 'process'] as const) {
    const options = { tags: type === 'power' ? [] : ['long'], timeout: 600_000 };
    it(`K10, C11: survives a ${type} failure at each step of a compaction`, options, () => {
      let changes = 0;
      for (let wasInterrupted = true; wasInterrupted; changes += 1) {
        const model = new CompactionModel(3);
        model.write(25);
        wasInterrupted = model.crashWhileCompacting(changes, type);
        model.verify();
        model.compact();
        model.verify();
      }
      expect(changes).toBeGreaterThan(40);
    });
  }
});
