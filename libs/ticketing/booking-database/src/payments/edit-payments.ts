/** What operators and the provider change about a payment. Each change has fulfilment look the payment up. */
import {
  OUTCOME_UNKNOWN,
  type Payment,
  type PaymentEdited,
  repayFailedRefunds,
  retryFailedRefunds,
  retryRefusedRefunds,
} from '@seatlog/booking';
import { type Expression, expressionBuilder, sql, type SqlBool } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { DatabaseBatches } from '../connection/database-batches.ts';
import { anyRowOf, databaseNow, rowAddress } from '../connection/expressions.ts';
import { refuseDuringReplay } from '../connection/replaying.ts';
import { rowsOf } from '../connection/rows-of.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { announce } from '../outbox/shop-changes.ts';
import type { BookingSchema } from '../schema.ts';
import { MailRepository } from '../tickets/mail-repository.ts';
import { refundMailsBetween } from '../tickets/refund-mails.ts';
import { hasFailedRefund, hasItem, hasRefusedRefund, isNotFound, keepsAge, paymentColumns } from './payment-rows.ts';

const MAX_RETRIES_PER_TRANSACTION = 500;

export type PaymentKey = Pick<Payment, 'orderId' | 'reference'>;

/** The state of a refund or a dispute at the provider. */
export interface SeenChange {
  readonly reference: string;
  readonly id: string;
  readonly status: string;
}

const row = expressionBuilder<BookingSchema, 'payments'>();

/** The assignments that make a payment due for a lookup. They do not shorten a claim. */
const lookUpSoon = {
  must_look_up: true,
  due_at: row.case().when('claim', 'is', null).then(databaseNow).else(row.ref('due_at')).end(),
  due_since: row.case().when(keepsAge).then(row.ref('due_since')).else(databaseNow).end(),
};

/** Has a payment looked up at the provider, for example after a webhook about one of its refunds. A closed one is reopened. */
export async function recheckPayment(database: BookingDatabase, reference: string): Promise<void> {
  await database
    .updateTable('payments')
    .set({ closed_note: null, ...lookUpSoon })
    .where('reference', '=', reference)
    .execute();
}

/** Has those payments looked up whose record does not show these changes yet. Returns their number. */
export async function recheckChangedPayments(
  database: BookingDatabase,
  changes: readonly SeenChange[],
): Promise<number> {
  const seen = rowsOf(changes, {
    reference: ['text', (change) => change.reference],
    items: ['jsonb', ({ id, status }) => JSON.stringify([{ id, status }])],
  });
  const behind = database
    .selectFrom(seen.as('seen'))
    .innerJoin('payments', 'payments.reference', 'seen.reference')
    .select(['payments.order_id', 'payments.reference'])
    .where(({ ref }) => sql`NOT (${ref('provider_refunds')} || ${ref('disputes')}) @> ${ref('seen.items')}`)
    .orderBy('payments.order_id')
    .orderBy('payments.reference')
    .forNoKeyUpdate('payments');
  const statement = database
    .with(
      (cte) => cte('behind').materialized(),
      () => behind,
    )
    .updateTable('payments')
    .from('behind')
    .set({ closed_note: null, ...lookUpSoon })
    .whereRef('payments.order_id', '=', 'behind.order_id')
    .whereRef('payments.reference', '=', 'behind.reference');
  return Number((await executeAlone(database, statement)).numAffectedRows);
}

/** Has the payments looked up that have a refund with an unknown outcome, because the provider can execute it late. */
export async function recheckUnknownRefunds(database: BookingDatabase): Promise<void> {
  const unknown = database
    .selectFrom('payments')
    .select(rowAddress.as('address'))
    .where(hasFailedRefund)
    .where(hasItem('refunds', { status: 'FAILED', failure: OUTCOME_UNKNOWN }))
    .where('due_at', 'is', null)
    .forNoKeyUpdate()
    .skipLocked();
  const statement = database.updateTable('payments').set(lookUpSoon).where(rowAddress, '=', anyRowOf(unknown));
  await executeAlone(database, statement);
}

/** Requests the failed refunds of a payment again, and ends a pause after an error (P5), and reopens a closed payment. False if it is unknown. */
export async function retryPayment(database: BookingDatabase, key: PaymentKey): Promise<boolean> {
  return inTransaction(database, async (transaction) => {
    await transaction.updateTable('payments').set('closed_note', null).where(isPayment(key)).execute();
    return (await changeRefunds(transaction, isPayment(key), (payment) => retryFailedRefunds(payment, Date.now()))) > 0;
  });
}

