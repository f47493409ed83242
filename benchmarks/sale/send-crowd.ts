/** One crowd of buyers, who arrive at a constant rate whether or not the earlier ones have their responses. */
import { arrivalSchedule, CONNECTIONS_PER_TURN, OpenArrivals } from '@seatlog/load-tests/instruments';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { percentile } from '../runner/report.ts';

export interface CrowdResult {
  readonly offeredPerSecond: number;
  readonly acceptedPerSecond: number;
  readonly accepted: number;
  /** Includes buyers whom the generator could not send in time. */
  readonly noResponse: number;
  /** Of accepted and refused buyers, from the time at which each was due. */
  readonly waitMs: { readonly p50: number; readonly p99: number };
}

/** `order` returns the status of the response, or null if there is none. */
export async function sendCrowd(
  order: () => Promise<number | null>,
  rate: number,
  seconds: number,
): Promise<CrowdResult> {
  const beganAt = systemClock.monotonic();
  const waits: number[] = [];
  let accepted = 0;
  let noResponse = 0;
  let sellingMs = 1000 * seconds;
  const buy = async (dueAt: number): Promise<void> => {
    const status = await order();
    const now = systemClock.monotonic();
    if (status === null) noResponse += 1;
    else waits.push(now - dueAt);
    if (status === 202) {
      accepted = accepted + 1;
      sellingMs = Math.max(sellingMs, now - beganAt);
    }
  };
  await new OpenArrivals({
    clock: systemClock,
    timers: systemTimers,
    schedule: arrivalSchedule('constant', rate, seconds),
    maxInFlight: Infinity,
    maxPerTurn: CONNECTIONS_PER_TURN,
    start: ({ scheduledAt }) => buy(scheduledAt),
    onDropped: () => (noResponse += 1),
  }).run();
  const [p50 = 0, p99 = 0] = [0.5, 0.99].map((share) => percentile(waits, share));
  const acceptedPerSecond = (1000 * accepted) / sellingMs;
  return { offeredPerSecond: rate, acceptedPerSecond, accepted, noResponse, waitMs: { p50, p99 } };
}
