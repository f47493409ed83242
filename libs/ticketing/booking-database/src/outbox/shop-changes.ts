/**
 * Changes that no record of `reservation-events` causes: of events, at the door, and by operators. The transaction that
 * makes one also writes it to the outbox. The workers apply all records of `shop-changes`, which has an effect only in a
 * restored database (T19). So every change here must be idempotent, also after the later changes of the same rows.
 */
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import {
  type EventEdited,
  type PaymentEdited,
  reservationEvents,
  type ShopChange,
  shopChanges,
  supersedes,
} from '@seatlog/booking';
import { type RawBuilder, sql } from 'kysely';
import { addMissedNotices, confirmedOrdersOf } from '../catalogue/event-moves.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { databaseNow, setsRevisions } from '../connection/expressions.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { MailRepository } from '../tickets/mail-repository.ts';
import { refundMailsBetween } from '../tickets/refund-mails.ts';
import { OUTBOX_CHANNEL } from './outbox-channel.ts';

/** Key of the advisory lock that makes changes of events wait for each other. */
export const EVENTS_LOCK = 7_283_566;
export const SEATS_PER_STATEMENT = 10_000;
/** Half of what a broker accepts in a record by default. */
export const MAX_PART_LENGTH = 500_000;

/** Replaces the note of an operator, which the log does not have. */
const LOST_NOTE = 'the note was lost in a restore';

/** A change that one statement makes. */
type SimpleChange = Exclude<ShopChange, EventEdited | PaymentEdited>;
type Row = Readonly<Record<string, unknown>>;

interface EventRows {
  readonly event: Row;
  readonly seats: readonly Row[];
  readonly moves: readonly Row[];
}

/** Makes a change and announces it. Returns false if the database has it already. */
export async function makeChange(transaction: BookingTransaction, change: SimpleChange): Promise<boolean> {
  const isNew = await apply(transaction, change);
  if (isNew) await announce(transaction, change);
  return isNew;
}

/** Announces the rows of an event that this transaction has changed, as its next edition. */
export async function announceEdition(transaction: BookingTransaction, eventId: string): Promise<void> {
  const editedAt = Date.now();
  const { rows } = await sql<{ edition: number; json: string }>`
    UPDATE events SET edition = edition + 1, edited_at = ${new Date(editedAt)} WHERE id = ${eventId}
    RETURNING edition, json_build_object(
      'event', events,
      'seats', ARRAY(SELECT seats FROM seats WHERE event_id = ${eventId}),
      'moves', ARRAY(SELECT event_moves FROM event_moves WHERE event_id = ${eventId})
    )::text AS json`.execute(transaction);
  for (const { edition, json } of rows) {
    const text = (await promisify(gzip)(json, { level: 1 })).toString('base64');
    const parts = Math.ceil(text.length / MAX_PART_LENGTH);
    for (let part = 0; part < parts; part += 1) {
      const data = text.slice(part * MAX_PART_LENGTH, (part + 1) * MAX_PART_LENGTH);
      await announce(transaction, { type: 'EventEdited', version: 1, eventId, edition, editedAt, part, parts, data });
    }
  }
}

/** Applies records of `shop-changes`, in the order of the log. */
export function applyShopChanges(database: BookingDatabase, changes: readonly ShopChange[]): Promise<void> {
  return inTransaction(database, async (transaction) => {
    for (const change of changes) {
      if (change.type === 'EventEdited') await collectPart(transaction, change);
      else if (change.type === 'PaymentEdited') await storePayment(transaction, change);
      else await apply(transaction, change);
    }
  });
}

export async function announce(transaction: BookingTransaction, ...changes: readonly ShopChange[]): Promise<void> {
  const messages = changes.map((payload) => ({ key: keyOf(payload), payload }));
  await sql`
    INSERT INTO outbox (message_id, topic, record_key, payload)
    SELECT gen_random_uuid(), ${shopChanges.name}, key, payload
    FROM jsonb_to_recordset(${JSON.stringify(messages)}::jsonb) AS message (key text, payload jsonb)
    RETURNING pg_notify(${OUTBOX_CHANNEL}, '')`.execute(transaction);
}

function keyOf(change: ShopChange): string {
  if ('orderId' in change) return change.orderId;
  if ('eventId' in change) return change.eventId;
  return 'reservationId' in change ? change.reservationId : `${change.partition}@${offsetsOf(change)[0]}`;
}

function offsetsOf(change: { readonly offset: number } | { readonly offsets: readonly number[] }): readonly number[] {
  return 'offsets' in change ? change.offsets : [change.offset];
}

async function apply(transaction: BookingTransaction, change: SimpleChange): Promise<boolean> {
  return (await statementOf(change).execute(transaction)).rows.length > 0;
}

