/** The messages that the ledger's decisions owe to `payment-events`. */
import { paymentMessageIdOf } from './identifiers.ts';
import type { PaymentEvent } from './payment-events.ts';
import type { OrderSeat } from './reservation-events.ts';

export interface PaidSeats {
  readonly orderId: string;
  readonly eventId: string;
  readonly paymentReference: string;
  readonly seats: readonly OrderSeat[];
  readonly currency: string;
}

export function captureRequest(paid: PaidSeats, now: number): PaymentEvent {
  return { type: 'CaptureRequested', ...fieldsOf(paid, 'capture', now) };
}

/** `endedSeats` distinguishes the requests of an order whose seats end one by one. */
export function returnRequest(paid: PaidSeats, endedSeats: number, now: number): PaymentEvent {
  return { type: 'ReturnRequested', ...fieldsOf(paid, `return ${endedSeats}`, now) };
}

function fieldsOf(paid: PaidSeats, subject: string, occurredAt: number): Omit<PaymentEvent, 'type'> {
  const { orderId, eventId, paymentReference, seats, currency } = paid;
  const messageId = paymentMessageIdOf(orderId, paymentReference, subject);
  const total = { amount: seats.reduce((sum, { amount }) => sum + amount, 0), currency };
  return { version: 1, messageId, orderId, eventId, paymentReference, total, occurredAt };
}
