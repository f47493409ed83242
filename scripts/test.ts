// `npm test`: static checks, the build of the apps, and the tests. `npm run test:rest` then runs the tests that it left out.
import { mkdtempDisposableSync, rmSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { print, redisProgram } from '@seatlog/local-stack';
import { findChromium } from '@seatlog/test-services/chromium';
import { testPart } from '../tests/long-run.ts';
import { readResults, recordFailure, RESULTS_FILE } from './closing-line-reporter.ts';
import { staticChecks } from './static-checks.ts';
import { capture, runSteps, runTool, toolStep } from './steps.ts';

const isRest = testPart === 'rest';
const selection = isRest ? restOfTests() : process.argv.slice(2);
const isFirstPart = !isRest && selection.length === 0;
if (isFirstPart) rmSync(RESULTS_FILE, { force: true });

/** Names the files too, because Vitest would otherwise load every file to see its tags. */
function restOfTests(): string[] {
  const results = readResults();
  if (results.length === 0) {
    print('`npm run test:rest` completes a run of `npm test`, so run that first.');
    process.exit(1);
  }
  return ['--tags-filter=long', ...new Set(results.filter(({ isLong }) => isLong).map(({ file }) => file))];
}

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
  const tests = runTool('vitest', ['run', ...selection], {
    ...(isFirstPart && { TEST_PART: 'first' }),
    TEST_TARBALLS: tarballs.path,
    TEST_BUNDLES: 'true',
  });
  // The static checks inherit this priority, so they only use the CPU time that waiting tests leave.
  setPriority(constants.priority.PRIORITY_LOW);
  // The linter checks types in one thread per processor, and the threads repeat each other's work.
  process.env['GOMAXPROCS'] = '1';
  // They are silent if they pass, so that the last line of the run counts the tests.
  const haveChecksPassed = isRest || (await runSteps(staticChecks, { onlyFailures: true }));
  process.exitCode = await tests;
  if (!haveChecksPassed) {
    const remedy = '`npm run check` shows their messages again.';
    print(`Failed: static checks. ${remedy}`);
    if (isFirstPart) recordFailure('static checks', remedy);
    process.exitCode = 1;
  }
}
