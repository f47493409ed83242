import type { Failure } from '../page/http.ts';

/**
 * - `final`: nothing was bought. The next try is a new attempt.
 * - `retry`: nothing was bought. The same request may succeed soon.
 * - `busy`: nothing was bought. The same request will succeed when the shop has fewer buyers.
 * - `unknown`: the order may exist. The same request returns its outcome.
 */
export type FailureType = 'final' | 'retry' | 'busy' | 'unknown';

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

const MAX_RETRIES = 3;

/** `wasUnknown` and `retries` describe the attempt before this failure. */
export function classifyFailure({ problem, status }: Failure, wasUnknown: boolean, retries: number): FailureType {
  const type = types[problem?.code ?? ''] ?? (problem !== null && status < 500 ? 'final' : 'unknown');
  if (type === 'final') return 'final';
  // An earlier request of this attempt may still have succeeded.
  if (wasUnknown) return 'unknown';
  return type === 'retry' && retries >= MAX_RETRIES ? 'final' : type;
}
