/** The table `packed_halls` is a cache of the table `seats`. A row counts only for the revision that it names. */
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { type CatalogueEvent, isCurrent, readHall } from './read-catalogue.ts';

type Revision = Pick<CatalogueEvent, 'eventId' | 'revision'>;

export interface EventWithHall {
  readonly event: CatalogueEvent;
  readonly hall: PackedHall;
}

/** Returns the events with their halls, in the same order. Packs and stores the halls that the table lacks. */
export async function readPackedHalls(
  database: BookingDatabase,
  events: readonly CatalogueEvent[],
): Promise<EventWithHall[]> {
  const rows = await database
    .selectFrom('packed_halls')
    .select(['event_id as eventId', 'revision', 'prices', 'blocked', 'bytes'])
    .where('event_id', '=', anyOf(events.map(({ eventId }) => eventId)))
    .execute();
  const stored = new Map(rows.map((row) => [row.eventId, row]));
  return Array.fromAsync(events, async (event) => {
    const row = stored.get(event.eventId);
    if (row?.revision === event.revision) return { event, hall: new PackedHall(event.eventId, row) };
    const hall = PackedHall.of(event.eventId, await readHall(database, event.eventId));
    // A database that is read-only or full must still serve its halls. The only cost is that they are packed again.
    await store(database, event, hall, null).catch(() => {});
    return { event, hall };
  });
}

/** Packs the stored hall of an event, which the file with this digest would not change. */
export async function repackHall(transaction: BookingDatabase, event: Revision, fileDigest: string): Promise<void> {
  await store(transaction, event, PackedHall.of(event.eventId, await readHall(transaction, event.eventId)), fileDigest);
}

interface AppliedFile {
  /** What `repackHall` has stored for this revision. */
  readonly fileDigest: string | null;
  /** Whether a change has written seats that the revision does not cover yet. */
  readonly isUnfinished: boolean;
}

export function readAppliedFile(database: BookingDatabase, { eventId, revision }: Revision): Promise<AppliedFile> {
  const hall = database.selectFrom('packed_halls').where('event_id', '=', eventId).where('revision', '=', revision);
  const unfinished = database.selectFrom('unfinished_events').selectAll().where('event_id', '=', eventId);
  return database
    .selectNoFrom(({ exists }) => [
      hall.select('file_digest').as('fileDigest'),
      exists(unfinished).$castTo<boolean>().as('isUnfinished'),
    ])
    .executeTakeFirstOrThrow();
}

/** Returns the number of seats, including blocked ones, of each event that is not over. */
export async function readHallSizes(database: BookingDatabase): Promise<Map<string, number>> {
  const { rows } = await sql<{ id: string; seats: number }>`
    SELECT id, coalesce(
      (SELECT seats FROM packed_halls WHERE event_id = events.id AND revision = events.revision),
      (SELECT count(*) FROM seats WHERE event_id = events.id AND status <> 'REMOVED')
    ) AS seats FROM events WHERE ${isCurrent}`.execute(database);
  return new Map(rows.map(({ id, seats }) => [id, seats]));
}

/** Stores nothing if the event has changed meanwhile, because the hall may then be a mix of two revisions. */
async function store(
  database: BookingDatabase,
  { eventId, revision }: Revision,
  { size, parts: { prices, blocked, bytes } }: PackedHall,
  fileDigest: string | null,
): Promise<void> {
  await sql`
    INSERT INTO packed_halls (event_id, revision, seats, prices, blocked, bytes, file_digest)
    SELECT id, revision, ${size}, ${prices}, ${blocked}, ${bytes}, ${fileDigest} FROM events
    WHERE id = ${eventId} AND revision = ${revision}
    ON CONFLICT (event_id) DO UPDATE SET
      revision = excluded.revision, seats = excluded.seats, prices = excluded.prices, blocked = excluded.blocked,
      bytes = excluded.bytes, file_digest = excluded.file_digest`.execute(database);
}
