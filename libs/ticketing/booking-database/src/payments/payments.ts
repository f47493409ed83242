/**
 * The work on payments. A message makes a payment due, and a fulfilment process claims it for one step. A claim is a lease,
 * so a payment has one step at a time with any number of processes, and the claims of a crashed one expire. Statements that
 * change several rows lock them in the order of their keys.
 */
import { randomUUID } from 'node:crypto';
import {
  cancellationReasonOf,
  type PaidOrder,
  type PartitionKeyType,
  type Payment,
  type PaymentEvent,
  refundedAmount,
} from '@seatlog/booking';
import { expressionBuilder, sql } from 'kysely';
import { cancelOrdersIn } from '../cancellations/cancel-orders.ts';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import {
  allOf,
  anyRowOf,
  arrayOf,
  databaseNow,
  excluded,
  fromEpochMs,
  fromNow,
  rowAddress,
} from '../connection/expressions.ts';
import { isReplaying, replayEnd } from '../connection/replaying.ts';
import { probeEach, rowsOf } from '../connection/rows-of.ts';
import { executeAlone, inTransaction } from '../connection/transaction.ts';
import { insertIntoOutbox, toPaymentMessage } from '../outbox/outbox.ts';
import type { BookingSchema, PaymentsTable } from '../schema.ts';
import { releaseWaitingMails } from '../tickets/claim-mails.ts';
import { MailRepository, type NewMail } from '../tickets/mail-repository.ts';
import { keepsAge, paymentColumns } from './payment-rows.ts';

const KEY = ['order_id', 'reference'] as const;
const FIXED_COLUMNS: ReadonlySet<keyof PaymentsTable> = new Set([...KEY, 'event_id', 'currency']);

/** A subquery for the payment that has the key of a row of the outer table `given`. */
const storedPayment = expressionBuilder<BookingSchema & { given: PaymentsTable }, 'given'>()
  .selectFrom('payments')
  .whereRef('payments.order_id', '=', 'given.order_id')
  .whereRef('payments.reference', '=', 'given.reference');

