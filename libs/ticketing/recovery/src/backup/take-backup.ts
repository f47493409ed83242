import { devNull } from 'node:os';
import { MigrationError, readMigrations } from '@seatlog/booking-database';
import { planMigrations } from '@seatlog/provisioning';
import { OperationError } from '@seatlog/runtime';
import { escapeIdentifier } from 'pg';
import { type Destination, destinationOf, fileIn, writeTo } from './backup-destination.ts';
import type { Caller } from './caller.ts';
import { explainUnreadable, readDump } from './dump-file.ts';
import { installRemedy, PostgresPrograms } from './postgres-programs.ts';
import { query } from './query.ts';
import { describeDatabase, type TargetDatabase } from './target-database.ts';

const MAX_DUMPS = 3;

interface Backup {
  readonly destination: Destination;
  /** In bytes. */
  readonly size: number;
  /** The tables of the schema that are not the shop's, and that it leaves out. */
  readonly otherTables: readonly string[];
  /** A restore brings back the time of the backup's database. */
  readonly databaseCreatedAt: number;
}

interface DatabaseToDump extends TargetDatabase {
  /** Says which migration of the database this program lacks, as after a return to the previous release. */
  readonly unknownMigration?: string;
}

/** Tables of other users and of extensions are not from a migration, and pg_dump may be unable to read them. */
const TABLES_OF_OTHERS = `
  SELECT relname FROM pg_class
  WHERE relnamespace = quote_ident(current_schema())::regnamespace AND (
    relowner <> (SELECT relowner FROM pg_class WHERE oid = 'schema_migrations'::regclass)
    OR oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e'))`;

/** Dumps the shop's tables, reads the dump back, and then delivers it to `path`. */
export async function takeBackup(caller: Caller, databaseUrl: string, path: string): Promise<Backup> {
  const database = await describeDatabase(databaseUrl);
  const { name, major, schema, isShop } = database;
  if (!isShop)
    throw new OperationError(`the database ${name} has no shop in the schema ${schema}`, 'check DATABASE_URL');
  using programs = new PostgresPrograms(databaseUrl, major, caller.terminal);
  await checkPgDump(programs, database);
  const { rows } = await query(databaseUrl, 'SELECT min(applied_at) AS time FROM schema_migrations');
  const databaseCreatedAt = Number(rows[0]?.['time']);
  const destination = destinationOf(caller, fileIn(path, 'seatlog'), programs.folder);
  let dumped: DatabaseToDump = database;
  const size = await writeTo(destination, async (file) => {
    dumped = await dumpOneVersion(programs, databaseUrl, file);
    const { lacks } = dumped.unknownMigration === undefined ? await readDump(programs, file, schema) : { lacks: [] };
    for (const object of lacks)
      caller.note(`warning: the backup lacks your ${object}, which is not in the schema ${schema}`);
    await programs.run('pg_restore', [`--file=${devNull}`, file]).catch(explainUnreadable);
  });
  if (dumped.unknownMigration !== undefined) {
    caller.note(`warning: ${dumped.unknownMigration}`);
    caller.note('The backup is complete, but only a release with that migration can check or restore it.');
  }
  return { destination, size, otherTables: dumped.otherTables, databaseCreatedAt };
}

/**
 * This program cannot tell what a migration that it lacks has created. It then counts all that the owner of the shop's
 * tables has in their schema as the shop's. The release that restores the dump takes only what it knows.
 */
export async function describeForDump(databaseUrl: string): Promise<DatabaseToDump> {
  const database = await describeDatabase(databaseUrl);
  const { rows } = await query(databaseUrl, 'SELECT version, name, checksum FROM schema_migrations ORDER BY version');
  const migrations = readMigrations();
  try {
    planMigrations(rows as unknown as Parameters<typeof planMigrations>[0], migrations);
    return database;
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
    const ofOthers = new Set((await query(databaseUrl, TABLES_OF_OTHERS)).rows.map(({ relname }) => relname));
    const otherTables = database.otherTables.filter((table) => ofOthers.has(table));
    return { ...database, otherTables, hasTypesOrFunctions: true, unknownMigration: error.message };
  }
}

/**
 * Repeats the dump if a migration has committed meanwhile. That dump could lack what the migration has created. It could
 * also lack the rows of a table that the migration has rewritten, because pg_dump takes its snapshot before its locks.
 */
async function dumpOneVersion(programs: PostgresPrograms, databaseUrl: string, file: string): Promise<DatabaseToDump> {
  const countMigrations = async (): Promise<number | null> =>
    (await query(databaseUrl, 'SELECT FROM schema_migrations')).rowCount;
  for (let attempt = 0; attempt < MAX_DUMPS; attempt += 1) {
    const before = await countMigrations();
    const database = await describeForDump(databaseUrl);
    await dumpTables(programs, database, file);
    if ((await countMigrations()) === before) return database;
  }
  throw new OperationError('an upgrade keeps changing the tables', 'try again when it has ended');
}

export async function checkPgDump(programs: PostgresPrograms, { major }: TargetDatabase): Promise<void> {
  const own = await programs.majorOf('pg_dump');
  if (own < major) throw new OperationError(`pg_dump ${own} cannot back up PostgreSQL ${major}`, installRemedy(major));
}

export async function dumpTables(programs: PostgresPrograms, database: TargetDatabase, file: string): Promise<void> {
  const schema = escapeIdentifier(database.schema);
  // pg_dump writes types and functions only as parts of their schema.
  const selected = database.hasTypesOrFunctions
    ? [
        `--schema=${schema}`,
        ...database.otherTables.map((table) => `--exclude-table=${schema}.${escapeIdentifier(table)}`),
      ]
    : database.tables.map((table) => `--table=${schema}.${escapeIdentifier(table)}`);
  await programs.run('pg_dump', ['--format=custom', '--no-password', ...selected, `--file=${file}`, programs.database]);
}
