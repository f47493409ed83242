import { query } from '@seatlog/local-stack';

/** Shorter than every timeout of the shop, so that a stall delays orders and fails none. */
export const STALL_MS = 3000;

/**
 * Blocks all writes of reservations, with the lock that `CREATE INDEX` takes. Reads continue. The statements form one
 * transaction, which PostgreSQL ends by itself even if this process dies.
 */
export async function stallDatabase(databaseUrl: string): Promise<void> {
  await query(
    databaseUrl,
    `SET LOCAL lock_timeout = '10s'; LOCK TABLE reservations IN SHARE MODE; SELECT pg_sleep(${STALL_MS / 1000})`,
  );
}
