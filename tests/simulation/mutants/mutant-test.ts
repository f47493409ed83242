/** Finds and runs the test that a mutant names. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import type { JsonTestResults } from 'vitest/node';

const repository = path.resolve(import.meta.dirname, '..', '..', '..');
const VITEST = path.join(repository, 'node_modules', 'vitest', 'vitest.mjs');
const CONFIG = path.join(import.meta.dirname, 'vitest.config.ts');

/** Returns the path from the root of the repository. Throws unless exactly one of the broker's test files has the title. */
export function fileOfTest(title: string): string {
  const files = fs
    .globSync('libs/broker/*/src/**/*.test.ts', { cwd: repository })
    .filter((file) => fs.readFileSync(path.join(repository, file), 'utf8').includes(title));
  const [file] = files;
  if (file === undefined || files.length > 1)
    throw new Error(`${files.length} test files contain "${title}", expected one. ${files.join(', ')}`);
  return file;
}

/** Runs the tests with this title in a copy of the libraries. Returns the first failure, or null if they pass. */
export async function failureOfTest(title: string, folder: string, signal?: AbortSignal): Promise<string | null> {
  const report = path.join(folder, 'report.json');
  const selection = ['--root', folder, fileOfTest(title), '--testNamePattern', RegExp.escape(title)];
  const options = ['--config', CONFIG, '--bail', '1', '--reporter', 'json', '--outputFile', report];
  const stderr = await new Promise<string>((resolve) => {
    execFile(process.execPath, [VITEST, 'run', ...selection, ...options], { signal }, (_, __, text) => resolve(text));
  });
  signal?.throwIfAborted();
  if (!fs.existsSync(report)) throw new Error(`Vitest did not start: ${stderr}`);
  const { numPassedTests, testResults } = JSON.parse(fs.readFileSync(report, 'utf8')) as JsonTestResults;
  const [failure] = testResults.flatMap((file) => file.assertionResults.flatMap((test) => test.failureMessages ?? []));
  if (failure !== undefined) return failure.split('\n')[0] ?? '';
  if (numPassedTests === 0) throw new Error(`The test "${title}" did not run: ${testResults[0]?.message ?? stderr}`);
  return null;
}
