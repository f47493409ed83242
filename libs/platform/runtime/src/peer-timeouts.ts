/**
 * Timeouts for waiting on another process. Node.js runs timers before it reads sockets, so after a stall of the event loop
 * a plain timeout would blame a peer whose response has long arrived. These timeouts pass in steps, each of which starts
 * when the previous one has fired. A stall of any length therefore costs the peer one step, and sockets are read in between.
 */
import type { Timers } from './timers.ts';

const STEPS = 8;

export function withoutOwnLag(timers: Timers): Timers {
  return {
    schedule(delayMs, action) {
      const stepMs = Math.ceil(delayMs / STEPS);
      let remainingMs = delayMs;
      const step = (): void => {
        remainingMs -= stepMs;
        if (remainingMs > 0) cancel = timers.schedule(Math.min(stepMs, remainingMs), step);
        else action();
      };
      let cancel = timers.schedule(stepMs, step);
      return () => cancel();
    },
  };
}

function nodeTimers(keepsProcessAlive: boolean): Timers {
  return {
    schedule(delayMs, action) {
      const timer = setTimeout(action, delayMs);
      if (!keepsProcessAlive) timer.unref();
      return () => clearTimeout(timer);
    },
  };
}

export const peerTimers: Timers = withoutOwnLag(nodeTimers(true));
const backgroundTimers = withoutOwnLag(nodeTimers(false));

/** Replaces `AbortSignal.timeout`. Its timer cannot be cancelled, so frequent calls should use `peerTimers`. */
export function peerTimeout(timeoutMs: number): AbortSignal {
  const controller = new AbortController();
  const expire = (): void => controller.abort(new DOMException(`no response within ${timeoutMs} ms`, 'TimeoutError'));
  backgroundTimers.schedule(timeoutMs, expire);
  return controller.signal;
}
