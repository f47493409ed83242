/** After a 503, infra/public/Caddyfile sends the request to another instance, unless the response forbids that. */
import type { BookingProblem, ProblemCode } from '@seatlog/booking';

/**
 * The refusals after which another instance can take the same request. After any other, a second attempt could add to an
 * overload, send a spent card token, or respond that nothing has happened although the first instance has acted.
 */
const REPEATABLE_REFUSALS = new Set<ProblemCode>([
  'NEWER_VERSION',
  'SEAT_LOCK_UNAVAILABLE',
  'SEAT_MAP_WARMING',
  'SHUTTING_DOWN',
  'STATUS_UNAVAILABLE',
  'WAITING_ROOM_UNAVAILABLE',
]);

export function failoverHeaders({ status, code, isRepeatable }: BookingProblem): Readonly<Record<string, string>> {
  return status === 503 && !isRepeatable && !REPEATABLE_REFUSALS.has(code) ? { 'x-seatlog-failover': 'no' } : {};
}
