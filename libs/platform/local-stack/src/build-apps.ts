import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundleFolder, removeOldBundles } from './bundles.ts';
import { isCheckout, repositoryRoot } from './repository.ts';
import { print } from './run-command.ts';
import { CommandError } from '@seatlog/runtime';

const MAX_OUTPUT = 8_000;
const NX_BUILD = ['node_modules/nx/dist/bin/nx.js', 'run-many', '--targets=build', '--output-style=stream'];

/** Compiles and bundles the apps, unless no source has changed. Does nothing in the package, which is compiled. */
export async function buildApps(signal: AbortSignal, report = print): Promise<void> {
  // `npm test` has built everything.
  if (!isCheckout || process.env['TEST_BUNDLES'] === 'true') return;
  const begin = performance.now();
  const folder = bundleFolder();
  const wantsBundles = process.env['TEST_BUNDLES'] !== 'false';
  // The web pages are in no bundle.
  if (wantsBundles && existsSync(folder) && existsSync(join(repositoryRoot, 'apps/web/dist'))) return;
  const failure = await runNode(NX_BUILD, signal);
  if (failure !== null) throw new CommandError(`Build failed:\n${failure}`);
  if (wantsBundles && !existsSync(folder)) await bundle(folder, signal, report);
  report(`  ✓ apps built  ${((performance.now() - begin) / 1000).toFixed(1)} s`);
}

/** The folder appears only when it is complete, because other commands may start at the same time. */
async function bundle(folder: string, signal: AbortSignal, report: typeof print): Promise<void> {
  const unfinished = `${folder}-${process.pid}`;
  try {
    const failure = await runNode(['scripts/packaging/seatlog-package.ts', unfinished], signal);
    if (failure !== null) return report(`  ! The apps start more slowly, because they cannot be bundled:\n${failure}`);
    if (!existsSync(folder)) renameSync(unfinished, folder);
    removeOldBundles();
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}

/** Returns null, or the end of its output if it fails. */
async function runNode(args: readonly string[], signal: AbortSignal): Promise<string | null> {
  const child = spawn(process.execPath, args, { cwd: repositoryRoot, stdio: ['ignore', 'pipe', 'pipe'], signal });
  let output = '';
  const collectOutput = (chunk: unknown): void => {
    output = (output + String(chunk)).slice(-MAX_OUTPUT);
  };
  child.stdout.on('data', collectOutput);
  child.stderr.on('data', collectOutput);
  const [code] = (await once(child, 'close')) as [number | null];
  return code === 0 ? null : output;
}
