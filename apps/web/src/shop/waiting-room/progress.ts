/** Derives the progress of a buyer from the place and the queue status. Pure. */
import type { Place, QueueStatus } from '@seatlog/contracts';
import type { Failure } from '../../page/http.ts';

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

/** The status 400 means that the address has no valid id. */
export function isUnknownEvent({ status, problem }: Failure): boolean {
  return problem !== null && (status === 400 || status === 404);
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

export function pollDelayMs(place: Place): number {
  const { minMs, maxMs, msPerPlace } = place.queue.poll;
  if (place.state === 'used' || place.state === 'expired') return maxMs;
  return Math.min(maxMs, Math.max(minMs, peopleAhead(place) * msPerPlace));
}
