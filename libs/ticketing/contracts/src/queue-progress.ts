/** Derives the progress of a buyer and the next request from the place, for the waiting page and for simulated buyers. Pure. */
import type { Place, QueueStatus } from './waiting-room.ts';

/** The longest time for which the API holds back a request for a place, until the turn has come. */
export const TURN_WAIT_MS = 4000;
/**
 * Only this many requests wait in one API, and only those of this many buyers at the front of a queue. A proxy limits its
 * requests in flight, and would refuse newcomers and shoppers if the waiting ones took them all.
 */
export const MAX_TURN_WAITS = 1000;
/** In a shorter queue, polls cost little, and they show each step forward. */
const LONG_QUEUE = 300;

export function peopleAhead({ number, ahead, queue }: Place): number {
  return number === null ? queue.places : (ahead ?? Math.max(0, number - queue.admitted - 1));
}

export function withStatus(place: Place, queue: QueueStatus): Place {
  const admitted = queue.turns - place.queue.turns;
  return { ...place, queue, ...(place.ahead !== undefined && { ahead: Math.max(0, place.ahead - admitted) }) };
}

export function mayShop({ state }: Place): boolean {
  return state === 'not-needed' || state === 'admitted';
}

/** Returns whether the next request must be for the place, because the shared status is not enough. */
export function needsCheckIn(place: Place, sinceCheckInMs: number): boolean {
  const { state, queue } = place;
  if (mayShop(place) || hasChanged(place, queue)) return true;
  return state === 'waiting' && sinceCheckInMs >= queue.poll.checkInMs;
}

/** Returns whether the status implies that the place has another state now. */
export function hasChanged({ state, number, queue }: Place, status: QueueStatus): boolean {
  if (status.queueId !== queue.queueId) return true;
  return number === null ? status.phase !== 'before-draw' : state === 'waiting' && number <= status.admitted;
}

/**
 * Returns how long the next request should wait for the turn, or 0 if the turn is not that near. Such a request takes the
 * place of the pause and is no longer, so the buyer sees the queue move as often as with polls.
 */
export function turnWaitSeconds(place: Place): number {
  const { phase, places, outlook } = place.queue;
  if (place.state !== 'waiting' || phase !== 'admitting' || places < LONG_QUEUE || outlook === undefined) return 0;
  const seconds = Math.floor(Math.min(pollDelayMs(place), TURN_WAIT_MS) / 1000);
  return peopleAhead(place) < Math.min(outlook.turnsPerSecond * seconds, MAX_TURN_WAITS, outlook.likelyTurns)
    ? seconds
    : 0;
}

export function waitHeaders(seconds: number): Record<string, string> {
  return seconds > 0 ? { prefer: `wait=${seconds}` } : {};
}

/** An API that is full or shutting down responds at once. The buyer must then pause, instead of asking to wait again. */
export function isWaitDeclined(seconds: number, elapsedMs: number): boolean {
  return elapsedMs < (1000 * seconds) / 2;
}

export function pollDelayMs(place: Place): number {
  const { minMs, maxMs, msPerPlace } = place.queue.poll;
  if (place.state === 'used' || place.state === 'expired') return maxMs;
  return Math.min(maxMs, Math.max(minMs, peopleAhead(place) * msPerPlace));
}
