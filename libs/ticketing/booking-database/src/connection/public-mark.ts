/**
 * Marks a database as that of a public shop, so that nothing with the settings of a demo starts on it. The mark is a
 * comment on a table, because every role can read that without a grant, and before any migration has run.
 */
import { sql } from 'kysely';
import type pg from 'pg';
import type { BookingDatabase } from './database.ts';

const MARK = 'public shop';
const FIND_MARK = `SELECT WHERE obj_description(to_regclass('schema_migrations'), 'pg_class') = '${MARK}'`;

export class PublicDatabaseError extends Error {
  override readonly name = 'PublicDatabaseError';
  /** Ends a process with the exit code for an invalid configuration. */
  readonly code = 'INVALID_CONFIGURATION';

  constructor() {
    super(
      'The database belongs to a public shop, but PUBLIC_SHOP is not true. Add the overlay infra/public/compose.yml or infra/kubernetes/public, or set PUBLIC_SHOP=true. To make the shop private, run provisioning with PUBLIC_SHOP=false.',
    );
  }
}

export async function isMarkedPublic(database: BookingDatabase): Promise<boolean> {
  return (await sql.raw(FIND_MARK).execute(database)).rows.length > 0;
}

export async function refusePublicDatabase(client: pg.Client): Promise<void> {
  if ((await client.query(FIND_MARK)).rows.length > 0) throw new PublicDatabaseError();
}

export async function setPublicMark(database: BookingDatabase, isPublic: boolean): Promise<void> {
  if ((await isMarkedPublic(database)) === isPublic) return;
  await sql`COMMENT ON TABLE schema_migrations IS ${sql.lit(isPublic ? MARK : null)}`.execute(database);
}
