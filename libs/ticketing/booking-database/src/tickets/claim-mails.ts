/** The statements that decide when a mail is due. `MailRepository.claim` has their rules. */
import { expressionBuilder, type SqlBool, sql, type UpdateQueryBuilder, type UpdateResult } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { allOf, anyOf, anyRowOf, databaseNow, fromNow } from '../connection/expressions.ts';
import { isReplaying } from '../connection/replaying.ts';
import { probeEach } from '../connection/rows-of.ts';
import type { BookingSchema, MailsTable } from '../schema.ts';

/** Builds expressions for statements on `mails as mail`. */
export const mail = expressionBuilder<BookingSchema & { mail: MailsTable }, 'mail'>();
export const kindOfMail = mail.ref('mail.request', '->>').key('kind');

/** Must match the index `mails_due_by_priority`. */
const isNotice = mail.parens(kindOfMail, 'not in', sql<never>`('confirmation', 'links')`);
const callsTicketsValid = mail(kindOfMail, 'in', ['confirmation', 'moved']);

const earlierMails = mail
  .selectFrom('mails')
  .select(['mails.status', 'mails.attempts', 'mails.next_attempt_at'])
  .whereRef('mails.order_id', '=', 'mail.order_id')
  .whereRef('mails.id', '<', 'mail.id');

const followsDueMail = mail.exists(
  mail
    .selectFrom(probeEach(earlierMails).as('earlier'))
    .select('earlier.status')
    .where('earlier.status', '=', 'DUE')
    .where((eb) => eb('earlier.attempts', '>', 0).or('earlier.next_attempt_at', '<=', databaseNow))
    .$call(probeEach),
);

/** The order of the mail has a payment that can still fail. */
const awaitsCapture = mail.exists(
  mail
    .selectFrom('orders')
    .select('orders.id')
    .whereRef('orders.id', '=', 'mail.order_id')
    .where('orders.status', '=', 'CONFIRMED')
    .where('payment_reference', 'is not', null)
    .where(({ ref }) => sql<SqlBool>`jsonb_path_exists(${ref('seats')}, '$[*] ? (@.amount > 0)')`)
    .where(({ not, exists, selectFrom }) => {
      const captures = selectFrom('payments')
        .select('reference')
        .whereRef('reference', '=', 'payment_reference')
        .whereRef('payments.order_id', '=', 'orders.id')
        .where('payments.status', '=', 'CAPTURED');
      return not(exists(probeEach(captures)));
    })
    .$call(probeEach),
);

export const claimMails = compileOnce((database, limit: number, leaseMs: number, ownIds: readonly number[]) => {
  const due = database
    .selectFrom('mails as mail')
    .select(['id', 'order_id', 'request'])
    .where('status', '=', sql.lit('DUE'))
    .where('next_attempt_at', '<=', databaseNow)
    .where('id', '<>', allOf(ownIds))
    .where(mail.not(isReplaying))
    .where(mail.not(mail.and([isNotice, followsDueMail])))
    .orderBy(isNotice)
    .orderBy('next_attempt_at')
    .limit(limit)
    .forUpdate()
    .skipLocked();
  // A join would scan the table, whose statistics lag behind during a sale.
  const isWaiting = sql<boolean>`(${mail.ref('mail.id')} IN (TABLE waiting))`;
  const pause = sql`least(greatest(3 * (now() - ${mail.ref('created_at')}), interval '3 seconds'), interval '2 minutes')`;
  return database
    .with(
      (cte) => cte('due').materialized(),
      () => due,
    )
    .with(
      (cte) => cte('waiting').materialized(),
      (query) => query.selectFrom('due as mail').select('id').where(callsTicketsValid).where(awaitsCapture),
    )
    .updateTable('mails as mail')
    .set((eb) => ({
      attempts: eb
        .case()
        .when(isWaiting)
        .thenRef('attempts')
        .else(eb('attempts', '+', 1))
        .end(),
      next_attempt_at: eb.case().when(isWaiting).then(sql<Date>`now() + ${pause}`).else(fromNow(leaseMs)).end(),
    }))
    .where('id', '=', ({ selectFrom }) => anyRowOf(selectFrom('due').select('due.id')))
    .returning(['id as mailId', 'message_id as messageId', 'order_id as orderId', 'request', 'attempts'])
    .returning(isWaiting.as('isWaiting'));
});

/**
 * Makes the mails due that have waited for the captures of these orders, also if one has failed, so that they are dropped.
 * Those that are due are locked too, because a claim may be putting them back.
 */
export function releaseWaitingMails(
  database: BookingDatabase,
  orderIds: readonly string[],
): UpdateQueryBuilder<BookingSchema, 'mails', 'mails', UpdateResult> {
  const unsent = database
    .selectFrom('mails as mail')
    .select(['id', 'next_attempt_at'])
    .where('order_id', '=', anyOf(orderIds))
    .where('attempts', '=', 0)
    .where(callsTicketsValid)
    .$call(probeEach)
    .forNoKeyUpdate();
  const putBack = database.selectFrom(unsent.as('unsent')).select('id').where('next_attempt_at', '>', databaseNow);
  return database.updateTable('mails').set('next_attempt_at', databaseNow).where('id', '=', anyRowOf(putBack));
}
