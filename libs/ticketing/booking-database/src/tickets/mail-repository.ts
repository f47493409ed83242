import type { Payment } from '@seatlog/booking';
import type { FailedMails, MailboxEntry, MailMessage, MailSummary } from '@seatlog/contracts';
import { sql } from 'kysely';
import { addMissedNotices, type OrderOfEvent, type Schedule } from '../catalogue/event-moves.ts';
import { readLogo, type StoredLogo } from '../catalogue/read-catalogue.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs, fromNow } from '../connection/expressions.ts';
import { isReplaying } from '../connection/replaying.ts';
import { executeAlone } from '../connection/transaction.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';

/** Older mails leave the mailbox. */
const MAILBOX_SIZE = 100;
const LISTED_FAILURES = 20;
/** A refund that is made within this time needs only one mail, which reports the cancellation too. */
const CANCELLATION_DELAY_MS = 5000;

/** Must match the index `mails_due_by_priority`. */
const isNotice = sql`(mail.request->>'kind' NOT IN ('confirmation', 'links'))`;

/** The mail would call tickets valid whose payment can still fail. */
const awaitsCapture = sql`
  mail.request->>'kind' IN ('confirmation', 'moved') AND EXISTS (
    SELECT FROM orders WHERE id = mail.order_id AND status = 'CONFIRMED' AND payment_reference IS NOT NULL
      AND jsonb_path_exists(seats, '$[*] ? (@.amount > 0)')
      AND NOT EXISTS (
        SELECT FROM payments WHERE reference = payment_reference AND order_id = orders.id AND status = 'CAPTURED' OFFSET 0
      )
    OFFSET 0
  )`;

/** Selects the failed mails from `mails AS mail`, except for a confirmation that a later one has replaced. */
const isFailed = sql`
  status = 'FAILED' AND NOT EXISTS (
    SELECT FROM mails AS later WHERE later.order_id = mail.order_id AND later.id > mail.id
      AND mail.request->>'kind' = 'confirmation' AND later.request->>'kind' = 'confirmation'
  )`;

export type MailRequest =
  /** The limits on mails do not apply to one that an operator has asked for. */
  | { readonly kind: 'confirmation'; readonly byOperator?: boolean }
  /** The links to these orders, for a buyer who has lost them. */
  | { readonly kind: 'links'; readonly orderIds: readonly string[] }
  /** The event has a new start or venue. `movedAt` is in milliseconds since the epoch. */
  | { readonly kind: 'moved'; readonly previous: Schedule; readonly movedAt: number }
  /** All seats of the order that have ended so far, whatever has happened to their money. */
  | { readonly kind: 'cancellation'; readonly seatIds: readonly string[] }
  /** `released` means that the card was never charged, and `repaid` that an operator has paid without the provider. */
  | {
      readonly kind: 'refund';
      readonly seatIds: readonly string[];
      readonly amount: number;
      readonly how: 'refunded' | 'released' | 'repaid';
    }
  | { readonly kind: 'refund-failed'; readonly seatIds: readonly string[]; readonly amount: number };

export interface NewMail {
  readonly messageId: string;
  readonly orderId: string;
  readonly request: MailRequest;
}

export interface DueMail extends NewMail {
  readonly mailId: number;
  /** Including this one. */
  readonly attempts: number;
}

/** Times are in milliseconds since the epoch. */
export interface StoredMail extends NewMail {
  readonly status: MailSummary['status'];
  readonly createdAt: number;
  /** When it got its status. Meaningless while it is due. */
  readonly settledAt: number;
}

/** What decides, besides the order, whether a mail is still needed. */
export interface MailBackground {
  /** All mails of the order, oldest first. */
  readonly mails: readonly StoredMail[];
  readonly payment: Pick<Payment, 'status' | 'refunds'> | null;
  /** Of the organiser of the order's event. */
  readonly logo: StoredLogo | null;
}

