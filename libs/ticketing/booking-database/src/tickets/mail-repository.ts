import type { Payment } from '@seatlog/booking';
import type { FailedMails, MailboxEntry, MailMessage, MailSummary } from '@seatlog/contracts';
import { type NotNull, sql } from 'kysely';
import { jsonArrayFrom, jsonObjectFrom } from 'kysely/helpers/postgres';
import { addMissedNotices, type OrderOfEvent, type Schedule } from '../catalogue/event-moves.ts';
import { readLogo, type StoredLogo } from '../catalogue/read-catalogue.ts';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs, anyOf, anyRowOf, databaseNow, fromNow, toEpochMs } from '../connection/expressions.ts';
import { probeEach, requestedIds, rowsOf } from '../connection/rows-of.ts';
import { executeAlone } from '../connection/transaction.ts';
import { STUCK_AFTER_ATTEMPTS } from '../health/stuck-work.ts';
import { claimMails, kindOfMail, mail } from './claim-mails.ts';

/** Older mails leave the mailbox. */
const MAILBOX_SIZE = 100;
const LISTED_FAILURES = 20;
const DAY_MS = 86_400_000;
/** A refund that is made within this time needs only one mail, which reports the cancellation too. */
const CANCELLATION_DELAY_MS = 5000;

/** The failed mails, except for a confirmation that a later one has replaced. */
const isFailed = mail.and([
  mail('mail.status', '=', sql.lit('FAILED')),
  mail.not(
    mail.exists(
      mail
        .selectFrom('mails as later')
        .select('later.id')
        .whereRef('later.order_id', '=', 'mail.order_id')
        .whereRef('later.id', '>', 'mail.id')
        .where(kindOfMail, '=', 'confirmation')
        .where(({ ref }) => ref('later.request', '->>').key('kind'), '=', 'confirmation'),
    ),
  ),
]);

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

const backgroundsLookup = compileOnce((database, orderIds: readonly string[]) =>
  database
    .selectFrom(requestedIds(orderIds, 'uuid'))
    .crossJoinLateral((eb) =>
      probeEach(eb.selectFrom('orders').selectAll().whereRef('id', '=', 'requested.id')).as('o'),
    )
    .leftJoin('events', (join) => join.onRef('events.id', '=', 'o.event_id').on('logo', 'is not', null))
    .select(({ selectFrom }) => {
      const mails = selectFrom('mails')
        .select(['message_id as messageId', 'order_id as orderId', 'request', 'mails.status'])
        .select(({ ref }) => toEpochMs(ref('mails.created_at')).as('createdAt'))
        .select(({ ref }) => toEpochMs(ref('next_attempt_at')).as('settledAt'))
        .whereRef('order_id', '=', 'o.id')
        .orderBy('mails.id');
      const payment = selectFrom('payments')
        .select(['payments.status', 'refunds'])
        .whereRef('order_id', '=', 'o.id')
        .whereRef('reference', '=', 'o.payment_reference');
      return ['o.id', 'events.id as logoOf', jsonArrayFrom(mails).as('mails'), jsonObjectFrom(payment).as('payment')];
    }),
);

/** The mails that buyers are owed, their outcomes, and the built-in mailbox. */
export class MailRepository {
  readonly #database: BookingDatabase;

  constructor(database: BookingDatabase) {
    this.#database = database;
  }

