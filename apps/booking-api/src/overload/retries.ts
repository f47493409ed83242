/** Decides which refusals take a moment from a `RetrySchedule`. */
import type { BookingProblem, ProblemCode } from '@seatlog/booking';
import type { Clock } from '@seatlog/runtime';
import type { FastifyRequest } from 'fastify';
import { type RefusalCause, RetrySchedule } from './retry-schedule.ts';
import { type Track, TRACKS } from './tracks.ts';

/** Another instance can take these requests at once, or their buyer may have paid, and waits for the outcome. */
const URGENT_RETRIES = new Set<ProblemCode>([
  'CANCELLATION_UNKNOWN',
  'NEWER_VERSION',
  'RESERVATION_UNKNOWN',
  'SHUTTING_DOWN',
]);

const CAUSES: Partial<Record<ProblemCode, RefusalCause>> = {
  OVERLOADED: 'overload',
  PAYMENT_RATE_LIMITED: 'rate-limit',
};

/** Each track has a schedule of its own, so that a crowd of programs does not delay a buyer on the shop's pages. */
export class Retries {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #schedules = new Map<Track, RetrySchedule>();

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  countResponse(track: Track, status: number): void {
    if (status < 500) this.#scheduleOf(track).countServed(status === 409);
  }

  /** Returns the value of `Retry-After` for a problem that invites a retry. */
  secondsFor(problem: BookingProblem, track: Track, client: string | undefined): number {
    const { status, code, retryAfterSeconds = 1 } = problem;
    // The queue already spreads the requests of its visitors, and takes one who is silent for long to have left.
    if (status !== 503 || URGENT_RETRIES.has(code) || track === TRACKS.waiting) return retryAfterSeconds;
    return this.#scheduleOf(track).book(retryAfterSeconds, client, CAUSES[code] ?? 'outage');
  }

  #scheduleOf(track: Track): RetrySchedule {
    return this.#schedules.getOrInsertComputed(track, () => new RetrySchedule(this.#clock));
  }
}

/** Returns what stays the same when a client repeats its request. */
export function clientOf({ headers }: FastifyRequest): string | undefined {
  return headers['idempotency-key']?.toString() ?? headers.cookie ?? headers.authorization;
}
