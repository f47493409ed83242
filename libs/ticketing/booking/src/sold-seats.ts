/**
 * Derives the sold seats from the topics. A seat is sold while it has a reservation that
 *
 * - a record of `reservation-events` has created,
 * - unless a dead letter names that record,
 * - and that no record of `refund-events` has ended.
 *
 * The database ends a reservation by a cancellation, by a rejection, also of an incomplete order or of a dead letter,
 * and each of them has a refund. Refunds of duplicate payments do not end anything. All facts are sets, so duplicates
 * and the order in which the topics are read do not change the result.
 *
 * Only the latest ended reservations are remembered. Once `hasForgotten` is true, a late duplicate can sell a seat again,
 * so the caller must ask the database about new reservations, and `end` those that have ended.
 */
import type { RefundRequested, ReservationCreated } from './reservation-events.ts';
import { eventIdOf } from './seat-id.ts';

interface Reservation {
  readonly seatId: string;
  /** Positions of the records that have created it. */
  readonly records: Set<string>;
}

/** About 2 MB. */
const MAX_ENDED_IDS = 20_000;

export class SoldSeats {
  readonly #reservations = new Map<string, Reservation>();
  #endedIds = new Set<string>();
  #olderEndedIds = new Set<string>();
  readonly #idsByRecord = new Map<string, string>();
  readonly #deadRecords = new Set<string>();
  /** Number of reservations of each sold seat. Late rejections can cause more than one. */
  readonly #soldCounts = new Map<string, number>();
  #hasForgotten = false;

  get hasForgotten(): boolean {
    return this.#hasForgotten;
  }

  has(seatId: string): boolean {
    return this.#soldCounts.has(seatId);
  }

  /** The events that have sold seats. */
  get eventIds(): ReadonlySet<string> {
    return new Set(this.#soldCounts.keys().map(eventIdOf));
  }

  /** Drops the reservations of events that are over. */
  dropEvents(eventIds: ReadonlySet<string>): void {
    for (const [id, { seatId }] of this.#reservations) if (eventIds.has(eventIdOf(seatId))) this.#remove(id);
  }

  /** `record` is the position of the event, or another unique name of its source. */
  create({ reservationId, seatId }: Pick<ReservationCreated, 'reservationId' | 'seatId'>, record: string): void {
    if (this.#endedIds.has(reservationId) || this.#olderEndedIds.has(reservationId) || this.#deadRecords.has(record))
      return;
    const reservation = this.#reservations.get(reservationId);
    this.#idsByRecord.set(record, reservationId);
    if (reservation !== undefined) return void reservation.records.add(record);
    this.#reservations.set(reservationId, { seatId, records: new Set([record]) });
    this.#soldCounts.set(seatId, (this.#soldCounts.get(seatId) ?? 0) + 1);
  }

  refund({ reservationId, reason }: Pick<RefundRequested, 'reservationId' | 'reason'>): void {
    if (reason !== 'DUPLICATE_PAYMENT') this.end(reservationId);
  }

  end(reservationId: string): void {
    this.#remove(reservationId);
    if (this.#endedIds.add(reservationId).size < MAX_ENDED_IDS / 2) return;
    this.#hasForgotten ||= this.#olderEndedIds.size > 0;
    this.#olderEndedIds = this.#endedIds;
    this.#endedIds = new Set();
  }

  /** Returns the seat of the record, or null if the record is not known or has no effect. */
  addDeadLetter(record: string): string | null {
    this.#deadRecords.add(record);
    const reservationId = this.#idsByRecord.get(record) ?? '';
    const reservation = this.#reservations.get(reservationId);
    if (reservation === undefined) return null;
    this.#idsByRecord.delete(record);
    reservation.records.delete(record);
    if (reservation.records.size === 0) this.#remove(reservationId);
    return reservation.seatId;
  }

  #remove(reservationId: string): void {
    const reservation = this.#reservations.get(reservationId);
    if (reservation === undefined) return;
    this.#reservations.delete(reservationId);
    for (const record of reservation.records) this.#idsByRecord.delete(record);
    const { seatId } = reservation;
    const count = (this.#soldCounts.get(seatId) ?? 0) - 1;
    if (count > 0) this.#soldCounts.set(seatId, count);
    else this.#soldCounts.delete(seatId);
  }
}
