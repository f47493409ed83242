import type { QueueStatus } from '@seatlog/contracts';
import { CHECK_IN_MS, maxPollMs } from './queue/presence.ts';
import type { Queue } from './queue/queue.ts';
import type { PaceDefaults, ShopCapacity } from './admission/shop-capacity.ts';

/** Buyers at the front poll this many times as often as those at the back, but at least every `SLOWEST_AT_FRONT_MS`. */
const FRONT_FACTOR = 10;
const SLOWEST_AT_FRONT_MS = 4000;
/** While a queue admits, its front pauses this long for each waiting buyer, so that polls leave room for a rush of arrivals. */
const FRONT_MS_PER_WAITING = 2;
/** Waiting pages are ready for this multiple of the pace, because it can rise while they sleep. */
const POSSIBLE_RISE = 1.25;
/** Queues that have no seats left move at most this fast when some return, if the APIs have a fast core. */
const PACE_OF_LAST_SEATS = 90;

type PollSchedule = QueueStatus['poll'];

/**
 * How often buyers ask about the queue: after `msPerPlace` for each buyer ahead, within the limits. A buyer thus sleeps
 * until the turn is possible, and the polls per second depend on the shop's pace instead of the size of the crowd or the
 * number of queues (Q10).
 */
export function pollSchedule(capacity: ShopCapacity, queue: Queue | undefined, defaults: PaceDefaults): PollSchedule {
  if (queue === undefined) return scheduleAt(PACE_OF_LAST_SEATS, maxPollMs(0));
  const { phase, control } = queue;
  const ofShop = capacity.pace.possible(capacity.paceSetting(defaults, queue));
  const part = capacity.expectedPartOf(queue, ofShop, defaults);
  const possible = POSSIBLE_RISE * Math.min(part * ofShop, control.pace ?? defaults.pace ?? Infinity);
  const maxMs = capacity.maxPollMs(queue);
  if (phase === 'last-seats' || phase === 'sold-out')
    return scheduleAt(Math.min(possible, part * PACE_OF_LAST_SEATS * capacity.pace.strength), maxMs);
  return scheduleAt(possible, maxMs, FRONT_MS_PER_WAITING * (queue.uncalled + capacity.waiting - queue.waiting));
}

/** The pause of one buyer in a queue that admits at this rate. */
export function pollDelayMs(ahead: number, admittedPerSecond: number, waiting = 0): number {
  const { minMs, maxMs, msPerPlace } = scheduleAt(Math.max(PACE_OF_LAST_SEATS, admittedPerSecond), maxPollMs(waiting));
  return Math.min(maxMs, Math.max(minMs, ahead * msPerPlace));
}

function scheduleAt(perSecond: number, maxMs: number, frontMs = 0): PollSchedule {
  const minMs = Math.min(SLOWEST_AT_FRONT_MS, Math.max(frontMs, Math.round(maxMs / FRONT_FACTOR)));
  return { minMs, maxMs, msPerPlace: 1000 / perSecond, checkInMs: CHECK_IN_MS };
}
