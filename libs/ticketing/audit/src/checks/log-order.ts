/**
 * Compares the log with the database: each event has had an effect, each row has its event, and where the order of two
 * events decides who gets a seat, the rows match the order of the log.
 *
 * More cannot be checked. The seats of an order may be in several partitions, and there is no order between
 * partitions, so a seat that was freed by the event of another seat is not checked within its own partition.
 */
import type { AuditFacts, LogPosition, ReservationFact } from '../facts.ts';
import { type Violation, violation } from '../violation.ts';
import { admittedOrders } from './acceptance.ts';
import { EventsByReservation, isAt, isBefore, positionOf } from './events-by-reservation.ts';
import { unreadRecords } from './unread-records.ts';

export function checkLogOrder(facts: AuditFacts): readonly Violation[] {
  const { database, log } = facts;
  // The rule `lag` reports these.
  const unread = new Set(unreadRecords(facts).map(positionOf));
  const events = new EventsByReservation(log);
  const seats = new Set(database.seatIds);
  const rows = new Map(database.reservations.map((row) => [row.reservationId, row] as const));
  const bySeat = Map.groupBy(database.reservations, (row) => row.seatId);
  return [
    ...eventsWithoutRow(events, rows, seats).filter(({ ids: [, position = ''] }) => !unread.has(position)),
    ...database.reservations.flatMap((row) => rowWithoutEvent(row, events)),
    ...[...bySeat.values()].flatMap((ofSeat) => orderViolations(ofSeat, events)),
  ];
}

function eventsWithoutRow(
  events: EventsByReservation,
  rows: ReadonlyMap<string, ReservationFact>,
  seats: ReadonlySet<string>,
): readonly Violation[] {
  const found: Violation[] = [];
  const admitted = admittedOrders([...rows.values()]);
  for (const [id, [first]] of events.all()) {
    // The event of an unknown seat becomes a dead letter, which is reported separately.
    if (first === undefined || !seats.has(first.value.seatId)) continue;
    const row = rows.get(id);
    const where = positionOf(first);
    if (row === undefined) {
      found.push(violation('event-without-row', `${first.value.type} of ${id} at ${where} had no effect`, [id, where]));
      continue;
    }
    const [cancelled] = events.cancellationsOf(row);
    if (cancelled === undefined || row.status !== 'CONFIRMED' || admitted.has(row.orderId)) continue;
    const at = positionOf(cancelled);
    found.push(violation('event-without-row', `${cancelled.value.type} of ${id} at ${at} had no effect`, [id, at]));
  }
  return found;
}

function rowWithoutEvent(row: ReservationFact, events: EventsByReservation): readonly Violation[] {
  const { reservationId, source } = row;
  if (source === null) {
    if (row.reason === 'INCOMPLETE' || row.isOlderThanLog === true) return [];
    // The experiment without the log inserts a row first, and publishes its record afterwards.
    if (events.of(reservationId).length > 0) return [];
    return [
      violation('row-without-event', `${reservationId} is ${row.status}, but has no source record`, [reservationId]),
    ];
  }
  if (events.isDeleted(source)) return [];
  const ofReservation = events.of(reservationId);
  const where = positionOf(source);
  if (!ofReservation.some((event) => isAt(event, source))) {
    const message = `${reservationId} is ${row.status} because of the record at ${where}, which belongs to another reservation`;
    return [violation('row-without-event', message, [reservationId, where])];
  }
  const [first] = ofReservation;
  if (first !== undefined && first.partition === source.partition && first.offset < source.offset) {
    const message = `${reservationId} was recorded from ${where}, but its first event is at ${positionOf(first)}`;
    return [violation('order-swapped', message, [reservationId, where])];
  }
  const mayBeCancelled = events.cancellationsOf(row).length > 0 || events.isTruncatedOutside(source.partition);
  if (isGivenBack(row) && !mayBeCancelled) {
    const message = `${reservationId} was cancelled by its buyer, but the log has no cancellation`;
    return [violation('row-without-event', message, [reservationId])];
  }
  return [];
}

type LocatedReservation = ReservationFact & { readonly source: LogPosition };

function orderViolations(ofSeat: readonly ReservationFact[], events: EventsByReservation): readonly Violation[] {
  const located = ofSeat.filter((row): row is LocatedReservation => row.source !== null);
  const byPartition = Map.groupBy(located, (row) => row.source.partition);
  return [...byPartition.values()].flatMap((rows) =>
    ownerViolations(
      rows.toSorted((a, b) => a.source.offset - b.source.offset),
      events,
    ),
  );
}

/** Checks consecutive owners of a seat: the first one cancels before the second one buys, and the epoch increases. */
function ownerViolations(inOrder: readonly LocatedReservation[], events: EventsByReservation): readonly Violation[] {
  const owners = inOrder.filter((row) => wasLive(row, events));
  return owners.slice(1).flatMap((owner, index) => {
    const previous = owners[index];
    if (previous === undefined) return [];
    const ids = [owner.seatId, previous.reservationId, owner.reservationId];
    const found: Violation[] = [];
    if (previous.epoch >= owner.epoch) {
      const message = `The epoch of ${owner.seatId} changed from ${previous.epoch} to ${owner.epoch}`;
      found.push(violation('epoch-not-rising', message, ids));
    }
    const cancellations = isGivenBack(previous) ? events.cancellationsOf(previous) : [];
    const [cancellation] = cancellations;
    // A repeated cancellation can be in another partition than the first one.
    if (cancellation !== undefined && cancellations.every((each) => isBefore(owner.source, each))) {
      const message = `${owner.seatId} was sold again at ${positionOf(owner.source)}, but only cancelled at ${positionOf(cancellation)}`;
      found.push(violation('order-swapped', message, ids));
    }
    return found;
  });
}

function isGivenBack({ reason }: ReservationFact): boolean {
  return reason === 'BUYER' || reason === 'RETURNED';
}

function wasLive(row: LocatedReservation, events: EventsByReservation): boolean {
  return row.status === 'CONFIRMED' || (isGivenBack(row) && events.isCreatedAt(row.reservationId, row.source));
}
