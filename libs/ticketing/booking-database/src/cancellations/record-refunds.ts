import type { RefundRequested } from '@seatlog/booking';
import type { BookingDatabase } from '../connection/database.ts';
import { anyRowOf, fromEpochMs, rowAddress } from '../connection/expressions.ts';
import { rowsOf } from '../connection/rows-of.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { repeatEndings } from '../orders/replay-reservation-events.ts';

export interface RecordedRefunds {
  /** Ids of the refunds that this call recorded. Notify buyers only about these. */
  readonly recorded: readonly string[];
  readonly duplicates: number;
}

/**
 * Records each refund once, even if its message is delivered repeatedly, because one statement writes the inbox and
 * the refund. `consumer` names the inbox and must be the same for all instances of a service.
 *
 * In a restored database, the reservation of a refund can still be live. The same transaction then ends it (T19).
 */
export async function recordRefunds(
  database: BookingDatabase,
  consumer: string,
  refunds: readonly RefundRequested[],
): Promise<RecordedRefunds> {
  const uniqueRefunds = [...new Map(refunds.map((refund) => [refund.refundId, refund])).values()];
  if (uniqueRefunds.length === 0) return { recorded: [], duplicates: 0 };
  return inTransaction(database, async (transaction) => {
    const rows = await insertRefunds(transaction, consumer, uniqueRefunds);
    const orderIds = [...new Set(rows.flatMap(({ liveOrderId }) => liveOrderId ?? []))];
    if (orderIds.length > 0) await repeatEndings(transaction, orderIds);
    return { recorded: rows.map(({ id }) => id), duplicates: refunds.length - rows.length };
  });
}

/**
 * Deletes up to `limit` messages that the consumer has received before that time, and returns their number. If one is
 * delivered again, for example in a replay, the primary key of `refunds` still refuses it.
 */
export async function pruneInbox(
  database: BookingDatabase,
  consumer: string,
  before: Date,
  limit: number,
): Promise<number> {
  const old = database
    .selectFrom('inbox')
    .select(rowAddress.as('address'))
    .where('consumer', '=', consumer)
    .where('received_at', '<', before)
    .limit(limit)
    .forUpdate()
    .skipLocked();
  const statement = database.deleteFrom('inbox').where(rowAddress, '=', anyRowOf(old));
  return Number((await executeAlone(database, statement)).numAffectedRows);
}

function insertRefunds(
  transaction: BookingTransaction,
  consumer: string,
  uniqueRefunds: readonly RefundRequested[],
): Promise<{ id: string; liveOrderId: string | null }[]> {
  const rows = rowsOf(uniqueRefunds, {
    id: ['uuid', (refund) => refund.refundId],
    reservation_id: ['uuid', (refund) => refund.reservationId],
    order_id: ['uuid', (refund) => refund.orderId],
    user_id: ['text', (refund) => refund.userId],
    seat_id: ['text', (refund) => refund.seatId],
    amount: ['integer', (refund) => refund.price.amount],
    currency: ['text', (refund) => refund.price.currency],
    reason: ['text', (refund) => refund.reason],
    payment_reference: ['text', (refund) => refund.paymentReference],
    occurred_ms: ['bigint', (refund) => refund.occurredAt],
  });
  const copied = rows.columns.filter((column) => column !== 'occurred_ms');
  const messages = transaction.selectFrom(rows.as('message')).orderBy('id');
  const firstSeen = transaction
    .insertInto('inbox')
    .columns(['consumer', 'message_id'])
    .expression(messages.select(({ val }) => [val(consumer).as('consumer'), 'id']))
    .onConflict((conflict) => conflict.doNothing())
    .returning('message_id');
  return transaction
    .with('first_seen', () => firstSeen)
    .insertInto('refunds')
    .columns([...copied, 'requested_at'])
    .expression(({ selectFrom }) =>
      messages
        .select(({ ref }) => [...copied, fromEpochMs(ref('occurred_ms')).as('requested_at')])
        .where('id', 'in', selectFrom('first_seen').select('message_id')),
    )
    .onConflict((conflict) => conflict.doNothing())
    .returning(({ selectFrom }) => {
      const live = selectFrom('reservations as r').where('r.reason', 'is', null);
      return ['id', live.select('r.order_id').whereRef('r.id', '=', 'reservation_id').as('liveOrderId')];
    })
    .execute();
}
