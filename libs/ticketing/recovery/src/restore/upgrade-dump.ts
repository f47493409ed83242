/**
 * Some migrations of a fork cannot run in the one transaction of a restore. For example, a new value of an enum is usable
 * only after a commit. The backup is then loaded into a copy, migrated with the code of a start, and dumped again.
 *
 * That is the second choice, because it needs more privileges, and because a migration can see the shop beside the copy.
 */
import { join } from 'node:path';
import { isOwnMigration, MigrationError } from '@seatlog/booking-database';
import type { MigrationSession } from '@seatlog/provisioning';
import { OperationError } from '@seatlog/runtime';
import { escapeIdentifier } from 'pg';
import { type DumpFile, readDump } from '../backup/dump-file.ts';
import { query } from '../backup/query.ts';
import { type DumpToLoad, loadCopy } from './load-dump.ts';
import { COPY_SCHEMA, migrateCopy } from './migrate-copy.ts';

export const WITHOUT_OWN_MIGRATIONS =
  'nothing has changed; restore the backup into an empty database without your newer migrations, provision that with them, and restore a backup of the result';

/** The ways to ask whether a part of a schema exists. Those for roles, extensions and schemas give the same answer in a copy. */
const CATALOGS = [
  'information_schema',
  'pg_(attrdef|attribute|class|constraint|depend|description|enum|index|indexes|inherits|matviews|policies|policy|proc)',
  'pg_(range|rewrite|rules|sequences?|stat_(all|user)_\\w+|statistic_ext|tables|trigger|type|views)',
  'to_reg(class|proc|procedure|type)',
];
const READS_CATALOGS = new RegExp(`\\b(${CATALOGS.join('|')})\\b`, 'i');

/** Whether a migration in another schema could find an object of the present shop, and therefore skip its work. */
export function seesPresentShop({ target, dump }: DumpToLoad): boolean {
  return target.isShop && dump.migrations.pending.some((each) => isOwnMigration(each) && READS_CATALOGS.test(each.sql));
}

/** Returns why the dump cannot be migrated in a copy, or null if it can. */
export function obstacleToCopy(toLoad: DumpToLoad): string | null {
  const { target } = toLoad;
  if (!target.mayCreateSchema) return 'this user cannot create a schema';
  if (target.publishesAllTables) return 'a publication of all tables would send it to its subscribers';
  return seesPresentShop(toLoad) ? "they read PostgreSQL's catalogs, which also list the present tables" : null;
}

/** Returns a dump without pending migrations. The tables of the shop stay as they are. */
export async function upgradeDump(
  { dump, target, programs }: DumpToLoad,
  databaseUrl: string,
  session: MigrationSession,
): Promise<{ readonly dump: DumpFile; readonly warnings: readonly string[] }> {
  // An interruption closes the session, so this has a connection of its own.
  const dropCopy = () => query(databaseUrl, `DROP SCHEMA IF EXISTS ${COPY_SCHEMA} CASCADE`);
  const file = join(programs.folder, 'upgraded');
  await dropCopy();
  try {
    const warnings = await loadCopy({ dump, target, programs });
    await migrateCopy(session, dump.objects);
    const options = ['--format=custom', '--no-password', `--schema=${escapeIdentifier(COPY_SCHEMA)}`, `--file=${file}`];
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
