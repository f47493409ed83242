/** The SQL that a restore runs before and after the script of pg_restore, all in one transaction. */
import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { MIGRATION_LOCK, type Migration, readMigrations } from './migrate.ts';
import { requiredConsumers } from './positions/consumers.ts';

const { escapeIdentifier, escapeLiteral } = pg;
/** For all tables together. Attempts are short, so that PostgreSQL never ends a deadlock by aborting the restore. */
const LOCK_ATTEMPTS = { count: 500, timeoutMs: 100 };

/** The tables of the shop. The consumers begin their transactions with the first one, so they queue there. */
export function shopTables(): string[] {
  return [...new Set(['log_positions', ...tablesOf(readMigrations()), 'schema_migrations'])];
}

/** The tables that these migrations create. */
export function tablesOf(migrations: readonly Migration[]): string[] {
  return migrations.flatMap(({ sql }) => sql.match(/(?<=^CREATE TABLE )\w+/gm) ?? []);
}

/**
 * Drops those tables of the shop that exist. The services lock tables in many orders, so during a sale there may be no
 * moment at which all are free. The restore therefore keeps each lock that it gets, and cancels the statements that hold
 * the next table while they wait for another lock. To a service, that is a statement timeout, which is transient.
 */
export function sqlBeforeRestore(schema: string): string {
  const tables = shopTables().map((table) => `${escapeIdentifier(schema)}.${table}`);
  return `
    SET LOCAL statement_timeout = 0;
    SELECT pg_advisory_xact_lock(${MIGRATION_LOCK});
    SET LOCAL lock_timeout = ${LOCK_ATTEMPTS.timeoutMs};
    DO $lock$ DECLARE wanted text; failures integer := 0; BEGIN
      FOREACH wanted IN ARRAY ARRAY[${tables.map((table) => escapeLiteral(table)).join(', ')}] LOOP
        WHILE to_regclass(wanted) IS NOT NULL LOOP
          BEGIN
            EXECUTE 'LOCK TABLE ' || wanted;
            EXIT;
          EXCEPTION WHEN lock_not_available OR deadlock_detected THEN failures := failures + 1;
          END;
          IF failures >= ${LOCK_ATTEMPTS.count} THEN
            RAISE 'another session keeps using the tables of the shop; end it, or stop the services';
          END IF;
          BEGIN
            PERFORM pg_cancel_backend(pid) FROM pg_locks JOIN pg_database ON pg_database.oid = database
            WHERE datname = current_database() AND relation = to_regclass(wanted) AND granted
              AND pg_blocking_pids(pid) <> '{}';
          -- The statement of another role ends by its own timeout, or as the victim of the deadlock.
          EXCEPTION WHEN insufficient_privilege THEN NULL;
          END;
        END LOOP;
      END LOOP;
    END $lock$;
    SET LOCAL lock_timeout = ${LOCK_ATTEMPTS.count * LOCK_ATTEMPTS.timeoutMs};
    DROP TABLE IF EXISTS ${tables.join(', ')};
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
