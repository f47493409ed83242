/** Runs the migrations of a start on a copy of the shop's tables, which is in another schema of the same database. */
import { readMigrations } from '@seatlog/booking-database';
import { applyPending, type MigrationSession } from '@seatlog/provisioning';
import pg from 'pg';
import { inSchema, type ShopObject } from '../backup/shop-objects.ts';

/** The name is fixed, so that a restore finds and drops the copy of one that was killed. */
export const COPY_SCHEMA = 'seatlog_restore_copy';

const OTHER_SCHEMAS = `SELECT oid FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname <> '${COPY_SCHEMA}'`;
const OTHER_RELATIONS = `SELECT oid FROM pg_class WHERE relnamespace IN (${OTHER_SCHEMAS})`;

/** The rows of PostgreSQL's catalogs that define things outside the copy. */
const OTHER_DEFINITIONS = [
  `pg_namespace WHERE oid IN (${OTHER_SCHEMAS})`,
  `pg_class WHERE relnamespace IN (${OTHER_SCHEMAS})`,
  `pg_attribute WHERE attrelid IN (${OTHER_RELATIONS})`,
  `pg_proc WHERE pronamespace IN (${OTHER_SCHEMAS})`,
  `pg_type WHERE typnamespace IN (${OTHER_SCHEMAS})`,
  `pg_constraint WHERE connamespace IN (${OTHER_SCHEMAS})`,
  `pg_enum WHERE enumtypid IN (SELECT oid FROM pg_type WHERE typnamespace IN (${OTHER_SCHEMAS}))`,
  'pg_default_acl',
  'pg_event_trigger',
  'pg_extension',
  'pg_publication',
  'pg_publication_rel',
];

/** `xmin` is the transaction that has last written a row. */
const FINGERPRINT = `
  SELECT count(*) || ' ' || sum(xmin::text::bigint) AS fingerprint
  FROM (${OTHER_DEFINITIONS.map((rows) => `SELECT xmin FROM ${rows}`).join(' UNION ALL ')}) AS definitions`;

const WRITTEN_TABLES = `
  SELECT FROM pg_locks
  WHERE pid = pg_backend_pid() AND mode NOT IN ('AccessShareLock', 'RowShareLock') AND relation IN (${OTHER_RELATIONS})`;

/** The commits are real, so a migration fails if it changes rows or definitions outside the copy. */
export async function migrateCopy(session: MigrationSession, objects: readonly ShopObject[]): Promise<void> {
  const { client } = session;
  await client.query(`SELECT set_config('search_path', '${COPY_SCHEMA}, ' || current_setting('search_path'), false)`);
  const [before] = (await client.query<{ fingerprint: string }>(FINGERPRINT)).rows;
  const beforeCommit = `
    DO $$ BEGIN
      SET CONSTRAINTS ALL IMMEDIATE;
      IF EXISTS (${WRITTEN_TABLES}) OR (${FINGERPRINT}) <> ${pg.escapeLiteral(before?.fingerprint ?? '')} THEN
        RAISE 'it changes something outside the tables of the backup';
      END IF;
    END $$;`;
  const migrations = readMigrations().map((migration) => inSchema(COPY_SCHEMA, migration, objects));
  await applyPending(session, migrations, beforeCommit);
}
