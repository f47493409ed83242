/**
 * The work on payments. A message makes a payment due, and a fulfilment process claims it for one step. A claim is a lease,
 * so a payment has one step at a time with any number of processes, and the claims of a crashed one expire. Statements that
 * change several rows lock them in the order of their keys.
 */
import { randomUUID } from 'node:crypto';
import {
  cancellationReasonOf,
  DOUBTFUL_FAILURES,
  OUTCOME_UNKNOWN,
  type PaidOrder,
  type PartitionKeyType,
  type Payment,
  type PaymentEdited,
  type PaymentEvent,
  refundedAmount,
  repayFailedRefunds,
  retryFailedRefunds,
  retryRefusedRefunds,
} from '@seatlog/booking';
import { type RawBuilder, sql } from 'kysely';
import { cancelOrdersIn } from '../cancellations/cancel-orders.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { DatabaseBatches } from '../connection/database-batches.ts';
import { fromNow } from '../connection/expressions.ts';
import { isReplaying, refuseDuringReplay, replayEnd } from '../connection/replaying.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import { insertIntoOutbox, toPaymentMessage } from '../outbox/outbox.ts';
import { announce } from '../outbox/shop-changes.ts';
import { MailRepository, type NewMail } from '../tickets/mail-repository.ts';
import { refundMailsBetween } from '../tickets/refund-mails.ts';

const MAX_RETRIES_PER_TRANSACTION = 500;

export type PaymentKey = Pick<Payment, 'orderId' | 'reference'>;

export interface DuePayment extends Pick<Payment, 'orderId' | 'reference' | 'eventId' | 'amount' | 'currency'> {
  /** When the database decided that money must move. Default: now. */
  readonly since?: number;
}

/** The state of a refund or a dispute at the provider. */
export interface SeenChange {
  readonly reference: string;
  readonly id: string;
  readonly status: string;
}

export interface ClaimedPayment {
  readonly payment: Payment;
  readonly order: PaidOrder | null;
  readonly claim: string;
  /** Earlier claims whose outcome is unknown. */
  readonly attempts: number;
  /** An operator has given it up, so the provider is not asked. */
  readonly isClosed?: boolean;
  /** Its order is older than the end of a replay, so the provider may have done more than the record shows. */
  readonly mayBeBehind?: boolean;
}

export interface SettledPayment extends ClaimedPayment {
  /** Time until the next step; null if there is none. */
  readonly dueInMs: number | null;
  readonly error: string | null;
  readonly errorCode?: string | null;
  readonly messages: readonly PaymentEvent[];
  readonly mails: readonly NewMail[];
}

export const paymentColumns = sql`
  order_id AS "orderId", reference, payments.event_id AS "eventId", amount, payments.currency, payments.status,
  capture_failure AS "captureFailure", refunds, provider_refunds AS "providerRefunds", disputes`;

export const hasFailedRefund = sql`payments.refunds @> '[{"status": "FAILED"}]'`;
/** The payments that `retryRefusedRefunds` changes. */
export const hasRefusedRefund = sql`(${hasFailedRefund} AND EXISTS (
  SELECT FROM jsonb_to_recordset(payments.refunds) AS refund (status text, failure text)
  WHERE refund.status = 'FAILED' AND coalesce(failure, '') <> ALL(${DOUBTFUL_FAILURES}::text[])))`;
export const hasOpenDispute = sql`payments.disputes @> '[{"status": "open"}]'`;
/** The code is that of `UnknownPaymentError`. */
export const isNotFound = sql`(error_code IS NOT DISTINCT FROM 'PAYMENT_UNKNOWN' AND attempts >= ${STUCK_AFTER_ATTEMPTS})`;
/** A payment keeps its age until nothing about it is unsettled. */
const keepsAge = sql`(payments.due_at IS NOT NULL OR ${hasFailedRefund})`;
const lookUpSoon = sql`
  must_look_up = true, due_at = CASE WHEN claim IS NULL THEN now() ELSE due_at END,
  due_since = CASE WHEN ${keepsAge} THEN due_since ELSE now() END`;

/**
 * Records new payments, and makes known ones due. It shortens neither a claim nor the pause after an error. Work from
 * before the end of a replay gets that end as its due time, by which `claimPayments` tells it from new work.
 */
export function wakePayments(database: BookingDatabase, payments: readonly DuePayment[]): Promise<void> {
  return wakeWhere(database, payments, sql`true`);
}

