/** The responses to orders that get no seats. */
import { BookingProblem } from '@seatlog/booking';
import type { AcquireResult, TakenSeat } from '@seatlog/seat-lock';
import { holdLimitProblem } from '../reservations/hold-limits.ts';
import type { AdmittedRequest } from './order.ts';

type Refusal = Exclude<AcquireResult, { readonly type: 'acquired' | 'resumed' | 'joined' | 'sold' | 'completed' }>;

export function lockProblem(refusal: Refusal, request: AdmittedRequest): BookingProblem {
  switch (refusal.type) {
    case 'in-flight': {
      const retryAfterSeconds = Math.max(1, Math.ceil(refusal.retryAfterMs / 1000));
      return new BookingProblem('IDEMPOTENCY_IN_FLIGHT', undefined, { retryAfterSeconds });
    }
    case 'mismatch':
      return new BookingProblem('IDEMPOTENCY_MISMATCH');
    case 'not-loaded':
      return new BookingProblem('SEAT_MAP_WARMING');
    case 'over-limit':
      return holdLimitProblem(refusal);
    case 'basket-gone':
      return new BookingProblem(request.mayStart ? 'BASKET_GONE' : 'PLACE_REQUIRED');
    case 'taken':
      return takenProblem(refusal.seats, request);
  }
}

export function parkedSeatsProblem(request: AdmittedRequest): BookingProblem | null {
  const parked = request.seatIds.filter((seatId) => request.entry.parkedSeats.has(seatId));
  const taken = parked.map((seatId): TakenSeat => ({ seatId, state: 'HELD', heldByYou: false }));
  return taken.length === 0 ? null : takenProblem(taken, request);
}

function takenProblem(taken: readonly TakenSeat[], { command }: AdmittedRequest): BookingProblem {
  const seatIds = taken.map(({ seatId }) => seatId);
  const members = { seats: command.isSessionDerived ? taken : seatIds };
  return new BookingProblem('SEAT_TAKEN', `Seats already taken: ${seatIds.join(', ')}`, { members });
}
