/**
 * Each rejection takes paid seats from a buyer, so the log and the other rows must show its cause. A rejection is
 * accepted if its cause may be among the records that retention has deleted, or among the changes that a restore has lost.
 */
import { reservationDeadLetters } from '@seatlog/booking';
import type { AuditFacts, OrderFact, ReservationFact } from '../facts.ts';
import { type Violation, violation } from '../violation.ts';
import { admittedOrders } from './acceptance.ts';
import { EventsByReservation, isBefore, positionOf } from './events-by-reservation.ts';

/** A record is in the log this long after its time at the latest, even if the clocks differ a little. */
const MAX_PUBLISH_MS = 15_000;

export function checkRejections({ database, log }: AuditFacts): readonly Violation[] {
  const events = new EventsByReservation(log);
  const orders = new Map(database.orders.map((order) => [order.orderId, order] as const));
  const bySeat = Map.groupBy(database.reservations, (row) => row.seatId);
  const byOrder = Map.groupBy(database.reservations, (row) => row.orderId);
  const admitted = admittedOrders(database.reservations);
  const seats = new Set(database.seatIds);
  const mayHaveDeadLetters = log.deadLetters.length > 0 || log.truncatedTopics.has(reservationDeadLetters.name);
  const hasLostRecords = (database.logLosses ?? []).length > 0;
  const check = (row: ReservationFact): readonly Violation[] => {
    switch (row.reason) {
      case 'SEAT_SOLD':
      case 'STALE_EPOCH':
        // Neither the backup nor the log may have had the rival.
        if (row.isReplayed === true && hasLostRecords) return [];
        return withoutRival(row, bySeat.get(row.seatId) ?? [], events, admitted);
      case 'INCOMPLETE':
        return publishedInTime(row, byOrder.get(row.orderId) ?? [], events);
      case 'NOT_IN_ORDER':
        return hasSeat(orders.get(row.orderId), row.seatId) ? [withoutCause(row, 'its order has this seat')] : [];
      case 'UNPROCESSABLE':
        // The restore may have lost the change that withdrew the seat, if it was still in the outbox.
        if (row.isReplayed === true) return [];
        return mayHaveDeadLetters || !seats.has(row.seatId) || row.mayHaveBeenWithdrawn === true
          ? []
          : [withoutCause(row, 'the seat was on sale and there is no dead letter')];
      default:
        return [withoutCause(row, 'that is not a reason for a rejection')];
    }
  };
  return [
    ...database.reservations.filter(isRejected).flatMap(check),
    ...database.orders
      .filter(
        (order) =>
          isRejected(order) && byOrder.get(order.orderId)?.some((row) => isRejected(row) || row.isReplayed) === false,
      )
      .map(({ orderId }) =>
        violation('rejected-without-cause', `Order ${orderId} was rejected, but none of its seats was`, [orderId]),
      ),
  ];
}

/**
 * After partitions have been added, the rival can be in another partition, and then either may have come first. The rival
 * of a replayed row can be any other reservation of the seat: it may have been decided again with another outcome, and a
 * later one wins if its confirmation was published.
 */
function withoutRival(
  row: ReservationFact,
  ofSeat: readonly ReservationFact[],
  events: EventsByReservation,
  admitted: ReadonlySet<string>,
): readonly Violation[] {
  const { source, isReplayed = false } = row;
  const isRival = (other: ReservationFact): boolean =>
    row.reason === 'STALE_EPOCH' ? other.epoch >= row.epoch : isReplayed || mayHaveOwned(other, row, events, admitted);
  const rivals = ofSeat.filter((other) => other !== row && isRival(other));
  if (rivals.length === 0) return [withoutCause(row, 'nobody else had the seat')];
  if (source === null || isReplayed || !rivals.every((rival) => isBefore(source, rival.source))) return [];
  const message = `${row.reservationId} was rejected (${row.reason}) at ${positionOf(source)}, before any other reservation of ${row.seatId}`;
  return [violation('order-swapped', message, [row.seatId, row.reservationId])];
}

/**
 * Returns whether `other` may have owned the seat when `row` was decided. If its order failed because of another seat,
 * that may have happened before or after. So may the end of an admitted order, whose cancellation the worker can ignore.
 */
function mayHaveOwned(
  other: ReservationFact,
  row: ReservationFact,
  events: EventsByReservation,
  admitted: ReadonlySet<string>,
): boolean {
  const { status, source } = other;
  if (status !== 'CANCELLED' || source === null || admitted.has(other.orderId)) return status !== 'REJECTED';
  if (!events.isDeleted(source) && !events.isCreatedAt(other.reservationId, source)) return false;
  return !events.cancellationsOf(other).some((cancellation) => isBefore(cancellation, row.source));
}

/** A retry can publish the missing record after the deadline, so its presence alone is not a violation. */
function publishedInTime(
  row: ReservationFact,
  ofOrder: readonly ReservationFact[],
  events: EventsByReservation,
): readonly Violation[] {
  // All records of one request have the same time.
  const recordedTimes = ofOrder.filter(({ source }) => source !== null).map(({ occurredAt }) => occurredAt);
  const requestedAt = Math.min(row.occurredAt, ...recordedTimes);
  // A replayed row has the time of its rejection, and not the time up to which the worker had read the log.
  const deadline = row.isReplayed === true ? requestedAt : Math.max(row.occurredAt - MAX_PUBLISH_MS, requestedAt);
  const event = events
    .of(row.reservationId)
    .find(({ value }) => value.type === 'ReservationCreated' && value.occurredAt <= deadline);
  return event === undefined ? [] : [withoutCause(row, `its record was published in time, at ${positionOf(event)}`)];
}

function withoutCause({ reservationId, orderId, seatId, reason }: ReservationFact, objection: string): Violation {
  const message = `${seatId} of order ${orderId} was rejected (${reason}), but ${objection}`;
  return violation('rejected-without-cause', message, [orderId, seatId, reservationId]);
}

function isRejected({ status }: OrderFact | ReservationFact): boolean {
  return status === 'REJECTED';
}

function hasSeat(order: OrderFact | undefined, seatId: string): boolean {
  return order?.seats.some((seat) => seat.seatId === seatId) === true;
}
