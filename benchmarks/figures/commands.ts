/** Runs the commands that the pages name, in the root of the checkout. */
import { spawnSync } from 'node:child_process';
import { ExitCode } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import { showReport } from '../runner/report.ts';

/**
 * Returns the standard output. No argument of the command may contain a space. A run that misses a threshold counts,
 * because a median without the slow runs would flatter the shop.
 */
export function execute(command: string): string {
  const [program = '', ...args] = command.replace(/^seatlog /, 'node apps/cli/bin/seatlog.mjs ').split(' ');
  const { status, stdout, error } = spawnSync(program === 'node' ? process.execPath : program, args, {
    cwd: repositoryRoot,
    encoding: 'utf8',
    maxBuffer: Infinity,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (status !== 0 && status !== ExitCode.THRESHOLD) throw new Error(`${command}\n${error?.message ?? stdout}`);
  return stdout.trimEnd();
}

/** Shows the command's report, and returns the JSON of its last line. */
export function reportOf(command: string): unknown {
  console.error(`— ${command}`);
  return showReport(execute(command));
}
