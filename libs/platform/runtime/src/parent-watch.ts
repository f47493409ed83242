import { hasCode } from './node-errors.ts';
import type { Cancel } from './timers.ts';

const CHECK_INTERVAL_MS = 2000;

/**
 * Polls the parent process, because a process that is killed cannot signal its children. Calls `onParentExit` at most
 * once. Does not keep this process alive.
 */
export function watchParent(parentPid: number, onParentExit: () => void, intervalMs = CHECK_INTERVAL_MS): Cancel {
  // The process id of a dead parent stays valid until it is reaped, but its children get a new parent immediately.
  const isDirectParent = process.ppid === parentPid;
  const timer = setInterval(() => {
    if (isDirectParent ? process.ppid === parentPid : isRunning(parentPid)) return;
    clearInterval(timer);
    onParentExit();
  }, intervalMs);
  timer.unref();
  return () => clearInterval(timer);
}

/** Signal 0 only checks that the process exists. EPERM means that it belongs to another user. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return hasCode(error, 'EPERM');
  }
}
