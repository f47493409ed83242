/** Reads all tables in one snapshot. */
import { type EndReason, reservationEvents, type ReservationStatus } from '@seatlog/booking';
import { DEFAULT_DURATION_MS } from '@seatlog/seating-plans/definitions';
import pg from 'pg';
import type { DatabaseFacts, OrderFact, PaymentFact, RefundFact, ReservationFact } from '../facts.ts';

interface ReservationRow {
  readonly id: string;
  readonly order_id: string;
  readonly seat_id: string;
  readonly user_id: string;
  readonly epoch: number;
  readonly status: ReservationStatus;
  readonly reason: EndReason | null;
  readonly price: number;
  readonly currency: string;
  readonly occurred_at: Date;
  readonly source_partition: number | null;
  readonly source_offset: number | null;
  readonly admitted_at: Date | null;
  readonly recorded_at: Date;
  readonly is_replayed: boolean;
  readonly may_have_been_withdrawn: boolean;
}

interface LossRow {
  readonly topic: string;
  readonly noticedAt: Date;
  readonly isRepaired: boolean;
}

/**
 * A seat that is for sale today was withdrawn at the time of a decision only if its event was edited later. The margin is
 * for clocks that differ. Release 0.4.0 has counted its edits, but not noted their time.
 */
const MAY_HAVE_BEEN_WITHDRAWN = `EXISTS (
  SELECT FROM seats JOIN events ON events.id = seats.event_id WHERE seats.id = reservations.seat_id AND (
    seats.status <> 'ON_SALE' OR seats.currency <> reservations.currency
    OR (revision > 1 AND coalesce(edited_at >= reservations.occurred_at - interval '15 seconds', true))))`;

const ORDERS = `
  SELECT id AS "orderId", user_id AS "userId", seats, status, reason, payment_reference AS "paymentReference"
  FROM orders`;
/** bigint columns are cast, because the driver returns them as text. All values are below 2^53. */
const RESERVATIONS = `
  SELECT id, order_id, seat_id, user_id, epoch::float8, status, reason, price, currency, occurred_at,
         source_partition, source_offset::float8, admitted_at, recorded_at,
         coalesce(recorded_at <@ ANY((SELECT replays FROM recovery)::tstzrange[]), false) AS is_replayed,
         CASE WHEN reason = 'UNPROCESSABLE' THEN ${MAY_HAVE_BEEN_WITHDRAWN} ELSE false END AS may_have_been_withdrawn
  FROM reservations`;
const REFUNDS = `
  SELECT id AS "refundId", reservation_id AS "reservationId", order_id AS "orderId", reason,
         json_build_object('amount', amount, 'currency', currency) AS price, payment_reference AS "paymentReference"
  FROM refunds`;
const PAYMENTS = `
  SELECT order_id AS "orderId", reference, due_at IS NOT NULL AS "isDue", refunds,
         provider_refunds AS "providerRefunds", disputes
  FROM payments`;
const LOSSES =
  'SELECT topic, noticed_at AS "noticedAt", repaired_at IS NOT NULL AS "isRepaired" FROM log_losses ORDER BY id';
const OUTBOX = 'SELECT message_id AS id FROM outbox ORDER BY id';
const PAST_EVENTS = `
  SELECT id FROM events
  WHERE greatest(coalesce(ends_at, starts_at + interval '${DEFAULT_DURATION_MS} ms'), sale_ends_at, refundable_until) <= now()`;
const PARKED = `
  SELECT topic || '-' || partition || '@' || record_offset AS id FROM parked_records
  WHERE replayed_at IS NULL ORDER BY parked_records.id`;
const RESOLVED = `
  SELECT topic || '-' || partition || '@' || record_offset AS id FROM parked_records WHERE replayed_at IS NOT NULL`;

/** Without `eventIds`, it reads all events. */
export async function collectDatabase(databaseUrl: string, eventIds?: readonly string[]): Promise<DatabaseFacts> {
  const client = new pg.Client({ connectionString: databaseUrl, application_name: 'seatlog-audit' });
  // The running query reports a lost connection; without this listener the event would end the process.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY');
    const ids = async (text: string): Promise<readonly string[]> =>
      (await client.query<{ id: string }>(text)).rows.map(({ id }) => id);
    const rowsOf = async <Row extends pg.QueryResultRow>(text: string, eventId = 'event_id'): Promise<Row[]> => {
      const [condition, values] = eventIds === undefined ? ['', []] : [`WHERE ${eventId} = ANY($1)`, [eventIds]];
      return (await client.query<Row>(`${text} ${condition}`, values)).rows;
    };
    const logLosses = (await client.query<LossRow>(LOSSES)).rows;
    const undone = new Set(await ids('SELECT reservation_id AS id FROM undone_admissions'));
    const lostAt = logLosses.findLast(({ topic }) => topic === reservationEvents.name)?.noticedAt ?? new Date(0);
    return {
      logLosses,
      seatIds: (await rowsOf<{ id: string }>('SELECT id FROM seats')).map(({ id }) => id),
      orders: await rowsOf<OrderFact>(ORDERS),
      reservations: (await rowsOf<ReservationRow>(RESERVATIONS)).map((row) =>
        toReservation(row, row.recorded_at <= lostAt, undone.has(row.id)),
      ),
      refunds: await rowsOf<RefundFact>(REFUNDS, "split_part(seat_id, ':', 1)"),
      payments: await rowsOf<PaymentFact>(PAYMENTS),
      outbox: await ids(OUTBOX),
      parked: await ids(PARKED),
      resolved: await ids(RESOLVED),
      pastEventIds: await ids(PAST_EVENTS),
      shopIds: await ids('SELECT DISTINCT unnest(accepts || signs) AS id FROM token_secrets'),
    };
  } finally {
    await client.end();
  }
}

function toReservation(row: ReservationRow, isOlderThanLog: boolean, wasAdmitted: boolean): ReservationFact {
  const { source_partition: partition, source_offset: offset } = row;
  return {
    reservationId: row.id,
    orderId: row.order_id,
    seatId: row.seat_id,
    userId: row.user_id,
    epoch: row.epoch,
    status: row.status,
    reason: row.reason,
    price: { amount: row.price, currency: row.currency },
    occurredAt: row.occurred_at.getTime(),
    source: partition === null || offset === null || isOlderThanLog ? null : { partition, offset },
    ...(row.is_replayed ? { isReplayed: true } : {}),
    ...(row.may_have_been_withdrawn ? { mayHaveBeenWithdrawn: true } : {}),
    ...(isOlderThanLog ? { isOlderThanLog } : {}),
    ...(row.admitted_at === null && !wasAdmitted ? {} : { isAdmitted: true }),
  };
}
