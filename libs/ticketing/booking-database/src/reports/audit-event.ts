/** Checks of a running sale for the console. They do not rely on the constraints that make some violations impossible. */
import { sql } from 'kysely';
import { isCurrent } from '../catalogue/read-catalogue.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { fromNow } from '../connection/expressions.ts';
import { withStatementTimeout } from '../connection/statement-timeout.ts';
import { executeAlone } from '../connection/transaction.ts';

/** An event of load tests can have a million reservations, and no buyer waits for its audit. */
const AUDIT_TIMEOUT_MS = 60_000;

/** The lists contain one seat id for each violation. */
export interface EventAudit {
  /** Seats with more than one live reservation. */
  readonly oversold: readonly string[];
  /** Reservations and refunds that exist more than once. */
  readonly duplicated: readonly string[];
  /** Reservations that ended over a minute ago, and whose refund is neither recorded nor in the outbox. */
  readonly missingRefunds: readonly string[];
  readonly lateRejections: number;
}

export async function auditEvent(database: BookingDatabase, eventId: string): Promise<EventAudit> {
  const statement = sql<EventAudit>`
    WITH of_event AS (SELECT id, order_id, seat_id, status, ended_at FROM reservations WHERE event_id = ${eventId}),
         refunded AS (SELECT reservation_id, seat_id FROM refunds
                      WHERE reason <> 'DUPLICATE_PAYMENT' AND split_part(seat_id, ':', 1) = ${eventId}),
         unrefunded AS (SELECT id, seat_id FROM of_event WHERE ended_at < now() - interval '1 minute'
                        EXCEPT SELECT * FROM refunded
                        EXCEPT SELECT (payload ->> 'reservationId')::uuid, payload ->> 'seatId' FROM outbox)
    SELECT
      ARRAY(SELECT seat_id FROM of_event WHERE status = 'CONFIRMED' GROUP BY seat_id HAVING count(*) > 1) AS "oversold",
      ARRAY(SELECT seat_id FROM of_event GROUP BY order_id, seat_id HAVING count(*) > 1) ||
      ARRAY(SELECT seat_id FROM refunded GROUP BY reservation_id, seat_id HAVING count(*) > 1) AS "duplicated",
      ARRAY(SELECT seat_id FROM unrefunded) AS "missingRefunds",
      (SELECT count(*) FROM of_event WHERE status = 'REJECTED') AS "lateRejections"`;
  const { rows } = await withStatementTimeout(AUDIT_TIMEOUT_MS, () => executeAlone(database, statement));
  const [audit] = rows;
  if (audit === undefined) throw new Error('the audit query returned no row');
  return audit;
}

export interface ReservedEvent {
  readonly eventId: string;
  readonly isCurrent: boolean;
  /** It has got an order or lost a reservation within the given time. */
  readonly hasChanged: boolean;
}

/** Returns the events that have reservations, also deleted ones. It jumps through the index from one event to the next. */
export async function findReservedEvents(database: BookingDatabase, changedWithinMs: number): Promise<ReservedEvent[]> {
  const since = fromNow(-changedWithinMs);
  const { rows } = await sql<ReservedEvent>`
    WITH RECURSIVE reserved (id) AS (
      SELECT min(event_id) FROM reservations
      UNION ALL SELECT (SELECT min(event_id) FROM reservations WHERE event_id > reserved.id) FROM reserved WHERE id IS NOT NULL
    )
    SELECT id AS "eventId", id IN (SELECT id FROM events WHERE ${isCurrent}) AS "isCurrent", id = ANY(ARRAY(
      SELECT event_id FROM orders WHERE created_at > ${since} UNION SELECT event_id FROM reservations WHERE ended_at > ${since}
    )) AS "hasChanged"
    FROM reserved WHERE id IS NOT NULL`.execute(database);
  return rows;
}
