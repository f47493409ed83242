/** The messages that the ledger's decisions owe to `payment-events`. */
import { paymentMessageIdOf } from '../orders/identifiers.ts';
import { authorizedAmount } from '../orders/issued-orders.ts';
import type { StoredReservation } from '../orders/reservation-state.ts';
import type { OrderConfirmed, PaymentEvent, SeatsEnded } from '../records/payment-events.ts';
import type { OrderSeat } from '../records/reservation-events.ts';

export interface PaidSeats {
  readonly orderId: string;
  readonly eventId: string;
  readonly paymentReference: string;
  readonly seats: readonly OrderSeat[];
  readonly currency: string;
}

export function captureRequest(paid: PaidSeats, now: number): OrderConfirmed {
  const seats = paid.seats.map(({ seatId, amount }) => ({ seatId, amount }));
  return { type: 'CaptureRequested', ...fieldsOf(paid, 'capture', now), seats };
}

/** The number of `ended` reservations distinguishes the requests of an order whose seats end one by one. */
export function returnRequest(
  paid: PaidSeats,
  ended: readonly Pick<StoredReservation, 'seatId' | 'reason'>[],
  now: number,
): SeatsEnded {
  const seats = paid.seats.flatMap(({ seatId, amount }) => {
    const reason = ended.find((reservation) => reservation.seatId === seatId)?.reason;
    return reason ? [{ seatId, amount, reason }] : [];
  });
  return { type: 'ReturnRequested', ...fieldsOf(paid, `return ${ended.length}`, now), seats };
}

function fieldsOf(paid: PaidSeats, subject: string, occurredAt: number): Omit<PaymentEvent, 'type'> {
  const { orderId, eventId, paymentReference, seats, currency } = paid;
  const messageId = paymentMessageIdOf(orderId, paymentReference, subject);
  const total = { amount: authorizedAmount(paymentReference, seats), currency };
  return { version: 1, messageId, orderId, eventId, paymentReference, total, occurredAt };
}
