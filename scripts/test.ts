// `npm test`: lint and types, the build of the apps, and the quick tests. TEST_PART selects other tests and checks.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { print, redisProgram } from '@seatlog/local-stack';
import { errorMessage } from '@seatlog/runtime';
import { findChromium } from '@seatlog/test-services/chromium';
import { isLongRun, testPart } from '../tests/long-run.ts';
import { recordFailure } from './closing-line-reporter.ts';
import { capture, runSteps, runTool, type StepResult, toolStep } from './steps.ts';

const parameters = process.argv.slice(2);
const hasSelection = parameters.some((parameter) => !parameter.startsWith('--coverage'));
const part = hasSelection ? undefined : (testPart ?? (isLongRun ? 'all' : 'quick'));
const isRest = testPart === 'rest';
/** The quick tests need neither the tarballs nor a browser. */
const isQuick = part === 'quick';

// Several tests need the tarballs of the libraries. They take them from this folder (tests/packaging/install.ts).
using tarballs = mkdtempDisposableSync(join(tmpdir(), 'seatlog-tarballs-'));
const build = toolStep('build', 'nx', ['run-many', '--targets=build']);
const pack = { name: 'pack', run: () => capture(process.execPath, ['scripts/pack.ts', tarballs.path]) };
const bundle = { name: 'bundle', run: () => capture(process.execPath, ['scripts/packaging/seatlog-package.ts']) };
const built = runSteps(isQuick ? [build] : [build, pack]);
// Many tests start a Redis of their own, whatever TEST_SERVICES says. Without one, each would fail minutes later.
const redis = await redisProgram(print).catch((error: unknown) => print(errorMessage(error)));
if (redis) print(`Redis: ${redis.origin}`);
const checks = redis
  ? capture(process.execPath, ['scripts/background-checks.ts', testPart ?? part ?? 'quick'])
  : undefined;
// The last lines of CI come from this part, so they must already count a failure of its checks.
if (isRest) void checks?.then(reportChecks);
if (!(await built) || !redis || !(await runSteps([bundle]))) {
  process.exitCode = 1;
} else {
  // Without a browser, the tests of the web pages are skipped, and the last lines of the run report it.
  if (!isQuick && findChromium() === undefined) await runTool('playwright-core', ['install', '--no-shell', 'chromium']);
  const exitCode = await runTool('vitest', ['run', ...(isRest ? ['--tags-filter=long'] : []), ...parameters], {
    TEST_PART: part,
    ...(!isQuick && { TEST_TARBALLS: tarballs.path }),
    TEST_BUNDLES: 'true',
  });
  if (exitCode !== 0) process.exitCode = exitCode;
}
if (!isRest) reportChecks(await checks);

/** The checks are silent if they pass, so that the last line of the run counts the tests. */
function reportChecks(result: StepResult | undefined): void {
  if (result?.hasPassed !== false) return;
  const remedy = '`npm run check` shows their messages again.';
  print(`${result.output}Failed: static checks. ${remedy}`);
  recordFailure('static checks', remedy);
  process.exitCode = 1;
}