/**
 * Like `wakePayments`, but skips the payments of unknown orders, which the settlement would cancel as orphans. A message
 * is ahead of its order only in a restored database, and the worker writes it again with the order.
 */
export function wakePaymentsOfOrders(database: BookingDatabase, payments: readonly DuePayment[]): Promise<void> {
  return wakeWhere(database, payments, sql`EXISTS (SELECT FROM orders WHERE id = due."orderId" OFFSET 0)`);
}

async function wakeWhere(
  database: BookingDatabase,
  payments: readonly DuePayment[],
  condition: RawBuilder<unknown>,
): Promise<void> {
  if (payments.length === 0) return;
  const statement = sql`
    INSERT INTO payments (order_id, reference, event_id, amount, currency, due_since, due_at)
    SELECT DISTINCT ON (1, 2) "orderId", reference, "eventId", amount, currency, least(to_timestamp(since / 1000), now()),
           CASE WHEN bool_and(coalesce(to_timestamp(since / 1000), now()) <= ${replayEnd})
                     OVER (PARTITION BY "orderId", reference) THEN ${replayEnd} ELSE now() END
    FROM jsonb_to_recordset(${JSON.stringify(payments)}::jsonb)
      AS due ("orderId" uuid, reference text, "eventId" text, amount bigint, currency text, since float8)
    WHERE ${condition} ORDER BY 1, 2, 6
    ON CONFLICT (order_id, reference) DO UPDATE SET
      is_woken = true,
      due_since = CASE WHEN ${keepsAge} THEN payments.due_since ELSE excluded.due_since END,
      due_at = CASE WHEN payments.due_at <= ${replayEnd} THEN excluded.due_at
                    WHEN payments.attempts > 0 OR payments.due_at <= now() THEN payments.due_at
                    ELSE excluded.due_at END`;
  await executeAlone(database, statement);
}

/** Has a payment looked up at the provider, for example after a webhook about one of its refunds. A closed one is reopened. */
export async function recheckPayment(database: BookingDatabase, reference: string): Promise<void> {
  await sql`UPDATE payments SET closed_note = NULL, ${lookUpSoon} WHERE reference = ${reference}`.execute(database);
}

/** Has those payments looked up whose record does not show these changes yet. Returns their number. */
export async function recheckChangedPayments(
  database: BookingDatabase,
  changes: readonly SeenChange[],
): Promise<number> {
  const statement = sql`
    WITH behind AS MATERIALIZED (
      SELECT order_id AS behind_order, payments.reference AS behind_reference
      FROM jsonb_to_recordset(${JSON.stringify(changes)}::jsonb) AS seen (reference text, id text, status text)
      JOIN payments USING (reference)
      WHERE NOT (provider_refunds || disputes) @> jsonb_build_array(jsonb_build_object('id', id, 'status', seen.status))
      ORDER BY 1, 2 FOR NO KEY UPDATE OF payments
    )
    UPDATE payments SET closed_note = NULL, ${lookUpSoon}
    FROM behind WHERE order_id = behind_order AND reference = behind_reference
    RETURNING 1`;
  return (await executeAlone(database, statement)).rows.length;
}

/** Has the payments looked up that have a refund with an unknown outcome, because the provider can execute it late. */
export async function recheckUnknownRefunds(database: BookingDatabase): Promise<void> {
  const unknown = JSON.stringify([{ status: 'FAILED', failure: OUTCOME_UNKNOWN }]);
  const statement = sql`
    UPDATE payments SET ${lookUpSoon} WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM payments WHERE ${hasFailedRefund} AND refunds @> ${unknown}::jsonb AND due_at IS NULL
      FOR NO KEY UPDATE SKIP LOCKED
    ))`;
  await executeAlone(database, statement);
}

/** Requests the failed refunds of a payment again, and ends a pause after an error (P5), and reopens a closed payment. False if it is unknown. */
export async function retryPayment(database: BookingDatabase, key: PaymentKey): Promise<boolean> {
  return inTransaction(database, async (transaction) => {
    await sql`UPDATE payments SET closed_note = NULL WHERE ${isPayment(key)}`.execute(transaction);
    return (await changeRefunds(transaction, isPayment(key), (payment) => retryFailedRefunds(payment, Date.now()))) > 0;
  });
}

