// The results of the latest `npm test` without arguments, from which `npm run test:rest` knows what is left to run.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './steps.ts';
import type { TestResult } from './test-summary.ts';

export const RESULTS_FILE: string = join(root, '.cache', 'test-results.json');

export function readResults(): TestResult[] {
  return existsSync(RESULTS_FILE) ? (JSON.parse(readFileSync(RESULTS_FILE, 'utf8')) as TestResult[]) : [];
}

/** Returns the files in which no test is left to run. */
export function completedFiles(results: readonly TestResult[]): string[] {
  const byFile = Map.groupBy(results, ({ file }) => file);
  return [...byFile].filter(([, tests]) => !tests.some(({ isLong }) => isLong)).map(([file]) => file);
}
