import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { isCheckout, repositoryRoot } from './repository.ts';
import { CommandError, print } from './run-command.ts';

const MAX_OUTPUT = 8_000;

/** Does nothing in the package, which is compiled. */
export async function buildApps(signal: AbortSignal, report = print): Promise<void> {
  if (!isCheckout) return;
  const begin = performance.now();
  const child = spawn(
    process.execPath,
    [join(repositoryRoot, 'node_modules/nx/dist/bin/nx.js'), 'run-many', '--targets=build', '--output-style=stream'],
    {
      cwd: repositoryRoot,
      stdio: ['ignore', 'pipe', 'pipe'],
      signal,
    },
  );
  let output = '';
  const collectOutput = (chunk: unknown): void => {
    output = (output + String(chunk)).slice(-MAX_OUTPUT);
  };
  child.stdout.on('data', collectOutput);
  child.stderr.on('data', collectOutput);
  const [code] = (await once(child, 'close')) as [number | null];
  if (code !== 0) throw new CommandError(`Build failed:\n${output}`);
  report(`  ✓ apps built  ${((performance.now() - begin) / 1000).toFixed(1)} s`);
}
