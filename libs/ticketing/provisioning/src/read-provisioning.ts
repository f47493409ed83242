import type { BookingDatabase } from '@seatlog/booking-database';
import { sql } from 'kysely';
import { MIGRATION_LOCK } from './migrating/migration-session.ts';

export interface ProvisioningActivity {
  /** Whether a long statement of a migration is running, and waits neither for a lock nor for its client. */
  readonly isMigrating: boolean;
  /** Describes the sessions whose locks hold up the storing of events. */
  readonly blockers: readonly string[];
}

/** Covers all processes that provision this database, because they wait for each other. It needs no table of the shop. */
export async function readProvisioning(database: BookingDatabase): Promise<ProvisioningActivity> {
  const { rows } = await sql<ProvisioningActivity>`
    WITH sessions AS (SELECT * FROM pg_stat_activity WHERE datname = current_database())
    SELECT EXISTS (
      SELECT FROM sessions WHERE state = 'active'
        AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND objid = ${MIGRATION_LOCK} AND granted)
        AND query_start < now() - interval '100 ms' AND coalesce(wait_event_type, '') NOT IN ('Lock', 'Client')
    ) AS "isMigrating", ARRAY(
      SELECT format('process %s (%s)', pid, concat_ws(', ', nullif(application_name, ''), 'user ' || usename))
      FROM sessions WHERE pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM sessions WHERE application_name = 'seatlog-seed')
      ORDER BY pid LIMIT 5
    ) AS blockers`.execute(database);
  return rows[0] ?? { isMigrating: false, blockers: [] };
}
