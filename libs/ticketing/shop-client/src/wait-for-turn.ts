/** A client of the waiting room that sends the same requests as the waiting page. */
import type { Place, QueueStatus } from '@seatlog/contracts';
import {
  hasChanged,
  isWaitDeclined,
  needsCheckIn,
  pollDelayMs,
  turnWaitSeconds,
  waitHeaders,
  withStatus,
} from '@seatlog/contracts/queue-progress';
import type { BookingApi } from './booking-api.ts';
import type { ApiResponse, NoResponse } from './http-client.ts';
import { type Pause, withRetries, retryDelayMs } from './retries.ts';

export interface QueueVisit {
  readonly api: BookingApi;
  readonly eventId: string;
  readonly session: string;
  readonly pause: Pause;
  /** Returns the share by which the next poll comes early. */
  readonly jitter?: () => number;
  /** A request that waits for the turn would block a connection that other buyers share. */
  readonly hasOwnConnection?: boolean;
  readonly onPlace?: (place: Place) => void;
}

/** Repeats a request after failures that the pages retry without showing an error. Returns the last response. */
export function retryTransient(
  send: () => Promise<ApiResponse | NoResponse>,
  pause: Pause,
): Promise<ApiResponse | NoResponse> {
  const isRetried = ({ status, body }: ApiResponse | NoResponse): boolean =>
    status === null || status === 503 || body['code'] === 'IDEMPOTENCY_IN_FLIGHT';
  return withRetries(
    send,
    (response, attempt) => (isRetried(response) ? retryDelayMs(response, attempt) : null),
    pause,
  );
}

/** Returns null after an error, or if the buyer gives up. */
export async function takePlace(
  visit: QueueVisit,
  headers: Readonly<Record<string, string>> = {},
): Promise<Place | null> {
  const { api, eventId, session, pause, onPlace } = visit;
  const { status, body } = await retryTransient(() => api.place('PUT', session, eventId, headers), pause);
  if (status !== 200) return null;
  onPlace?.(body as Place);
  return body as Place;
}

/** Returns the place when it no longer waits or the event is sold out, and null as `takePlace` does. */
export async function waitForTurn(visit: QueueVisit, first: Place | null): Promise<Place | null> {
  let place = first;
  let sinceCheckInMs = 0;
  let mustPause = false;
  while (place !== null && ['in-draw', 'after-draw', 'waiting'].includes(place.state)) {
    if (place.queue.phase === 'sold-out') break;
    const waitSeconds: number = visit.hasOwnConnection === true && !mustPause ? turnWaitSeconds(place) : 0;
    if (waitSeconds > 0) {
      const sentAt = performance.now();
      place = await takePlace(visit, waitHeaders(waitSeconds));
      mustPause = isWaitDeclined(waitSeconds, performance.now() - sentAt);
      sinceCheckInMs = 0;
      // The buyer may have given up during the wait.
      if (!(await visit.pause(0))) return null;
      continue;
    }
    mustPause = false;
    const delayMs = pollDelayMs(place) * (1 - (visit.jitter?.() ?? 0));
    if (!(await visit.pause(delayMs))) return null;
    sinceCheckInMs += delayMs;
    if (!needsCheckIn(place, sinceCheckInMs)) {
      const response = await visit.api.queueStatus(visit.eventId);
      if (response.status === null || response.status === 503) continue;
      if (response.status !== 200) return null;
      if (!hasChanged(place, response.body as QueueStatus)) {
        place = withStatus(place, response.body as QueueStatus);
        continue;
      }
    }
    place = await takePlace(visit);
    sinceCheckInMs = 0;
  }
  return place;
}
