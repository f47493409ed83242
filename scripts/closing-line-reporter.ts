// Ends the output with the failures, because CI may keep only the last lines, and with the counts, for tools.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { isLongRun, testPart } from '../tests/long-run.ts';
import { root } from './steps.ts';
import {
  describeSlowest,
  type FileDuration,
  joinResults,
  ruleIdsIn,
  summarize,
  summarizeQuickRun,
  type TestResult,
} from './test-summary.ts';

const MAX_MESSAGE_CHARACTERS = 1500;
/**
 * An empty file in which `.ci/run` collects the results of `npm test` and `npm run test:rest`, so that its last lines
 * cover both. It has no influence on which tests run.
 */
const RESULTS_FILE = process.env['TEST_RESULTS'];

/** Adds results to those that were collected, and returns all of them. */
function collect(results: TestResult[]): TestResult[] {
  if (!RESULTS_FILE) return results;
  const all = joinResults(JSON.parse(readFileSync(RESULTS_FILE, 'utf8') || '[]') as TestResult[], results);
  writeFileSync(RESULTS_FILE, JSON.stringify(all));
  return all;
}

/** Removes stack frames, because the message of a failed child process contains its whole error output. */
function abbreviate(message = ''): string {
  return message.replaceAll(/\n\s+at .*/g, '').slice(0, MAX_MESSAGE_CHARACTERS);
}

function resultOf(test: TestCase): TestResult {
  const { state, errors } = test.result();
  const unmetNeed = test.project.config.tags.find(
    ({ name, skip }) => skip === true && name !== 'long' && test.tags.includes(name),
  );
  return {
    id: test.id,
    file: test.module.relativeModuleId,
    name: test.fullName,
    state: state === 'pending' ? 'failed' : state,
    error: state === 'pending' ? 'The test did not end.' : abbreviate(errors?.[0]?.message),
    isLong: test.tags.includes('long'),
    remedy: unmetNeed?.description,
  };
}

function failure(file: string, name: string, message: string | undefined): TestResult {
  return { id: `${testPart} ${file} ${name}`, file, name, state: 'failed', error: abbreviate(message) };
}

/** Adds a failure from outside Vitest, so that the last lines of `.ci/run` name and count it. */
export function recordFailure(name: string, message: string): void {
  collect([failure('npm test', name, message)]);
}

/** A file that fails to load, or a suite whose hook fails, counts as one failed test. */
function resultsOf(testModule: TestModule): TestResult[] {
  const { children, relativeModuleId } = testModule;
  const outsideOfTests = [testModule, ...children.allSuites()].flatMap((suite) => {
    const [error] = suite.errors();
    const name = suite.type === 'suite' ? suite.fullName : '';
    return error === undefined ? [] : failure(relativeModuleId, name, error.message);
  });
  const tests = children.allTests().filter(({ tags }) => testPart !== 'rest' || tags.includes('long'));
  return [...tests.map(resultOf), ...outsideOfTests];
}

function durationOf(testModule: TestModule): FileDuration {
  const { collectDuration, duration } = testModule.diagnostic();
  return { file: testModule.relativeModuleId, ms: collectDuration + duration };
}

export default class ClosingLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly { readonly message: string }[]): void {
    const results = collect([
      ...modules.flatMap(resultsOf),
      ...unhandledErrors.map(({ message }, index) => failure('unhandled error', String(index + 1), message)),
    ]);
    const rules = {
      ids: ruleIdsIn(readFileSync(join(root, 'tests/rules.md'), 'utf8')),
      excusesMachine: isLongRun,
    };
    const hasAllTests = testPart === 'all' || (testPart === 'rest' && RESULTS_FILE !== undefined);
    const { text, hasPassed } =
      testPart === 'quick' ? summarizeQuickRun(results) : summarize(results, hasAllTests ? rules : undefined);
    if (!hasPassed) process.exitCode = 1;
    const isInCi = RESULTS_FILE !== undefined || testPart === 'all';
    const slowest = isInCi ? `\n${describeSlowest(modules.map(durationOf))}\n` : '';
    // Print after the summary of the default reporter, which writes it in the same tick.
    setImmediate(() => process.stdout.write(`${slowest}\n${text}\n`));
  }
}
