/**
 * For statements that act. Their callers have asked whether the database is current, but a restore can come between the
 * question and the statement, which then waits for its locks.
 */
import { type Expression, expressionBuilder, type SqlBool, sql } from 'kysely';
import type { BookingSchema } from '../schema.ts';
import type { BookingDatabase } from './database.ts';
import { DatabaseBehindError } from './database-error.ts';

const eb = expressionBuilder<BookingSchema>();

export const isReplaying: Expression<SqlBool> = eb.exists(
  eb.selectFrom('recovery').select('pending').where('pending', '<>', sql<string[]>`'{}'`),
);

const latestReplayEnd = eb
  .selectFrom('recovery')
  .select(({ ref }) => sql`upper(${ref('replays')}[cardinality(${ref('replays')})])`.as('end'));

/** When the latest replay ended. It is never in the future, even if the clock was ahead then. */
export const replayEnd: Expression<Date> = sql`least(now(), coalesce(${latestReplayEnd}, '-infinity'))`;

/** The clock behind `published_until`, in milliseconds since the epoch. The clocks of the services may be wrong. */
export const databaseTime = sql<number>`floor(extract(epoch FROM clock_timestamp()) * 1000)::bigint`;

export async function refuseDuringReplay(database: BookingDatabase): Promise<void> {
  const { rows } = await sql`SELECT WHERE ${isReplaying}`.execute(database);
  if (rows.length > 0) throw new DatabaseBehindError('The database is catching up with the log; see `seatlog recover`');
}
