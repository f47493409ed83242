import {
  fileOf,
  isOwnMigration,
  type Migration,
  MigrationError,
  orderColumns,
  OWN_FOLDER,
  readMigrations,
} from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import pg from 'pg';
import { buildIndexesConcurrently } from './concurrent-indexes.ts';
import { type MigrationSession, openMigrationSession, type SessionOptions } from './migration-session.ts';
import { NOTE_SETTINGS, RESET_SETTINGS, sqlAtStart } from './migration-sql.ts';

const MAX_LISTED_TABLES = 5;

/** A row of `schema_migrations`. */
type AppliedMigration = Omit<Migration, 'sql'>;

export interface MigrationPlan {
  readonly applied: readonly Migration[];
  readonly pending: readonly Migration[];
  /** SQL that gives the rows of moved files their new versions. It must run before the pending migrations. */
  readonly renumbering: string;
}

export interface MigrateOptions extends SessionOptions {
  /** Default: the files in `migrations/`. */
  readonly migrations?: readonly Migration[];
  /** Creates the tables even if the database contains tables of another application. Default false. */
  readonly allowOtherTables?: boolean;
}

/**
 * Applies the pending migrations in order, each in its own transaction, and returns their versions. An advisory lock
 * makes concurrent calls wait for each other. Throws a `MigrationError` if a migration has changed since it was applied,
 * or if the database belongs to another application.
 */
export async function migrate(databaseUrl: string, options: MigrateOptions = {}): Promise<number[]> {
  const { migrations = readMigrations(), allowOtherTables = false } = options;
  await using session = await openMigrationSession(databaseUrl, 'migrate', options);
  if (!allowOtherTables) await rejectOtherTables(session.client);
  const versions = await applyPending(session, migrations);
  if (options.migrations === undefined) await requireOrderColumns(session);
  return versions;
}

/**
 * Our own databases have a `schema_migrations` table with checksums. Tables and views of extensions do not count, because
 * providers install them in new databases.
 */
async function rejectOtherTables(client: pg.Client): Promise<void> {
  const { rows } = await client.query<{ name: string; has_checksum: boolean }>(`
    SELECT table_name AS name, bool_or(column_name = 'checksum') AS has_checksum FROM information_schema.columns
    WHERE table_schema = current_schema() AND table_name NOT IN (
      SELECT relname FROM pg_class
      JOIN pg_namespace ON pg_namespace.oid = relnamespace AND nspname = current_schema()
      JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = pg_class.oid AND deptype = 'e')
    GROUP BY table_name ORDER BY table_name`);
  if (rows.length === 0 || rows.some((table) => table.name === 'schema_migrations' && table.has_checksum)) return;
  const names = rows.map(({ name }) => name).slice(0, MAX_LISTED_TABLES);
  throw new MigrationError(
    'OTHER_TABLES',
    `the database contains tables of another application (${names.join(', ')}), so nothing was created; use an empty database, or set ALLOW_OTHER_TABLES=true`,
  );
}

/** Without the column of a field, the shop would accept orders and confirm none. */
async function requireOrderColumns({ client, watch }: MigrationSession): Promise<void> {
  using _watch = watch('The check of the table orders');
  const { fields } = await client.query('SELECT * FROM orders LIMIT 0');
  const statements = Object.values(orderColumns)
    .filter((column) => !fields.some(({ name }) => name === column))
    .map((column) => `ALTER TABLE orders ADD COLUMN ${pg.escapeIdentifier(column)} text;`);
  if (statements.length === 0) return;
  throw new MigrationError(
    'MIGRATION_FAILED',
    `A field of an order has no column. Add a file such as 0001-order-fields.sql to ${OWN_FOLDER}, with: ${statements.join(' ')}`,
  );
}

async function applyPending(session: MigrationSession, migrations: readonly Migration[]): Promise<number[]> {
  const { client } = session;
  await client.query(`
    CREATE TABLE IF NOT EXISTS schema_migrations (
      version    integer PRIMARY KEY,
      name       text NOT NULL,
      checksum   text NOT NULL,
      applied_at timestamptz NOT NULL DEFAULT now()
    )`);
  const { rows } = await client.query<AppliedMigration>(
    'SELECT version, name, checksum FROM schema_migrations ORDER BY version',
  );
  const { pending, renumbering } = planMigrations(rows, migrations);
  if (renumbering !== '') await client.query(renumbering);
  for (const migration of pending) await applyOne(session, migration);
  return pending.map((migration) => migration.version);
}

/**
 * Compares the rows of `schema_migrations` with the files, and throws a `MigrationError` if a row has no file. A fork's
 * migration is recognised by its text, so its file can move into `own/`, or get another number there.
 */
export function planMigrations(rows: readonly AppliedMigration[], migrations: readonly Migration[]): MigrationPlan {
  const isIn = (list: readonly AppliedMigration[], { version, checksum }: AppliedMigration): boolean =>
    list.some((each) => each.version === version && each.checksum === checksum);
  const pending = new Set(migrations.filter((migration) => !isIn(rows, migration)));
  const moves = rows
    .filter((row) => !isIn(migrations, row))
    .map((row) => {
      const moved = [...pending].find((each) => isOwnMigration(each) && each.checksum === row.checksum);
      if (moved === undefined) throw missingFileError(row, migrations);
      pending.delete(moved);
      return `UPDATE schema_migrations SET version = -${moved.version}, name = '${moved.name}' WHERE version = ${row.version};`;
    });
  // The new versions are negative at first, because one file may have taken the number of another.
  if (moves.length > 0) moves.push('UPDATE schema_migrations SET version = -version WHERE version < 0;');
  return {
    applied: migrations.filter((each) => !pending.has(each)),
    pending: [...pending],
    renumbering: moves.join('\n'),
  };
}

function missingFileError(row: AppliedMigration, migrations: readonly Migration[]): MigrationError {
  const title = `migration ${row.version} (${fileOf(row)})`;
  if (migrations.some(({ version, name }) => version === row.version && name === row.name))
    return new MigrationError(
      'MIGRATION_CHANGED',
      `${title} has changed since it was applied; add a new migration instead`,
    );
  return new MigrationError(
    'SCHEMA_NEWER',
    `the database has ${title}, which this version of the program does not contain; if it is yours, put its unchanged file into ${OWN_FOLDER}`,
  );
}

async function applyOne({ client, watch }: MigrationSession, migration: Migration): Promise<void> {
  const { version, name, sql } = migration;
  using _watch = watch(`The migration ${fileOf(migration)}`);
  try {
    const isBuilt = await buildIndexesConcurrently(client, migration);
    await client.query(NOTE_SETTINGS);
    await client.query('BEGIN');
    if (!isBuilt) await client.query(sqlAtStart(sql));
    await client.query(sqlToFinish(migration));
    await client.query('COMMIT');
    await client.query(RESET_SETTINGS);
  } catch (cause) {
    await client.query('ROLLBACK').catch(() => {});
    const reason = errorMessage(cause);
    throw new MigrationError('MIGRATION_FAILED', `The migration ${fileOf({ version, name })} failed: ${reason}`, cause);
  }
}

/**
 * Records that a migration has run. After a fork's migration, the halls are also packed again, because it may have changed
 * them without raising the revisions of their events.
 */
export function sqlToFinish({ version, name, checksum }: AppliedMigration): string {
  const values = [version, pg.escapeLiteral(name), pg.escapeLiteral(checksum)];
  return `
    ${isOwnMigration({ version }) ? 'DELETE FROM packed_halls;' : ''}
    INSERT INTO schema_migrations (version, name, checksum) VALUES (${values.join(', ')});
  `;
}
