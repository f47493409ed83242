/** After a 503, infra/public/Caddyfile sends the request to another instance, unless the response forbids that. */
import type { BookingProblem, ProblemCode } from '@seatlog/booking';

const FINAL_REFUSALS = new Set<ProblemCode>([
  // A second attempt would add to the load.
  'OVERLOADED',
  'PAYMENT_RATE_LIMITED',
  // A second attempt would authorize the card again.
  'RESERVATION_NOT_WRITTEN',
  // The second instance could respond that nothing has happened, although the first has acted.
  'RESERVATION_UNKNOWN',
  'CANCELLATION_UNKNOWN',
]);

export function failoverHeaders({ code }: BookingProblem): Readonly<Record<string, string>> {
  return FINAL_REFUSALS.has(code) ? { 'x-seatlog-failover': 'no' } : {};
}