/** Each statement returns a row if it has changed something. An admission can arrive before its reservation. */
function statementOf(change: SimpleChange): RawBuilder<unknown> {
  if (change.type === 'EventCancelled') {
    const at = new Date(change.cancelledAt);
    // An API of an earlier release knows only the end of the sale. The earliest cancellation counts, in any order.
    return sql`
      UPDATE events SET cancelled_at = ${at}, sale_ends_at = least(sale_ends_at, ${at}), revision = revision + 1
      WHERE id = ${change.eventId} AND coalesce(cancelled_at > ${at}, true) RETURNING id`;
  }
  if ('resolvedAt' in change) {
    const topic = 'topic' in change ? change.topic : reservationEvents.name;
    // A record that was parked after the backup gets its row here, so that the replay does not park it again.
    return sql`
      INSERT INTO parked_records AS stored (topic, partition, record_offset, code, message, attempts, replayed_at)
      SELECT ${topic}, ${change.partition}, unnest(${offsetsOf(change)}::bigint[]), 'RESOLVED', '', 1, ${new Date(change.resolvedAt)}
      ON CONFLICT (topic, partition, record_offset) DO UPDATE SET replayed_at = excluded.replayed_at
      WHERE stored.replayed_at IS NULL RETURNING id`;
  }
  if (change.type === 'ContactErased') {
    // The inbox protects an address that an operator has entered after the erasure.
    return sql`
      WITH added AS (
        INSERT INTO inbox (consumer, message_id) VALUES ('erasures', ${change.erasureId})
        ON CONFLICT DO NOTHING RETURNING ${change.orderId}::uuid AS order_id
      ), ${erasureOf(sql`SELECT order_id FROM added`)} TABLE added`;
  }
  const { reservationId: id, gate } = change;
  const at = new Date(change.admittedAt);
  // Release 0.4.0 has stored microseconds.
  const isThisOne = sql`date_trunc('milliseconds', admitted_at) = ${at}`;
  const isNotUndone = sql`NOT EXISTS (SELECT FROM undone_admissions WHERE reservation_id = ${id} AND ${isThisOne})`;
  if (change.type === 'TicketAdmitted') {
    return sql`
      WITH added AS (
        INSERT INTO admissions (reservation_id, scan_id, gate, admitted_at) SELECT ${id}, ${change.scanId}, ${gate}, ${at}
        WHERE ${isNotUndone} AND NOT EXISTS (SELECT FROM admissions WHERE reservation_id = ${id})
        ON CONFLICT DO NOTHING RETURNING reservation_id
      ), stamped AS (
        UPDATE reservations SET admitted_at = coalesce(admitted_at, ${at}) WHERE id = (TABLE added)
      ) TABLE added`;
  }
  return sql`
    WITH added AS (
      INSERT INTO undone_admissions (reservation_id, admitted_at, gate, undone_at, undone_at_gate)
      SELECT ${id}, ${at}, ${gate}, ${new Date(change.undoneAt)}, ${change.undoneAtGate} WHERE ${isNotUndone}
      ON CONFLICT DO NOTHING RETURNING reservation_id
    ), cleared AS (
      UPDATE reservations SET admitted_at = NULL WHERE id = (TABLE added) AND ${isThisOne}
    ), deleted AS (
      DELETE FROM admissions WHERE reservation_id = (TABLE added) AND coalesce(${isThisOne}, true)
    ) TABLE added`;
}

/** Parts of a WITH clause that erase the contacts of these orders. The texts and errors of their mails contain them too. */
export function erasureOf(orderIds: RawBuilder<unknown>): RawBuilder<unknown> {
  return sql`
    erased AS (
      INSERT INTO contacts (order_id, search_text) SELECT *, '' FROM (${orderIds}) AS ids
      ON CONFLICT (order_id) DO UPDATE SET name = NULL, email = NULL, search_text = ''
    ), deleted AS (
      DELETE FROM mails WHERE order_id = ANY(ARRAY(${orderIds}))
    )`;
}

/** Gives a payment the refunds that the operator has seen. It can arrive before its order, and is compared with the provider. */
async function storePayment(transaction: BookingTransaction, edited: PaymentEdited): Promise<void> {
  const { orderId, reference, eventId, amount, currency, status, captureFailure, edition } = edited;
  const refunds = edited.refunds.map((each) => (each.status === 'REPAID' ? { ...each, note: LOST_NOTE } : each));
  const changes = {
    amount,
    status,
    capture_failure: captureFailure,
    refunds: JSON.stringify(refunds),
    closed_note: edited.isClosed ? LOST_NOTE : null,
    edition,
    edited_at: new Date(edited.editedAt),
    must_look_up: true,
  };
  const { numInsertedOrUpdatedRows } = await transaction
    .insertInto('payments')
    .values({ order_id: orderId, reference, event_id: eventId, currency, ...changes })
    .onConflict((conflict) =>
      conflict
        .columns(['order_id', 'reference'])
        .doUpdateSet({ ...changes, claim: null, due_at: databaseNow })
        // The condition is that of `supersedes`.
        .where((eb) =>
          eb(
            eb.refTuple('excluded.edition', 'payments.edited_at'),
            '>',
            eb.refTuple('payments.edition', 'excluded.edited_at'),
          ),
        ),
    )
    .executeTakeFirst();
  if (numInsertedOrUpdatedRows === 0n) return;
  const mails = refundMailsBetween({ ...edited, refunds: [] }, edited);
  await new MailRepository(transaction).add(
    mails.filter(({ request }) => 'how' in request && request.how === 'repaid'),
  );
}

