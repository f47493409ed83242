/** Keeps authorizations within the payment provider's rate limit, and turns its 429 into a delay. Pure. */
import { RateLimitedError } from '@seatlog/payments';
import type { Clock, Random, Timers } from '@seatlog/runtime';

export interface PacerOptions {
  /** Infinity if the limit is unknown. */
  readonly perSecond: number;
  /** How long an authorization may be delayed in total. */
  readonly maxDelayMs: number;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Timers;
  readonly random: Pick<Random, 'fraction'>;
  /** Called whenever the limit delays or refuses a call. */
  readonly onLimit?: () => void;
}

/** Unused rate is kept for this long. */
const BURST_MS = 500;
const MIN_RETRY_MS = 100;

export class ProviderPacer {
  readonly #options: PacerOptions;
  /** The calls that are delayed, oldest first. */
  readonly #delayed = new Set<{ readonly since: number }>();
  #nextAt = -Infinity;

  constructor(options: PacerOptions) {
    this.#options = options;
  }

  /** How long the oldest of the delayed calls has waited. */
  get delayMs(): number {
    const [oldest] = this.#delayed;
    return oldest === undefined ? 0 : this.#options.clock.monotonic() - oldest.since;
  }

  /** Rejects with a `RateLimitedError` if the call would be delayed for too long. It has had no effect then. */
  async run<T>(call: () => Promise<T>): Promise<T> {
    const { clock, timers, random, perSecond, maxDelayMs } = this.#options;
    const entry = { since: clock.monotonic() };
    try {
      let pauseMs = 0;
      for (let now = entry.since; ; now = clock.monotonic()) {
        const turnAt = Math.max(this.#nextAt, now - BURST_MS);
        const waitMs = Math.max(turnAt - now, pauseMs);
        if (waitMs > 0) this.#options.onLimit?.();
        if (waitMs > 0 && now + waitMs - entry.since > maxDelayMs) throw new RateLimitedError(waitMs);
        this.#nextAt = turnAt + 1000 / perSecond;
        if (waitMs > 0) {
          this.#delayed.add(entry);
          await new Promise<void>((resolve) => timers.schedule(waitMs, resolve));
          // The time that the provider takes to respond is no delay.
          if (pauseMs === 0) this.#delayed.delete(entry);
        }
        try {
          return await call();
        } catch (error) {
          if (!(error instanceof RateLimitedError)) throw error;
          // Calls that were refused together must not return together.
          pauseMs = Math.max(error.retryAfterMs, MIN_RETRY_MS) * (1 + random.fraction() / 2);
        }
      }
    } finally {
      this.#delayed.delete(entry);
    }
  }
}
