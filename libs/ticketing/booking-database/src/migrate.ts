import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import pg from 'pg';
import { checkDatabase } from './check-database.ts';

export interface Migration {
  readonly version: number;
  readonly name: string;
  readonly sql: string;
  readonly checksum: string;
}

/** Key of the advisory lock. Any number that nothing else in the database uses. */
export const MIGRATION_LOCK = 7_283_565;

const MAX_LISTED_TABLES = 5;

const FILE_NAME = /^(\d{4})-([a-z0-9-]+)\.sql$/;

export class MigrationError extends Error {
  override readonly name = 'MigrationError';
  readonly code: 'MIGRATION_CHANGED' | 'SCHEMA_NEWER' | 'MIGRATION_FAILED' | 'OTHER_TABLES';

  constructor(code: MigrationError['code'], message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
  }
}

export interface MigrateOptions {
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
  // Behind a pooler in transaction mode, the lock below would stay on a connection that others use.
  await checkDatabase(databaseUrl);
  const client = new pg.Client({ connectionString: databaseUrl, application_name: 'seatlog-migrate' });
  // The statement that is running reports a broken connection.
  client.on('error', () => {});
  await client.connect();
  try {
    await client.query('SELECT pg_advisory_lock($1)', [MIGRATION_LOCK]);
    if (!allowOtherTables) await rejectOtherTables(client);
    return await applyPending(client, migrations);
  } finally {
    await client.end();
  }
}

/** Returns the migrations sorted by version. */
export function readMigrations(): Migration[] {
  const folder = new URL('./migrations/', import.meta.url);
  return readdirSync(folder)
    .flatMap((file) => {
      const [, version, name] = FILE_NAME.exec(file) ?? [];
      if (version === undefined || name === undefined) return [];
      const sql = readFileSync(new URL(file, folder), 'utf8');
      const checksum = createHash('sha256').update(sql).digest('hex');
      return [{ version: Number(version), name, sql, checksum }];
    })
    .sort((a, b) => a.version - b.version);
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

async function applyPending(client: pg.Client, migrations: readonly Migration[]): Promise<number[]> {
  await client.query(`
    CREATE TABLE IF NOT EXISTS schema_migrations (
      version    integer PRIMARY KEY,
      name       text NOT NULL,
      checksum   text NOT NULL,
      applied_at timestamptz NOT NULL DEFAULT now()
    )`);
  const { rows } = await client.query<{ version: number; name: string; checksum: string }>(
    'SELECT version, name, checksum FROM schema_migrations ORDER BY version',
  );
  const pending = pendingMigrations(rows, migrations);
  for (const migration of pending) await applyOne(client, migration);
  return pending.map((migration) => migration.version);
}

/** Returns the migrations that a database with these rows of `schema_migrations` lacks. Throws a `MigrationError`. */
export function pendingMigrations(
  rows: readonly Omit<Migration, 'sql'>[],
  migrations: readonly Migration[] = readMigrations(),
): Migration[] {
  const known = new Map(migrations.map((migration) => [migration.version, migration]));
  for (const { version, name, checksum } of rows) {
    const migration = known.get(version);
    if (migration === undefined) {
      throw new MigrationError(
        'SCHEMA_NEWER',
        `the database has migration ${version} (${name}), which this version of the program does not contain`,
      );
    }
    if (migration.checksum !== checksum) {
      throw new MigrationError(
        'MIGRATION_CHANGED',
        `migration ${version} (${name}) has changed since it was applied; add a new migration instead`,
      );
    }
  }
  const applied = new Set(rows.map((row) => row.version));
  return migrations.filter((migration) => !applied.has(migration.version));
}

async function applyOne(client: pg.Client, { version, name, sql, checksum }: Migration): Promise<void> {
  try {
    await client.query('BEGIN');
    await client.query(sql);
    const values = [version, name, checksum];
    await client.query('INSERT INTO schema_migrations (version, name, checksum) VALUES ($1, $2, $3)', values);
    await client.query('COMMIT');
  } catch (cause) {
    await client.query('ROLLBACK').catch(() => {});
    throw new MigrationError('MIGRATION_FAILED', `migration ${version} (${name}) failed`, cause);
  }
}
