/** Ends a process that is not a child of this one. There is no exit event for it, so the process table is polled. */
import { LocalStackError } from './local-stack-error.ts';
import { isAlive, type ProcessIdentity } from './process-identity.ts';
import { until } from './until.ts';

/** Time that a leftover process has to stop, and then to disappear after SIGKILL. */
const LEFTOVER_STOP_MS = 30_000;
const LEFTOVER_KILL_MS = 30_000;

export async function endProcess(
  identity: ProcessIdentity,
  stopSignal: NodeJS.Signals,
  stopWithinMs = LEFTOVER_STOP_MS,
): Promise<void> {
  send(identity, stopSignal);
  send(identity, 'SIGCONT');
  if (await waitForEnd(identity, stopWithinMs)) return;
  send(identity, 'SIGKILL');
  if (await waitForEnd(identity, LEFTOVER_KILL_MS)) return;
  throw new LocalStackError('DID_NOT_STOP', `Process ${identity.pid} of an earlier run does not stop`, {
    hint: `End it with: kill -9 ${identity.pid}`,
  });
}

/** Does not signal another process that has the same pid. */
function send(identity: ProcessIdentity, signal: NodeJS.Signals): void {
  if (!isAlive(identity)) return;
  try {
    process.kill(identity.pid, signal);
  } catch {
    // The process has ended since the check, or belongs to another user. The wait that follows shows which.
  }
}

function waitForEnd(identity: ProcessIdentity, timeoutMs: number): Promise<boolean> {
  return until('the process has ended', () => !isAlive(identity), { timeoutMs }).catch(() => false);
}
