/** The SQL that a restore runs before and after the script of pg_restore, all in one transaction. */
import { randomUUID } from 'node:crypto';
import { isOwnMigration, type Migration } from '@seatlog/booking-database';
import { concurrentIndexesOf, type MigrationPlan, sqlInRestore, sqlToFinish } from '@seatlog/provisioning';
import pg from 'pg';
import { tablesAmong } from '../backup/dump-file.ts';
import { inSchema, selectObjects } from '../backup/shop-objects.ts';
import { requiredConsumers } from '../positions/consumers.ts';
import { type AccessTransfer, sqlToKeepAccess, sqlToNoteAccess, sqlToSearchFirst } from './restore-access.ts';

const { escapeIdentifier, escapeLiteral } = pg;
/** For all tables together. Attempts are short, so that PostgreSQL never ends a deadlock by aborting the restore. */
const LOCK_ATTEMPTS = { count: 500, timeoutMs: 100 };

/** Makes room for the restored tables: it drops those of the shop, or creates the schema of a trial. */
export function sqlBeforeRestore(transfer: AccessTransfer): string {
  const { from, to, objects } = transfer;
  if (from !== to) return `CREATE SCHEMA ${escapeIdentifier(to)}; ${sqlToNoteAccess(transfer)}`;
  const tables = tablesAmong(objects).map((name) => `${escapeIdentifier(to)}.${escapeIdentifier(name)}`);
  // A view must go before its tables, and the type of a column after them. CASCADE would also drop what is not the shop's.
  return `
    ${sqlToLock(tables)}
    ${sqlToNoteAccess(transfer)}
    ${sqlToDropAllButTables(transfer, 'NULL')}
    DROP TABLE IF EXISTS ${tables.join(', ')};
    ${sqlToDropAllButTables(transfer, 'RAISE')}
  `;
}

function sqlToDropAllButTables({ from, objects }: AccessTransfer, ifInUse: 'NULL' | 'RAISE'): string {
  return `
    DO $drop$ DECLARE dropped record; BEGIN
      FOR dropped IN SELECT * FROM (${selectObjects(from, objects)}) AS objects WHERE type <> 'TABLE' ORDER BY id DESC LOOP
        BEGIN
          EXECUTE format('DROP %s %I.%s', dropped.type, ${escapeLiteral(from)}, dropped.signature);
        EXCEPTION WHEN dependent_objects_still_exist THEN ${ifInUse};
        END;
      END LOOP;
    END $drop$;
  `;
}

/**
 * Locks those of the tables that exist. The services lock tables in many orders, so during a sale there may be no
 * moment at which all are free. The restore therefore keeps each lock that it gets, and cancels the statements that hold
 * the next table while they wait for another lock. To a service, that is a statement timeout, which is transient.
 */
function sqlToLock(tables: readonly string[]): string {
  return `
    SET LOCAL statement_timeout = 0;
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
  `;
}

export function sqlToMigrateRestored(transfer: AccessTransfer, { pending, renumbering }: MigrationPlan): string {
  return `
    SET LOCAL search_path = ${escapeIdentifier(transfer.to)};
    ${renumbering}
    ${pending.map((migration) => sqlToMigrate(transfer, migration)).join('\n')}
  `;
}

/** Begins a replay, so that no service acts on the migrated tables even once (T15). */
export function sqlAfterRestore(transfer: AccessTransfer): string {
  const consumers = requiredConsumers.map((name) => escapeLiteral(name));
  return `
    UPDATE recovery SET replay_id = '${randomUUID()}', pending = ARRAY[${consumers.join(', ')}], began_at = now();
    ${sqlToKeepAccess(transfer)}
  `;
}

/** A fork's migration may use extensions on the search path. */
function sqlToMigrate({ to, objects }: AccessTransfer, migration: Migration): string {
  const indexes = concurrentIndexesOf(migration).map(({ name }) => `${escapeIdentifier(to)}.${name}`);
  return `
    ${indexes.map((index) => `DROP INDEX IF EXISTS ${index};`).join('')}
    ${isOwnMigration(migration) ? sqlToSearchFirst(to) : ''}
    ${sqlInRestore(inSchema(to, migration, objects).sql)}
    ${sqlToFinish(migration)}
  `;
}
