/** A rate is measured up to this share of the orders, because a few late ones would otherwise determine it. */
const TIMED_SHARE = 0.9;

/**
 * Returns the orders per second of a turn, from the times at which they were done. Pure.
 *
 * It counts from the first of them, so that a constant delay does not look like a lower rate. But a shop works on much of a
 * burst at once before it responds. A burst therefore counts from `burstAt`, the earliest time at which an order could be done.
 */
export function rateOfTurn(times: readonly number[], offeredSeconds: number, burstAt = Infinity): number {
  const sorted = times.toSorted((a, b) => a - b);
  const ms = (sorted[Math.floor(TIMED_SHARE * sorted.length)] ?? 0) - Math.min(burstAt, sorted[0] ?? 0);
  return times.length / Math.max(offeredSeconds, ms / 1000 / TIMED_SHARE);
}
