/**
 * Some migrations of a fork cannot run in the one transaction of a restore. For example, a new value of an enum is usable
 * only after a commit. The backup is then loaded into a copy, migrated with the code of a start, and dumped again.
 *
 * That is the second choice, because it needs more privileges, and because a migration can see the shop beside the copy.
 */
import { join } from 'node:path';
import { isOwnMigration, MigrationError, type MigrationSession } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import { COPY_SCHEMA, migrateCopy } from '@seatlog/recovery';
import { OperationError } from '../../failures.ts';
import { type DumpFile, readDump } from './dump-file.ts';
import { loadCopy } from './load-dump.ts';
import type { PostgresPrograms } from './postgres-programs.ts';
import { quoteName, type TargetDatabase } from './target-database.ts';

export const WITHOUT_OWN_MIGRATIONS =
  'nothing has changed; restore the backup into an empty database without your newer migrations, provision that with them, and restore a backup of the result';

/** A file that asks whether a column exists would find that of the shop, and skip its work on the copy. */
const READS_CATALOGS = /\b(information_schema|pg_(attribute|class|constraint|enum|index|proc|tables|trigger|views))/i;

interface Upgrade {
  readonly shop: { readonly databaseUrl: string };
  readonly target: TargetDatabase;
  readonly programs: PostgresPrograms;
  readonly dump: DumpFile;
}

/** Returns why the dump cannot be migrated in a copy, or null if it can. */
export function obstacleToCopy({ target, dump }: Upgrade): string | null {
  if (!target.mayCreateSchema) return 'this user cannot create a schema';
  if (target.publishesAllTables) return 'a publication of all tables would send it to its subscribers';
  const readsCatalogs = dump.migrations.pending.some((each) => isOwnMigration(each) && READS_CATALOGS.test(each.sql));
  return target.isShop && readsCatalogs ? "they read PostgreSQL's catalogs, which also list the present tables" : null;
}

/** Returns a dump without pending migrations. The tables of the shop stay as they are. */
export async function upgradeDump(
  { shop, target, programs, dump }: Upgrade,
  session: MigrationSession,
): Promise<{ readonly dump: DumpFile; readonly warnings: readonly string[] }> {
  // An interruption closes the session, so this has a connection of its own.
  const dropCopy = () => query(shop.databaseUrl, `DROP SCHEMA IF EXISTS ${COPY_SCHEMA} CASCADE`);
  const file = join(programs.folder, 'upgraded');
  await dropCopy();
  try {
    const warnings = await loadCopy(programs, dump, target);
    await migrateCopy(session, dump.objects);
    const options = ['--format=custom', '--no-password', `--schema=${quoteName(COPY_SCHEMA)}`, `--file=${file}`];
    await programs.run('pg_dump', [...options, programs.database]);
    const { createdAt, owner, tablesWithoutRows } = dump;
    return {
      dump: { ...(await readDump(programs, file, COPY_SCHEMA)), createdAt, owner, tablesWithoutRows },
      warnings,
    };
  } catch (error) {
    throw error instanceof MigrationError ? new OperationError(error.message, WITHOUT_OWN_MIGRATIONS) : error;
  } finally {
    await dropCopy();
  }
}
