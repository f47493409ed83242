import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { inTransaction } from '../connection/transaction.ts';

const DISK_FULL = '53100';

/**
 * Makes the server write a temporary file of about 140 KB. Reading the free space would need privileges, and a small
 * write to a table succeeds as long as its last page has room.
 */
export async function isDiskFull(database: BookingDatabase): Promise<boolean> {
  try {
    await inTransaction(database, async (transaction) => {
      await sql`SET LOCAL work_mem = '64kB'`.execute(transaction);
      await sql`SELECT count(*) FROM generate_series(1, 10000)`.execute(transaction);
    });
    return false;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === DISK_FULL) return true;
    throw error;
  }
}
