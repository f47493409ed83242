import type { Clock } from '@seatlog/runtime';

/** A jump of the wall clock that has lasted this long was its correction. */
const TRUST_AFTER_MS = 24 * 3_600_000;
/** A smaller change between two readings is drift. */
const MIN_JUMP_MS = 60_000;

/**
 * Clock for time-based retention: the wall clock at startup, advanced by monotonic time. A wall clock that jumps ahead
 * therefore deletes nothing too early. If the wall clock falls behind, it is used, because that only keeps data
 * longer. After a day without a jump, the wall clock is trusted again, because it may have been wrong at startup.
 */
export class RetentionClock {
  readonly #clock: Clock;
  /** Offsets are the wall clock minus the monotonic time. */
  #trustedOffset: number;
  #lastOffset: number;
  #jumpedAt: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#jumpedAt = clock.monotonic();
    this.#trustedOffset = clock.now() - this.#jumpedAt;
    this.#lastOffset = this.#trustedOffset;
  }

  now(): number {
    const [wallClock, monotonic] = [this.#clock.now(), this.#clock.monotonic()];
    const offset = wallClock - monotonic;
    if (Math.abs(offset - this.#lastOffset) >= MIN_JUMP_MS) this.#jumpedAt = monotonic;
    this.#lastOffset = offset;
    if (monotonic - this.#jumpedAt >= TRUST_AFTER_MS) this.#trustedOffset = offset;
    return Math.min(wallClock, monotonic + this.#trustedOffset);
  }
}
