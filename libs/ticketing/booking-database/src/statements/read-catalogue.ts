import type { EventTimes } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';
import type { SectionDetails } from '../schema.ts';

export interface CatalogueEvent extends EventTimes {
  readonly eventId: string;
  readonly name: string;
  readonly startsAt: Date;
  readonly currency: string;
  /** Titles and aisles, if they are known. */
  readonly sections: readonly SectionDetails[];
  /** Increases with every change of the event or its seats. */
  readonly revision: number;
}

export interface CatalogueSeat {
  readonly seatId: string;
  readonly section: string;
  readonly row: string;
  readonly number: number;
  readonly price: number;
}

/** A sold seat and its reservation. */
export interface LiveReservation {
  readonly seatId: string;
  readonly orderId: string;
  readonly reservationId: string;
  readonly epoch: number;
}

/** Returns the events sorted by start time. */
export async function readEvents(database: BookingDatabase): Promise<CatalogueEvent[]> {
  const rows = await database
    .selectFrom('events')
    .select(['id as eventId', 'name', 'currency', 'sections', 'revision'])
    .select(['starts_at as startsAt', 'sale_starts_at as saleStartsAt', 'sale_ends_at as saleEndsAt'])
    .select('refundable_until as refundableUntil')
    .orderBy('starts_at')
    .orderBy('id')
    .execute();
  return rows;
}

/** Returns the seats sorted by section, row and number. */
export async function readSeats(database: BookingDatabase, eventId: string): Promise<CatalogueSeat[]> {
  return (
    database
      .selectFrom('seats')
      .select(['id as seatId', 'section', 'row_name as row', 'number', 'price'])
      .where('event_id', '=', eventId)
      .orderBy('section')
      // Sort by length first, because most rows are numbers and 2 comes before 10.
      .orderBy((builder) => builder.fn('length', ['row_name']))
      .orderBy('row_name')
      .orderBy('number')
      .execute()
  );
}

/** Probes the index once per seat, because the planner has no statistics when a sale starts on an empty table. */
export async function readLiveReservations(
  database: BookingDatabase,
  seatIds: readonly string[],
): Promise<LiveReservation[]> {
  const { rows } = await sql<LiveReservation>`
    SELECT seat_id AS "seatId", order_id AS "orderId", r.id AS "reservationId", epoch
    FROM unnest(${seatIds}::text[]) AS requested (id)
    CROSS JOIN LATERAL (
      SELECT * FROM reservations WHERE seat_id = requested.id AND status = 'CONFIRMED' LIMIT 1
    ) AS r`.execute(database);
  return rows;
}