/** Requests the failed refunds of an event again, except those that may have been paid. Returns the number of their payments. */
export async function retryRefundsOfEvent(database: BookingDatabase, eventId: string): Promise<number> {
  const { rows } = await sql<PaymentKey>`
    SELECT order_id AS "orderId", reference FROM payments WHERE event_id = ${eventId} AND ${hasRefusedRefund}`.execute(
    database,
  );
  await new DatabaseBatches(MAX_RETRIES_PER_TRANSACTION).forEach(rows, async (part) => {
    const keys = sql`(reference, order_id) IN (
      SELECT reference, "orderId" FROM jsonb_to_recordset(${JSON.stringify(part)}::jsonb) AS key (reference text, "orderId" uuid))`;
    await changeRefunds(database, keys, (payment) => retryRefusedRefunds(payment, Date.now()));
  });
  return rows.length;
}

/** Records that the buyer got the failed refunds of a payment another way. False if it has none. */
export async function repayPayment(database: BookingDatabase, key: PaymentKey, note: string): Promise<boolean> {
  const condition = sql`${isPayment(key)} AND ${hasFailedRefund}`;
  return (await changeRefunds(database, condition, (payment) => repayFailedRefunds(payment, note, Date.now()))) > 0;
}

/**
 * Gives up a payment that the provider keeps not finding (P19). Its next step fails for good, without a call. Returns false
 * unless the latest attempts have had that result.
 */
export async function closePayment(database: BookingDatabase, key: PaymentKey, note: string): Promise<boolean> {
  return inTransaction(database, async (transaction) => {
    const { rows } = await sql`
      UPDATE payments SET closed_note = ${note}, error = NULL, error_code = NULL
      WHERE ${isPayment(key)} AND ${isNotFound} RETURNING 1`.execute(transaction);
    return rows.length > 0 && (await changeRefunds(transaction, isPayment(key), (payment) => payment)) > 0;
  });
}

function isPayment({ orderId, reference }: PaymentKey): RawBuilder<unknown> {
  return sql`order_id = ${orderId} AND reference = ${reference}`;
}

/** Applies an operator's decision and announces it (T19). Returns the number of payments. */
function changeRefunds(
  database: BookingDatabase,
  condition: RawBuilder<unknown>,
  change: (payment: Payment) => Payment,
): Promise<number> {
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    const { rows } = await sql<Payment>`
      SELECT ${paymentColumns} FROM payments WHERE ${condition} ORDER BY 1, 2 FOR NO KEY UPDATE`.execute(transaction);
    const changed = rows.map(change);
    const mails = rows.flatMap((before, index) => refundMailsBetween(before, changed[index] ?? before));
    if (mails.length > 0) await new MailRepository(transaction).add(mails);
    // A step in progress loses its claim, so that it cannot undo this. The lookup finds its outcome.
    const editedAt = Date.now();
    const edited = await sql<Omit<PaymentEdited, 'type' | 'version' | 'editedAt'>>`
      UPDATE payments SET refunds = changed.refunds, edition = edition + 1, edited_at = ${new Date(editedAt)},
        claim = NULL, ${lookUpSoon}
      FROM jsonb_to_recordset(${JSON.stringify(changed)}::jsonb)
        AS changed ("orderId" uuid, reference text, refunds jsonb)
      WHERE order_id = "orderId" AND payments.reference = changed.reference
      RETURNING "orderId", changed.reference, event_id AS "eventId", amount, currency, status, edition,
        capture_failure AS "captureFailure", closed_note IS NOT NULL AS "isClosed",
        to_jsonb(ARRAY(SELECT refund - 'note' FROM jsonb_array_elements(changed.refunds) AS refund)) AS refunds`.execute(
      transaction,
    );
    await announce(
      transaction,
      ...edited.rows.map((row) => ({ type: 'PaymentEdited', version: 2, editedAt, ...row }) as const),
    );
    return rows.length;
  });
}

export interface PaymentClaimOptions {
  readonly limit: number;
  /** A step that takes longer must renew its claim. */
  readonly leaseMs: number;
  /** Claims that the caller still works on, even if a slow database has let them expire. */
  readonly ownClaims: readonly string[];
}

/**
 * Claims the payments that have been due the longest. Those that a replay has brought back come last, because most of
 * them are settled at the provider, and no buyer waits for them (T15).
 */
