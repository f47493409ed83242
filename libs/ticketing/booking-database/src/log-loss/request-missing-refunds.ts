import { type PartitionKeyType, type RefundRequested, refundIdOf } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { Patience } from '../connection/patience.ts';
import { Sweep } from '../connection/sweep.ts';
import { executeAlone, inTransaction } from '../connection/transaction.ts';
import { reservationColumns, type StoredReservationRow, toStoredReservation } from '../orders/ledger-rows.ts';
import { writeLedger } from '../orders/write-ledger.ts';

const MAX_REFUNDS_PER_TRANSACTION = 1000;

type Row = StoredReservationRow & {
  readonly reason: string;
  readonly ended_at: Date;
  readonly payment_reference: string | null;
};

/**
 * Writes the refund requests of ended reservations without a refund to the outbox again, and returns their number. They
 * have their original ids, so a request that is still on its way is not refunded twice. Refunds of duplicate payments
 * cannot be restored, because no row has their payment.
 */
export async function requestMissingRefunds(database: BookingDatabase, keyType: PartitionKeyType): Promise<number> {
  const statement = sql<Row>`
    SELECT ${sql.join(reservationColumns.map((column) => sql.ref(`r.${column}`)))}, r.ended_at, o.payment_reference
    FROM reservations AS r JOIN orders AS o ON o.id = r.order_id
    WHERE r.ended_at IS NOT NULL AND r.reason <> 'NOT_IN_ORDER'
      AND NOT EXISTS (SELECT FROM refunds WHERE reservation_id = r.id AND refunds.reason = r.reason)
    ORDER BY r.ended_at`;
  // It reads every reservation that has ever ended, so no fixed timeout is enough.
  const { rows } = await new Patience().run(() => executeAlone(database, statement));
  const noRows = { insertedOrders: [], updatedOrders: [], insertedReservations: [], updatedReservations: [] };
  const request = (part: readonly Row[]): Promise<unknown> =>
    inTransaction(database, (transaction) =>
      writeLedger(
        transaction,
        { ...noRows, refunds: part.map(toRefundRequest), payments: [], cancellations: [] },
        keyType,
      ),
    );
  const sweep = new Sweep(MAX_REFUNDS_PER_TRANSACTION);
  await sweep.forEach(rows, ({ id }) => `the refund of reservation ${id}`, request);
  sweep.finish();
  return rows.length;
}

function toRefundRequest(row: Row): RefundRequested {
  const { status: _, isAdmitted: __, ...reservation } = toStoredReservation(row);
  return {
    ...reservation,
    type: 'RefundRequested',
    version: 1,
    refundId: refundIdOf(row.id, null),
    reason: row.reason,
    occurredAt: row.ended_at.getTime(),
    paymentReference: row.payment_reference,
  };
}