/** Requests the failed refunds of an event again, except those that may have been paid. Returns the number of their payments. */
export async function retryRefundsOfEvent(database: BookingDatabase, eventId: string): Promise<number> {
  const rows = await database
    .selectFrom('payments')
    .select(['reference', 'order_id'])
    .where('event_id', '=', eventId)
    .where(hasRefusedRefund)
    .execute();
  await new DatabaseBatches(MAX_RETRIES_PER_TRANSACTION).forEach(rows, async (part) => {
    const keys = rowsOf(part, { reference: ['text', (key) => key.reference], id: ['uuid', (key) => key.order_id] });
    const isInPart = sql<SqlBool>`${row.refTuple('reference', 'order_id')} IN ${database.selectFrom(keys.as('key')).selectAll()}`;
    await changeRefunds(database, isInPart, (payment) => retryRefusedRefunds(payment, Date.now()));
  });
  return rows.length;
}

/** Records that the buyer got the failed refunds of a payment another way. False if it has none. */
export async function repayPayment(database: BookingDatabase, key: PaymentKey, note: string): Promise<boolean> {
  const condition = row.and([isPayment(key), hasFailedRefund]);
  return (await changeRefunds(database, condition, (payment) => repayFailedRefunds(payment, note, Date.now()))) > 0;
}

/**
 * Gives up a payment that the provider keeps not finding (P19). Its next step fails for good, without a call. Returns false
 * unless the latest attempts have had that result.
 */
export async function closePayment(database: BookingDatabase, key: PaymentKey, note: string): Promise<boolean> {
  return inTransaction(database, async (transaction) => {
    const { numUpdatedRows } = await transaction
      .updateTable('payments')
      .set({ closed_note: note, error: null, error_code: null })
      .where(isPayment(key))
      .where(isNotFound)
      .executeTakeFirst();
    return numUpdatedRows > 0 && (await changeRefunds(transaction, isPayment(key), (payment) => payment)) > 0;
  });
}

function isPayment({ orderId, reference }: PaymentKey): Expression<SqlBool> {
  return row.and({ order_id: orderId, reference });
}

/** Applies an operator's decision and announces it (T19). Returns the number of payments. */
function changeRefunds(
  database: BookingDatabase,
  condition: Expression<SqlBool>,
  change: (payment: Payment) => Payment,
): Promise<number> {
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    const rows: Payment[] = await transaction
      .selectFrom('payments')
      .select(paymentColumns)
      .where(condition)
      .orderBy('order_id')
      .orderBy('reference')
      .forNoKeyUpdate()
      .execute();
    const changed = rows.map(change);
    const mails = rows.flatMap((before, index) => refundMailsBetween(before, changed[index] ?? before));
    if (mails.length > 0) await new MailRepository(transaction).add(mails);
    await announce(transaction, ...(await storeRefunds(transaction, changed)));
    return rows.length;
  });
}

/** A step in progress loses its claim, so that it cannot undo this. The lookup finds its outcome. */
async function storeRefunds(transaction: BookingTransaction, payments: readonly Payment[]): Promise<PaymentEdited[]> {
  const editedAt = Date.now();
  const changed = rowsOf(payments, {
    order_id: ['uuid', (payment) => payment.orderId],
    reference: ['text', (payment) => payment.reference],
    refunds: ['jsonb', (payment) => JSON.stringify(payment.refunds)],
  });
  const rows = await transaction
    .updateTable('payments')
    .from(changed.as('changed'))
    .set((eb) => ({ refunds: eb.ref('changed.refunds'), edition: eb('edition', '+', 1) }))
    .set({ edited_at: new Date(editedAt), claim: null, ...lookUpSoon })
    .whereRef('payments.order_id', '=', 'changed.order_id')
    .whereRef('payments.reference', '=', 'changed.reference')
    .returning([...paymentColumns, 'edition', 'closed_note as note'])
    .execute();
  return rows.map(({ refunds, note, providerRefunds: _refunds, disputes: _disputes, ...payment }) => ({
    type: 'PaymentEdited',
    version: 2,
    editedAt,
    ...payment,
    isClosed: note !== null,
    // Notes can name people, so they stay out of the log.
    refunds: refunds.map(({ note: _note, ...refund }) => refund) as PaymentEdited['refunds'],
  }));
}