export async function claimPayments(
  database: BookingDatabase,
  { limit, leaseMs, ownClaims }: PaymentClaimOptions,
): Promise<ClaimedPayment[]> {
  const claim = randomUUID();
  const oldest = (isDue: RawBuilder<unknown>): RawBuilder<unknown> => sql`
    SELECT ctid FROM (
      SELECT ctid FROM payments WHERE ${isDue} AND (claim IS NULL OR claim <> ALL(${ownClaims}::uuid[]))
        AND NOT ${isReplaying}
      ORDER BY due_at LIMIT ${limit} FOR NO KEY UPDATE SKIP LOCKED
    ) AS oldest`;
  const statement = sql<Payment & { attempts: number; isClosed: boolean }>`
    UPDATE payments SET claim = ${claim}, due_at = now() + ${leaseMs} * interval '1 millisecond',
      attempts = greatest(attempts, must_look_up::integer) + 1, is_woken = false, must_look_up = false
    WHERE ctid = ANY(ARRAY(
      ${oldest(sql`due_at > ${replayEnd} AND due_at <= now()`)}
      UNION ALL ${oldest(sql`due_at <= least(${replayEnd}, now())`)} LIMIT ${limit}
    ))
    RETURNING ${paymentColumns}, attempts - 1 AS attempts, closed_note IS NOT NULL AS "isClosed"`;
  const { rows } = await executeAlone(database, statement);
  if (rows.length === 0) return [];
  // A statement of its own, so that it sees every change whose message has woken the payment before the claim.
  // A restore or a failover between the two removes claims and orders alike. Such a payment is left out, because it would
  // be cancelled as an orphan.
  const keys = rows.map(({ orderId, reference }, index) => ({ orderId, reference, index }));
  const held = await sql<{ index: number; order: (PaidOrder & { mayBeBehind: boolean | null }) | null }>`
    SELECT index, (
      SELECT json_build_object('status', status, 'seats', seats, 'liveSeatIds',
                               ARRAY(SELECT seat_id FROM reservations WHERE order_id = o.id AND reason IS NULL),
                               'mayBeBehind', created_at <= ${replayEnd})
      FROM (SELECT * FROM orders WHERE id = key."orderId" OFFSET 0) AS o WHERE payment_reference = key.reference
    ) AS "order"
    FROM jsonb_to_recordset(${JSON.stringify(keys)}::jsonb) AS key ("orderId" uuid, reference text, index integer)
    WHERE ${claim} = (SELECT claim FROM payments WHERE reference = key.reference AND order_id = key."orderId")`.execute(
    database,
  );
  const orders = new Map(held.rows.map(({ index, order }) => [index, order]));
  return rows.flatMap(({ attempts, isClosed, ...payment }, index) => {
    const found = orders.get(index);
    if (found === undefined) return [];
    const order = found && { status: found.status, seats: found.seats, liveSeatIds: found.liveSeatIds };
    return { payment, order, claim, attempts, isClosed, ...(found?.mayBeBehind === true && { mayBeBehind: true }) };
  });
}

/** Extends the claims, and stores the refunds that are about to be sent. Returns the payments whose claim was not lost. */
export async function renewClaims(
  database: BookingDatabase,
  claimed: readonly ClaimedPayment[],
  leaseMs: number,
): Promise<ClaimedPayment[]> {
  const given = claimed.map(({ payment: { orderId, reference, refunds }, claim }, index) => {
    return { orderId, reference, refunds, claim, index };
  });
  const statement = sql<{ index: number }>`
    WITH own AS MATERIALIZED (
      SELECT given.* FROM jsonb_to_recordset(${JSON.stringify(given)}::jsonb)
        AS given ("orderId" uuid, reference text, refunds jsonb, claim uuid, index integer)
      JOIN payments ON order_id = "orderId" AND payments.reference = given.reference AND payments.claim = given.claim
      ORDER BY 1, 2 FOR NO KEY UPDATE OF payments
    )
    UPDATE payments SET refunds = own.refunds, due_at = now() + ${leaseMs} * interval '1 millisecond'
    FROM own WHERE order_id = "orderId" AND payments.reference = own.reference
    RETURNING index`;
  const { rows } = await executeAlone(database, statement);
  return rows.flatMap(({ index }) => claimed[index] ?? []);
}

/**
 * Stores the outcomes of steps and ends their claims. The same transaction writes their messages, and cancels the orders
 * that are no longer paid (P5, P18).
 */
