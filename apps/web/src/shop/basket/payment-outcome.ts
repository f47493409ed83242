import type { Failure } from '../../page/http.ts';

/**
 * - `final`: this request has bought nothing. The next try is a new attempt.
 * - `retry`: nothing was bought. The request is repeated for as long as the seats are held.
 * - `busy`: nothing was bought. The same request will succeed when the shop has fewer buyers.
 * - `bank`: the bank is still working. The same request returns the outcome.
 * - `unknown`: the order may exist. The same request returns its outcome.
 */
export type FailureType = 'final' | 'retry' | 'busy' | 'bank' | 'unknown';

/** Any other refusal with a status of 4xx is final, and the rest is unknown. */
const types: Readonly<Record<string, FailureType>> = {
  IDEMPOTENCY_IN_FLIGHT: 'unknown',
  REQUEST_TIMEOUT: 'retry',
  PAYMENT_UNAVAILABLE: 'retry',
  SEAT_LOCK_UNAVAILABLE: 'retry',
  RESERVATION_NOT_WRITTEN: 'retry',
  SHUTTING_DOWN: 'retry',
  WAITING_ROOM_UNAVAILABLE: 'busy',
  PAYMENT_RATE_LIMITED: 'busy',
  OVERLOADED: 'busy',
  SEAT_MAP_WARMING: 'busy',
};

/** The server has released the attempt, which may have used up its card token. The next try needs a new one. */
export function hasEndedAttempt(problem: Failure['problem']): boolean {
  return problem?.code === 'PAYMENT_UNAVAILABLE' || problem?.code === 'RESERVATION_NOT_WRITTEN';
}

/**
 * Returns whether a refusal proves that no request of the attempt has paid. Other refusals also come from a server that does
 * not recognise the attempt, because the session has changed or Redis has forgotten it.
 */
export function provesUnpaid(problem: Failure['problem']): boolean {
  return problem?.code === 'PAYMENT_DECLINED' || problem?.holder === 'card' || hasEndedAttempt(problem);
}

/** Returns whether the text of a refusal is right, whatever has become of the attempt's other requests. */
export function isTrueEitherWay(problem: Failure['problem']): boolean {
  return ['VALIDATION', 'SESSION_REQUIRED', 'SALE_NOT_STARTED', 'SALE_ENDED'].includes(problem?.code ?? '');
}

/** `wasUnknown` describes the attempt before this failure. */
export function classifyFailure({ problem, status }: Failure, wasUnknown: boolean): FailureType {
  if (problem?.reason === 'payment_processing' && status >= 500) return 'bank';
  const type = types[problem?.code ?? ''] ?? (problem !== null && status < 500 ? 'final' : 'unknown');
  if (type === 'final') return 'final';
  // An earlier request of this attempt may still have succeeded.
  return wasUnknown && !hasEndedAttempt(problem) ? 'unknown' : type;
}
