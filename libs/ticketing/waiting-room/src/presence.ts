/** Who is still there. Waiting buyers check in by requesting their place. */
import { UNKNOWN_STRENGTH } from './pace.ts';

/** Buyers check in at their first poll after this time. */
export const CHECK_IN_MS = 15_000;
/** Leaves time for the next buyer to get the turn within a minute. */
const MIN_GONE_MS = 45_000;
const RESPONSE_MS = 1000;
/**
 * The back of a queue polls less often than this per second in total, for each fast core of the APIs. The longest pause is
 * half of a turn, so that nobody misses one.
 */
const BACK = { pollsPerSecond: 500, baseMs: 9000, minMs: 10_000, maxMs: 300_000 };
/** While buyers wait, the log gets a record of presence at least this often. */
const MAX_SILENCE_MS = 4000;
const MAX_COUNTED_GAP_MS = 6000;

/** The longest pause between two requests of a buyer, while so many wait. */
export function maxPollMs(waiting: number, cores = UNKNOWN_STRENGTH): number {
  const ms = BACK.baseMs + (1000 * waiting) / (cores * BACK.pollsPerSecond);
  return Math.round(Math.min(BACK.maxMs, Math.max(BACK.minMs, ms)));
}

/** How long a buyer may go without a check-in, while so many wait. */
export function goneMs(waiting: number, cores = UNKNOWN_STRENGTH): number {
  return Math.max(MIN_GONE_MS, maxPollMs(waiting, cores) + CHECK_IN_MS + RESPONSE_MS);
}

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
