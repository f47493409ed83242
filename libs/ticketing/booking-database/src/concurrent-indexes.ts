/**
 * A plain CREATE INDEX blocks all writes to its table until it has read every row. So if a migration of a release only
 * creates indexes, a start builds them concurrently, and the sale continues. That is impossible in a transaction, so a
 * restore runs the file as it is.
 */
import type pg from 'pg';
import { isOwnMigration, type Migration } from './migration-files.ts';

const CREATE_INDEX = /^CREATE INDEX (\w+) ON /;

/** Returns false, and does nothing, for any other migration. It can be interrupted and repeated. */
export async function buildIndexesConcurrently(client: pg.Client, migration: Migration): Promise<boolean> {
  const statements = migration.sql
    .replace(/--.*/g, '')
    .split(';')
    .map((text) => text.trim())
    .filter((text) => text !== '');
  if (isOwnMigration(migration) || !statements.every((text) => CREATE_INDEX.test(text))) return false;
  for (const statement of statements) {
    // An interrupted build leaves an index that no query can use.
    const { rows } = await client.query<{ name: string }>(
      `SELECT format('%I.%I', schemaname, indexname) AS name FROM pg_indexes WHERE schemaname = current_schema() AND indexname = $1`,
      [CREATE_INDEX.exec(statement)?.[1]],
    );
    for (const { name } of rows) await client.query(`DROP INDEX CONCURRENTLY ${name}`);
    await client.query(statement.replace('CREATE INDEX', 'CREATE INDEX CONCURRENTLY'));
  }
  return true;
}
