import { devNull } from 'node:os';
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
}

/** Dumps the shop's tables, reads the dump back, and then delivers it to `path`. */
export async function takeBackup(caller: Caller, databaseUrl: string, path: string): Promise<Backup> {
  const database = await describeDatabase(databaseUrl);
  const { name, major, schema, isShop, otherTables } = database;
  if (!isShop)
    throw new OperationError(`the database ${name} has no shop in the schema ${schema}`, 'check DATABASE_URL');
  using programs = new PostgresPrograms(databaseUrl, major, caller.terminal);
  await checkPgDump(programs, database);
  const destination = destinationOf(caller, fileIn(path, 'seatlog'), programs.folder);
  const size = await writeTo(destination, async (file) => {
    await dumpOneVersion(programs, databaseUrl, file);
    const { lacks } = await readDump(programs, file, schema);
    for (const object of lacks)
      caller.note(`warning: the backup lacks your ${object}, which is not in the schema ${schema}`);
    await programs.run('pg_restore', [`--file=${devNull}`, file]).catch(explainUnreadable);
  });
  return { destination, size, otherTables };
}

/**
 * Repeats the dump if a migration has committed meanwhile. That dump could lack what the migration has created. It could
 * also lack the rows of a table that the migration has rewritten, because pg_dump takes its snapshot before its locks.
 */
async function dumpOneVersion(programs: PostgresPrograms, databaseUrl: string, file: string): Promise<void> {
  const countMigrations = async (): Promise<number | null> =>
    (await query(databaseUrl, 'SELECT FROM schema_migrations')).rowCount;
  for (let attempt = 0; attempt < MAX_DUMPS; attempt += 1) {
    const before = await countMigrations();
    await dumpTables(programs, await describeDatabase(databaseUrl), file);
    if ((await countMigrations()) === before) return;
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
