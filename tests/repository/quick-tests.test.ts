import { expect, it } from 'vitest';
import { repositoryFiles } from '../../scripts/repository-files.ts';
import { CENTRAL_SYSTEM_TESTS, SLOW_UNIT_TESTS } from '../quick-tests.ts';

// Vitest ignores a missing file, so a central test that is renamed would leave `npm test` unnoticed.
it('the selection of the quick tests names only files that exist', () => {
  const files = new Set(repositoryFiles());
  expect([...CENTRAL_SYSTEM_TESTS, ...SLOW_UNIT_TESTS].filter((file) => !files.has(file))).toEqual([]);
});
