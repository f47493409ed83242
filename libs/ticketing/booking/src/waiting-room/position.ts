import { CHECK_IN_MS, maxPollMs } from './presence.ts';

/** Buyers at the front poll this many times as often as those at the back, but at least every `SLOWEST_AT_FRONT_MS`. */
const FRONT_FACTOR = 10;
const SLOWEST_AT_FRONT_MS = 4000;
/** A queue that is slower than this, or that stands still, can speed up at any moment if its APIs have a fast core. */
const MIN_EXPECTED_PACE = 90;

export interface PollSchedule {
  readonly minMs: number;
  readonly maxMs: number;
  readonly msPerPlace: number;
  readonly checkInMs: number;
}

/**
 * How often buyers ask about the queue: after `msPerPlace` for each buyer ahead, within the limits. A buyer thus sleeps
 * until the turn is expected, and the polls per second depend on the pace instead of the size of the crowd (Q10).
 */
export function pollSchedule(admittedPerSecond: number, waiting = 0, strength = 1): PollSchedule {
  const maxMs = maxPollMs(waiting, strength);
  const minMs = Math.min(SLOWEST_AT_FRONT_MS, Math.round(maxMs / FRONT_FACTOR));
  const msPerPlace = 1000 / Math.max(strength * MIN_EXPECTED_PACE, admittedPerSecond);
  return { minMs, maxMs, msPerPlace, checkInMs: CHECK_IN_MS };
}

export function pollDelayMs(ahead: number, admittedPerSecond: number, waiting = 0): number {
  const { minMs, maxMs, msPerPlace } = pollSchedule(admittedPerSecond, waiting);
  return Math.min(maxMs, Math.max(minMs, ahead * msPerPlace));
}
