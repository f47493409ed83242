import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { refuseDuringReplay } from '../connection/replaying.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { reservationColumns, type StoredReservationRow } from '../orders/ledger-rows.ts';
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
    const found = await readTicket(transaction, scan.reservationId);
    if (found === undefined) return null;
    const orderId = found.order_id;
    if (found.event_id !== scan.eventId) return { result: 'OTHER_EVENT', orderId };
    const [order] = await lockOrders(transaction, [orderId]);
    if (await isCancelled(transaction, scan.eventId)) return { result: 'CANCELLED', orderId };
    if (order?.status === 'PENDING') return { result: 'NOT_CONFIRMED', orderId };
    return { result: (await refusalOf(transaction, found)) ?? (await insertAdmission(transaction, scan)), orderId };
  });
}

function readTicket(transaction: BookingTransaction, reservationId: string): Promise<StoredReservationRow | undefined> {
  return transaction
    .selectFrom('reservations')
    .select(reservationColumns)
    .where('id', '=', reservationId)
    .executeTakeFirst();
}

/** Fulfilment cancels the orders of a cancelled event, but it can take long to reach this one (P15). */
async function isCancelled(transaction: BookingTransaction, eventId: string): Promise<boolean> {
  const event = await transaction
    .selectFrom('events')
    .select('cancelled_at')
    .where('id', '=', eventId)
    .executeTakeFirst();
  return Boolean(event?.cancelled_at);
}

async function refusalOf(
  transaction: BookingTransaction,
  { id: reservationId, seat_id: seatId }: StoredReservationRow,
): Promise<'CANCELLED' | 'RESOLD' | 'DISPUTED' | null> {
  const owner = await transaction
    .selectFrom('reservations')
    .select((eb) => {
      const disputes = eb
        .selectFrom('orders')
        .innerJoin('payments', 'reference', 'payment_reference')
        .select('reference')
        .whereRef('payments.order_id', '=', 'orders.id')
        .whereRef('orders.id', '=', 'reservations.order_id')
        .where(hasOpenDispute);
      return ['id', eb('admitted_at', 'is', null).and(eb.exists(disputes)).as('isDisputed')];
    })
    .where('status', '=', sql.lit('CONFIRMED'))
    .where('seat_id', '=', seatId)
    .executeTakeFirst();
  if (owner === undefined) return 'CANCELLED';
  if (owner.id !== reservationId) return 'RESOLD';
  return owner.isDisputed ? 'DISPUTED' : null;
}

async function insertAdmission(transaction: BookingTransaction, scan: Scan): Promise<'ADMITTED' | 'ALREADY_ADMITTED'> {
  const { reservationId, scanId, gate } = scan;
  const change = { type: 'TicketAdmitted', version: 1, reservationId, scanId, gate, admittedAt: Date.now() } as const;
  if (await makeChange(transaction, change)) return 'ADMITTED';
  // Two turnstiles can count their scans alike, so only the door that has admitted the ticket can retry.
  const first = await readAdmission(transaction, reservationId);
  return first?.scanId === scanId && first.gate === gate ? 'ADMITTED' : 'ALREADY_ADMITTED';
}

function readAdmission(
  transaction: BookingTransaction,
  reservationId: string,
): Promise<Pick<Scan, 'scanId' | 'gate'> | undefined> {
  return transaction
    .selectFrom('admissions')
    .select(['scan_id as scanId', 'gate'])
    .where('reservation_id', '=', reservationId)
    .executeTakeFirst();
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
    const found = await readTicket(transaction, reservationId);
    if (found?.event_id !== eventId) return false;
    await lockOrders(transaction, [found.order_id]);
    const locked = await readTicket(transaction, reservationId);
    if (locked?.admitted_at?.getTime() !== admittedAt.getTime()) return false;
    const stored = await readAdmission(transaction, reservationId);
    const admission = { reservationId, admittedAt: admittedAt.getTime(), gate: stored?.gate ?? '' };
    const undone = { undoneAt: Date.now(), undoneAtGate: gate };
    return makeChange(transaction, { type: 'AdmissionUndone', version: 1, ...admission, ...undone });
  });
}
