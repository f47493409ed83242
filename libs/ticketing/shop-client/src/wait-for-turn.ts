/** A client of the waiting room that sends the same requests as the waiting page. */
import { pollDelayMs } from '@seatlog/booking';
import type { Place, QueueStatus } from '@seatlog/view-contracts';
import type { ApiResponse, BookingApi, NoResponse } from './booking-api.ts';

const DEFAULT_RETRY_MS = 1000;

export interface QueueVisit {
  readonly api: BookingApi;
  readonly eventId: string;
  readonly session: string;
  /** Resolves with false if the buyer gives up. */
  readonly pause: (ms: number) => Promise<boolean>;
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
  while (place !== null && ['in-draw', 'after-draw', 'waiting'].includes(place.state)) {
    const { number, queue } = place;
    if (queue.phase === 'sold-out') break;
    const ahead = number === null ? queue.places : number - queue.admitted - 1;
    if (!(await visit.pause(pollDelayMs(ahead, queue.admittedPerSecond)))) return null;
    const response = await visit.api.queueStatus(visit.eventId);
    if (response.status === null || response.status === 503) continue;
    if (response.status !== 200) return null;
    const status = response.body as QueueStatus;
    const isDue = number === null ? status.phase !== 'before-draw' : number <= status.admitted;
    place = isDue || status.queueId !== queue.queueId ? await takePlace(visit) : { ...place, queue: status };
  }
  return place;
}
