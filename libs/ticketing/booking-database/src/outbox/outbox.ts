/**
 * Inserts outbox messages, and claims, deletes and postpones them for the relay.
 * A claim is a lease, not an open transaction, so
 * publishing holds no database locks, and the claims of a crashed relay expire.
 *
 * A relay claims the messages of a key starting with the oldest. While one of them is claimed or postponed, no other
 * relay can claim messages with this key, so the order per key holds with any number of relays. A message may be
 * published twice under the same message id if a relay crashes before deleting it or exceeds its lease.
 */
import { type PaymentEvent, paymentEvents } from '@seatlog/booking';
import type { TraceContext } from '@seatlog/service/tracing';
import { type AliasedExpression, sql } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase, Insertion } from '../connection/database.ts';
import { ageMs, allOf, anyOf, anyRowOf, databaseNow, fromNow } from '../connection/expressions.ts';
import { databaseTime } from '../connection/replaying.ts';
import { probeEach, rowsOf } from '../connection/rows-of.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import { FIRST_MESSAGE, OUTBOX_CHANNEL } from './outbox-channel.ts';

/** Key of the advisory lock. Any number that nothing else in the database uses. */
const CLAIM_LOCK = 7_345_002;
/** By default, brokers refuse a record whose timestamp is more than an hour ahead. */
const MAX_AHEAD_MS = 55 * 60_000;
/** A claim or a pause that ends this much later than the longest lease was set while the clock was ahead, and is void (T34). */
const LEASE_MARGIN_MS = 60_000;
/** A claim ends with the message that exceeds this, because the halls of a season would not fit into the relay's memory. */
const MAX_CLAIM_BYTES = 4 * 1024 * 1024;

export interface OutboxMessage {
  readonly id: number;
  readonly messageId: string;
  readonly topic: string;
  readonly recordKey: string;
  readonly payload: object;
  /** Number of earlier claims. */
  readonly attempts: number;
  readonly createdAt: Date;
  /** The timestamp that its record must have, which the database has stored (T15). Set by a claim with `seen`. */
  readonly timestamp?: number;
  readonly traceContext?: TraceContext | undefined;
}

export type NewMessage = Pick<OutboxMessage, 'messageId' | 'topic' | 'recordKey' | 'traceContext'> & {
  readonly payload: { readonly orderId: string };
};

export function toPaymentMessage(payload: PaymentEvent): NewMessage {
  return { messageId: payload.messageId, topic: paymentEvents.name, recordKey: payload.orderId, payload };
}

export async function insertIntoOutbox(
  transaction: BookingTransaction,
  messages: readonly NewMessage[],
): Promise<void> {
  if (messages.length === 0) return;
  await transaction
    .with('new_messages', () => outboxInsertion(transaction, messages))
    .selectNoFrom(wakeSleepingRelay(transaction, messages))
    .execute();
}

/** The ids increase in the order of the list. A message that is already in the outbox is skipped. */
export function outboxInsertion(database: BookingDatabase, messages: readonly NewMessage[]): Insertion<'outbox'> {
  const rows = rowsOf(messages, {
    message_id: ['uuid', (message) => message.messageId],
    topic: ['text', (message) => message.topic],
    record_key: ['text', (message) => message.recordKey],
    payload: ['jsonb', (message) => JSON.stringify(message.payload)],
    trace_context: ['jsonb', ({ traceContext }) => (traceContext === undefined ? null : JSON.stringify(traceContext))],
  });
  return database
    .insertInto('outbox')
    .columns(rows.columns)
    .expression(database.selectFrom(rows.as('new')).selectAll())
    .onConflict((conflict) => conflict.column('message_id').doNothing());
}

/**
 * Notifies the relay if the outbox was empty, because it may be asleep then. Select it in the statement that inserts the
 * messages, which does not see them yet.
 */
export function wakeSleepingRelay(
  database: BookingDatabase,
  messages: readonly NewMessage[],
): AliasedExpression<unknown, 'notified'> {
  const lastId = database.selectFrom('outbox').select(({ fn }) => fn.max('id').as('id'));
  return sql`(
    SELECT pg_notify(${OUTBOX_CHANNEL}, ${FIRST_MESSAGE}) WHERE ${messages.length > 0} AND ${lastId} IS NULL
  )`.as('notified');
}

export async function isOutboxEmpty(database: BookingDatabase): Promise<boolean> {
  const { id } = await database
    .selectFrom('outbox')
    .select(({ fn }) => fn.max('id').as('id'))
    .executeTakeFirstOrThrow();
  return id === null;
}

