// All checks of the CI: static checks, the build of the apps, and all tests.
import { print, redisProgram } from '@seatlog/local-stack';
import { staticChecks } from './static-checks.ts';
import { findChromium } from '@seatlog/test-services/chromium';
import { runSteps, runTool } from './steps.ts';

/** Without a browser, the tests of the web pages are skipped, and the last lines of the run report it. */
function installBrowser(): true {
  if (findChromium() === undefined) runTool('playwright-core', ['install', '--no-shell', 'chromium']);
  return true;
}

// Many tests start a Redis of their own, whatever TEST_SERVICES says. Without one, each would fail minutes later.
try {
  print(`Redis: ${(await redisProgram(print)).origin}`);
} catch (error) {
  print(error instanceof Error ? error.message : String(error));
  process.exit(1);
}

const isReady = runSteps([
  ...staticChecks,
  { name: 'build', run: () => runTool('nx', ['run-many', '--targets=build']) === 0 },
  { name: 'browser', run: installBrowser },
]);
process.exitCode = isReady ? runTool('vitest', ['run', ...process.argv.slice(2)]) : 1;