  /** Omits orders without an address, and repeated message ids. Returns the number of new mails. */
  async add(mails: readonly NewMail[]): Promise<number> {
    const rows = rowsOf(mails, {
      message_id: ['uuid', ({ messageId }) => messageId],
      order_id: ['uuid', ({ orderId }) => orderId],
      request: ['jsonb', ({ request }) => JSON.stringify(request)],
      delay_ms: ['integer', ({ request }) => (request.kind === 'cancellation' ? CANCELLATION_DELAY_MS : 0)],
      position: ['integer', (_mail, index) => index],
    });
    const reachableOrders = this.#database
      .selectFrom('contacts')
      .select('order_id')
      .where('order_id', '=', anyOf(mails.map(({ orderId }) => orderId)))
      .where('email', 'is not', null);
    const { numInsertedOrUpdatedRows } = await this.#database
      .insertInto('mails')
      .columns(['message_id', 'order_id', 'request', 'next_attempt_at'])
      .expression((eb) =>
        eb
          .selectFrom(rows.as('new'))
          .select(({ ref }) => ['new.message_id', 'new.order_id', 'new.request', fromNow(ref('delay_ms')).as('due_at')])
          .where('new.order_id', '=', anyRowOf(reachableOrders))
          .orderBy('position'),
      )
      .onConflict((conflict) => conflict.doNothing())
      .executeTakeFirst();
    return Number(numInsertedOrUpdatedRows);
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
    const { rows } = await executeAlone(this.#database, claimMails(this.#database, limit, leaseMs, ownIds));
    const due = rows.flatMap(({ isWaiting, ...claimed }) => (isWaiting ? [] : claimed));
    return { due, postponed: rows.length - due.length };
  }

  /** Returns one for each id, in their order. */
  async readBackgrounds(orderIds: readonly string[]): Promise<MailBackground[]> {
    const { rows } = await this.#database.executeQuery(backgroundsLookup(this.#database, orderIds));
    const logos = new Map<string | null, StoredLogo | null>();
    for (const eventId of new Set(rows.flatMap(({ logoOf }) => logoOf ?? [])))
      logos.set(eventId, await readLogo(this.#database, eventId));
    const byId = new Map(rows.map((row) => [row.id, row]));
    return orderIds.map((id) => {
      const { mails = [], payment = null, logoOf = null } = byId.get(id) ?? {};
      return { mails, payment, logo: logos.get(logoOf) ?? null };
    });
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
    const rows = rowsOf(outcomes, {
      message_id: ['uuid', (each) => each.messageId],
      status: ['text', (each) => each.status],
      error: ['text', (each) => ('error' in each ? each.error.replaceAll('\0', '').toWellFormed() : null)],
      message: [
        'jsonb',
        (each) => ('message' in each && each.mailId >= oldestShown ? JSON.stringify(each.message) : null),
      ],
      delay_ms: ['float8', (each) => ('delayMs' in each ? each.delayMs : 0)],
      max_attempts: ['integer', (each) => ('isOutage' in each && each.isOutage ? STUCK_AFTER_ATTEMPTS : null)],
    });
    const statement = this.#database
      .updateTable('mails')
      .from(rows.as('outcome'))
      .set(({ ref, fn }) => ({
        status: ref('outcome.status'),
        error: ref('outcome.error'),
        message: ref('outcome.message'),
        next_attempt_at: fromNow(ref('delay_ms')),
        attempts: fn<number>('least', ['attempts', 'max_attempts']),
      }))
      .whereRef('mails.message_id', '=', 'outcome.message_id')
      .where('mails.message_id', '=', anyOf(outcomes.map(({ messageId }) => messageId)));
    await executeAlone(this.#database, statement);
    if (keptIds.length > 0) await this.#trimMailbox();
  }

  /** Two processes that waited for each other's rows would deadlock. The limit makes the planner use the index. */
  async #trimMailbox(): Promise<void> {
    const ids = this.#database.selectFrom('mails').select('id');
    const surplus = ids
      .where('message', 'is not', null)
      .orderBy('id', 'desc')
      .offset(sql.lit(MAILBOX_SIZE))
      .limit(sql.lit(2 * MAILBOX_SIZE));
    const locked = ids.where('id', '=', anyRowOf(surplus)).forUpdate().skipLocked();
    await this.#database.updateTable('mails').set('message', null).where('id', '=', anyRowOf(locked)).execute();
  }

  /** Makes the postponed confirmations of an order due, for example after its address has been corrected. Returns their number. */
  async retryNow(orderId: string): Promise<number> {
    const { numUpdatedRows } = await this.#database
      .updateTable('mails as mail')
      .set('next_attempt_at', databaseNow)
      .where((eb) => eb.and({ order_id: orderId, status: 'DUE' }))
      .where('error', 'is not', null)
      .where(kindOfMail, '=', 'confirmation')
      .executeTakeFirst();
    return Number(numUpdatedRows);
  }

  /** Makes all failed mails due again. Returns their number. */
  async retryFailed(): Promise<number> {
    const { numUpdatedRows } = await this.#database
      .updateTable('mails as mail')
      .set({ status: 'DUE', attempts: 0, error: null, next_attempt_at: databaseNow })
      .where(isFailed)
      .executeTakeFirst();
    return Number(numUpdatedRows);
  }

  async readFailed(): Promise<FailedMails> {
    const rows = await this.#database
      .selectFrom('mails as mail')
      .select(({ fn }) => ['id as mailId', 'order_id as orderId', 'error', fn.countAll<number>().over().as('count')])
      .where(isFailed)
      .orderBy('id', 'desc')
      .limit(LISTED_FAILURES)
      .$narrowType<{ error: NotNull }>()
      .execute();
    return {
      count: rows[0]?.count ?? 0,
      latest: rows.map(({ mailId, orderId, error }) => ({ mailId, orderId, error })),
    };
  }

  /** Covers 24 hours, because a mail to a wrong address stays failed for good. */
  async countRecentFailures(): Promise<number> {
    const { count } = await this.#database
      .selectFrom('mails as mail')
      .select(({ fn }) => fn.countAll<number>().as('count'))
      .where(isFailed)
      .where('next_attempt_at', '>', fromNow(-DAY_MS))
      .executeTakeFirstOrThrow();
    return count;
  }

  async oldestDueSeconds(): Promise<number> {
    const { ms } = await this.#database
      .selectFrom('mails')
      .select(({ fn }) => ageMs(fn.min('created_at')).as('ms'))
      .where('status', '=', sql.lit('DUE'))
      .executeTakeFirstOrThrow();
    return ms / 1000;
  }

  ofOrder(orderId: string): Promise<MailSummary[]> {
    return this.#database
      .selectFrom('mails as mail')
      .select(['id as mailId', kindOfMail.as('kind'), 'status', 'error'])
      .select(({ fn }) => fn<string>('to_json', ['created_at']).as('createdAt'))
      .where('order_id', '=', orderId)
      .orderBy('id')
      .execute();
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
