/**
 * For statements that act. Their callers have asked whether the database is current, but a restore can come between the
 * question and the statement, which then waits for its locks.
 */
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';
import { DatabaseBehindError } from '../database-error.ts';

export const isReplaying = sql`EXISTS (SELECT FROM recovery WHERE pending <> '{}')`;

export async function refuseDuringReplay(database: BookingDatabase): Promise<void> {
  const { rows } = await sql`SELECT WHERE ${isReplaying}`.execute(database);
  if (rows.length > 0) throw new DatabaseBehindError('The database is catching up with the log; see `seatlog recover`');
}
