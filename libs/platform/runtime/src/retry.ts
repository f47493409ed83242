/**
 * Retries an action after transient failures, such as a database restart or a change of leader, with exponential
 * backoff and no limit on the number of attempts. Other errors are thrown immediately. Aborting the signal stops the
 * retries.
 */
export interface RetryPolicy {
  readonly isTransient: (error: unknown) => boolean;
  readonly onRetry: (error: unknown, attempt: number, backoffMs: number) => void;
  readonly signal: AbortSignal;
  /** Resolves after `ms` milliseconds. Rejects if the signal is aborted. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  /** Returns a number in [0, 1) for the jitter. */
  readonly random: () => number;
  /**
   * Maximum pause before the first retry in milliseconds. Doubles with each retry up to `maxBackoffMs`. Default 100.
   */
  readonly backoffMs?: number | undefined;
  /** Default 5000. */
  readonly maxBackoffMs?: number | undefined;
}

const INITIAL_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 5000;
/** Keeps the factor finite, because 0 times Infinity is not a number. */
const MAX_DOUBLINGS = 30;

export async function retry<T>(action: () => Promise<T>, policy: RetryPolicy): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    policy.signal.throwIfAborted();
    try {
      return await action();
    } catch (error) {
      if (!policy.isTransient(error)) throw error;
      const pauseMs = jitteredBackoffMs(attempt, policy);
      policy.onRetry(error, attempt, pauseMs);
      await policy.sleep(pauseMs, policy.signal);
    }
  }
}

/** The pause after a failure. It is `firstMs` after the first one, and doubles with each earlier one up to `maxMs`. */
export function backoffMs(earlierFailures: number, firstMs: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** Math.min(earlierFailures, MAX_DOUBLINGS), maxMs);
}

/** Half of the backoff is random, so that several workers do not retry at the same time. */
function jitteredBackoffMs(attempt: number, policy: RetryPolicy): number {
  const { random, backoffMs: firstMs = INITIAL_BACKOFF_MS, maxBackoffMs = MAX_BACKOFF_MS } = policy;
  const maxMs = backoffMs(attempt - 1, firstMs, maxBackoffMs);
  return Math.round(maxMs / 2 + (maxMs / 2) * random());
}
