import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** System tests that take much longer than the size of their files suggests. */
const SLOW =
  /\/tests\/(sale|packaging|browser|compatibility\/(surface|releases|javascript|partition-moves)|simulation\/seeds|broker\/(drills|experiments|transactions))\b/;

/** Unit tests that take many minutes in `npm run test:long`. */
const SWEEPS = /\/(restore\.property|crash-states|compaction-crashes|power-cuts|consumer-simulation)\.test/;

/** Starts slow files first, so that none runs alone at the end. On a fresh clone, Vitest only knows their sizes. */
export class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (SLOW.test(moduleId) || SWEEPS.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((left, right) => rank(left) - rank(right));
  }
}
