/** Names and explains the requests that fail. Pure. */
import { type ApiResponse, GAVE_UP, isBankWorking, type NoResponse } from '@seatlog/shop-client';
import type { Failure } from '../../run/run-folder/attempt.ts';

/** A shop that works gives these responses too. */
const ORDINARY = new Set([
  'SEAT_TAKEN',
  'NO_SEATS_AVAILABLE',
  'PAYMENT_DECLINED',
  'PAYMENT_ACTION_REQUIRED',
  'IDEMPOTENCY_IN_FLIGHT',
]);
const MAX_DETAIL_LENGTH = 200;

export const NOT_SENT = 'NOT_SENT';
export const REJECTED = 'REJECTED';
export const GENERATOR_LIMIT = 'GENERATOR_LIMIT';
/** The last request of a buyer who gave up while the bank was still working. The shop may accept the order later. */
export const PAYMENT_UNDECIDED = 'PAYMENT_UNDECIDED';
/** The shop reports it as a decline, but no bank has seen the card. */
const PAYMENT_FAILED = 'PAYMENT_FAILED';
/** The machine of the generator could not open the connection, so the shop never saw it. */
const LOCAL_ERRORS = new Set(['EADDRNOTAVAIL', 'EADDRINUSE', 'EMFILE', 'ENFILE', 'ENOBUFS']);

/** A request whose sender knows why it has failed. */
export interface Failed {
  readonly type: 'failed';
  /** The requests with the same cause are counted together. */
  readonly cause: Omit<Failure, 'count'>;
  /** A clause about this very request. */
  readonly problem: string;
  readonly hasResponse: boolean;
  /** What the service has asked for with `Retry-After`. */
  readonly retryAfterMs?: number | null;
}

/** The cases in which a driver or the shop says that a seat is taken, and the test knows better. */
export const WRONG_REFUSALS = {
  free: { reason: 'FREE_SEAT_REFUSED', explanation: 'the service refused a seat that no other buyer of the test had' },
  retry: {
    reason: 'RETRY_REFUSED',
    explanation: 'the service refused the retry of a failed request, although no other buyer of the test had the seat',
  },
  repeat: {
    reason: 'REPEAT_REFUSED',
    explanation: 'the service refused a repeated request, instead of returning the order that its key already had',
  },
} as const;

/** `server` replaces the usual name of what the request was sent to. */
const explanationsFor = (server?: string): Readonly<Record<string, string>> => ({
  [REJECTED]: 'the order was accepted, and rejected later',
  [GENERATOR_LIMIT]: 'the load generator ran out of ports or open files, which is no fault of the shop',
  CONNECTION_REFUSED: `nothing listened at the address of ${server ?? 'the shop'}`,
  TIMEOUT: `${server ?? 'the shop'} did not respond in time`,
  HTTP_502: `the proxy could not reach ${server ?? 'the booking API'}`,
  HTTP_504: `${server ?? 'the booking API'} did not respond to the proxy in time`,
  SEAT_LOCK_UNAVAILABLE: 'the shop could not reach Redis, which locks the seats',
  SEAT_MAP_WARMING: 'the shop was still loading its seats, or catching up with the log',
  STATUS_UNAVAILABLE: 'the shop could not reach PostgreSQL',
  RESERVATION_NOT_WRITTEN: 'the brokers did not accept the order',
  RESERVATION_UNKNOWN: 'the shop did not learn the outcome of the order in time',
  WAITING_ROOM_UNAVAILABLE: 'the waiting room could not reach the brokers',
  PAYMENT_UNAVAILABLE: 'the payment provider was unavailable',
  [PAYMENT_UNDECIDED]: GAVE_UP.payment,
  [PAYMENT_FAILED]: 'the payment provider failed, and made no payment',
  PAYMENT_RATE_LIMITED: 'the payment provider is at its rate limit',
  HOLD_LIMIT_REACHED: 'a limit on unpaid seats applies; set OPERATOR_SECRET to lift the one per address',
  PLACE_REQUIRED: 'the waiting room is open, and these buyers do not queue; use --profile page',
});

/** Returns null if the request did not fail. Only buyers who do not queue fail for lack of a place. */
export function reasonOf(response: ApiResponse | NoResponse, queues = false): string | null {
  if (response.status === null) {
    const { code = '' } = response;
    if (LOCAL_ERRORS.has(code)) return GENERATOR_LIMIT;
    return code === 'ECONNREFUSED' ? 'CONNECTION_REFUSED' : /TIME(D?)OUT/.test(code) ? 'TIMEOUT' : 'NO_RESPONSE';
  }
  if (response.status < 300 || response.status === 304 || isBankWorking(response)) return null;
  const { code } = response.body;
  if (typeof code !== 'string' || !/^\w{1,60}$/.test(code)) return `HTTP_${response.status}`;
  if (code === 'PAYMENT_DECLINED' && response.body['reason'] === 'provider_error') return PAYMENT_FAILED;
  return ORDINARY.has(code) || (queues && code === 'PLACE_REQUIRED') ? null : code;
}

/** Falls back on the shop's own words. */
export function explain(reason: string, response?: ApiResponse | NoResponse, server?: string): string {
  const explanations = explanationsFor(server);
  const overloaded = `${server ?? 'the shop'} turns requests away to protect itself`;
  if (Object.hasOwn(explanations, reason)) return explanations[reason] ?? '';
  if (response?.status === null) return `the connection failed (${response.reason})`;
  if (response === undefined) return reason === 'OVERLOADED' ? overloaded : reason;
  const detail = response.body['detail'];
  const text = typeof detail === 'string' ? `"${detail.slice(0, MAX_DETAIL_LENGTH)}"` : `status ${response.status}`;
  return reason === 'OVERLOADED' ? `${overloaded}: ${text}` : `${server ?? 'the shop'} responded with ${text}`;
}

/** Returns one entry per reason, the most frequent first. */
export function listFailures(
  counts: Readonly<Record<string, number>>,
  explanations: Readonly<Record<string, string>>,
): Failure[] {
  return Object.entries(counts)
    .map(([reason, count]) => ({ reason, count, explanation: explanations[reason] ?? explain(reason) }))
    .sort((a, b) => b.count - a.count);
}
