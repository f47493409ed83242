import type { Cancel, Clock, Timers } from '@seatlog/runtime';

const INTERVAL_MS = 100;

/** Starts writes for which nobody waits, at most ten per second. A burst of them then does not slow down appends. */
export class PacedWrites {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #waiting = new Set<() => void>();
  #nextAtMs = Number.NEGATIVE_INFINITY;
  #cancelTimer: Cancel | null = null;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** A write that is already waiting keeps its place. */
  add(write: () => void): void {
    this.#waiting.add(write);
    if (this.#cancelTimer !== null) return;
    const delayMs = this.#nextAtMs - this.#clock.monotonic();
    if (delayMs > 0) this.#cancelTimer = this.#timers.schedule(delayMs, () => this.#startNext());
    else this.#startNext();
  }

  delete(write: () => void): void {
    if (!this.#waiting.delete(write) || this.#waiting.size > 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #startNext(): void {
    const [write] = this.#waiting;
    if (write === undefined) return;
    this.#waiting.delete(write);
    this.#nextAtMs = this.#clock.monotonic() + INTERVAL_MS;
    this.#cancelTimer = this.#waiting.size === 0 ? null : this.#timers.schedule(INTERVAL_MS, () => this.#startNext());
    write();
  }
}
