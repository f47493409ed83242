import type { ClientOptions } from '@seatlog/kafka-client';
import { realClock, realTimers } from '@seatlog/runtime/real-time';

/** The time of the client, which a test can make virtual. Pauses follow it, because virtual time waits for no real timer. */
export interface ClientTime {
  /** Returns monotonic milliseconds. */
  now(): number;
  /** Returns a function that cancels the timer. */
  schedule(ms: number, action: () => void): () => void;
  /** Rejects if the signal aborts. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

export function clientTime({ ports }: ClientOptions): ClientTime {
  const timers = ports?.timers ?? realTimers;
  return {
    now: () => (ports?.clock ?? realClock).monotonic(),
    schedule: (ms, action) => timers.schedule(ms, action),
    async sleep(ms, signal) {
      signal.throwIfAborted();
      const ended = Promise.withResolvers<void>();
      const end = (): void => ended.resolve();
      const cancel = timers.schedule(ms, end);
      signal.addEventListener('abort', end);
      await ended.promise;
      cancel();
      signal.removeEventListener('abort', end);
      signal.throwIfAborted();
    },
  };
}
