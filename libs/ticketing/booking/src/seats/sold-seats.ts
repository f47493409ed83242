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
import type { RefundRequested, ReservationCreated } from '../records/reservation-events.ts';
import { SeatTexts } from './seat-texts.ts';

type Reservation = Pick<ReservationCreated, 'reservationId' | 'seatId'>;

/** About 2 MB. */
const MAX_ENDED_IDS = 20_000;

export class SoldSeats {
  /**
   * The *sales* of each seat, separated by commas. A sale is the id of a reservation, a space, and the position of a record
   * that has created it. Duplicates and late rejections can cause more than one.
   */
  readonly #sales = new SeatTexts();
  #endedIds = new Set<string>();
  #olderEndedIds = new Set<string>();
  readonly #deadRecords = new Set<string>();
  #hasForgotten = false;

  get hasForgotten(): boolean {
    return this.#hasForgotten;
  }

  has(seatId: string): boolean {
    return this.#sales.get(seatId) !== '';
  }

  seatsOf(eventId: string): string[] {
    return Array.from(this.#sales.entriesOf(eventId), ([seatId]) => seatId);
  }

  /** The events that have sold seats. */
  get eventIds(): ReadonlySet<string> {
    return this.#sales.eventIds;
  }

  /** Drops the reservations of events that are over. */
  dropEvents(eventIds: ReadonlySet<string>): void {
    for (const eventId of eventIds) this.#sales.deleteEvent(eventId);
  }

  /** `record` is the position of the event. A reservation from another source has none. */
  create({ reservationId, seatId }: Reservation, record = ''): void {
    if (this.#endedIds.has(reservationId) || this.#olderEndedIds.has(reservationId) || this.#deadRecords.has(record))
      return;
    this.#change(seatId, (sales) => [...new Set([...sales, `${reservationId} ${record}`])]);
  }

  refund(refund: Reservation & Pick<RefundRequested, 'reason'>): void {
    if (refund.reason !== 'DUPLICATE_PAYMENT') this.end(refund);
  }

  end({ reservationId, seatId }: Reservation): void {
    this.#change(seatId, (sales) => sales.filter((sale) => !sale.startsWith(`${reservationId} `)));
    if (this.#endedIds.add(reservationId).size < MAX_ENDED_IDS / 2) return;
    this.#hasForgotten ||= this.#olderEndedIds.size > 0;
    this.#olderEndedIds = this.#endedIds;
    this.#endedIds = new Set();
  }

  /** The record at this position, which names this seat, has become a dead letter. */
  addDeadLetter(record: string, seatId: string): void {
    this.#deadRecords.add(record);
    this.#change(seatId, (sales) => sales.filter((sale) => !sale.endsWith(` ${record}`)));
  }

  #change(seatId: string, change: (sales: readonly string[]) => readonly string[]): void {
    const text = this.#sales.get(seatId);
    this.#sales.set(seatId, change(text === '' ? [] : text.split(',')).join());
  }
}
