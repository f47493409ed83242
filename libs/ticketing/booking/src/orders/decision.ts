/**
 * Decides how to process an event, given what is stored. This function contains all rules of the worker. Processing
 * the same event again results in `duplicate` or `ignore`, never in a second effect.
 */
import type {
  ReservationCancelled,
  ReservationCreated,
  ReservationEvent,
  SeatReturned,
} from '../records/reservation-events.ts';
import {
  hasFailed,
  isLive,
  type CancellationReason,
  type OrderStatus,
  type RejectionReason,
  type ReservationStatus,
  type StoredReservation,
} from './reservation-state.ts';

/** Stored data that the decision about an event depends on. */
export interface StoredFacts {
  /** The reservation with the id of the event. */
  readonly reservation: StoredReservation | null;
  readonly order: {
    readonly status: OrderStatus;
    readonly seats: readonly { readonly seatId: string }[];
  } | null;
  /** The live reservation of the seat, of any buyer. */
  readonly live: { readonly reservationId: string } | null;
  /** Highest epoch of all reservations of the seat; 0 if there are none. */
  readonly lastEpoch: number;
  readonly hasSeat: boolean;
  readonly isEventCancelled?: boolean;
  /** The tickets of the order that have been used at the door. */
  readonly admittedIds?: readonly string[];
}

export type IgnoreReason = 'ALREADY_CANCELLED' | 'ALREADY_REJECTED' | 'STALE_EPOCH' | 'NOT_THE_OWNER' | 'ADMITTED';

export type Decision =
  /** Record the reservation as CONFIRMED. */
  | { readonly type: 'confirm' }
  /** Already recorded: report its status again. */
  | { readonly type: 'duplicate'; readonly status: ReservationStatus }
  /** Record it as REJECTED, cancel the rest of its order if it belongs to that order, and refund all of this. */
  | { readonly type: 'reject'; readonly reason: RejectionReason }
  /** Its order has failed, or its order or event has been cancelled: record it as CANCELLED and refund it. */
  | { readonly type: 'compensate'; readonly reason: CancellationReason }
  /** Cancel the live reservation and the rest of its order, and refund all of this. */
  | { readonly type: 'cancel' }
  /** Cancel and refund only this reservation. */
  | { readonly type: 'return' }
  /** The cancellation arrived before the creation: record it as CANCELLED, so that the creation finds it ended. */
  | { readonly type: 'record-cancelled' }
  /** Nothing to do. This is not an error. */
  | { readonly type: 'ignore'; readonly reason: IgnoreReason };

export function decide(event: ReservationEvent, stored: StoredFacts): Decision {
  return event.type === 'ReservationCreated' ? decideCreated(event, stored) : decideCancelled(event, stored);
}

function decideCreated(event: ReservationCreated, stored: StoredFacts): Decision {
  const { reservation, order, live } = stored;
  if (reservation !== null) return { type: 'duplicate', status: reservation.status };
  const isInOrder = order === null || order.seats.some(({ seatId }) => seatId === event.seatId);
  if (!isInOrder) return { type: 'reject', reason: 'NOT_IN_ORDER' };
  if (order !== null && hasFailed(order)) {
    return {
      type: 'compensate',
      reason: order.status === 'REJECTED' ? 'ORDER_REJECTED' : 'ORDER_CANCELLED',
    };
  }
  if (stored.isEventCancelled === true) return { type: 'compensate', reason: 'EVENT_CANCELLED' };
  if (!stored.hasSeat) return { type: 'reject', reason: 'UNPROCESSABLE' };
  if (live !== null) return { type: 'reject', reason: 'SEAT_SOLD' };
  // An equal epoch belongs to another order, because the seat lock assigns each epoch only once.
  if (event.epoch <= stored.lastEpoch) return { type: 'reject', reason: 'STALE_EPOCH' };
  return { type: 'confirm' };
}

function decideCancelled(event: ReservationCancelled | SeatReturned, stored: StoredFacts): Decision {
  const { reservation, admittedIds = [] } = stored;
  if (reservation === null) return { type: 'record-cancelled' };
  if (reservation.userId !== event.userId) return { type: 'ignore', reason: 'NOT_THE_OWNER' };
  if (!isLive(reservation)) {
    return {
      type: 'ignore',
      reason: reservation.status === 'REJECTED' ? 'ALREADY_REJECTED' : 'ALREADY_CANCELLED',
    };
  }
  // A newer epoch is a second attempt of the same buyer with the same key. An older one cancels a lock that expired
  // long ago.
  if (event.epoch < reservation.epoch) return { type: 'ignore', reason: 'STALE_EPOCH' };
  // An order is all or nothing until it is confirmed.
  if (event.type === 'SeatReturned' && stored.order?.status === 'CONFIRMED') {
    return admittedIds.includes(event.reservationId) ? { type: 'ignore', reason: 'ADMITTED' } : { type: 'return' };
  }
  return admittedIds.length > 0 ? { type: 'ignore', reason: 'ADMITTED' } : { type: 'cancel' };
}
