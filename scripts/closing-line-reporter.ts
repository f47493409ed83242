// Ends the output with the failures, because CI may keep only the last lines, and with the counts, for tools.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { isQuickRun, testPart } from '../tests/long-run.ts';
import { root } from './steps.ts';
import { readResults, RESULTS_FILE } from './test-results.ts';
import { joinResults, ruleIdsIn, summarize, summarizeQuickRun, type TestResult } from './test-summary.ts';

const MAX_MESSAGE_CHARACTERS = 1500;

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

/** Adds a failure to the results of `npm test`, so that the last lines of `npm run test:rest` name and count it. */
export function recordFailure(name: string, message: string): void {
  writeFileSync(RESULTS_FILE, JSON.stringify([...readResults(), failure('npm test', name, message)]));
}

/** A file that fails to load, or a suite whose hook fails, counts as one failed test. */
function resultsOf(testModule: TestModule): TestResult[] {
  const { children, relativeModuleId } = testModule;
  const outsideOfTests = [testModule, ...children.allSuites()].flatMap((suite) => {
    const [error] = suite.errors();
    const name = suite.type === 'suite' ? suite.fullName : '';
    return error === undefined ? [] : failure(relativeModuleId, name, error.message);
  });
  return [...children.allTests().map(resultOf), ...outsideOfTests];
}

export default class ClosingLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly { readonly message: string }[]): void {
    const results = joinResults(testPart === 'rest' ? readResults() : [], [
      ...modules.flatMap(resultsOf),
      ...unhandledErrors.map(({ message }, index) => failure('unhandled error', String(index + 1), message)),
    ]);
    if (testPart === 'first') writeFileSync(RESULTS_FILE, JSON.stringify(results));
    const rules = {
      ids: ruleIdsIn(readFileSync(join(root, 'docs/reference/rules.md'), 'utf8')),
      excusesMachine: testPart === 'first',
    };
    const hasAllTests = testPart === 'first' || testPart === 'rest';
    const { text, hasPassed } = isQuickRun
      ? summarizeQuickRun(results)
      : summarize(results, hasAllTests ? rules : undefined);
    if (!hasPassed) process.exitCode = 1;
    // Print after the summary of the default reporter, which writes it in the same tick.
    setImmediate(() => process.stdout.write(`\n${text}\n`));
  }
}
