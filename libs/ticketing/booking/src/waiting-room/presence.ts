/** Who is still there. Waiting buyers check in by requesting their place. */

/** Buyers check in at their first poll after this time, which is at most 10 s later. */
export const CHECK_IN_MS = 15_000;
/** Leaves time for the next buyer to get the turn within a minute. */
export const GONE_MS = 45_000;
/** While buyers wait, the log gets a record of presence at least this often. */
const MAX_SILENCE_MS = 4000;
const MAX_COUNTED_GAP_MS = 6000;

/**
 * The time during which check-ins were recorded. It stands still while the API or the log is unavailable, and in the
 * records of releases without check-ins, so nobody counts as gone who could not check in.
 */
export class PresenceClock {
  #elapsedMs = 0;
  #advancedAt: number | null = null;

  get elapsedMs(): number {
    return this.#elapsedMs;
  }

  isDue(now: number): boolean {
    return this.#advancedAt === null || now - this.#advancedAt >= MAX_SILENCE_MS;
  }

  advanceTo(at: number): void {
    const gapMs = at - (this.#advancedAt ?? at);
    if (gapMs < 0) return;
    this.#elapsedMs += Math.min(gapMs, MAX_COUNTED_GAP_MS);
    this.#advancedAt = at;
  }
}
