import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { errorMessage } from '@seatlog/runtime';
import type { Context } from '../../context.ts';
import { OperationError } from '../../failures.ts';
import { findShop } from '../shop-database.ts';
import { installRemedy, PostgresPrograms } from './postgres-programs.ts';
import { describeDatabase, quoteName } from './target-database.ts';

export async function runBackup(context: Context, path = '.', options: { readonly data?: string }): Promise<void> {
  const { databaseUrl } = findShop(options.data);
  const { name, major, schema, tables, isShop } = await describeDatabase(databaseUrl);
  if (!isShop)
    throw new OperationError(`the database ${name} has no shop in the schema ${schema}`, 'check DATABASE_URL');
  using programs = new PostgresPrograms(databaseUrl, major, context.terminal);
  const own = await programs.majorOf('pg_dump');
  if (own < major) throw new OperationError(`pg_dump ${own} cannot back up PostgreSQL ${major}`, installRemedy(major));
  const time = new Date().toISOString().slice(0, 19).replace('T', '-').replaceAll(':', '');
  const file = existsSync(path) && statSync(path).isDirectory() ? join(path, `seatlog-${time}.dump`) : path;
  // An earlier backup with this name stays until the new one is complete.
  const partial = `${file}.${process.pid}.partial`;
  try {
    // Only its owner may read it, because it has the names and addresses of the buyers.
    writeFileSync(partial, '', { mode: 0o600 });
  } catch (error) {
    throw new OperationError(
      `cannot write ${file}: ${errorMessage(error)}`,
      'name a file in a folder that you can write to',
    );
  }
  try {
    const selected = tables.map((table) => `--table=${quoteName(schema)}.${table}`);
    await programs.run('pg_dump', [
      '--format=custom',
      '--no-password',
      ...selected,
      `--file=${partial}`,
      programs.database,
    ]);
    renameSync(partial, file);
  } finally {
    rmSync(partial, { force: true });
  }
  await context.write(`Wrote ${file} (${Math.ceil(statSync(file).size / 1000)} kB).\n`);
  context.note(
    'Also keep TOKEN_SECRET, with which the tickets are signed. `seatlog restore --check` tests the backup.',
  );
}
