import { peerTimers } from './peer-timeouts.ts';

/**
 * Rejects if the action has not settled within `timeoutMs` milliseconds, without the lag of this process. The action itself
 * is not cancelled.
 */
export function withTimeout<T>(
  timeoutMs: number,
  action: () => T | Promise<T>,
  message = `no response within ${timeoutMs} ms`,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const cancel = peerTimers.schedule(timeoutMs, () => reject(new Error(message)));
    void Promise.resolve().then(action).then(resolve, reject).then(cancel);
  });
}
