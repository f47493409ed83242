import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { refuseDuringReplay } from '../connection/replaying.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { lockOrders } from '../orders/lock-ledger.ts';
import { makeChange } from '../outbox/shop-changes.ts';
import { hasOpenDispute } from '../payments/payment-rows.ts';

export interface Scan {
  /** The event at whose door the ticket is scanned. */
  readonly eventId: string;
  readonly reservationId: string;
  readonly scanId: string;
  readonly gate: string;
}

export interface Admission {
  readonly result:
    | 'ADMITTED'
    | 'ALREADY_ADMITTED'
    | 'CANCELLED'
    | 'RESOLD'
    | 'NOT_CONFIRMED'
    | 'OTHER_EVENT'
    | 'DISPUTED';
  readonly orderId: string;
}

/**
 * Admits a ticket once. Returns null if the reservation is not recorded.
 *
 * The ledger takes the same lock of the order to cancel a seat. So either the cancellation is first and the door refuses
 * the ticket, or the admission is first and the ledger ignores the cancellation.
 */
export function admit(database: BookingDatabase, scan: Scan): Promise<Admission | null> {
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    const {
      rows: [found],
    } = await sql<{ order_id: string; event_id: string }>`
      SELECT order_id, event_id FROM reservations WHERE id = ${scan.reservationId}`.execute(transaction);
    if (found === undefined) return null;
    const orderId = found.order_id;
    if (found.event_id !== scan.eventId) return { result: 'OTHER_EVENT', orderId };
    const [order] = await lockOrders(transaction, [orderId]);
    if (await isCancelled(transaction, scan.eventId)) return { result: 'CANCELLED', orderId };
    if (order?.status === 'PENDING') return { result: 'NOT_CONFIRMED', orderId };
    return { result: (await refusalOf(transaction, scan)) ?? (await insertAdmission(transaction, scan)), orderId };
  });
}

/** Fulfilment cancels the orders of a cancelled event, but it can take long to reach this one (P15). */
async function isCancelled(transaction: BookingTransaction, eventId: string): Promise<boolean> {
  const { rows } = await sql`SELECT FROM events WHERE id = ${eventId} AND cancelled_at IS NOT NULL`.execute(
    transaction,
  );
  return rows.length > 0;
}

async function refusalOf(
  transaction: BookingTransaction,
  { reservationId }: Scan,
): Promise<'CANCELLED' | 'RESOLD' | 'DISPUTED' | null> {
  const {
    rows: [owner],
  } = await sql<{ id: string; isDisputed: boolean }>`
    SELECT id, admitted_at IS NULL AND EXISTS (
      SELECT FROM orders JOIN payments ON reference = payment_reference AND payments.order_id = orders.id
      WHERE orders.id = reservations.order_id AND ${hasOpenDispute}
    ) AS "isDisputed"
    FROM reservations
    WHERE status = 'CONFIRMED' AND seat_id = (SELECT seat_id FROM reservations WHERE id = ${reservationId})`.execute(
    transaction,
  );
  if (owner === undefined) return 'CANCELLED';
  if (owner.id !== reservationId) return 'RESOLD';
  return owner.isDisputed ? 'DISPUTED' : null;
}

async function insertAdmission(transaction: BookingTransaction, scan: Scan): Promise<'ADMITTED' | 'ALREADY_ADMITTED'> {
  const { reservationId, scanId, gate } = scan;
  const change = { type: 'TicketAdmitted', version: 1, reservationId, scanId, gate, admittedAt: Date.now() } as const;
  if (await makeChange(transaction, change)) return 'ADMITTED';
  // Two turnstiles can count their scans alike, so only the door that has admitted the ticket can retry.
  const { rows } = await sql`
    SELECT FROM admissions WHERE reservation_id = ${reservationId} AND scan_id = ${scanId} AND gate = ${gate}`.execute(
    transaction,
  );
  return rows.length > 0 ? 'ADMITTED' : 'ALREADY_ADMITTED';
}

export interface Undoing {
  readonly eventId: string;
  readonly reservationId: string;
  /** Names the admission, so that a repeated request does not undo a later one. */
  readonly admittedAt: Date;
  /** The door that undoes it, or null for an operator. */
  readonly gate: string | null;
}

/** Makes a ticket unused again, and records that. Returns false if the ticket does not have this admission. */
export function undoAdmission(database: BookingDatabase, undoing: Undoing): Promise<boolean> {
  const { eventId, reservationId, admittedAt, gate } = undoing;
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    const read = () =>
      transaction
        .selectFrom('reservations')
        .select(['order_id', 'admitted_at'])
        .where('id', '=', reservationId)
        .where('event_id', '=', eventId)
        .executeTakeFirst();
    const found = await read();
    if (found === undefined) return false;
    await lockOrders(transaction, [found.order_id]);
    if ((await read())?.admitted_at?.getTime() !== admittedAt.getTime()) return false;
    const { rows } = await sql<{ gate: string }>`
      SELECT gate FROM admissions WHERE reservation_id = ${reservationId}`.execute(transaction);
    const admission = { reservationId, admittedAt: admittedAt.getTime(), gate: rows[0]?.gate ?? '' };
    const undone = { undoneAt: Date.now(), undoneAtGate: gate };
    return makeChange(transaction, { type: 'AdmissionUndone', version: 1, ...admission, ...undone });
  });
}
