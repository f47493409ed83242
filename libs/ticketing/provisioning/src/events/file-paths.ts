/**
 * Remembers where event files are. Only its path tells a later edit of an applied file from another file of the same event,
 * which would undo the change.
 */
import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { allOf, type BookingDatabase } from '@seatlog/booking-database';
import type { PackedEvent } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import { planEvent } from './plan-event.ts';

/** Only the folder is resolved, because Kubernetes makes each file a link that changes with its content. */
const fullPathOf = (path: string): string => join(realpathSync(dirname(path)), basename(path));

/**
 * Call this after `events apply`. A file in `startFolder` is remembered by its name alone, because containers mount that
 * folder in different places.
 */
export async function rememberApplied(
  database: BookingDatabase,
  file: PackedEvent & { readonly path: string },
  startFolder?: string,
): Promise<void> {
  const { edit, revision } = await planEvent(database, file, false);
  if (edit !== undefined) return;
  const { eventId } = file.details;
  const full = fullPathOf(file.path);
  const path = startFolder !== undefined && dirname(full) === realpathSync(startFolder) ? basename(full) : full;
  await database
    .deleteFrom('applied_event_files')
    .where('event_id', '=', eventId)
    .where('revision', '<', revision)
    .execute();
  await sql`
    INSERT INTO applied_event_files (event_id, path, event_created_at, revision)
    SELECT id, ${path}, created_at, revision FROM events WHERE id = ${eventId} AND revision = ${revision}
    ON CONFLICT (event_id, path) DO UPDATE SET event_created_at = excluded.event_created_at, revision = excluded.revision`.execute(
    database,
  );
}

/** Returns whether the event is as `events apply` has left it with this file of a start. */
export async function isAsApplied(database: BookingDatabase, eventId: string, path: string): Promise<boolean> {
  const applied = await database
    .selectFrom('applied_event_files as applied')
    .innerJoin('events', 'id', 'event_id')
    .select('id')
    .where('id', '=', eventId)
    .whereRef('applied.revision', '=', 'events.revision')
    .whereRef('event_created_at', '=', 'created_at')
    .where('path', 'in', [fullPathOf(path), basename(path)])
    .executeTakeFirst();
  return applied !== undefined;
}

export async function rememberStartFiles(database: BookingDatabase, paths: readonly string[]): Promise<void> {
  const full = paths.map(fullPathOf);
  await database.deleteFrom('start_files').where('path', '<>', allOf(full)).execute();
  await sql`INSERT INTO start_files SELECT unnest(${full}::text[]) ON CONFLICT DO NOTHING`.execute(database);
}

/** Returns the paths of the event files of the last start, on its machine. */
export async function readStartPaths(database: BookingDatabase): Promise<string[]> {
  const rows = await database.selectFrom('start_files').select('path').orderBy('path').execute();
  return rows.map(({ path }) => path);
}
