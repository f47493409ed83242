import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import repositoryConfig from '../../vitest.config.ts';

const unitTests = repositoryConfig.test?.projects?.[0];
if (typeof unitTests !== 'object' || !('test' in unitTests)) throw new Error('vitest.config.ts has no project');

/** A run ends with its first failure, so it begins with the mutated file's own tests, followed by those of its folder. */
class NearestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const [mutated = ''] = this.ctx.config.related ?? [];
    const distance = ({ moduleId }: TestSpecification): number =>
      Number(moduleId !== mutated.replace(/\.ts$/, '.test.ts')) +
      Number(path.dirname(moduleId) !== path.dirname(mutated));
    // Vitest starts with the longest files.
    return (await super.sort(files)).toReversed().toSorted((left, right) => distance(left) - distance(right));
  }
}

export default defineConfig({
  test: {
    ...unitTests.test,
    include: JSON.parse(process.env['MUTATION_TESTS'] ?? '[]') as string[],
    // That test checks the types of the sources, and Stryker's switches between the mutants have none.
    exclude: [...(unitTests.test?.exclude ?? []), '**/what-to-copy.test.ts'],
    sequence: { sequencer: NearestFirstSequencer },
  },
});
