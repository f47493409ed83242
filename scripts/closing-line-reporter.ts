// Ends the output with the failures, because CI may keep only the last lines, and with the counts, for tools.
import type { Reporter, TestModule } from 'vitest/node';
import { findChromium } from '@seatlog/test-services/chromium';

const NO_BROWSER = `
CHROMIUM IS MISSING: THE TESTS OF THE WEB PAGES WERE SKIPPED.
Install it (apt-get install chromium), or set CHROMIUM_PATH.
`;

const MAX_MESSAGE_CHARACTERS = 1500;

/** Removes stack frames, because the message of a failed child process contains its whole error output. */
function abbreviate(message: string): string {
  return message.replaceAll(/\n\s+at .*/g, '').slice(0, MAX_MESSAGE_CHARACTERS);
}

function describeFailures(testModule: TestModule): readonly string[] {
  const { children, relativeModuleId } = testModule;
  const failures = [
    { name: '', errors: testModule.errors() },
    ...children.allSuites().map((suite) => ({ name: suite.fullName, errors: suite.errors() })),
    ...children.allTests('failed').map((test) => ({ name: test.fullName, errors: test.result().errors ?? [] })),
  ];
  return failures.flatMap(({ name, errors: [error] }) =>
    error === undefined ? [] : `${relativeModuleId} ${name}\n  ${abbreviate(error.message)}`,
  );
}

export default class ClosingLineReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const counts = { passed: 0, failed: unhandledErrors.length, skipped: 0 };
    for (const testModule of modules) {
      const tests = [...testModule.children.allTests()];
      const states = tests.map((test) => test.result().state);
      for (const state of states) counts[state === 'pending' ? 'failed' : state] += 1;
      // A module that failed to load has no tests, so the module itself counts as failed.
      if (testModule.state() === 'failed' && !states.includes('failed')) counts.failed += 1;
    }
    const ofPages = modules.filter(({ relativeModuleId }) => relativeModuleId.startsWith('tests/browser/'));
    const isBrowserMissing = ofPages.length > 0 && findChromium() === undefined;
    // Print after the summary of the default reporter, which writes it in the same tick.
    setImmediate(() => {
      for (const failure of modules.flatMap(describeFailures)) process.stdout.write(`\nFAILED: ${failure}`);
      if (isBrowserMissing) process.stdout.write(NO_BROWSER);
      process.stdout.write(`\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped\n`);
    });
  }
}
