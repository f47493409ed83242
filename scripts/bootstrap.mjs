#!/usr/bin/env node
// Runs a command of this project. First installs the packages in the lock file if they are missing. Forwards signals to
// the command and exits with its exit code. The installed package has only the command `seatlog`.
//
// Plain JavaScript without dependencies, because it runs before any package is installed, and must be able to refuse an
// old Node.js.
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensurePackages } from './toolchain/packages.mjs';
import { forLocalServers } from './toolchain/shell-variables.mjs';

/** The oldest release that is known to have `zlib.crc32c`. */
const OLDEST_NODE = '26.15';

const root = path.resolve(fileURLToPath(new URL('..', import.meta.url)));
const isCheckout = fs.existsSync(path.join(root, 'nx.json'));
/** An installed package may be read-only, so it uses the user's cache. */
const cache = isCheckout
  ? path.join(root, '.cache')
  : path.resolve(process.env.XDG_CACHE_HOME || path.join(os.homedir(), '.cache'), 'seatlog');

/** Entry points. The targets of Nx use `oxlint`, `typecheck` and `vitest`. */
const commands = {
  demo: 'apps/cli/src/checkout-main.ts',
  'add-release': 'tests/compatibility/releases/add-release.ts',
  bench: 'benchmarks/main.ts',
  build: 'scripts/build.ts',
  bundle: 'scripts/packaging/seatlog-package.ts',
  check: 'scripts/check.ts',
  deployment: 'tests/packaging/main.ts',
  format: 'scripts/format.ts',
  oxlint: 'node_modules/oxlint/bin/oxlint',
  pack: 'scripts/pack.ts',
  serve: 'scripts/dev/main.ts',
  simulate: 'tests/simulation/main.ts',
  starter: 'scripts/starter.ts',
  test: 'scripts/test.ts',
  typecheck: 'scripts/typecheck.ts',
  vitest: 'node_modules/vitest/vitest.mjs',
  mutate: 'scripts/mutation/main.ts',
  seatlog: isCheckout ? 'apps/cli/src/checkout-main.ts' : 'dist/seatlog/seatlog.js',
};

function commandFile(name) {
  const file = Object.hasOwn(commands, name ?? '') ? commands[name] : undefined;
  if (file === undefined) {
    process.stderr.write(
      `Unknown command ${name ?? '(none)'}. Available commands: ${Object.keys(commands).join(', ')}.\n`,
    );
    process.exit(2);
  }
  return path.join(root, file);
}

/** Runs the command as a child process, forwards signals, and exits with its exit code or signal. */
function run(file, parameters) {
  const node = process.execPath;
  const child = spawn(node, [file, ...parameters], {
    // `seatlog` resolves paths against the directory of its caller, and Vitest runs the tests of that directory.
    cwd: name === 'seatlog' || name === 'vitest' ? process.cwd() : root,
    stdio: 'inherit',
    env: {
      ...forLocalServers(process.env),
      PATH: `${path.dirname(node)}${path.delimiter}${path.join(root, 'node_modules', '.bin')}${path.delimiter}${process.env.PATH ?? ''}`,
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE ?? path.join(cache, 'compiled'),
      // Otherwise Nx starts a process per plugin, which takes longer than a cached build.
      NX_ISOLATE_PLUGINS: 'false',
      SEATLOG_BOOTSTRAP_PID: String(process.pid),
    },
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    // A terminal sends SIGINT to the whole process group. The child must not get it twice, because a second SIGINT
    // aborts its shutdown.
    process.on(signal, () => (signal === 'SIGINT' && process.stdin.isTTY ? undefined : child.kill(signal)));
  }
  child.on('error', (error) => {
    process.stderr.write(`Cannot start ${node}: ${error.message}\n`);
    process.exit(1);
  });
  child.on('exit', (code, signal) => {
    if (signal === null) process.exit(code ?? 1);
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
}

const [name, ...parameters] = process.argv.slice(2);
const file = commandFile(name);
try {
  if (process.versions.node.localeCompare(OLDEST_NODE, 'en', { numeric: true }) < 0) {
    throw new Error(
      `Seatlog requires Node.js ${OLDEST_NODE} or later, but this is ${process.version}. Install it from https://nodejs.org, and try again.`,
    );
  }
  if (!isCheckout && !fs.existsSync(file)) {
    throw new Error('This copy of Seatlog was packed without its build. Pack or install it without --ignore-scripts.');
  }
  if (isCheckout) ensurePackages(root);
  run(file, name === 'demo' ? [name, ...parameters] : parameters);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exit(1);
}
