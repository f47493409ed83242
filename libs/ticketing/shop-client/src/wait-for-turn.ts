/** A client of the waiting room that sends the same requests as the waiting page. */
import type { Place, QueueStatus } from '@seatlog/contracts';
import type { BookingApi } from './booking-api.ts';
import type { ApiResponse, NoResponse } from './http-client.ts';

const DEFAULT_RETRY_MS = 1000;

export interface QueueVisit {
  readonly api: BookingApi;
  readonly eventId: string;
  readonly session: string;
  /** Resolves with false if the buyer gives up. */
  readonly pause: (ms: number) => Promise<boolean>;
  /** Returns the share by which the next poll comes early. */
  readonly jitter?: () => number;
  readonly onPlace?: (place: Place) => void;
}

/** Repeats a request after failures that the pages retry without showing an error. Returns the last response. */
export async function retryTransient(
  send: () => Promise<ApiResponse | NoResponse>,
  pause: QueueVisit['pause'],
): Promise<ApiResponse | NoResponse> {
  for (;;) {
    const response = await send();
    const isFinal = response.status !== null && response.status !== 503;
    if (isFinal && response.body['code'] !== 'IDEMPOTENCY_IN_FLIGHT') return response;
    const delayMs = (response.status === null ? null : response.retryAfterMs) ?? DEFAULT_RETRY_MS;
    if (!(await pause(delayMs))) return response;
  }
}

/** Returns null after an error, or if the buyer gives up. */
export async function takePlace({ api, eventId, session, pause, onPlace }: QueueVisit): Promise<Place | null> {
  const { status, body } = await retryTransient(() => api.place('PUT', session, eventId), pause);
  if (status !== 200) return null;
  onPlace?.(body as Place);
  return body as Place;
}

/** Returns the place when it no longer waits or the event is sold out, and null as `takePlace` does. */
export async function waitForTurn(visit: QueueVisit, first: Place | null): Promise<Place | null> {
  let place = first;
  let sinceCheckInMs = 0;
  const checkIn = (): Promise<Place | null> => {
    sinceCheckInMs = 0;
    return takePlace(visit);
  };
  while (place !== null && ['in-draw', 'after-draw', 'waiting'].includes(place.state)) {
    const { number, queue } = place;
    if (queue.phase === 'sold-out') break;
    const ahead: number = number === null ? queue.places : (place.ahead ?? number - queue.admitted - 1);
    const { minMs, maxMs, msPerPlace } = queue.poll;
    const delayMs = Math.min(maxMs, Math.max(minMs, ahead * msPerPlace)) * (1 - (visit.jitter?.() ?? 0));
    if (!(await visit.pause(delayMs))) return null;
    sinceCheckInMs += delayMs;
    if (number !== null && sinceCheckInMs >= queue.poll.checkInMs) {
      place = await checkIn();
      continue;
    }
    const response = await visit.api.queueStatus(visit.eventId);
    if (response.status === null || response.status === 503) continue;
    if (response.status !== 200) return null;
    const status = response.body as QueueStatus;
    const isDue = number === null ? status.phase !== 'before-draw' : number <= status.admitted;
    if (isDue || status.queueId !== queue.queueId) place = await checkIn();
    else if (place.ahead === undefined) place = { ...place, queue: status };
    else place = { ...place, queue: status, ahead: ahead - (status.turns - queue.turns) };
  }
  return place;
}
