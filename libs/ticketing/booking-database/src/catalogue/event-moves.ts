/**
 * A move is a new start or venue of an event. Its notices are recorded in the transaction that changes the event (E19).
 *
 * An order that is still in the log has no contact in the database then. The consumer that stores the contact adds the
 * notice, with the same id. A lock makes sure that one of the two transactions sees the other.
 *
 * A move after which the event is over causes no notice, because it may be a mistyped year. Buyers then still know the
 * former schedule, so the next move is compared with that schedule.
 */
import type { EventMove } from '@seatlog/contracts';
import type { EventDetails } from '@seatlog/seating-plans';
import { endOf } from '@seatlog/seating-plans/definitions';
import { type RawBuilder, type SelectQueryBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import type { BookingSchema } from '../schema.ts';

/** After a new date, buyers can cancel for this long, but not after the start. */
const REOPENED_REFUNDS_MS = 14 * 24 * 3_600_000;
/** Key of the advisory lock. */
const MOVE_LOCK = 7_283_567;
const ORDERS_PER_STATEMENT = 10_000;

/** When and where an event takes place. */
export interface Schedule {
  /** ISO 8601. */
  readonly startsAt: string;
  readonly timeZone: string;
  /** Name and address in one line. */
  readonly venue: string | null;
}

export interface MovePlan {
  /** null if the event stays where and when it is. */
  readonly move: EventMove | null;
  /** The schedule that buyers know. */
  readonly previous: Schedule;
  /** The event is over afterwards, so buyers are not notified. */
  readonly isOver: boolean;
  /** The earliest refund deadline, because of this move or an earlier one. */
  readonly reopenedUntil: Date | null;
}

export function scheduleOf({ startsAt, timeZone, venue }: EventDetails): Schedule {
  return {
    startsAt: startsAt.toISOString(),
    timeZone,
    venue: venue && [venue.name, venue.address ?? []].flat().join(', '),
  };
}

/** A venue that was only removed from the file is no news to a buyer. */
export function compareSchedules(from: Schedule, to: Schedule): Pick<EventMove, 'hasNewDate' | 'hasNewVenue'> {
  return { hasNewDate: from.startsAt !== to.startsAt, hasNewVenue: to.venue !== null && from.venue !== to.venue };
}

export function confirmedOrdersOf(
  database: BookingDatabase,
  eventId: string,
): SelectQueryBuilder<BookingSchema, 'orders', object> {
  return database.selectFrom('orders').where('event_id', '=', eventId).where('status', '=', sql.lit('CONFIRMED'));
}

export async function planMove(database: BookingDatabase, from: EventDetails, to: EventDetails): Promise<MovePlan> {
  const now = Date.now();
  const wasOver = endOf(from).getTime() <= now;
  const previous = (wasOver ? await readKnownSchedule(database, from.eventId) : null) ?? scheduleOf(from);
  const { hasNewDate, hasNewVenue } = compareSchedules(previous, scheduleOf(to));
  const latest = await database
    .selectFrom('event_moves')
    .select('refundable_until as until')
    .where('event_id', '=', to.eventId)
    .orderBy('moved_at', 'desc')
    .limit(1)
    .executeTakeFirst();
  const untilStart = (time: number): Date => new Date(Math.min(time, to.startsAt.getTime()));
  const earlier = latest?.until ?? null;
  const reopenedUntil = earlier && untilStart(earlier.getTime());
  const isOver = endOf(to).getTime() <= now;
  const isMove = isOver ? !wasOver : hasNewDate || hasNewVenue;
  const plan = { move: null, previous, isOver, reopenedUntil };
  if (!isMove) return plan;
  const { orders, notified } = await confirmedOrdersOf(database, to.eventId)
    .leftJoin('contacts', 'order_id', 'id')
    .select(({ fn }) => [fn.countAll<number>().as('orders'), fn.count<number>('email').as('notified')])
    .executeTakeFirstOrThrow();
  if (isOver) return { ...plan, move: { hasNewDate, hasNewVenue, orders, notified: 0, endsEvent: true } };
  return {
    ...plan,
    move: { hasNewDate, hasNewVenue, orders, notified },
    reopenedUntil: hasNewDate && orders > 0 ? untilStart(now + REOPENED_REFUNDS_MS) : reopenedUntil,
  };
}

async function readKnownSchedule(database: BookingDatabase, eventId: string): Promise<Schedule | null> {
  const row = await database.selectFrom('events').select('known_schedule').where('id', '=', eventId).executeTakeFirst();
  return row?.known_schedule ?? null;
}

/** Call this late in a transaction, because no mail of a new order is recorded from here until the commit. */
export async function recordMove(
  transaction: BookingTransaction,
  eventId: string,
  { move, previous, isOver, reopenedUntil }: MovePlan,
): Promise<void> {
  const known = isOver ? JSON.stringify(previous) : null;
  await transaction.updateTable('events').set('known_schedule', known).where('id', '=', eventId).execute();
  if (move === null || isOver) return;
  await sql`SELECT pg_advisory_xact_lock(${MOVE_LOCK})`.execute(transaction);
  const columns = { previous: JSON.stringify(previous), refundable_until: reopenedUntil };
  await transaction
    .insertInto('event_moves')
    .values({ event_id: eventId, moved_at: sql`clock_timestamp()`, ...columns })
    .execute();
  const rows = await confirmedOrdersOf(transaction, eventId).select('id').execute();
  const isLatest = sql`moved_at = (SELECT max(moved_at) FROM event_moves WHERE event_id = ${eventId})`;
  for (let start = 0; start < rows.length; start += ORDERS_PER_STATEMENT) {
    const orders = rows.slice(start, start + ORDERS_PER_STATEMENT).map(({ id }) => ({ orderId: id, eventId }));
    await insertNotices(transaction, orders, isLatest);
  }
}

export interface OrderOfEvent {
  readonly orderId: string;
  readonly eventId: string;
}

/** Adds the notices of the moves since these orders were placed. Store their contacts first. Idempotent. */
export async function addMissedNotices(database: BookingDatabase, orders: readonly OrderOfEvent[]): Promise<void> {
  if (orders.length === 0) return;
  await inTransaction(database, async (transaction) => {
    await sql`SELECT pg_advisory_xact_lock_shared(${MOVE_LOCK})`.execute(transaction);
    const isMissed = sql`moved_at > (SELECT min(least(occurred_at, recorded_at)) FROM reservations WHERE order_id = given.order_id)`;
    await insertNotices(transaction, orders, isMissed);
  });
}

async function insertNotices(
  transaction: BookingTransaction,
  orders: readonly OrderOfEvent[],
  isWanted: RawBuilder<unknown>,
): Promise<void> {
  await sql`
    INSERT INTO mails (message_id, order_id, request)
    SELECT encode(substr(sha256(uuid_send(order_id) || timestamptz_send(moved_at)), 1, 16), 'hex')::uuid, order_id,
           jsonb_build_object('kind', 'moved', 'previous', previous, 'movedAt', extract(epoch FROM moved_at) * 1000)
    FROM unnest(
      ${orders.map(({ orderId }) => orderId)}::uuid[],
      ${orders.map(({ eventId }) => eventId)}::text[]
    ) AS given (order_id, event_id)
    JOIN event_moves USING (event_id)
    WHERE ${isWanted} AND (SELECT email IS NOT NULL FROM contacts WHERE order_id = given.order_id)
    ORDER BY moved_at ON CONFLICT DO NOTHING`.execute(transaction);
}

/** For the person who applies the file. */
export function describeMove({ hasNewDate, hasNewVenue, orders, notified, endsEvent }: EventMove): string {
  const news = [hasNewDate ? 'date' : [], hasNewVenue ? 'venue' : []].flat().join(' and ');
  const buyers = (count: number): string => `${count.toLocaleString('en')} buyer${count === 1 ? '' : 's'}`;
  if (endsEvent) return `this change ends the sale and closes the door for ${buyers(orders)}, and sends no mail`;
  const rest = orders > notified ? `, and none to ${buyers(orders - notified)} without an e-mail address` : '';
  return `this change sends a mail about the new ${news} to ${buyers(notified)}${rest}`;
}
