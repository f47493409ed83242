import { relative } from 'node:path';
import type { TestSpecification } from 'vitest/node';
import { SlowFirstSequencer } from './slow-first-sequencer.ts';
import { root } from './steps.ts';
import { readResults } from './test-results.ts';

/**
 * Limits the files that `npm test` has run to their tests with the tag `long`. The option `--tags-filter` cannot do that,
 * because it applies to all files.
 */
export class RestSequencer extends SlowFirstSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const begun = new Set(readResults().map(({ file }) => file));
    for (const file of files) {
      if (begun.has(relative(root, file.moduleId))) file.testTagsFilter = ['long'];
    }
    return super.sort(files);
  }
}
