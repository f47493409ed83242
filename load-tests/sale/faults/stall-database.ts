import { query } from '@seatlog/local-stack';

/** Shorter than every timeout of the shop, so that a stall delays orders and fails none. */
export const STALL_MS = 3000;

/**
 * Blocks all writes to the tables whose names are like `pattern`, with the lock that `CREATE INDEX` takes. Reads continue.
 * The statements form one transaction, which PostgreSQL ends by itself even if this process dies. An attempt gives its
 * locks up before PostgreSQL looks for deadlocks, so that the stall fails no transaction.
 */
export async function stallDatabase(databaseUrl: string, pattern = 'reservations'): Promise<void> {
  const lock = `SELECT 'LOCK TABLE ' || string_agg(format('%I.%I', schemaname, tablename), ', ') || ' IN SHARE MODE'
    FROM pg_tables WHERE tablename LIKE '${pattern}' AND schemaname !~ '^(pg_|information_schema)'`;
  await query(
    databaseUrl,
    `SET LOCAL lock_timeout = '300ms';
    DO $$ BEGIN FOR attempt IN 1..30 LOOP BEGIN
      EXECUTE coalesce((${lock}), 'SELECT'); EXIT;
    EXCEPTION WHEN lock_not_available THEN IF attempt = 30 THEN RAISE; END IF;
    END; END LOOP; END $$;
    SELECT pg_sleep(${STALL_MS / 1000})`,
  );
}
