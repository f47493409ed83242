/** Who is still there. Waiting buyers check in by requesting their place. */
import { UNKNOWN_STRENGTH } from '../pace/pace.ts';

/** Buyers check in at their first poll after this time. */
export const CHECK_IN_MS = 15_000;
/** Leaves time for the next buyer to get the turn within a minute. */
const MIN_GONE_MS = 45_000;
const RESPONSE_MS = 1000;
/**
 * The backs of all queues poll less often than this per second in total, for each fast core of the APIs. The longest pause is
 * half of a turn, so that nobody misses one.
 */
const BACK = { pollsPerSecond: 500, baseMs: 9000, minMs: 10_000, maxMs: 300_000 };

/** The longest pause between two requests of a buyer, while so many wait. */
export function maxPollMs(waiting: number, cores = UNKNOWN_STRENGTH): number {
  const ms = BACK.baseMs + (1000 * waiting) / (cores * BACK.pollsPerSecond);
  return Math.round(Math.min(BACK.maxMs, Math.max(BACK.minMs, ms)));
}

/** How long a buyer may go without a check-in, if the page pauses for up to `pollMs`. */
export function goneMs(pollMs: number): number {
  return Math.max(MIN_GONE_MS, pollMs + CHECK_IN_MS + RESPONSE_MS);
}
