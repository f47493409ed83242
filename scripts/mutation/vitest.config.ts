import path from 'node:path';
import { defineConfig } from 'vitest/config';
import repositoryConfig from '../../vitest.config.ts';

const unitTests = repositoryConfig.test?.projects?.[0];
if (typeof unitTests !== 'object' || !('test' in unitTests)) throw new Error('vitest.config.ts has no project');

/** Unit tests in the folders of `MUTATION_TESTS`. */
export default defineConfig({
  test: {
    ...unitTests.test,
    include: (process.env['MUTATION_TESTS'] ?? '')
      .split(',')
      .map((folder) => path.posix.join(folder, 'src/**/*.test.ts')),
  },
});
