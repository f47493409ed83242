import { devNull } from 'node:os';
import { query } from '@seatlog/local-stack';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import { destinationOf, fileIn, writeTo } from './backup-destination.ts';
import { explainUnreadable, readDump } from './dump-file.ts';
import { abridged } from './plan-text.ts';
import { installRemedy, PostgresPrograms } from './postgres-programs.ts';
import { describeDatabase, quoteName, type TargetDatabase } from './target-database.ts';
import { findTargetShop, whereSecretIs } from './target-shop.ts';

const MAX_DUMPS = 3;

export async function runBackup(context: Context, path = '.', options: { readonly data?: string }): Promise<void> {
  const shop = findTargetShop(context, options.data);
  const database = await describeDatabase(shop.databaseUrl);
  const { name, major, schema, isShop, otherTables } = database;
  if (!isShop)
    throw new OperationError(`the database ${name} has no shop in the schema ${schema}`, 'check DATABASE_URL');
  using programs = new PostgresPrograms(shop.databaseUrl, major, context.terminal);
  await checkPgDump(programs, database);
  const destination = destinationOf(context, fileIn(path, 'seatlog'), programs.folder);
  const size = await writeTo(destination, async (file) => {
    await dumpOneVersion(programs, shop.databaseUrl, file);
    const { lacks } = await readDump(programs, file, schema);
    for (const object of lacks)
      context.note(`warning: the backup lacks your ${object}, which is not in the schema ${schema}`);
    await programs.run('pg_restore', [`--file=${devNull}`, file]).catch(explainUnreadable);
  });
  const kilobytes = Math.ceil(size / 1000);
  if (destination.isStdout) context.note(`Wrote ${kilobytes} kB to the standard output.`);
  else await context.write(`Wrote ${destination.name} (${kilobytes} kB).\n`);
  if (otherTables.length > 0)
    context.note(`The backup leaves out the other tables of the schema: ${abridged(otherTables).join(', ')}.`);
  context.note(`A new machine also needs these, so keep a copy of them elsewhere:
  - TOKEN_SECRET, without which no ticket opens the door. ${whereSecretIs(shop, context.terminal.env)}
  - your event files, and your other variables, such as FORMER_TOKEN_SECRETS and the keys of Stripe
\`seatlog restore --check\` tests the backup.`);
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
  const schema = quoteName(database.schema);
  // pg_dump writes types and functions only as parts of their schema.
  const selected = database.hasTypesOrFunctions
    ? [`--schema=${schema}`, ...database.otherTables.map((table) => `--exclude-table=${schema}.${quoteName(table)}`)]
    : database.tables.map((table) => `--table=${schema}.${quoteName(table)}`);
  await programs.run('pg_dump', ['--format=custom', '--no-password', ...selected, `--file=${file}`, programs.database]);
}
