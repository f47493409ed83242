/** Derives the progress of a buyer and the next request from the place, for the waiting page and for simulated buyers. Pure. */
import type { Place, QueueStatus } from './waiting-room.ts';

/** The longest time for which the API holds back a request for a place, until the turn has come. */
export const TURN_WAIT_MS = 8000;
export const WAIT_FOR_TURN = { prefer: `wait=${TURN_WAIT_MS / 1000}` };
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

/** Returns whether the request after the pause should wait for the turn. That replaces the last polls. */
export function expectsTurn(place: Place): boolean {
  const { phase, places, outlook } = place.queue;
  if (place.state !== 'waiting' || phase !== 'admitting' || places < LONG_QUEUE || outlook === undefined) return false;
  const turnsIn = (ms: number): number => (outlook.turnsPerSecond * ms) / 1000;
  const turns = turnsIn(pollDelayMs(place)) + Math.min(turnsIn(TURN_WAIT_MS), MAX_TURN_WAITS);
  return peopleAhead(place) < Math.min(turns, outlook.likelyTurns);
}

export function pollDelayMs(place: Place): number {
  const { minMs, maxMs, msPerPlace } = place.queue.poll;
  if (place.state === 'used' || place.state === 'expired') return maxMs;
  return Math.min(maxMs, Math.max(minMs, peopleAhead(place) * msPerPlace));
}
