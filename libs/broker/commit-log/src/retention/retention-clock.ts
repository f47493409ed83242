import type { Clock } from '@seatlog/runtime';

/**
 * Clock for time-based retention: the wall clock at startup, advanced by monotonic time. A wall clock that jumps ahead
 * therefore deletes nothing too early. If the wall clock falls behind, it is used, because that only keeps data
 * longer.
 */
export class RetentionClock {
  readonly #clock: Clock;
  readonly #startedAt: number;
  readonly #startedMonotonic: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedAt = clock.now();
    this.#startedMonotonic = clock.monotonic();
  }

  now(): number {
    const elapsed = this.#clock.monotonic() - this.#startedMonotonic;
    return Math.min(this.#clock.now(), this.#startedAt + elapsed);
  }
}