/** Keeps a part of an edition that the database lacks, and stores the event once all parts are there. */
async function collectPart(transaction: BookingTransaction, edited: EventEdited): Promise<void> {
  const { eventId, part, parts, data } = edited;
  const isMissing = async (): Promise<boolean> => {
    const stored = await transaction
      .selectFrom('events')
      .select(['edition', 'edited_at'])
      .where('id', '=', eventId)
      .executeTakeFirst();
    return supersedes(edited, stored && { edition: stored.edition, editedAt: stored.edited_at?.getTime() ?? 0 });
  };
  // The first check needs no lock, so that a worker does not wait while the next event of a season is stored.
  if (!(await isMissing())) return;
  await sql`SELECT pg_advisory_xact_lock(${EVENTS_LOCK})`.execute(transaction);
  if (!(await isMissing())) return;
  const editedAt = new Date(edited.editedAt);
  await transaction
    .insertInto('event_parts')
    .values({ event_id: eventId, edited_at: editedAt, part, data })
    .onConflict((conflict) => conflict.doNothing())
    .execute();
  const { rows } = await sql<{ text: string }>`
    SELECT string_agg(data, '' ORDER BY part) AS text FROM event_parts
    WHERE event_id = ${eventId} AND edited_at = ${editedAt} HAVING count(*) = ${parts}`.execute(transaction);
  for (const { text } of rows) {
    // With its code, the error of zlib would count as transient.
    const json = await promisify(gunzip)(Buffer.from(text, 'base64')).catch((cause: unknown) => {
      throw new Error(`the data of the event ${eventId} is corrupt`, { cause });
    });
    await storeEvent(transaction, eventId, JSON.parse(json.toString()) as EventRows);
    await transaction
      .deleteFrom('event_parts')
      .where('event_id', '=', eventId)
      .where('edited_at', '<=', editedAt)
      .execute();
  }
}

async function storeEvent(transaction: BookingTransaction, eventId: string, rows: EventRows): Promise<void> {
  const { event, seats, moves } = rows;
  // A cancellation is final, and services notice a change only by a new revision.
  const kept = {
    cancelled_at: sql`events.cancelled_at`,
    sale_ends_at: sql`least(excluded.sale_ends_at, events.cancelled_at)`,
    revision: sql`greatest(excluded.revision, events.revision + 1)`,
  };
  await sql`SELECT ${setsRevisions}`.execute(transaction);
  await upsert('events', [event], kept).execute(transaction);
  await removeOtherSeats(
    transaction,
    eventId,
    seats.map(({ id }) => String(id)),
  );
  for (let start = 0; start < seats.length; start += SEATS_PER_STATEMENT)
    await upsert('seats', seats.slice(start, start + SEATS_PER_STATEMENT)).execute(transaction);
  await markFinished(transaction, eventId);
  if (moves.length === 0) return;
  const added = await sql`${insertion('event_moves', moves)} ON CONFLICT DO NOTHING RETURNING 1`.execute(transaction);
  if (added.rows.length === 0) return;
  const orders = confirmedOrdersOf(transaction, eventId).select(['id as orderId', 'event_id as eventId']);
  await addMissedNotices(transaction, await orders.execute());
}

/** Call it in the transaction that gives the event a revision which covers all its seats. */
export async function markFinished(transaction: BookingTransaction, eventId: string): Promise<void> {
  await transaction.deleteFrom('unfinished_events').where('event_id', '=', eventId).execute();
}

async function removeOtherSeats(
  transaction: BookingTransaction,
  eventId: string,
  keptIds: readonly string[],
): Promise<void> {
  await sql`
    UPDATE seats SET status = 'REMOVED' WHERE id IN (
      SELECT id FROM seats WHERE event_id = ${eventId} EXCEPT SELECT unnest(${keptIds}::text[])
    )`.execute(transaction);
}

/** Names only the columns of the rows, so that those of a later migration get their defaults. */
function insertion(table: string, rows: readonly Row[]): RawBuilder<unknown> {
  const columns = sql.join(Object.keys(rows[0] ?? {}).map((name) => sql.id(name)));
  return sql`
    INSERT INTO ${sql.id(table)} (${columns})
    SELECT ${columns} FROM json_populate_recordset(NULL::${sql.id(table)}, ${JSON.stringify(rows)})`;
}

function upsert(
  table: string,
  rows: readonly Row[],
  exceptions: Readonly<Record<string, RawBuilder<unknown>>> = {},
): RawBuilder<unknown> {
  const assignments = Object.keys(rows[0] ?? {}).map(
    (name) => sql`${sql.id(name)} = ${exceptions[name] ?? sql.id('excluded', name)}`,
  );
  return sql`${insertion(table, rows)} ON CONFLICT (id) DO UPDATE SET ${sql.join(assignments)}`;
}
