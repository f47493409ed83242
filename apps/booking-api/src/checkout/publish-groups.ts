import type { Timers } from '@seatlog/runtime';

/** Waiting saves little unless at least this many orders are expected during the wait. */
const MIN_EXPECTED_ORDERS = 3;
/** Weight of the latest gap between two orders in their moving average. */
const SMOOTHING = 0.1;
/** Under pressure, orders wait this many lingers. Every consumer then gets large batches, and leaves CPU time to the orders. */
export const LINGERS_UNDER_PRESSURE = 6;

/**
 * Lets the orders of a busy shop write their records together. A request costs the brokers far more than a record, because
 * each one is written, fetched by two followers and written again. An order waits only if orders arrive quickly and another
 * one is being published, so neither a quiet shop nor a single client gets slower.
 */
export class PublishGroups {
  readonly #lingerMs: number;
  readonly #timers: Timers;
  #arrivedAt = -Infinity;
  #meanGapMs: number;
  #publishing = 0;
  #waiting: Promise<void> | null = null;

  constructor(lingerMs: number, timers: Timers) {
    this.#lingerMs = lingerMs;
    this.#timers = timers;
    this.#meanGapMs = lingerMs;
  }

  /** Calls `publish` at once, or after the linger and in the same turn as those of the other waiting orders. */
  async join<T>(now: number, publish: () => Promise<T>, isUnderPressure = false): Promise<T> {
    this.#meanGapMs += SMOOTHING * (Math.min(now - this.#arrivedAt, this.#lingerMs) - this.#meanGapMs);
    this.#arrivedAt = now;
    const isBusy = this.#publishing > 0 && this.#meanGapMs * MIN_EXPECTED_ORDERS < this.#lingerMs;
    const lingerMs = this.#lingerMs * (isUnderPressure ? LINGERS_UNDER_PRESSURE : Number(isBusy));
    if (lingerMs > 0) this.#waiting ??= this.#linger(lingerMs);
    this.#publishing += 1;
    try {
      if (this.#waiting !== null) await this.#waiting;
      return await publish();
    } finally {
      this.#publishing -= 1;
    }
  }

  #linger(lingerMs: number): Promise<void> {
    return new Promise((resolve) =>
      this.#timers.schedule(lingerMs, () => {
        this.#waiting = null;
        resolve();
      }),
    );
  }
}
