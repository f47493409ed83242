import { globSync, readFileSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import path from 'node:path';
import { defineConfig } from 'vitest/config';
import { SlowFirstSequencer } from './scripts/slow-first-sequencer.ts';
import { sweepSizes, testPart } from './tests/long-run.ts';
import { tagsOfNeeds } from './tests/needs.ts';

const root = import.meta.dirname;
/**
 * The project in whose folder Vitest has started, or '' in the root. Vitest does not search the parent folders for a
 * configuration, so each project has one that exports this one. The variable keeps the folder for a restart in watch mode.
 */
const projectFolder = (process.env['VITEST_FOLDER'] ??= path.relative(root, process.cwd()));
// The paths in this file and in the tests are relative to the root.
process.chdir(root);

/** A system test can run a whole shop and a browser. */
const BYTES_PER_WORKER = 2e9;
/** The workers share the connections of one PostgreSQL. */
const MAX_WORKERS = 8;
/** A container can have a lower limit than its machine. */
const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
const isQuickRun = testPart === 'quick';
/** Some tests wait for servers, and the additional workers use that time. Few quick tests start busy processes. */
const wantedWorkers = availableParallelism() + (isQuickRun ? 2 : 1);
const maxWorkers = Math.min(wantedWorkers, Math.ceil(memoryBytes / BYTES_PER_WORKER), MAX_WORKERS);

const QUICK_NODE_OPTIONS = [
  // Tests provoke warnings, such as those of a client without a broker, which would fill the screen.
  '--no-warnings',
  // All cores are busy, so fewer collections in one thread cost less CPU time than many parallel ones.
  '--min-semi-space-size=32',
  '--single-threaded-gc',
];

/** Returns the files that have no test for this run. Vitest would import each of them, only to skip its tests. */
function filesOfOtherPart(): string[] {
  if (testPart !== 'quick' && testPart !== 'rest') return [];
  const files = globSync('{apps,libs,load-tests,tests}/**/*.test.ts', { exclude: ['**/node_modules'] });
  return files.filter((file) => {
    const text = readFileSync(file, 'utf8');
    return isQuickRun ? text.includes('@module-tag long') : !/@module-tag long|'long'|longUnless/.test(text);
  });
}

/** These may name the stores of a real shop, so no test and no command that it starts inherits them. */
const storesOfShell = ['DATABASE_URL', 'REDIS_URL', 'BROKERS'].filter((name) => name in process.env);

const shared = {
  exclude: ['**/node_modules/**', '**/dist/**', ...filesOfOtherPart()],
  maxWorkers,
  execArgv: isQuickRun ? QUICK_NODE_OPTIONS : [],
  globalSetup: [
    './tests/provide-brokers.ts',
    // One PostgreSQL and one Redis per run, which start when the first test needs them.
    './libs/testing/test-services/src/vitest-global-setup.ts',
  ],
  /** Files share the modules of a worker. Importing them per file takes two thirds of the CPU time of unit tests. */
  isolate: false,
  /**
   * In the npm scripts, Node.js loads the libraries itself. That is faster, but Vitest does not know who imports them then,
   * which its watch mode and `--changed` need.
   */
  server: {
    deps: { external: testPart || process.env['TEST_BUNDLES'] === 'true' ? [/\/libs\/.*(?<!\.test)\.ts$/] : [] },
  },
  tags: [
    {
      name: 'long',
      description: 'A slow test. `npm test` leaves it to `npm run test:rest`.',
      ...(isQuickRun && { skip: true }),
    },
    ...tagsOfNeeds(),
  ],
  /** Conditions that hold after milliseconds on an idle machine may need seconds on a busy one. */
  expect: { poll: { timeout: 60_000 } },
  env: {
    // Tests start hundreds of processes. Without the cache, each would strip the types of its sources again.
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? path.join(root, '.cache', 'compiled'),
    // Each demo rehearses a few orders. A whole warm-up would take seconds.
    WARM_UP_ORDERS: '10',
    ...sweepSizes,
    ...Object.fromEntries(storesOfShell.map((name) => [name, ''])),
  },
};

const hasSystemTests = ['', 'tests'].includes(projectFolder);
const unitFolders = projectFolder
  ? [hasSystemTests ? 'tests/repository' : projectFolder]
  : ['libs/*/*/src', 'apps/*/src', 'tests/repository', 'load-tests', 'benchmarks'];
const systemTimeouts = { testTimeout: 240_000, hookTimeout: 240_000 };
/**
 * System tests that add network interfaces. Chromium aborts its requests whenever an address of the machine changes, so
 * these run beside the unit tests, before any browser starts.
 */
const networkTests = ['tests/sale/scaling/machines.test.ts'];

export default defineConfig({
  root,
  test: {
    coverage: {
      ...(!hasSystemTests && { include: [`${projectFolder}/**/*.{ts,tsx}`] }),
      exclude: ['**/{dist,testing}/**'],
      reportsDirectory: path.join('coverage', projectFolder),
    },
    // A run of all tests prints only what fails. A run of selected files also lists them, and shows what they log.
    silent: testPart ? 'passed-only' : false,
    reporters: [testPart ? './scripts/progress-reporter.ts' : 'default', './scripts/closing-line-reporter.ts'],
    sequence: { sequencer: SlowFirstSequencer },
    projects: [
      {
        test: {
          ...shared,
          name: 'unit',
          include: unitFolders.map((folder) => `${folder}/**/*.test.ts`),
          setupFiles: ['./tests/property-seed.ts', './tests/share-compiled-modules.ts'],
          testTimeout: 120_000,
          hookTimeout: 180_000,
        },
      },
      { test: { ...shared, ...systemTimeouts, name: 'network', include: hasSystemTests ? networkTests : [] } },
      {
        // Tests of whole processes: other clients, injected faults, and the system from end to end.
        test: {
          ...shared,
          name: 'system',
          include: hasSystemTests ? ['tests/**/*.test.ts'] : [],
          exclude: [...shared.exclude, 'tests/repository/**', ...networkTests],
          ...systemTimeouts,
          // A quick run has no network tests to wait for.
          sequence: { groupOrder: isQuickRun ? 0 : 1 },
        },
      },
    ],
  },
});
