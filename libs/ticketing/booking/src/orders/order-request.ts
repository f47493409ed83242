import { MAX_SEATS_PER_ORDER, orderVersionOf } from '../limits.ts';
import type { OrderDetails } from '../order-details.ts';
import type {
  OrderSeat,
  ReservationCancelled,
  ReservationCreated,
  SeatReturned,
} from '../records/reservation-events.ts';
import { reservationIdOf } from './identifiers.ts';

/** An order that the API has accepted. The status token contains all of it. */
export interface PlacedOrder {
  readonly orderId: string;
  readonly eventId: string;
  readonly userId: string;
  readonly currency: string;
  /** Different seats, sorted by seat id. */
  readonly seats: readonly OrderSeat[];
}

/** Returns one event per seat, in the order of the seats. The same order always has the same reservation ids. */
export function reservationCreatedEvents(
  order: PlacedOrder,
  fields: OrderDetails &
    Pick<ReservationCreated, 'paymentReference' | 'lockedUntil' | 'occurredAt' | 'sessionId' | 'hasEmail'>,
): ReservationCreated[] {
  return order.seats.map((seat) => ({ type: 'ReservationCreated', ...toSeatEvent(order, seat), ...fields }));
}

export function reservationCancelledEvents(order: PlacedOrder, occurredAt: number): ReservationCancelled[] {
  return order.seats.map((seat) => ({
    type: 'ReservationCancelled',
    ...toSeatEvent(order, seat),
    occurredAt,
  }));
}

export function seatReturnedEvents(order: PlacedOrder, seatIds: readonly string[], occurredAt: number): SeatReturned[] {
  return order.seats
    .filter(({ seatId }) => seatIds.includes(seatId))
    .map((seat) => ({ type: 'SeatReturned', ...toSeatEvent(order, seat), occurredAt }));
}

/** Returns the seat ids sorted, or null if there are none, too many or duplicates. */
export function normalizeSeatIds(seatIds: readonly string[]): readonly string[] | null {
  const sorted = [...new Set(seatIds)].sort();
  const isValid = sorted.length === seatIds.length && sorted.length >= 1 && sorted.length <= MAX_SEATS_PER_ORDER;
  return isValid ? sorted : null;
}

function toSeatEvent(order: PlacedOrder, seat: OrderSeat) {
  return {
    version: orderVersionOf(order.seats),
    reservationId: reservationIdOf(order.orderId, seat.seatId),
    orderId: order.orderId,
    eventId: order.eventId,
    seatId: seat.seatId,
    userId: order.userId,
    epoch: seat.epoch,
    price: { amount: seat.amount, currency: order.currency },
    orderSeats: [...order.seats],
  };
}

/** An order contains no time, but the epoch of a seat is the time of its lock in microseconds. */
export function lockedAt({ seats }: PlacedOrder): number {
  return Math.min(...seats.map(({ epoch }) => epoch)) / 1000;
}
