/**
 * An in-memory replacement for the database. It stores orders and reservations, loads exactly what the SQL statements
 * load for a batch, and throws where a unique index would be violated.
 */
import type { Decision } from '../orders/decision.ts';
import { ReservationLedger, type LedgerChanges } from '../orders/reservation-ledger.ts';
import { isLive, type StoredOrder, type StoredReservation } from '../orders/reservation-state.ts';
import type { RefundRequested, ReservationEvent } from '../records/reservation-events.ts';
import type { SeatUpdate } from '../seats/seat-update.ts';

export const NOW = 1_800_000_000_000;

export class InMemoryReservationStore {
  readonly orders = new Map<string, StoredOrder>();
  readonly reservations = new Map<string, StoredReservation>();
  readonly refunds: RefundRequested[] = [];
  readonly #seatIds: readonly string[];

  constructor(seatIds: readonly string[]) {
    this.#seatIds = seatIds;
  }

  apply(...events: readonly ReservationEvent[]): { decisions: Decision[]; seatUpdates: SeatUpdate[] } {
    const ledger = this.#ledgerFor(events);
    const decisions = events.map((event) => ledger.apply(event));
    this.#write(ledger.changes());
    return { decisions, seatUpdates: ledger.seatUpdates() };
  }

  /** Rejects every order that is still PENDING. */
  rejectIncomplete(): void {
    const orders = [...this.orders.values()].filter((order) => order.status === 'PENDING');
    const orderIds = new Set(orders.map((order) => order.orderId));
    const reservations = [...this.reservations.values()].filter((each) => orderIds.has(each.orderId));
    const ledger = new ReservationLedger({ seatIds: [], orders, reservations }, NOW);
    for (const orderId of orderIds) ledger.rejectIncomplete(orderId);
    this.#write(ledger.changes());
  }

  liveOf(seatId: string): StoredReservation[] {
    return [...this.reservations.values()].filter((each) => each.seatId === seatId && isLive(each));
  }

  #ledgerFor(events: readonly ReservationEvent[]): ReservationLedger {
    const requested = new Set(events.map((event) => event.seatId));
    const orderIds = new Set(events.map((event) => event.orderId));
    const all = [...this.reservations.values()];
    const latest = [...requested].flatMap((seatId) => {
      const ofSeat = all.filter((each) => each.seatId === seatId);
      return ofSeat.toSorted((a, b) => b.epoch - a.epoch).slice(0, 1);
    });
    const seatIds = this.#seatIds.filter((seatId) => requested.has(seatId));
    const orders = [...this.orders.values()].filter((order) => orderIds.has(order.orderId));
    const related = all.filter((each) => orderIds.has(each.orderId) || (requested.has(each.seatId) && isLive(each)));
    return new ReservationLedger({ seatIds, orders, reservations: [...related, ...latest] }, NOW);
  }

  #write(changes: LedgerChanges): void {
    for (const order of changes.insertedOrders) {
      if (this.orders.has(order.orderId)) throw new Error(`order ${order.orderId} inserted twice`);
      this.orders.set(order.orderId, order);
    }
    for (const order of changes.updatedOrders) this.orders.set(order.orderId, order);
    for (const changed of changes.updatedReservations) this.reservations.set(changed.reservationId, changed);
    for (const { source: _, ...inserted } of changes.insertedReservations) {
      if (this.reservations.has(inserted.reservationId)) throw new Error('reservation inserted twice');
      this.reservations.set(inserted.reservationId, inserted);
      if (this.liveOf(inserted.seatId).length > 1) throw new Error(`${inserted.seatId} sold twice`);
    }
    // Like the inbox, which records each refund once.
    const recorded = new Set(this.refunds.map((refund) => refund.refundId));
    this.refunds.push(...changes.refunds.filter((refund) => !recorded.has(refund.refundId)));
  }
}
