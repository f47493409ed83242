/**
 * A plain CREATE INDEX blocks all writes to its table until it has read every row. So if a migration of a release only
 * creates indexes, a start builds them concurrently, and the sale continues. Each build commits by itself. After an
 * interruption, the database and its backups can therefore have some of the indexes, although the migration is pending.
 */
import { isOwnMigration, type Migration } from '@seatlog/booking-database';
import type pg from 'pg';
import { splitStatements } from './split-statements.ts';

/** Returns none for any other migration. Whoever runs the migration must drop these first. */
export function concurrentIndexesOf(migration: Migration): { readonly name: string; readonly sql: string }[] {
  const statements = isOwnMigration(migration) ? [] : splitStatements(migration.sql);
  const indexes = statements.flatMap(({ sql }) => {
    const name = /^CREATE INDEX (\w+) ON /.exec(sql)?.[1];
    return name === undefined ? [] : { name, sql };
  });
  return indexes.length === statements.length ? indexes : [];
}

/** Returns false, and does nothing, for any other migration. It can be interrupted and repeated. */
export async function buildIndexesConcurrently(client: pg.Client, migration: Migration): Promise<boolean> {
  const indexes = concurrentIndexesOf(migration);
  for (const index of indexes) {
    const { rows } = await client.query<{ name: string }>(
      `SELECT format('%I.%I', schemaname, indexname) AS name FROM pg_indexes WHERE schemaname = current_schema() AND indexname = $1`,
      [index.name],
    );
    for (const { name } of rows) await client.query(`DROP INDEX CONCURRENTLY ${name}`);
    await client.query(index.sql.replace('CREATE INDEX', 'CREATE INDEX CONCURRENTLY'));
  }
  return indexes.length > 0;
}
