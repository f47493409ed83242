/** The responses to orders that get no seats. */
import { BookingProblem } from '@seatlog/booking';
import type { AcquireResult, OverLimit } from '@seatlog/seat-lock';
import { type CheckedRequest, type PricedSeat, totalOf } from './order.ts';

type Refusal = Exclude<AcquireResult, { readonly type: 'acquired' | 'resumed' | 'joined' | 'sold' | 'completed' }>;

export function lockProblem(refusal: Refusal, request: CheckedRequest): BookingProblem {
  switch (refusal.type) {
    case 'in-flight':
      return new BookingProblem('IDEMPOTENCY_IN_FLIGHT');
    case 'declined':
      return new BookingProblem('PAYMENT_DECLINED', undefined, { members: { reason: refusal.reason } });
    case 'mismatch':
      return new BookingProblem('IDEMPOTENCY_MISMATCH');
    case 'not-loaded':
      return new BookingProblem('SEAT_MAP_WARMING');
    case 'over-limit':
      return holdLimitProblem(refusal);
    case 'not-started':
      return notStartedProblem(request);
    case 'basket-gone':
      return new BookingProblem('BASKET_GONE');
    case 'taken':
      return takenProblem(refusal.seats.map(({ seatId }) => seatId));
  }
}

/** Names the reason for which step 1 has allowed only a retry. */
function notStartedProblem({ refusal, command }: CheckedRequest): BookingProblem {
  if (refusal?.code === 'VALIDATION') return refusal;
  // The order has waited for its payment, and its seats have been released meanwhile.
  if (command.resumption !== undefined) return new BookingProblem('BASKET_GONE');
  return new BookingProblem('PLACE_REQUIRED');
}

export function holdLimitProblem({ holder: { type, maxSeats, includesBought } }: OverLimit): BookingProblem {
  const members = { holder: type, maxSeats };
  if (includesBought === true) {
    const limit = type === 'address' ? 'free seats per network address' : `seats per ${type}`;
    return new BookingProblem('PURCHASE_LIMIT_REACHED', `This event is limited to ${maxSeats} ${limit}`, { members });
  }
  const detail = `No more than ${maxSeats} unpaid seats per ${type} can be held at the same time`;
  return new BookingProblem('HOLD_LIMIT_REACHED', detail, { members });
}

/** Returns why these seats are not sold at these prices, or null. A retry is refused only for its total. */
export function refusalOf(
  request: CheckedRequest,
  seats: readonly PricedSeat[],
  isNew: boolean,
): BookingProblem | null {
  return (isNew ? (request.refusal ?? parkedSeatsProblem(request)) : null) ?? totalProblem(request, seats);
}

/** P9 and P10. */
function totalProblem({ command, entry }: CheckedRequest, seats: readonly PricedSeat[]): BookingProblem | null {
  const { currency } = entry.event;
  const total = { amount: totalOf({ seats }), currency };
  const { expectedTotal = total, payment } = command;
  if (expectedTotal.amount !== total.amount || expectedTotal.currency !== currency) {
    const prices = seats.map(({ seatId, amount }) => ({ seatId, price: { amount, currency } }));
    return new BookingProblem('TOTAL_CHANGED', undefined, { members: { total, prices } });
  }
  if (payment !== undefined || total.amount === 0) return null;
  const issue = { field: 'payment', message: 'required, because the total is not 0' };
  return new BookingProblem('VALIDATION', `${issue.field}: ${issue.message}`, { members: { issues: [issue] } });
}

function parkedSeatsProblem(request: CheckedRequest): BookingProblem | null {
  const parked = request.seatIds.filter((seatId) => request.entry.parkedSeats.has(seatId));
  return parked.length === 0 ? null : takenProblem(parked);
}

function takenProblem(seats: readonly string[]): BookingProblem {
  return new BookingProblem('SEAT_TAKEN', `Seats already taken: ${seats.join(', ')}`, { members: { seats } });
}
