/**
 * Creates an event with its seats. An event that exists is not changed: another release may have stored another hall under
 * the same id, and a mix of both would sell seats that do not exist.
 */
import { amountSchema, eventIdSchema, type EventTimes, formatSeatId } from '@seatlog/booking';
import { type BookingDatabase, inTransaction, setsRevisions } from '@seatlog/booking-database';
import type { EventDetails, HallSection } from '@seatlog/seating-plans';
import { sql } from 'kysely';

/** `name` consists of letters and digits. */
export interface SectionToSeed extends Pick<HallSection, 'name' | 'title' | 'aisles'> {
  readonly rows: number;
  readonly seatsPerRow: number;
  /** In minor units. */
  readonly price: number;
}

/** By default, it is a test event in UTC, whose seats are on sale immediately, and can be bought and cancelled until the event starts. */
export interface EventToSeed extends Partial<EventTimes>, Partial<Pick<EventDetails, 'timeZone' | 'test'>> {
  readonly eventId: string;
  readonly name: string;
  readonly startsAt: Date;
  readonly currency: string;
  readonly sections: readonly SectionToSeed[];
}

export async function seedEvent(database: BookingDatabase, event: EventToSeed): Promise<void> {
  eventIdSchema.parse(event.eventId);
  const { eventId, sections } = event;
  const rows = sections.flatMap(rowsOf);
  for (const { section, row, seats, price } of rows) {
    // Otherwise the seats could be listed, but not sold.
    formatSeatId({ eventId, section, row: String(row), number: seats });
    amountSchema.parse(price);
  }
  const details = JSON.stringify(sections.map(({ name, title, aisles }) => ({ name, title, aisles })));
  const { startsAt, saleStartsAt = null, saleEndsAt = startsAt, refundableUntil = startsAt } = event;
  return inTransaction(database, async (transaction) => {
    await sql`SELECT ${setsRevisions}`.execute(transaction);
    const created = await transaction
      .insertInto('events')
      .values({
        id: eventId,
        name: event.name,
        starts_at: startsAt,
        currency: event.currency,
        sale_starts_at: saleStartsAt,
        sale_ends_at: saleEndsAt,
        refundable_until: refundableUntil,
        sections: details,
        time_zone: event.timeZone ?? 'UTC',
        test: event.test ?? true,
      })
      .onConflict((conflict) => conflict.column('id').doNothing())
      .executeTakeFirst();
    if (created.numInsertedOrUpdatedRows !== 1n) return;
    await sql`
      INSERT INTO seats (id, event_id, section, row_name, number, price)
      SELECT ${eventId} || ':' || section || '-' || row_number || '-' || seat_number,
             ${eventId}, section, row_number::text, seat_number, price
      FROM unnest(
        ${rows.map(({ section }) => section)}::text[],
        ${rows.map(({ row }) => row)}::integer[],
        ${rows.map(({ seats }) => seats)}::integer[],
        ${rows.map(({ price }) => price)}::integer[]
      ) AS row_to_seed (section, row_number, seat_count, price)
      CROSS JOIN LATERAL generate_series(1, seat_count) AS seat_number
      ON CONFLICT (id) DO NOTHING`.execute(transaction);
  });
}

function rowsOf({ name, rows, seatsPerRow, price }: SectionToSeed) {
  return Array.from({ length: rows }, (_, index) => ({ section: name, row: index + 1, seats: seatsPerRow, price }));
}
