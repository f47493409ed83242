// All checks of the CI: static checks, the build of the apps, and all tests.
import { mkdtempDisposableSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { print, redisProgram } from '@seatlog/local-stack';
import { staticChecks } from './static-checks.ts';
import { findChromium } from '@seatlog/test-services/chromium';
import { capture, runSteps, runTool, toolStep } from './steps.ts';

// Several tests need the tarballs of the libraries. They take them from this folder (tests/packaging/install.ts).
using tarballs = mkdtempDisposableSync(join(tmpdir(), 'seatlog-tarballs-'));
const builds = [
  toolStep('build', 'nx', ['run-many', '--targets=build']),
  { name: 'pack', run: () => capture(process.execPath, ['scripts/pack.ts', tarballs.path]) },
];
const bundle = { name: 'bundle', run: () => capture(process.execPath, ['scripts/packaging/seatlog-package.ts']) };
const built = runSteps(builds);
// Many tests start a Redis of their own, whatever TEST_SERVICES says. Without one, each would fail minutes later.
const redis = await redisProgram(print).catch((error: unknown) =>
  print(error instanceof Error ? error.message : String(error)),
);
if (redis) print(`Redis: ${redis.origin}`);
if (!(await built) || !redis || !(await runSteps([bundle]))) {
  process.exitCode = 1;
} else {
  // Without a browser, the tests of the web pages are skipped, and the last lines of the run report it.
  if (findChromium() === undefined) await runTool('playwright-core', ['install', '--no-shell', 'chromium']);
  const tests = runTool('vitest', ['run', ...process.argv.slice(2)], {
    TEST_TARBALLS: tarballs.path,
    TEST_BUNDLES: 'true',
  });
  // The static checks inherit this priority, so they only use the CPU time that waiting tests leave.
  setPriority(constants.priority.PRIORITY_LOW);
  // The linter checks types in one thread per processor, and the threads repeat each other's work.
  process.env['GOMAXPROCS'] = '1';
  // They are silent if they pass, so that the last line of the run counts the tests.
  const haveChecksPassed = await runSteps(staticChecks, { onlyFailures: true });
  process.exitCode = await tests;
  if (!haveChecksPassed) {
    print('Failed: static checks. `npm run check` shows their messages again.');
    process.exitCode = 1;
  }
}
