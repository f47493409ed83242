/**
 * Rejects orders whose missing seats were never published, because the API crashed between two records, or could not
 * write one of them and the buyer did not retry. Releases the seats and requests refunds for everything that was paid.
 */
import { ReservationLedger, type PartitionKeyType, type SeatUpdate } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { fromNow } from '../connection/expressions.ts';
import { refuseDuringReplay } from '../connection/replaying.ts';
import { inTransaction } from '../connection/transaction.ts';
import { lockOrders, readReservations } from './lock-ledger.ts';
import { writeLedger } from './write-ledger.ts';

export interface RejectIncompleteOptions {
  /** Time up to which all partitions have been processed. Stored as `occurred_at` of the missing reservations. */
  readonly readUntil: number;
  readonly now: number;
  readonly keyType?: PartitionKeyType;
}

export interface RejectedOrders {
  readonly orderIds: readonly string[];
  readonly seatUpdates: readonly SeatUpdate[];
}

/** Returns the ids of the oldest PENDING orders. Their missing records may still be in the log. */
export async function findPendingOrders(
  database: BookingDatabase,
  { olderThanMs, limit }: { readonly olderThanMs: number; readonly limit: number },
): Promise<string[]> {
  const rows = await database
    .selectFrom('orders')
    .select('id')
    .where('status', '=', sql.lit('PENDING'))
    .where('created_at', '<', fromNow(-olderThanMs))
    .orderBy('created_at')
    .limit(limit)
    .execute();
  return rows.map((row) => row.id);
}

/** Rejects those of the orders that are still PENDING. The caller must know that their records are not in the log. */
export async function rejectIncompleteOrders(
  database: BookingDatabase,
  candidateIds: readonly string[],
  options: RejectIncompleteOptions,
): Promise<RejectedOrders> {
  const { readUntil, now, keyType = 'seat' } = options;
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    const orders = await lockOrders(transaction, candidateIds);
    const orderIds = orders.map((order) => order.orderId);
    const reservations = await readReservations(transaction, { seatIds: [], orderIds });
    const ledger = new ReservationLedger({ seatIds: [], orders, reservations }, now);
    const rejected = orderIds.filter((orderId) => ledger.rejectIncomplete(orderId, readUntil));
    await writeLedger(transaction, ledger.changes(), keyType);
    return { orderIds: rejected, seatUpdates: ledger.seatUpdates() };
  });
}
