/**
 * Ends all child processes when this process exits normally, calls process.exit, has an uncaught error, or receives
 * SIGINT, SIGTERM or SIGHUP. After a SIGKILL, the next start ends them by their process files, and our own apps and
 * brokers exit because they watch SEATLOG_PARENT_PID.
 *
 * Signals are handled only if there is no other listener. A command that needs an ordered shutdown installs its own
 * listener, stops its stack and exits; remaining children are ended here.
 */
import { convertProcessSignalToExitCode } from 'node:util';
import { processStartTime } from './process-identity.ts';

/** Time that children have to stop while this process exits. */
const EXIT_GRACE_MS = 3_000;
const POLL_INTERVAL_MS = 10;
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const guarded = new Map<number, NodeJS.Signals>();
let installed = false;

/** Registers a child process. Call the returned function when the child has ended. */
export function guard(pid: number, stopSignal: NodeJS.Signals): () => void {
  install();
  guarded.set(pid, stopSignal);
  return () => guarded.delete(pid);
}

function install(): void {
  if (installed) return;
  installed = true;
  process.on('exit', endAll);
  for (const name of SIGNALS) {
    process.on(name, () => {
      if (process.listenerCount(name) === 1) process.exit(convertProcessSignalToExitCode(name));
    });
  }
}

/** Runs in the exit event, which cannot wait for asynchronous work, so the wait is blocking. */
function endAll(): void {
  for (const [pid, stopSignal] of guarded) {
    send(pid, stopSignal);
    send(pid, 'SIGCONT');
  }
  const pause = new Int32Array(new SharedArrayBuffer(4));
  const end = performance.now() + EXIT_GRACE_MS;
  while (guarded.size > 0 && performance.now() < end) {
    for (const pid of guarded.keys()) if (processStartTime(pid) === undefined) guarded.delete(pid);
    if (guarded.size > 0) Atomics.wait(pause, 0, 0, POLL_INTERVAL_MS);
  }
  for (const pid of guarded.keys()) send(pid, 'SIGKILL');
}

function send(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    guarded.delete(pid);
  }
}