export interface ClaimOptions {
  /** Unique name of the relay instance. */
  readonly claimant: string;
  readonly limit: number;
  /** The relay must renew a claim whose messages take longer. */
  readonly leaseMs: number;
  /** The longest lease that any relay may have. Default: `leaseMs`. */
  readonly maxLeaseMs?: number;
  readonly exceptTopics?: readonly string[];
  /**
   * The latest `publishedUntil` that the relay knows of. Nothing is claimed if the database has an earlier one, because
   * that is the evidence of a restore, and the claim would hide it.
   */
  readonly seen?: number;
}

/**
 * Returns the claimed messages sorted by id. Publish the messages of a key in this order, and none after a failed one.
 *
 * Only one relay claims at a time. A key can have claimed messages although its oldest message is not claimed, because
 * transactions do not commit in the order of their ids. A statement that runs concurrently with the other claim would
 * not see it.
 */
export async function claimOutbox(database: BookingDatabase, options: ClaimOptions): Promise<OutboxMessage[]> {
  const { claimant, limit, leaseMs, maxLeaseMs = leaseMs, exceptTopics = [], seen } = options;
  let stamp: Pick<OutboxMessage, 'timestamp'> | undefined = {};
  const claimed = await inTransaction(database, async (transaction) => {
    await sql`SELECT pg_advisory_xact_lock(${CLAIM_LOCK})`.execute(transaction);
    if (seen !== undefined) [stamp] = (await transaction.executeQuery(raisePublishedUntil(transaction, seen))).rows;
    if (stamp === undefined) return { rows: [] };
    const horizonMs = maxLeaseMs + LEASE_MARGIN_MS;
    return transaction.executeQuery(claim(transaction, claimant, limit, leaseMs, horizonMs, exceptTopics));
  });
  return claimed.rows
    .map((row) => ({ ...row, ...stamp, traceContext: row.traceContext ?? undefined }))
    .sort((a, b) => a.id - b.id);
}

/**
 * No joins, only index probes. The outbox is usually empty when it is analyzed, so the planner would join a backlog with
 * itself row by row. A claim that ends after `horizonMs` is void.
 */
const claim = compileOnce(
  (database, claimant: string, limit: number, leaseMs: number, horizonMs: number, exceptTopics: readonly string[]) =>
    database
      // The keys whose oldest message may be claimed.
      .with('heads', (query) =>
        query
          .selectFrom('outbox as head')
          .select(['topic', 'record_key'])
          .where('topic', '<>', allOf(exceptTopics))
          .where(({ not, exists, selectFrom }) => {
            const blockers = selectFrom('outbox as other')
              .select('other.id')
              .whereRef('other.topic', '=', 'head.topic')
              .whereRef('other.record_key', '=', 'head.record_key')
              .where((eb) =>
                eb('other.id', '<', eb.ref('head.id')).or(
                  eb.between('other.claimed_until', databaseNow, fromNow(horizonMs)),
                ),
              );
            return not(exists(probeEach(blockers)));
          })
          .orderBy('head.id')
          .limit(limit),
      )
      // The oldest messages of those keys.
      .with('runs', (query) =>
        query
          .selectFrom('heads')
          .crossJoinLateral((eb) =>
            eb
              .selectFrom('outbox')
              .select(({ fn }) => ['id', fn<number>('pg_column_size', ['payload']).as('bytes')])
              .whereRef('outbox.topic', '=', 'heads.topic')
              .whereRef('outbox.record_key', '=', 'heads.record_key')
              .$call(probeEach)
              .as('message'),
          )
          .selectAll('message')
          .orderBy('message.id')
          .limit(limit),
      )
      .with('sized', (query) =>
        query.selectFrom('runs').select(['id', sql<number>`sum(bytes) OVER (ORDER BY id) - bytes`.as('bytes_before')]),
      )
      .updateTable('outbox')
      .set((eb) => ({ claimed_by: claimant, claimed_until: fromNow(leaseMs), attempts: eb('attempts', '+', 1) }))
      .where('id', '=', ({ selectFrom }) =>
        anyRowOf(selectFrom('sized').select('sized.id').where('bytes_before', '<', MAX_CLAIM_BYTES)),
      )
      .returning((eb) => [
        'id',
        'message_id as messageId',
        'topic',
        'record_key as recordKey',
        'payload',
        eb('attempts', '-', 1).as('attempts'),
        'created_at as createdAt',
        'trace_context as traceContext',
      ]),
);

/**
 * Each claim gets a later timestamp than the one before, also after the clock has gone back. A backup would otherwise
 * cover records that are published after it, and its restore would go unnoticed.
 */
