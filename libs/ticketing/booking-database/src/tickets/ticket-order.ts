/** An order as people see it. */
import type { Contact, StoredOrder } from '@seatlog/booking';
import type { SeatFlag } from '@seatlog/seating-plans';
import type { Schedule } from '../catalogue/event-moves.ts';
import type { CatalogueEvent } from '../catalogue/read-catalogue.ts';

export interface StoredTicket {
  readonly reservationId: string;
  readonly seatId: string;
  /** Such as `Stalls, row A, seat 12a`. */
  readonly place: string;
  readonly flags?: readonly SeatFlag[] | undefined;
  readonly amount: number;
  readonly state: 'pending' | 'valid' | 'admitted' | 'cancelled';
  readonly reason: string | null;
  readonly admittedAt: Date | null;
  readonly gate: string;
  readonly endedAt: Date | null;
  /** Of the record that first mentioned the seat; null if there was none. */
  readonly partition: number | null;
  readonly offset: number | null;
  /** It is valid, but the door refuses it while its payment is disputed. */
  readonly disputed?: boolean;
}

export interface TicketOrder extends OrderRow {
  /** When it was placed, or accepted if that is unknown. Its row can be much younger. */
  readonly createdAt: Date;
  /** null if the event has been deleted. */
  readonly event: CatalogueEvent | null;
  /** Name and address in one line. */
  readonly venue: string | null;
  /** The recorded seats. */
  readonly tickets: readonly StoredTicket[];
}

export interface OrderRow extends StoredOrder, Contact {
  /** The time of its records. */
  readonly acceptedAt: Date;
  /** When and where its event was to take place before each move since then, oldest first. */
  readonly earlierSchedules?: readonly Schedule[];
  /** When it stopped being pending. */
  readonly settledAt: Date | null;
  /** Of its payment. */
  readonly dispute?: 'open' | 'lost' | null;
}
