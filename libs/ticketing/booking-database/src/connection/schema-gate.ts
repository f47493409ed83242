/**
 * Keeps a service from working on a schema that is older than it needs (T35). Until the database has all migrations of
 * this release, the service's connections fail as in an outage, it is not ready, and its consumers join no group. The
 * previous release therefore keeps its requests and partitions while provisioning runs, or has failed. A service
 * with the settings of a demo waits in the same way on the database of a public shop.
 *
 * The local stack migrates before it starts a service, and says so with SEATLOG_MIGRATED. A file that a developer has saved
 * since then is applied only at its next start, so a service that restarts must not wait for it.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '@seatlog/runtime';
import type { HealthRegistry, Logger } from '@seatlog/service';
import type pg from 'pg';
import { fileOf, type Migration, readMigrations } from '../migration-files.ts';
import { type BookingDatabase, type DatabaseOptions, openDatabase } from './database.ts';
import { refusePublicDatabase } from './public-mark.ts';

const RETRY_MS = 1000;
const UNDEFINED_TABLE = '42P01';
const NO_PRIVILEGE = '42501';

class SchemaBehindError extends Error {
  override readonly name = 'SchemaBehindError';
  readonly code = 'SCHEMA_BEHIND';
}

interface Service {
  readonly health: HealthRegistry;
  readonly logger: Logger;
  readonly stopping: AbortSignal;
  /** Such a service waits only for a schema that it has found to be old, and not for a database that is down. */
  readonly worksWithoutDatabase?: boolean;
  /** Its PUBLIC_SHOP, if the service has that variable. */
  readonly isPublic?: boolean | undefined;
}

export interface GatedDatabase {
  readonly database: BookingDatabase;
  /** Resolves after the first attempt to read the schema, whatever its result. */
  readonly checked: Promise<void>;
}

export function openGatedDatabase(options: DatabaseOptions, service: Service): GatedDatabase {
  const { health, logger, stopping, worksWithoutDatabase = false } = service;
  const isMigrated = process.env['SEATLOG_MIGRATED'] === 'true';
  let problem: string | null = 'the schema has not been read yet';
  let mustWait = !worksWithoutDatabase;
  health.registerPrecondition('schema', () => (mustWait ? problem : null));
  // A role with few rights may have all that its service needs, and waiting would not give it this one.
  const allowUnreadable = (error: unknown): void => {
    if ((error as { code?: unknown }).code !== NO_PRIVILEGE) throw error;
    logger.warn('cannot wait for migrations; grant the role of this service SELECT on schema_migrations');
  };
  const database = openDatabase({
    ...options,
    checkConnection: async (client) => {
      if (problem !== null && !isMigrated) {
        if (service.isPublic === false) await refusePublicDatabase(client);
        await requireMigrations(client).catch(allowUnreadable);
      }
      problem = null;
    },
  });
  const check = (): Promise<void> =>
    database
      .connection()
      .execute(async () => {})
      .catch((error: unknown) => {
        if (error instanceof SchemaBehindError) mustWait = true;
        const reason = errorMessage(error);
        if (problem === null || problem === reason) return;
        problem = reason;
        logger.warn({ reason }, 'waiting for the schema');
      });
  const isWaiting = (): boolean => problem !== null && !stopping.aborted;
  const keepChecking = async (): Promise<void> => {
    while (isWaiting()) await sleep(RETRY_MS, undefined, { ref: false }).then(check);
  };
  const checked = check();
  void checked.then(keepChecking);
  return { database, checked };
}

/**
 * A migration is also recognised by its text, as in provisioning, because a fork may rename or renumber its files. Further
 * migrations do no harm, because each release must be able to run beside the next one.
 */
async function requireMigrations(client: pg.Client): Promise<void> {
  const rows = await client.query<Omit<Migration, 'sql'>>('SELECT version, name, checksum FROM schema_migrations').then(
    (result) => result.rows,
    (error: unknown) => {
      if ((error as { code?: unknown }).code === UNDEFINED_TABLE) return [];
      throw error;
    },
  );
  for (const migration of readMigrations()) {
    const file = fileOf(migration);
    const index = rows.findIndex((row) => row.checksum === migration.checksum || fileOf(row) === file);
    if (index === -1) {
      throw new SchemaBehindError(`the database lacks the migration ${file}; run the provisioning of this release`);
    }
    // Two files with the same text need two rows.
    rows.splice(index, 1);
  }
}
