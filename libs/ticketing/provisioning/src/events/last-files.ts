/** The table `last_event_files` has each event file as the last start has read it, so that the next one can see its edits. */
import { type BookingDatabase, ConcurrentChangeError } from '@seatlog/booking-database';
import type { EventDetails } from '@seatlog/seating-plans';
import { type HallParts, type PackedEvent, PackedHall } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';

export interface EventOrigin {
  readonly createdAt: Date;
  readonly edition: number;
  /** Null if no start has read a file of this event. `edition` is that of the event after that start. */
  readonly last: (PackedEvent & { readonly edition: number }) | null;
}

interface Row extends HallParts, Omit<EventOrigin, 'last'> {
  readonly details: string | null;
  readonly lastEdition: number;
}

export async function readOrigin(database: BookingDatabase, eventId: string): Promise<EventOrigin> {
  const { rows } = await sql<Row>`
    SELECT created_at AS "createdAt", events.edition, last.edition AS "lastEdition", details::text, prices, blocked, bytes
    FROM events LEFT JOIN last_event_files AS last ON event_id = id AND event_created_at = created_at
    WHERE id = ${eventId}`.execute(database);
  if (rows[0] === undefined) throw new ConcurrentChangeError(`${eventId} was deleted`);
  const { createdAt, edition, lastEdition, details, ...parts } = rows[0];
  const last =
    details === null
      ? null
      : { edition: lastEdition, details: parseDetails(details), hall: new PackedHall(eventId, parts) };
  return { createdAt, edition, last };
}

export async function rememberFile(database: BookingDatabase, { details, hall }: PackedEvent): Promise<void> {
  const { prices, blocked, bytes } = hall.parts;
  await sql`
    INSERT INTO last_event_files AS last (event_id, event_created_at, edition, details, prices, blocked, bytes)
    SELECT id, created_at, edition, ${JSON.stringify({ ...details, logoFile: undefined })}, ${prices}, ${blocked}, ${bytes}
    FROM events WHERE id = ${details.eventId}
    ON CONFLICT (event_id) DO UPDATE SET
      event_created_at = excluded.event_created_at, edition = excluded.edition, details = excluded.details,
      prices = excluded.prices, blocked = excluded.blocked, bytes = excluded.bytes
    WHERE last IS DISTINCT FROM excluded`.execute(database);
}

function parseDetails(json: string): EventDetails {
  return JSON.parse(json, (name, value) => (value !== null && /(At|Until)$/.test(name) ? new Date(value) : value));
}
