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
import { type RawBuilder, sql } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs, anyOf, fromNow } from '../connection/expressions.ts';
import { databaseTime } from '../connection/replaying.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import { FIRST_MESSAGE, OUTBOX_CHANNEL } from './outbox-channel.ts';

/** Key of the advisory lock. Any number that nothing else in the database uses. */
const CLAIM_LOCK = 7_345_002;
/** By default, brokers refuse a record whose timestamp is more than an hour ahead. */
const MAX_AHEAD_MS = 55 * 60_000;
/** A claim or a pause that ends this much later than a new lease was set while the clock was ahead, and is void (T34). */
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

/**
 * The ids increase in the order of the list. A message that is already in the outbox is skipped. If the outbox was empty,
 * the relay may be asleep, so it is notified. The `writes` that cause the messages become parts of the same statement.
 */
export async function insertIntoOutbox(
  transaction: BookingTransaction,
  messages: readonly NewMessage[],
  writes: readonly RawBuilder<unknown>[] = [],
): Promise<void> {
  if (messages.length + writes.length === 0) return;
  const parts = writes.map((write, index) => sql`${sql.raw(`write_${index}`)} AS (${write}), `);
  await sql`
    WITH ${sql.join(parts, sql``)} inserted AS (
      INSERT INTO outbox (message_id, topic, record_key, payload, trace_context)
      SELECT * FROM jsonb_to_recordset(${JSON.stringify(messages)}::jsonb)
        AS message ("messageId" uuid, topic text, "recordKey" text, payload jsonb, "traceContext" jsonb)
      ON CONFLICT (message_id) DO NOTHING
    )
    SELECT pg_notify(${OUTBOX_CHANNEL}, ${FIRST_MESSAGE})
    WHERE ${messages.length > 0} AND (SELECT max(id) FROM outbox) IS NULL`.execute(transaction);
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
  /** Must be longer than publishing can take. */
  readonly leaseMs: number;
  readonly exceptTopics?: readonly string[];
  /**
   * The latest `publishedUntil` that the relay knows of. Nothing is claimed if the database has an earlier one, because
   * that is the evidence of a restore, and the claim would hide it.
   */
  readonly seen?: number;
}

type OutboxRow = Omit<OutboxMessage, 'traceContext'> & { readonly traceContext: TraceContext | null };

/**
 * Returns the claimed messages sorted by id. Publish the messages of a key in this order, and none after a failed one.
 *
 * Only one relay claims at a time. A key can have claimed messages although its oldest message is not claimed, because
 * transactions do not commit in the order of their ids. A statement that runs concurrently with the other claim would
 * not see it.
 */
export async function claimOutbox(database: BookingDatabase, options: ClaimOptions): Promise<OutboxMessage[]> {
  const { claimant, limit, leaseMs, exceptTopics = [], seen } = options;
  let stamp: Pick<OutboxMessage, 'timestamp'> | undefined = {};
  const claimed = await inTransaction(database, async (transaction) => {
    await sql`SELECT pg_advisory_xact_lock(${CLAIM_LOCK})`.execute(transaction);
    if (seen !== undefined) [stamp] = (await transaction.executeQuery(raisePublishedUntil(transaction, seen))).rows;
    if (stamp === undefined) return { rows: [] };
    // No joins, only index probes. The outbox is usually empty when it is analyzed, so the planner would join a backlog
    // with itself row by row.
    return sql<OutboxRow>`
      WITH heads AS (
        SELECT topic, record_key FROM outbox AS head
        WHERE topic <> ALL(${exceptTopics}::text[]) AND NOT EXISTS (
          SELECT FROM outbox AS other
          WHERE other.topic = head.topic AND other.record_key = head.record_key
            AND (other.id < head.id OR other.claimed_until BETWEEN now() AND ${fromNow(leaseMs + LEASE_MARGIN_MS)})
          OFFSET 0
        )
        ORDER BY head.id LIMIT ${limit}
      ), runs AS (
        SELECT message.* FROM heads CROSS JOIN LATERAL (
          SELECT id, pg_column_size(payload) AS bytes FROM outbox
          WHERE topic = heads.topic AND record_key = heads.record_key OFFSET 0
        ) AS message
        ORDER BY message.id LIMIT ${limit}
      ), sized AS (
        SELECT id, sum(bytes) OVER (ORDER BY id) - bytes AS bytes_before FROM runs
      )
      UPDATE outbox SET
        claimed_by = ${claimant},
        claimed_until = now() + ${leaseMs} * interval '1 millisecond',
        attempts = attempts + 1
      WHERE id = ANY(ARRAY(SELECT id FROM sized WHERE bytes_before < ${MAX_CLAIM_BYTES}))
      RETURNING id, message_id AS "messageId", topic, record_key AS "recordKey", payload, attempts - 1 AS attempts,
                created_at AS "createdAt", trace_context AS "traceContext"`.execute(transaction);
  });
  return claimed.rows
    .map((row) => ({ ...row, ...stamp, traceContext: row.traceContext ?? undefined }))
    .sort((a, b) => a.id - b.id);
}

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
  const rows = failed.flatMap(({ ids, delayMs, ...cause }) =>
    ids.map((id, index) => ({ id, delayMs, ...(index === 0 && cause) })),
  );
  await sql`
    UPDATE outbox SET claimed_until = now() + "delayMs" * interval '1 millisecond', error = failed.error, error_code = code
    FROM jsonb_to_recordset(${JSON.stringify(rows)}::jsonb) AS failed (id bigint, "delayMs" float8, error text, code text)
    WHERE outbox.id = failed.id AND claimed_by = ${claimant}`.execute(database);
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
