/** The table `last_event_files` has the last file of each event that a start has applied, or has found applied. */
import type { BookingDatabase } from '@seatlog/booking-database';
import type { EventDetails } from '@seatlog/seating-plans';
import { type HallParts, type PackedEvent, PackedHall } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import { planEvent } from './plan-event.ts';

/** Returns whether the event is as its last file has left it. Without such a file, it must be as it was created. */
export async function isUntouched(database: BookingDatabase, eventId: string): Promise<boolean> {
  const { rows } = await sql<HallParts & { details: string | null; isSameEdition: boolean; isUnfinished: boolean }>`
    SELECT details::text, prices, blocked, bytes, coalesce(last.edition = events.edition, revision = 1) AS "isSameEdition",
           id IN (SELECT event_id FROM unfinished_events) AS "isUnfinished"
    FROM events LEFT JOIN last_event_files AS last ON event_id = id AND event_created_at = created_at
    WHERE id = ${eventId}`.execute(database);
  const [row] = rows;
  if (!row?.isSameEdition) return false;
  if (row.details === null || row.isUnfinished) return true;
  // The edition does not show a change by SQL. Release 0.14.0 has also stored files that it had applied only in part.
  const last = { details: parseDetails(row.details), hall: new PackedHall(eventId, row) };
  return (await planEvent(database, last, false)).edit === undefined;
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
