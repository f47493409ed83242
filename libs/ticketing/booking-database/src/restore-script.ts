/** The SQL that a restore runs before and after the script of pg_restore, all in one transaction. */
import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { MIGRATION_LOCK, type Migration, readMigrations } from './migrate.ts';
import { requiredConsumers } from './positions/consumers.ts';

const { escapeIdentifier, escapeLiteral } = pg;
/** Short attempts, so that a deadlock with a service ends before PostgreSQL would choose a victim. */
const LOCK_ATTEMPTS = { count: 100, timeoutMs: 500 };

/** The tables of the shop. The consumers begin their transactions with the first one, so they queue there. */
export function shopTables(): string[] {
  return [...new Set(['log_positions', ...tablesOf(readMigrations()), 'schema_migrations'])];
}

/** The tables that these migrations create. */
export function tablesOf(migrations: readonly Migration[]): string[] {
  return migrations.flatMap(({ sql }) => sql.match(/(?<=^CREATE TABLE )\w+/gm) ?? []);
}

/** Drops those tables of the shop that exist. */
export function sqlBeforeRestore(schema: string): string {
  const tables = shopTables().map((table) => `${escapeIdentifier(schema)}.${table}`);
  return `
    SET LOCAL statement_timeout = 0;
    SELECT pg_advisory_xact_lock(${MIGRATION_LOCK});
    SET LOCAL lock_timeout = ${LOCK_ATTEMPTS.timeoutMs};
    DO $drop$ BEGIN
      FOR attempt IN 1..${LOCK_ATTEMPTS.count} LOOP
        BEGIN
          DROP TABLE IF EXISTS ${tables.join(', ')};
          RETURN;
        EXCEPTION WHEN lock_not_available OR deadlock_detected THEN NULL;
        END;
      END LOOP;
      RAISE 'another session keeps using the tables of the shop; end it, or stop the services';
    END $drop$;
  `;
}

/** Migrates the restored tables, and begins a replay, so that no service acts on them even once (T15). */
export function sqlAfterRestore(schema: string, pending: readonly Migration[]): string {
  const migrations = pending.map(
    ({ version, name, checksum, sql }) => `${sql};
      INSERT INTO schema_migrations (version, name, checksum) VALUES (${version}, ${escapeLiteral(name)}, '${checksum}');`,
  );
  const consumers = requiredConsumers.map((name) => escapeLiteral(name));
  return `
    SET LOCAL search_path = ${escapeIdentifier(schema)};
    ${migrations.join('\n')}
    UPDATE recovery SET replay_id = '${randomUUID()}', pending = ARRAY[${consumers.join(', ')}], began_at = now();
  `;
}
