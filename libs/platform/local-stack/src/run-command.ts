import { CommandError, InputError, terminalLines, watchParent } from '@seatlog/runtime';
import { standardLog } from '@seatlog/runtime/log-output';
import { LocalStackError } from './local-stack-error.ts';

/** A signal to the process group also reaches npm and the bootstrap script, which forward it, so it arrives several times. */
const SAME_SIGNAL_MS = 1000;

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Like `print`, for the news of a command that runs servers. They keep running if the line cannot be written. */
export const printLog = (line: string): void => standardLog((warning) => `  ! ${warning}\n`).write(`${line}\n`);

/**
 * Runs a command and exits with the code that `main` returns, or with `failureCode` after an error. The first Ctrl-C,
 * SIGTERM or SIGHUP aborts the signal, and so does the exit of the parent process, because `npm run` does not forward
 * all signals. `main` then stops everything in order. A second Ctrl-C exits immediately.
 */
export async function runCommand(main: (signal: AbortSignal) => Promise<number>, failureCode = 1): Promise<never> {
  const signal = shutdownSignal();
  // Ctrl-C also ends a `tee` that reads the output, and a terminal can close. The command must still finish its work.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error;
  });
  // Only stdout has results, whose loss on a full disk is a failure.
  process.stderr.on('error', () => {});
  try {
    process.exitCode = await main(signal);
  } catch (error) {
    process.stderr.write(`\n${signal.aborted ? 'Stopped.' : failureText(error)}\n`);
    process.exitCode = failureCode;
  }
  // Exit explicitly, because sockets of closed clients may keep the process alive.
  return process.exit();
}

function shutdownSignal(): AbortSignal {
  const controller = new AbortController();
  let requestedAt = 0;
  const request = (reason: string): void => {
    if (controller.signal.aborted) {
      if (reason === 'SIGINT' && performance.now() - requestedAt > SAME_SIGNAL_MS) process.exit(130);
      return;
    }
    requestedAt = performance.now();
    process.stderr.write(`\nStopping (${reason}). Press Ctrl-C again to exit immediately.\n`);
    controller.abort(new CommandError(`stopped: ${reason}`));
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => request(name));
  watchParent(process.ppid, () => request('parent process exited'));
  return controller.signal;
}

/** Returns the message of an expected error. Any other error is a bug, so its stack trace is returned. */
export function failureText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isParsing = 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS');
  const isExpected = isParsing || [LocalStackError, CommandError, InputError].some((type) => error instanceof type);
  return isExpected ? terminalLines(error.message) : (error.stack ?? error.message);
}