export async function savePayments(
  database: BookingDatabase,
  settled: readonly SettledPayment[],
  keyType: PartitionKeyType,
): Promise<void> {
  if (settled.length === 0) return;
  const messages = settled.flatMap((each) => each.messages).map(toPaymentMessage);
  const mails = settled.flatMap((each) => each.mails);
  const unpaid = settled.flatMap(({ payment, order }) => {
    const reason = cancellationReasonOf(payment, order);
    return reason === null ? [] : [{ orderId: payment.orderId, reason }];
  });
  if (messages.length + mails.length + unpaid.length === 0) return updatePayments(database, settled);
  await inTransaction(database, async (transaction) => {
    for (const [reason, orders] of Map.groupBy(unpaid, (each) => each.reason)) {
      await cancelOrdersIn(
        transaction,
        orders.map(({ orderId }) => orderId),
        reason,
        keyType,
      );
    }
    await insertIntoOutbox(transaction, messages);
    if (mails.length > 0) await new MailRepository(transaction).add(mails);
    await updatePayments(transaction, settled);
  });
}

/** Ends a claim whose outcome cannot be stored. The next step looks the payment up, as after any unknown outcome. */
export async function postponePayment(
  database: BookingDatabase,
  { payment, claim }: ClaimedPayment,
  error: string,
): Promise<void> {
  await database
    .updateTable('payments')
    .set('claim', null)
    .set('error', error)
    .set('error_code', 'NOT_STORED')
    .set('due_at', ({ ref }) => fromNow(sql`least(${ref('attempts')} ^ 2, 60) * 1000`))
    .where('order_id', '=', payment.orderId)
    .where('reference', '=', payment.reference)
    .where('claim', '=', claim)
    .execute();
}

/**
 * ON CONFLICT finds the rows by their key and in order, whatever the planner knows about the table. A row that a restore has
 * removed is not inserted, because it must come back after its order. The mails that have waited for a capture become due,
 * also if it has failed, so that they are dropped. Those that are due are locked too, because a claim may be putting them back.
 */
async function updatePayments(
  database: BookingDatabase | BookingTransaction,
  settled: readonly SettledPayment[],
): Promise<void> {
  const rows = settled.map(({ payment, claim, attempts, dueInMs, error, errorCode }) => {
    return {
      providerRefunds: [],
      disputes: [],
      ...payment,
      refunded: refundedAmount(payment),
      claim,
      attempts,
      error,
      errorCode,
      dueInMs,
    };
  });
  const decided = rows.filter(({ status }) => status !== 'AUTHORIZED').map(({ orderId }) => orderId);
  const statement = sql`
    WITH released AS (
      UPDATE mails SET next_attempt_at = now() WHERE id = ANY(ARRAY(
        SELECT id FROM (
          SELECT id, next_attempt_at FROM mails
          WHERE order_id = ANY(${decided}::uuid[]) AND attempts = 0 AND request->>'kind' IN ('confirmation', 'moved')
          OFFSET 0 FOR NO KEY UPDATE
        ) AS unsent WHERE next_attempt_at > now()
      ))
    )
    INSERT INTO payments AS stored (order_id, reference, event_id, amount, currency, status, capture_failure, refunds,
                                    provider_refunds, disputes, refunded, claim, attempts, error, error_code, due_at)
    SELECT DISTINCT ON (1, 2) "orderId", reference, "eventId", amount, currency, status, "captureFailure", refunds,
           "providerRefunds", disputes, refunded, claim, attempts, error, "errorCode",
           now() + "dueInMs" * interval '1 millisecond'
    FROM jsonb_to_recordset(${JSON.stringify(rows)}::jsonb) AS settled (
      "orderId" uuid, reference text, "eventId" text, amount bigint, currency text, status text, "captureFailure" text,
      refunds jsonb, "providerRefunds" jsonb, disputes jsonb, refunded bigint, claim uuid, attempts integer,
      error text, "errorCode" text, "dueInMs" float8)
    WHERE EXISTS (SELECT FROM payments WHERE reference = settled.reference AND order_id = settled."orderId" OFFSET 0)
    ORDER BY 1, 2
    ON CONFLICT (order_id, reference) DO UPDATE SET
      amount = excluded.amount, status = excluded.status, capture_failure = excluded.capture_failure,
      refunds = excluded.refunds, refunded = excluded.refunded, attempts = excluded.attempts, error = excluded.error,
      provider_refunds = excluded.provider_refunds, disputes = excluded.disputes, error_code = excluded.error_code,
      settled_at = CASE WHEN excluded.status <> 'AUTHORIZED' THEN coalesce(stored.settled_at, now()) END,
      due_at = CASE WHEN excluded.attempts = 0 AND (stored.is_woken OR stored.must_look_up) THEN now()
                    ELSE excluded.due_at END,
      claim = NULL
    WHERE stored.claim = excluded.claim`;
  await executeAlone(database, statement);
}