const raisePublishedUntil = compileOnce((database, seen: number) =>
  database
    .updateTable('recovery')
    .set(
      'published_until',
      ({ ref }) => sql`greatest(${ref('published_until')} + 1, ${databaseTime} + ${ref('append_margin_ms')})`,
    )
    .where(({ fn }) => fn.coalesce('published_until', sql.lit(0)), '>=', seen)
    .returning(({ ref }) =>
      sql<number>`least(${ref('published_until')} - ${ref('append_margin_ms')}, ${databaseTime} + ${MAX_AHEAD_MS})`.as(
        'timestamp',
      ),
    ),
);

/** For brokers that replace the timestamps of records by the time of their append, which is up to `marginMs` later. */
export async function allowForAppendTime(database: BookingDatabase, marginMs: number): Promise<void> {
  await database
    .updateTable('recovery')
    .set('append_margin_ms', marginMs)
    .set('published_until', (eb) => eb('published_until', '+', marginMs))
    .where('append_margin_ms', '<', marginMs)
    .execute();
}

/** Extends the claims on messages that are still in flight, unless another relay has taken them. */
export async function renewOutboxClaims(
  database: BookingDatabase,
  claimant: string,
  ids: readonly number[],
  leaseMs: number,
): Promise<void> {
  await database
    .updateTable('outbox')
    .set('claimed_until', fromNow(leaseMs))
    .where('id', '=', anyOf(ids))
    .where('claimed_by', '=', claimant)
    .execute();
}

const deletion = compileOnce((database, claimant: string, ids: readonly number[]) =>
  database.deleteFrom('outbox').where('id', '=', anyOf(ids)).where('claimed_by', '=', claimant),
);

/** Deletes messages that the broker has acknowledged. Returns how many of them this relay still owned. */
export async function deleteFromOutbox(
  database: BookingDatabase,
  claimant: string,
  ids: readonly number[],
): Promise<number> {
  const deleted = await executeAlone(database, deletion(database, claimant, ids));
  return Number(deleted.numAffectedRows ?? 0n);
}

export interface FailedPublication {
  /** The message that has failed, and then the claimed messages behind it. */
  readonly ids: readonly number[];
  readonly delayMs: number;
  readonly error: string;
  readonly code: string | null;
}

/** Postpones messages that could not be published, and with them all later messages of their keys. */
export async function postponeOutbox(
  database: BookingDatabase,
  claimant: string,
  failed: readonly FailedPublication[],
): Promise<void> {
  const messages = failed.flatMap((failure) => failure.ids.map((id, index) => ({ id, failure, isCause: index === 0 })));
  const rows = rowsOf(messages, {
    id: ['bigint', ({ id }) => id],
    delay_ms: ['float8', ({ failure }) => failure.delayMs],
    error: ['text', ({ failure, isCause }) => (isCause ? failure.error : null)],
    code: ['text', ({ failure, isCause }) => (isCause ? failure.code : null)],
  });
  await database
    .updateTable('outbox')
    .from(rows.as('failed'))
    .set(({ ref }) => ({
      claimed_until: fromNow(ref('failed.delay_ms')),
      error: ref('failed.error'),
      error_code: ref('failed.code'),
    }))
    .whereRef('outbox.id', '=', 'failed.id')
    .where('claimed_by', '=', claimant)
    .execute();
}

export interface OutboxBacklog {
  readonly messages: number;
  /** 0 if the outbox is empty. */
  readonly oldestAgeMs: number;
}

export function outboxBacklog(database: BookingDatabase): Promise<OutboxBacklog> {
  return database
    .selectFrom('outbox')
    .select(({ fn }) => [fn.countAll<number>().as('messages'), ageMs(fn.min('created_at')).as('oldestAgeMs')])
    .executeTakeFirstOrThrow();
}

/** Like `outboxBacklog`, without the keys that a failed message holds up. The relay should have published these. */
export function unexplainedBacklog(database: BookingDatabase): Promise<OutboxBacklog> {
  const keys = database
    .selectFrom('outbox')
    .select(({ fn }) => [fn.countAll<number>().as('messages'), fn.min('created_at').as('since')])
    .groupBy(['topic', 'record_key'])
    .having((eb) => eb.fn<boolean>('bool_and', [eb('error', 'is', null).or('attempts', '<', STUCK_AFTER_ATTEMPTS)]));
  return database
    .selectFrom(keys.as('keys'))
    .select(({ fn }) => [
      sql<number>`coalesce(${fn.sum('messages')}, 0)::bigint`.as('messages'),
      ageMs(fn.min('since')).as('oldestAgeMs'),
    ])
    .executeTakeFirstOrThrow();
}