export interface ClaimedMails {
  readonly due: readonly DueMail[];
  /** Mails that were put back, because they wait for a capture. */
  readonly postponed: number;
}

export type MailOutcome =
  | { readonly status: 'SENT' | 'SKIPPED' }
  | { readonly status: 'KEPT'; readonly message: MailMessage }
  | { readonly status: 'FAILED'; readonly error: string }
  /** `isOutage` if the mail server would have failed any mail. Such attempts do not add up to giving this one up. */
  | { readonly status: 'DUE'; readonly error: string; readonly delayMs: number; readonly isOutage?: true };

/** It has the message id, because a restore during the delivery can give the id of the row to another mail (T15). */
export type SettledMail = MailOutcome & Pick<DueMail, 'messageId' | 'mailId'>;

/** The mails that buyers are owed, their outcomes, and the built-in mailbox. */
export class MailRepository {
  readonly #database: BookingDatabase;

  constructor(database: BookingDatabase) {
    this.#database = database;
  }

  /** Omits orders without an address, and repeated message ids. Returns the number of new mails. */
  async add(mails: readonly NewMail[]): Promise<number> {
    const orderIds = mails.map(({ orderId }) => orderId);
    const { rows } = await sql`
      INSERT INTO mails (message_id, order_id, request, next_attempt_at)
      SELECT message_id, order_id, request::jsonb, now() + delay_ms * interval '1 millisecond' FROM unnest(
        ${mails.map(({ messageId }) => messageId)}::uuid[],
        ${orderIds}::uuid[],
        ${mails.map(({ request }) => JSON.stringify(request))}::text[],
        ${mails.map(({ request }) => (request.kind === 'cancellation' ? CANCELLATION_DELAY_MS : 0))}::integer[]
      ) WITH ORDINALITY AS mail (message_id, order_id, request, delay_ms, position)
      WHERE order_id = ANY(ARRAY(SELECT order_id FROM contacts WHERE order_id = ANY(${orderIds}::uuid[]) AND email IS NOT NULL))
      ORDER BY position ON CONFLICT DO NOTHING RETURNING id`.execute(this.#database);
    return rows.length;
  }

  addMissedNotices(orders: readonly OrderOfEvent[]): Promise<void> {
    return addMissedNotices(this.#database, orders);
  }

  /**
   * Claims due mails, tickets before notices. A notice follows the earlier mails of its order, except those that are put
   * off before their first attempt. A mail that is neither settled nor renewed within `leaseMs` is due again, except for
   * the caller that is still sending it, which names it in `ownIds`.
   *
   * A mail that waits for a capture is put back, for longer the older it is. `savePayments` makes it due again.
   */
  async claim(limit: number, leaseMs: number, ownIds: readonly number[] = []): Promise<ClaimedMails> {
    // A join would scan the table, whose statistics lag behind during a sale.
    const isWaiting = sql`(id IN (TABLE waiting))`;
    const statement = sql<DueMail & { isWaiting: boolean }>`
      WITH due AS MATERIALIZED (
        SELECT id, order_id, request FROM mails AS mail
        WHERE status = 'DUE' AND next_attempt_at <= now() AND id <> ALL(${ownIds}::bigint[]) AND NOT ${isReplaying}
          AND NOT (${isNotice} AND EXISTS (
            SELECT FROM (SELECT * FROM mails WHERE order_id = mail.order_id AND id < mail.id OFFSET 0) AS earlier
            WHERE status = 'DUE' AND (attempts > 0 OR next_attempt_at <= now()) OFFSET 0
          ))
        ORDER BY ${isNotice}, next_attempt_at LIMIT ${limit} FOR UPDATE SKIP LOCKED
      ), waiting AS MATERIALIZED (
        SELECT id FROM due AS mail WHERE ${awaitsCapture}
      )
      UPDATE mails SET attempts = attempts + (NOT ${isWaiting})::integer, next_attempt_at = now() + CASE
        WHEN ${isWaiting} THEN least(greatest(3 * (now() - created_at), interval '3 seconds'), interval '2 minutes')
        ELSE ${leaseMs} * interval '1 millisecond' END
      WHERE id = ANY(ARRAY(SELECT id FROM due))
      RETURNING id AS "mailId", message_id AS "messageId", order_id AS "orderId", request, attempts,
                ${isWaiting} AS "isWaiting"`;
    const { rows } = await executeAlone(this.#database, statement);
    const due = rows.flatMap(({ isWaiting: waits, ...mail }) => (waits ? [] : mail));
    return { due, postponed: rows.length - due.length };
  }

  /** Returns one for each id, in their order. */
  async readBackgrounds(orderIds: readonly string[]): Promise<MailBackground[]> {
    const { rows } = await sql<Omit<MailBackground, 'logo'> & { readonly logoOf: string | null }>`
      SELECT (
        SELECT coalesce(json_agg(mail ORDER BY id), '[]') FROM (
          SELECT id, message_id AS "messageId", order_id AS "orderId", request, status,
                 extract(epoch FROM created_at) * 1000 AS "createdAt",
                 extract(epoch FROM next_attempt_at) * 1000 AS "settledAt"
          FROM mails WHERE order_id = o.id
        ) AS mail
      ) AS mails, (
        SELECT json_build_object('status', status, 'refunds', refunds) FROM payments
        WHERE order_id = o.id AND reference = o.payment_reference
      ) AS payment, CASE WHEN e.logo IS NOT NULL THEN e.id END AS "logoOf"
      FROM unnest(${orderIds}::uuid[]) WITH ORDINALITY AS requested (id, position)
      LEFT JOIN LATERAL (SELECT * FROM orders WHERE id = requested.id OFFSET 0) AS o ON true
      LEFT JOIN events AS e ON e.id = o.event_id ORDER BY position`.execute(this.#database);
    const logos = new Map<string | null, StoredLogo | null>();
    for (const eventId of new Set(rows.flatMap(({ logoOf }) => logoOf ?? [])))
      logos.set(eventId, await readLogo(this.#database, eventId));
    return rows.map(({ mails, payment, logoOf }) => ({ mails, payment, logo: logos.get(logoOf) ?? null }));
  }

  async renew({ mailId, attempts }: Pick<DueMail, 'mailId' | 'attempts'>, leaseMs: number): Promise<void> {
    await this.#database
      .updateTable('mails')
      .set('next_attempt_at', fromNow(leaseMs))
      .where('id', '=', mailId)
      .where('attempts', '=', attempts)
      .execute();
  }

  async saveOutcomes(outcomes: readonly SettledMail[]): Promise<void> {
    const keptIds = outcomes.flatMap(({ status, mailId }) => (status === 'KEPT' ? mailId : [])).sort((a, b) => b - a);
    // A message that the later ones push out of the mailbox at once is not stored.
    const oldestShown = keptIds[MAILBOX_SIZE - 1] ?? 0;
    const rows = outcomes.map((each) => ({
      ...each,
      ...('error' in each && { error: each.error.replaceAll('\0', '').toWellFormed() }),
      ...(each.mailId < oldestShown && { message: null }),
    }));
    const statement = sql`
      UPDATE mails SET status = outcome.status, error = outcome.error, message = outcome.message,
                       next_attempt_at = now() + coalesce("delayMs", 0) * interval '1 millisecond',
                       attempts = CASE WHEN "isOutage" THEN least(attempts, ${STUCK_AFTER_ATTEMPTS}) ELSE attempts END
      FROM jsonb_to_recordset(${JSON.stringify(rows)}::jsonb)
        AS outcome ("messageId" uuid, status text, error text, message jsonb, "delayMs" float8, "isOutage" boolean)
      WHERE message_id = "messageId" AND message_id = ANY(${outcomes.map(({ messageId }) => messageId)}::uuid[])`;
    await executeAlone(this.#database, statement);
    if (keptIds.length === 0) return;
    // Two processes that waited for each other's rows would deadlock. The limit makes the planner use the index.
    await sql`
      UPDATE mails SET message = NULL WHERE id = ANY(ARRAY(
        SELECT id FROM mails
        WHERE id = ANY(ARRAY(
          SELECT id FROM mails WHERE message IS NOT NULL
          ORDER BY id DESC OFFSET ${sql.lit(MAILBOX_SIZE)} LIMIT ${sql.lit(2 * MAILBOX_SIZE)}
        ))
        FOR UPDATE SKIP LOCKED
      ))`.execute(this.#database);
  }

  /** Makes the postponed confirmations of an order due, for example after its address has been corrected. Returns their number. */
  async retryNow(orderId: string): Promise<number> {
    const { rows } = await sql`
      UPDATE mails SET next_attempt_at = now()
      WHERE order_id = ${orderId} AND status = 'DUE' AND error IS NOT NULL AND request->>'kind' = 'confirmation'
      RETURNING id`.execute(this.#database);
    return rows.length;
  }

  /** Makes all failed mails due again. Returns their number. */
  async retryFailed(): Promise<number> {
    const { numAffectedRows } = await sql`
      UPDATE mails AS mail SET status = 'DUE', attempts = 0, error = NULL, next_attempt_at = now()
      WHERE ${isFailed}`.execute(this.#database);
    return Number(numAffectedRows);
  }

  async readFailed(): Promise<FailedMails> {
    const { rows } = await sql<FailedMails['latest'][number] & { count: number }>`
      SELECT id AS "mailId", order_id AS "orderId", error, count(*) OVER () FROM mails AS mail
      WHERE ${isFailed} ORDER BY id DESC LIMIT ${LISTED_FAILURES}`.execute(this.#database);
    return {
      count: rows[0]?.count ?? 0,
      latest: rows.map(({ mailId, orderId, error }) => ({ mailId, orderId, error })),
    };
  }

  /** Covers 24 hours, because a mail to a wrong address stays failed for good. */
  async countRecentFailures(): Promise<number> {
    const { rows } = await sql<{ count: number }>`
      SELECT count(*) FROM mails AS mail
      WHERE ${isFailed} AND next_attempt_at > now() - interval '24 hours'`.execute(this.#database);
    return rows[0]?.count ?? 0;
  }

  async oldestDueSeconds(): Promise<number> {
    const { ms } = await this.#database
      .selectFrom('mails')
      .select(({ fn }) => ageMs(fn.min('created_at')).as('ms'))
      .where('status', '=', sql.lit('DUE'))
      .executeTakeFirstOrThrow();
    return ms / 1000;
  }

  async ofOrder(orderId: string): Promise<MailSummary[]> {
    const { rows } = await sql<MailSummary>`
      SELECT id AS "mailId", request->>'kind' AS kind, status, to_json(created_at) AS "createdAt", error
      FROM mails WHERE order_id = ${orderId} ORDER BY id`.execute(this.#database);
    return rows;
  }

  async readMailbox(): Promise<MailboxEntry[]> {
    const { rows } = await sql<MailboxEntry>`
      SELECT id AS "mailId", message->'to' AS to, message->>'subject' AS subject, to_json(created_at) AS "createdAt",
        (SELECT time_zone FROM orders JOIN events ON events.id = orders.event_id WHERE orders.id = mails.order_id) AS "timeZone"
      FROM mails WHERE message IS NOT NULL ORDER BY id DESC`.execute(this.#database);
    return rows;
  }

  async readMessage(mailId: number): Promise<MailMessage | null> {
    const row = await this.#database.selectFrom('mails').select('message').where('id', '=', mailId).executeTakeFirst();
    return row?.message ?? null;
  }
}
