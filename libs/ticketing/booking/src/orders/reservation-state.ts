/**
 * States of a reservation (one seat) and of an order (all seats of one request):
 *
 * ```
 * reservation   PENDING ──> CONFIRMED ──> CANCELLED          PENDING is not stored: accepted (202), but without a row
 *                  ├──────> REJECTED
 *                  └──────> CANCELLED                         its order had already failed or been cancelled
 *
 * order         PENDING ──> CONFIRMED ──> CANCELLED          PENDING is stored until all seats are recorded
 *                  ├──────> REJECTED
 *                  └──────> CANCELLED
 * ```
 *
 * An order stays CONFIRMED while it has a seat that was not returned.
 * REJECTED and CANCELLED are final. Each reservation that ends in one of them is refunded exactly once.
 */
import { detailsOf, type OrderDetails } from '../order-details.ts';
import type { Money } from '../payments/money.ts';
import type { OrderSeat, ReservationEvent } from '../records/reservation-events.ts';

export const reservationStatuses = ['CONFIRMED', 'REJECTED', 'CANCELLED'] as const;
export type ReservationStatus = (typeof reservationStatuses)[number];

export const orderStatuses = ['PENDING', 'CONFIRMED', 'REJECTED', 'CANCELLED'] as const;
export type OrderStatus = (typeof orderStatuses)[number];

export const rejectionReasons = [
  /** Another reservation has the seat. */
  'SEAT_SOLD',
  /** The seat lock had expired. Another buyer has since reserved the seat and cancelled. */
  'STALE_EPOCH',
  /**
   * The order was recorded with other seats: the idempotency key was reused after the first request had been
   * forgotten.
   */
  'NOT_IN_ORDER',
  /** The other seats of the order were recorded, but this one did not arrive in time. */
  'INCOMPLETE',
  /** The seat does not exist, or an earlier record of the seat is a dead letter. */
  'UNPROCESSABLE',
] as const;
export type RejectionReason = (typeof rejectionReasons)[number];

/** Why an order is cancelled without a request of its buyer. */
export type ShopCancellationReason =
  'OPERATOR' | 'EVENT_CANCELLED' | 'PAYMENT_FAILED' | 'REFUNDED_AT_PROVIDER' | 'DISPUTE_LOST';

/** `RETURNED`: the buyer has returned this seat, and not the whole order. */
export type CancellationReason = 'BUYER' | 'RETURNED' | 'ORDER_REJECTED' | 'ORDER_CANCELLED' | ShopCancellationReason;

export type EndReason = RejectionReason | CancellationReason;

/** `DUPLICATE_PAYMENT`: the order was already paid for, and keeps its status. */
export type RefundReason = EndReason | 'DUPLICATE_PAYMENT';

export interface StoredReservation {
  readonly reservationId: string;
  readonly orderId: string;
  readonly eventId: string;
  readonly seatId: string;
  readonly userId: string;
  readonly epoch: number;
  readonly status: ReservationStatus;
  /** null while CONFIRMED. */
  readonly reason: EndReason | null;
  readonly price: Money;
  readonly occurredAt: number;
  /** The ticket has been used at the door. */
  readonly isAdmitted?: boolean;
}

export interface StoredOrder extends OrderDetails {
  readonly orderId: string;
  readonly eventId: string;
  readonly userId: string;
  readonly seats: readonly OrderSeat[];
  readonly currency: string;
  readonly status: OrderStatus;
  readonly reason: EndReason | null;
  readonly paymentReference: string | null;
  readonly sessionId?: string | null | undefined;
}

/** Returns the order as its first record creates it. A cancellation knows neither its payment nor its details. */
export function openedOrder(event: ReservationEvent): StoredOrder {
  const { orderId, eventId, userId, orderSeats: seats, price } = event;
  const order = { orderId, eventId, userId, seats, currency: price.currency, status: 'PENDING', reason: null } as const;
  if (event.type !== 'ReservationCreated') return { ...order, paymentReference: null };
  return { ...order, ...detailsOf(event), paymentReference: event.paymentReference, sessionId: event.sessionId };
}

/** A seat can have only one live reservation. The unique index uses the same condition. */
export function isLive(reservation: { readonly status: ReservationStatus }): boolean {
  return reservation.status === 'CONFIRMED';
}

/** Orders that are REJECTED or CANCELLED accept no further seats. */
export function hasFailed(order: { readonly status: OrderStatus }): boolean {
  return order.status === 'REJECTED' || order.status === 'CANCELLED';
}
