/**
 * `npm run mutate`: changes the source code at random places, and checks that a test fails for each change. See
 * CONTRIBUTING.md. Only a copy of the repository is changed.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { print, repositoryRoot, runCommand } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import startServiceHost from '../../libs/testing/test-services/src/vitest-global-setup.ts';
import { repositoryFiles } from '../repository-files.ts';

/** Projects whose tests run together. Globs are allowed. */
const groups: readonly (readonly string[])[] = [
  ['libs/kafka/client'],
  ['libs/ticketing/*', 'apps/booking-api', 'apps/outbox-relay', 'apps/fulfilment', 'apps/reservation-worker'],
  ['libs/broker/server'],
];

const USAGE = 'npm run mutate -- [--count N] [--seed N] [--tests GLOB] [--resume] [folder, file or glob ...]';

const cache = path.join(repositoryRoot, '.cache', 'mutation');
const copy = path.join(cache, 'copy');
/** The mutants that have been killed, one per line. */
const killed = path.join(cache, 'killed.txt');

interface Sample {
  /** Globs of files. */
  readonly targets: readonly string[];
  readonly tests: readonly string[];
  readonly count: number;
  readonly seed: string;
}

/** Stryker has 200 packages that nothing else needs, so they are not in the lock file of the repository. */
function installStryker(): string {
  const folder = path.join(cache, 'stryker');
  fs.mkdirSync(folder, { recursive: true });
  for (const file of ['package.json', 'package-lock.json']) {
    fs.copyFileSync(path.join(import.meta.dirname, 'stryker', file), path.join(folder, file));
  }
  // Vitest is a peer dependency, and Stryker must use the one of the repository.
  const options = ['--legacy-peer-deps', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', '--loglevel=error', ...options], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return path.join(folder, 'node_modules', '@stryker-mutator', 'core', 'bin', 'stryker.js');
}

/** Copies all files that git does not ignore, and links the packages. */
function copyRepository(): void {
  fs.rmSync(copy, { recursive: true, force: true });
  for (const file of repositoryFiles()) fs.cpSync(path.join(repositoryRoot, file), path.join(copy, file));
  const packages = path.join(repositoryRoot, 'node_modules');
  fs.mkdirSync(path.join(copy, 'node_modules'));
  for (const name of fs.readdirSync(packages)) {
    const link = path.join(copy, 'node_modules', name);
    // The links of the workspace are relative, so the copy uses its own libraries.
    if (name === '@seatlog') fs.cpSync(path.join(packages, name), link, { recursive: true, verbatimSymlinks: true });
    else fs.symlinkSync(path.join(packages, name), link);
  }
  for (const nested of fs.globSync('{apps/*,libs/*/*}/node_modules', { cwd: repositoryRoot })) {
    fs.symlinkSync(path.join(repositoryRoot, nested), path.join(copy, nested));
  }
  fs.mkdirSync(path.join(copy, '.cache'));
  const redis = path.join(repositoryRoot, '.cache', 'redis');
  if (fs.existsSync(redis)) fs.symlinkSync(redis, path.join(copy, '.cache', 'redis'), 'dir');
}

async function testMutants(stryker: string, { targets, tests, count, seed }: Sample, signal: AbortSignal) {
  copyRepository();
  const options = {
    testRunner: 'vitest',
    plugins: ['@stryker-mutator/vitest-runner', path.join(import.meta.dirname, 'stryker-plugins.ts')],
    // The configuration changes into the repository that contains it, so it must be that of the copy.
    vitest: { configFile: path.join(copy, 'scripts', 'mutation', 'vitest.config.ts') },
    mutate: [...targets, '!**/*.test.ts', '!**/{testing,dist,node_modules}/**'],
    checkers: ['sample'],
    ignorers: ['log-calls'],
    reporters: ['survivors'],
    // Most strings are messages, which tests do not verify.
    mutator: { excludedMutations: ['StringLiteral'] },
    // Mutants in module constants would each need a new process.
    ignoreStatic: true,
    coverageAnalysis: 'perTest',
    concurrency: 1,
    dryRunTimeoutMinutes: 60,
    // In addition to the duration of the tests without changes.
    timeoutMS: 10_000,
    inPlace: true,
    // Nothing checks types here, and Stryker would rewrite every file of the repository to switch that off.
    disableTypeChecks: false,
    logLevel: 'warn',
    allowConsoleColors: false,
  };
  const configuration = path.join(copy, 'stryker.json');
  fs.writeFileSync(configuration, JSON.stringify(options));
  const child = spawn(process.execPath, [stryker, 'run', configuration], {
    cwd: copy,
    stdio: 'inherit',
    signal,
    env: {
      ...process.env,
      MUTATION_COUNT: String(count),
      MUTATION_SEED: seed,
      MUTATION_TESTS: JSON.stringify(tests),
      MUTATION_KILLED: killed,
    },
  });
  const [code] = await once(child, 'exit');
  if (code !== 0) throw new CommandError(`Stryker exited with code ${code}`);
}

async function main(signal: AbortSignal): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      count: { type: 'string', default: '200' },
      seed: { type: 'string', default: '1' },
      tests: { type: 'string', multiple: true },
      resume: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    print(USAGE);
    return 0;
  }
  const count = Number(values.count);
  if (!Number.isSafeInteger(count) || !Number.isSafeInteger(Number(values.seed))) {
    throw new CommandError(`Usage: ${USAGE}`);
  }
  const selected = positionals.length === 0 ? groups : [positionals];
  const stryker = installStryker();
  fs.writeFileSync(killed, '', { flag: values.resume ? 'a' : 'w' });
  // Stryker restarts Vitest after each timeout, so PostgreSQL and Redis belong to this process.
  const stopServices = await startServiceHost();
  try {
    for (const paths of selected) {
      print(`${paths.join(', ')}: running the tests without changes first, which can take minutes`);
      const targets = paths.map((each) => (each.endsWith('.ts') ? each : path.posix.join(each, '**/*.ts')));
      const tests = values.tests ?? targets.map((each) => path.posix.join(path.posix.dirname(each), '*.test.ts'));
      const sample = { targets, tests, count: Math.ceil(count / selected.length), seed: values.seed };
      await testMutants(stryker, sample, signal);
    }
  } finally {
    await stopServices();
    fs.rmSync(copy, { recursive: true, force: true });
  }
  return 0;
}

await runCommand(main);