export interface DuePayment extends Pick<Payment, 'orderId' | 'reference' | 'eventId' | 'amount' | 'currency'> {
  /** When the database decided that money must move. Default: now. */
  readonly since?: number;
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

/**
 * Records new payments, and makes known ones due. It shortens neither a claim nor the pause after an error. Work from
 * before the end of a replay gets that end as its due time, by which `claimPayments` tells it from new work.
 */
export function wakePayments(database: BookingDatabase, payments: readonly DuePayment[]): Promise<void> {
  return wake(database, payments, { needsOrder: false });
}

/**
 * Like `wakePayments`, but skips the payments of unknown orders, which the settlement would cancel as orphans. A message
 * is ahead of its order only in a restored database, and the worker writes it again with the order.
 */
export function wakePaymentsOfOrders(database: BookingDatabase, payments: readonly DuePayment[]): Promise<void> {
  return wake(database, payments, { needsOrder: true });
}

async function wake(
  database: BookingDatabase,
  payments: readonly DuePayment[],
  { needsOrder }: { readonly needsOrder: boolean },
): Promise<void> {
  if (payments.length === 0) return;
  const rows = rowsOf(payments, {
    order_id: ['uuid', (payment) => payment.orderId],
    reference: ['text', (payment) => payment.reference],
    event_id: ['text', (payment) => payment.eventId],
    amount: ['bigint', (payment) => payment.amount],
    currency: ['text', (payment) => payment.currency],
    since_ms: ['float8', (payment) => payment.since ?? null],
  });
  const copied = rows.columns.filter((column) => column !== 'since_ms');
  const oncePerPayment = database
    .selectFrom(rows.as('due'))
    .distinctOn(KEY)
    .select(copied)
    .select((eb) => {
      const since = eb.fn<Date>('least', [fromEpochMs(eb.ref('since_ms')), databaseNow]);
      const isReplayed = eb.fn
        .agg<boolean>('bool_and', [eb(since, '<=', replayEnd)])
        .over((all) => all.partitionBy(KEY));
      return [since.as('due_since'), eb.case().when(isReplayed).then(replayEnd).else(databaseNow).end().as('due_at')];
    })
    .$if(needsOrder, (query) =>
      query.where((eb) => eb.exists(probeEach(eb.selectFrom('orders').select('id').whereRef('id', '=', 'order_id')))),
    )
    .orderBy('order_id')
    .orderBy('reference')
    .orderBy('due_since');
  const statement = database
    .insertInto('payments')
    .columns([...copied, 'due_since', 'due_at'])
    .expression(oncePerPayment)
    .onConflict((conflict) =>
      conflict.columns(KEY).doUpdateSet((eb) => {
        const isDueOrPaused = eb('payments.attempts', '>', 0).or('payments.due_at', '<=', databaseNow);
        return {
          is_woken: true,
          due_since: eb.case().when(keepsAge).thenRef('payments.due_since').elseRef('excluded.due_since').end(),
          due_at: eb
            .case()
            .when('payments.due_at', '<=', replayEnd)
            .thenRef('excluded.due_at')
            .when(isDueOrPaused)
            .thenRef('payments.due_at')
            .elseRef('excluded.due_at')
            .end(),
        };
      }),
    );
  await executeAlone(database, statement);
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
  const { rows } = await executeAlone(database, claimOldest(database, claim, limit, leaseMs, ownClaims));
  if (rows.length === 0) return [];
  const orders = await readClaimedOrders(database, claim, rows);
  return rows.flatMap(({ attempts, isClosed, ...payment }, index) => {
    const found = orders.get(index);
    return found === undefined ? [] : [{ payment, claim, attempts, isClosed, ...found }];
  });
}

const claimOldest = compileOnce(
  (database, claim: string, limit: number, leaseMs: number, ownClaims: readonly string[]) => {
    const due = database
      .selectFrom('payments')
      .select(rowAddress.as('address'))
      .where('due_at', '<=', databaseNow)
      .where((eb) => eb('claim', 'is', null).or('claim', '<>', allOf(ownClaims)))
      .where(({ not }) => not(isReplaying))
      .orderBy('due_at')
      .limit(limit)
      .forNoKeyUpdate()
      .skipLocked();
    const fresh = database.selectFrom(due.where('due_at', '>', replayEnd).as('fresh')).selectAll();
    const replayed = database.selectFrom(due.where('due_at', '<=', replayEnd).as('replayed')).selectAll();
    return database
      .updateTable('payments')
      .set({ claim, due_at: fromNow(leaseMs), is_woken: false, must_look_up: false })
      .set('attempts', (eb) => eb(eb.fn<number>('greatest', ['attempts', eb.cast('must_look_up', 'integer')]), '+', 1))
      .where(rowAddress, '=', anyRowOf(fresh.unionAll(replayed).limit(limit)))
      .returning(paymentColumns)
      .returning((eb) => [
        eb('attempts', '-', 1).as('attempts'),
        eb('closed_note', 'is not', null).$castTo<boolean>().as('isClosed'),
      ]);
  },
);

/**
 * Returns the order of each payment by its index. It is a statement of its own, so that it sees every change whose message
 * has woken the payment before the claim. A restore or a failover between the two removes claims and orders alike. Such a
 * payment is left out, because it would be cancelled as an orphan.
 */
async function readClaimedOrders(
  database: BookingDatabase,
  claim: string,
  payments: readonly Payment[],
): Promise<Map<number, Pick<ClaimedPayment, 'order' | 'mayBeBehind'>>> {
  const keys = rowsOf(payments, {
    order_id: ['uuid', (payment) => payment.orderId],
    reference: ['text', (payment) => payment.reference],
    index: ['integer', (_payment, index) => index],
  });
  const rows = await database
    .selectFrom(keys.as('given'))
    .leftJoinLateral(
      (eb) => probeEach(eb.selectFrom('orders').selectAll().whereRef('id', '=', 'given.order_id')).as('o'),
      (join) => join.onRef('o.payment_reference', '=', 'given.reference'),
    )
    .select((eb) => {
      const seats = eb.selectFrom('reservations').select('seat_id').whereRef('reservations.order_id', '=', 'o.id');
      const liveSeatIds = arrayOf(seats.where('reservations.reason', 'is', null)).as('liveSeatIds');
      return ['given.index', 'o.status', 'o.seats', liveSeatIds, eb('o.created_at', '<=', replayEnd).as('isOld')];
    })
    .where((eb) => eb(storedPayment.select('claim'), '=', claim))
    .execute();
  return new Map(
    rows.map(({ index, status, seats, liveSeatIds, isOld }) => [
      index,
      { order: status && seats && { status, seats, liveSeatIds }, ...(isOld === true && { mayBeBehind: true }) },
    ]),
  );
}

/** Extends the claims, and stores the refunds that are about to be sent. Returns the payments whose claim was not lost. */
export async function renewClaims(
  database: BookingDatabase,
  claimed: readonly ClaimedPayment[],
  leaseMs: number,
): Promise<ClaimedPayment[]> {
  const given = rowsOf(claimed, {
    order_id: ['uuid', ({ payment }) => payment.orderId],
    reference: ['text', ({ payment }) => payment.reference],
    refunds: ['jsonb', ({ payment }) => JSON.stringify(payment.refunds)],
    claim: ['uuid', ({ claim }) => claim],
    index: ['integer', (_claimed, index) => index],
  });
  const own = database
    .selectFrom(given.as('given'))
    .innerJoin('payments', 'payments.reference', 'given.reference')
    .selectAll('given')
    .whereRef('payments.order_id', '=', 'given.order_id')
    .whereRef('payments.claim', '=', 'given.claim')
    .orderBy('given.order_id')
    .orderBy('given.reference')
    .forNoKeyUpdate('payments');
  const statement = database
    .with(
      (cte) => cte('own').materialized(),
      () => own,
    )
    .updateTable('payments')
    .from('own')
    .set(({ ref }) => ({ refunds: ref('own.refunds'), due_at: fromNow(leaseMs) }))
    .whereRef('payments.order_id', '=', 'own.order_id')
    .whereRef('payments.reference', '=', 'own.reference')
    .returning('own.index');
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
 * removed is not inserted, because it must come back after its order.
 */
async function updatePayments(database: BookingDatabase, settled: readonly SettledPayment[]): Promise<void> {
  const rows = rowsOf(settled, {
    order_id: ['uuid', ({ payment }) => payment.orderId],
    reference: ['text', ({ payment }) => payment.reference],
    event_id: ['text', ({ payment }) => payment.eventId],
    amount: ['bigint', ({ payment }) => payment.amount],
    currency: ['text', ({ payment }) => payment.currency],
    status: ['text', ({ payment }) => payment.status],
    capture_failure: ['text', ({ payment }) => payment.captureFailure],
    refunds: ['jsonb', ({ payment }) => JSON.stringify(payment.refunds)],
    provider_refunds: ['jsonb', ({ payment }) => JSON.stringify(payment.providerRefunds ?? [])],
    disputes: ['jsonb', ({ payment }) => JSON.stringify(payment.disputes ?? [])],
    refunded: ['bigint', ({ payment }) => refundedAmount(payment)],
    claim: ['uuid', ({ claim }) => claim],
    attempts: ['integer', ({ attempts }) => attempts],
    error: ['text', ({ error }) => error],
    error_code: ['text', ({ errorCode }) => errorCode ?? null],
    due_in_ms: ['float8', ({ dueInMs }) => dueInMs],
  });
  const copied = rows.columns.filter((column) => column !== 'due_in_ms');
  const stillStored = database
    .selectFrom(rows.as('given'))
    .distinctOn(KEY)
    .select(({ ref }) => [...copied, fromNow(ref('due_in_ms')).as('due_at')])
    .where(({ exists }) => exists(probeEach(storedPayment.select('payments.claim'))))
    .orderBy('order_id')
    .orderBy('reference');
  const decidedIds = settled.flatMap(({ payment }) => (payment.status === 'AUTHORIZED' ? [] : payment.orderId));
  const statement = database
    .with('released', () => releaseWaitingMails(database, decidedIds))
    .insertInto('payments')
    .columns([...copied, 'due_at'])
    .expression(stillStored)
    .onConflict((conflict) =>
      conflict
        .columns(KEY)
        .doUpdateSet((eb) => {
          const isDecided = eb('excluded.status', '<>', 'AUTHORIZED');
          const hasNews = eb.or([eb.ref('payments.is_woken'), eb.ref('payments.must_look_up')]);
          const isDueAgain = eb('excluded.attempts', '=', 0).and(hasNews);
          return {
            ...excluded(copied.filter((column) => !FIXED_COLUMNS.has(column))),
            settled_at: eb.case().when(isDecided).then(eb.fn.coalesce('payments.settled_at', databaseNow)).end(),
            due_at: eb.case().when(isDueAgain).then(databaseNow).elseRef('excluded.due_at').end(),
            claim: null,
          };
        })
        .whereRef('payments.claim', '=', 'excluded.claim'),
    );
  await executeAlone(database, statement);
}
