/**
 * Applies a batch of events to the stored state and collects the changes, which must be written in one transaction.
 * All state changes of reservations and orders are made here.
 *
 * For every event, the caller must first lock and load its seat, the live reservation of that seat and the one with
 * the highest epoch, the reservation with the event's id, the event's order and all reservations of that order. It
 * then applies the events in log order and writes `changes()`.
 */
import { captureRequest, returnRequest } from '../payments/payment-requests.ts';
import type { PaymentEvent } from '../records/payment-events.ts';
import type {
  OrderSeat,
  RefundRequested,
  ReservationCancelled,
  ReservationCreated,
  ReservationEvent,
} from '../records/reservation-events.ts';
import type { SeatUpdate } from '../seats/seat-update.ts';
import { decide, type Decision } from './decision.ts';
import { refundIdOf, reservationIdOf } from './identifiers.ts';
import { issueKindOf } from './issued-orders.ts';
import { reservationCancelledEvents } from './order-request.ts';
import { orderEndingOf, type Outcomes, statusAfter } from './outcomes.ts';
import {
  hasFailed,
  isLive,
  openedOrder,
  type CancellationReason,
  type EndReason,
  type RefundReason,
  type ReservationStatus,
  type ShopCancellationReason,
  type StoredOrder,
  type StoredReservation,
} from './reservation-state.ts';

/** Position of an event in its topic. */
export interface EventSource {
  readonly partition: number;
  readonly offset: number;
}

export interface StoredState {
  /** The requested seats that are on sale. */
  readonly seatIds: Iterable<string>;
  /** The requested seats that only an operator can issue. */
  readonly blockedSeatIds?: Iterable<string>;
  readonly cancelledEventIds?: Iterable<string>;
  readonly orders: Iterable<StoredOrder>;
  readonly reservations: Iterable<StoredReservation>;
  /** Of all seats of the orders. Only in a replay, which also needs the orders of the live reservations. */
  readonly outcomes?: Outcomes;
}

export interface RecordedReservation extends StoredReservation {
  /** The event that first mentioned the reservation; null if there was none. */
  readonly source: EventSource | null;
}

export interface LedgerChanges {
  readonly insertedOrders: readonly StoredOrder[];
  readonly updatedOrders: readonly StoredOrder[];
  readonly insertedReservations: readonly RecordedReservation[];
  readonly updatedReservations: readonly StoredReservation[];
  /**
   * One refund for each reservation that ended, in the order in which they ended, and one for each seat of a duplicate
   * payment. An event that is applied again can repeat a refund, with the same id. These are only the news that seats have
   * ended. Money moves through `payments`.
   */
  readonly refunds: readonly RefundRequested[];
  /** One request for each payment that must be captured, cancelled or refunded. */
  readonly payments: readonly PaymentEvent[];
  /** Announcements of the seats that `cancel` has freed. */
  readonly cancellations: readonly ReservationCancelled[];
}

type NewReservation = Omit<StoredReservation, 'status' | 'reason'>;

export class ReservationLedger {
  readonly #seatIds: ReadonlySet<string>;
  readonly #blockedSeatIds: ReadonlySet<string>;
  readonly #cancelledEventIds: ReadonlySet<string>;
  readonly #outcomes: Outcomes | undefined;
  readonly #orders = new Map<string, StoredOrder>();
  readonly #reservations = new Map<string, StoredReservation>();
  readonly #sources = new Map<string, EventSource | null>();
  readonly #idsByOrder = new Map<string, Set<string>>();
  readonly #liveBySeat = new Map<string, StoredReservation>();
  readonly #lastEpochBySeat = new Map<string, number>();
  readonly #storedOrders = new Set<string>();
  readonly #storedReservations = new Set<string>();
  readonly #changedOrders = new Set<string>();
  readonly #changedReservations = new Set<string>();
  readonly #affectedOrders = new Set<string>();
  readonly #refunds = new Map<string, RefundRequested>();
  readonly #ordersToCapture = new Set<string>();
  readonly #ordersToReturn = new Set<string>();
  readonly #duplicatePayments = new Map<string, PaymentEvent>();
  readonly #cancellations: ReservationCancelled[] = [];
  readonly #now: number;

  /** `now` is the timestamp of refunds, in milliseconds since the epoch. */
  constructor(stored: StoredState, now: number) {
    this.#now = now;
    this.#seatIds = new Set(stored.seatIds);
    this.#blockedSeatIds = new Set(stored.blockedSeatIds);
    this.#cancelledEventIds = new Set(stored.cancelledEventIds);
    this.#outcomes = stored.outcomes;
    for (const order of stored.orders) {
      this.#orders.set(order.orderId, order);
      this.#storedOrders.add(order.orderId);
    }
    for (const reservation of stored.reservations) {
      this.#index(reservation);
      this.#storedReservations.add(reservation.reservationId);
    }
  }

  apply(event: ReservationEvent, source: EventSource | null = null): Decision {
    this.#affectedOrders.add(event.orderId);
    this.#createOrUpdateOrder(event);
    this.repeatEndings(event.orderId, event, source);
    const reservation = this.#reservations.get(event.reservationId) ?? null;
    const isConfirmed = this.#outcomes?.confirmedOrderIds.has(event.orderId) === true;
    if (isConfirmed && event.type === 'ReservationCreated') this.#vacateFor(event);
    const decision = decide(event, {
      reservation,
      order: this.#orders.get(event.orderId) ?? null,
      live: this.#liveBySeat.get(event.seatId) ?? (isConfirmed ? null : this.#promiseOf(event.seatId)),
      lastEpoch: isConfirmed ? 0 : (this.#lastEpochBySeat.get(event.seatId) ?? 0),
      hasSeat:
        isConfirmed ||
        this.#seatIds.has(event.seatId) ||
        (this.#blockedSeatIds.has(event.seatId) && issueKindOf(paymentOf(event)) !== null),
      isEventCancelled: this.#cancelledEventIds.has(event.eventId),
      admittedIds: event.type === 'ReservationCreated' ? [] : this.#admittedIds(event),
    });
    this.#execute(decision, event, source);
    if (event.type === 'ReservationCreated') this.#refundDuplicatePayment(event);
    return decision;
  }

  /**
   * In a replay, gives the seats of an order the endings that were published, and the order the status that follows from
   * them. A seat that is not recorded waits for its event, which is `arrived`, unless that event was missing the first
   * time too.
   */
  repeatEndings(orderId: string, arrived?: ReservationEvent, source: EventSource | null = null): void {
    const order = this.#orders.get(orderId);
    if (order === undefined || !this.#outcomes?.endings.size) return;
    const reasons: EndReason[] = [];
    for (const seat of order.seats) {
      const id = reservationIdOf(orderId, seat.seatId);
      const ending = this.#outcomes.endings.get(id);
      const stored = this.#reservations.get(id);
      if (ending === undefined) continue;
      const { reason, endedAt } = ending;
      reasons.push(reason);
      if (stored !== undefined) {
        if (isLive(stored)) this.#end(stored, statusAfter(reason), reason);
      } else if (reason === 'INCOMPLETE') this.#end(missingSeat(order, seat, endedAt), 'REJECTED', reason);
      else if (id === arrived?.reservationId) this.#end(reservationOf(arrived), statusAfter(reason), reason, source);
    }
    const ended = orderEndingOf(reasons, order.seats.length);
    if (ended !== null) this.#failOrder(orderId, ended.status, ended.reason, ended.reasonForOthers);
    else if (order.status === 'PENDING') this.#confirmIfComplete(orderId);
  }

  /**
   * Rejects a PENDING order whose missing seats have not arrived: records the missing ones as REJECTED, cancels the
   * others and refunds all of them. `readUntil` is the time up to which the log has been read. Returns false if the
   * order is not PENDING.
   */
  rejectIncomplete(orderId: string, readUntil: number = this.#now): boolean {
    const order = this.#orders.get(orderId);
    if (order === undefined || order.status !== 'PENDING') return false;
    this.#affectedOrders.add(orderId);
    const recorded = new Set(this.#reservationsOf(orderId).map((reservation) => reservation.seatId));
    for (const seat of order.seats) {
      if (!recorded.has(seat.seatId)) this.#end(missingSeat(order, seat, readUntil), 'REJECTED', 'INCOMPLETE');
    }
    this.#failOrder(orderId, 'REJECTED', 'INCOMPLETE', 'ORDER_REJECTED');
    return true;
  }

  /** Cancels an order, also if its tickets have been used. Returns false if it is unknown or has ended. */
  cancel(orderId: string, reason: ShopCancellationReason): boolean {
    const order = this.#orders.get(orderId);
    if (order === undefined || hasFailed(order)) return false;
    const live = new Set(
      this.#reservationsOf(orderId)
        .filter(isLive)
        .map(({ seatId }) => seatId),
    );
    const seats = order.seats.filter(({ seatId }) => live.has(seatId));
    this.#cancellations.push(...reservationCancelledEvents({ ...order, seats }, this.#now));
    this.#affectedOrders.add(orderId);
    this.#failOrder(orderId, 'CANCELLED', reason, reason);
    return true;
  }

  changes(): LedgerChanges {
    const orders = [...this.#changedOrders].map((id) => requireDefined(this.#orders.get(id)));
    const reservations = [...this.#changedReservations].map((id) => requireDefined(this.#reservations.get(id)));
    return {
      insertedOrders: orders.filter((order) => !this.#storedOrders.has(order.orderId)),
      updatedOrders: orders.filter((order) => this.#storedOrders.has(order.orderId)),
      insertedReservations: reservations
        .filter((reservation) => !this.#storedReservations.has(reservation.reservationId))
        .map((reservation) => ({
          ...reservation,
          source: this.#sources.get(reservation.reservationId) ?? null,
        })),
      updatedReservations: reservations.filter((reservation) =>
        this.#storedReservations.has(reservation.reservationId),
      ),
      refunds: [...this.#refunds.values()],
      payments: this.#paymentRequests(),
      cancellations: this.#cancellations,
    };
  }

  /** The orders that the applied events have confirmed. Applying an event again confirms nothing. */
  confirmedOrderIds(): string[] {
    return [...this.#ordersToCapture];
  }

  /**
   * Returns the state of every seat of the affected orders, even if nothing changed. Applying an event again therefore
   * repeats updates that did not reach the seat lock the first time.
   */
  seatUpdates(): SeatUpdate[] {
    return [...this.#affectedOrders]
      .flatMap((orderId) => this.#reservationsOf(orderId))
      .map((reservation) => this.#toSeatUpdate(reservation));
  }

  #execute(decision: Decision, event: ReservationEvent, source: EventSource | null): void {
    switch (decision.type) {
      case 'confirm':
        this.#record(reservationOf(event), 'CONFIRMED', null, source);
        this.#confirmIfComplete(event.orderId);
        return;
      case 'reject':
        if (decision.reason === 'NOT_IN_ORDER') {
          this.#end(reservationOf(event), 'REJECTED', decision.reason, source, paymentOf(event));
          return;
        }
        this.#end(reservationOf(event), 'REJECTED', decision.reason, source);
        this.#failOrder(event.orderId, 'REJECTED', decision.reason, 'ORDER_REJECTED');
        return;
      case 'compensate':
        this.#end(reservationOf(event), 'CANCELLED', decision.reason, source);
        this.#failOrder(event.orderId, 'CANCELLED', decision.reason, decision.reason);
        return;
      case 'return':
        this.#end(reservationOf(event), 'CANCELLED', 'RETURNED', source);
        if (this.#reservationsOf(event.orderId).some(isLive)) return;
        this.#failOrder(event.orderId, 'CANCELLED', 'BUYER', 'ORDER_CANCELLED');
        return;
      case 'cancel':
      case 'record-cancelled':
        this.#end(reservationOf(event), 'CANCELLED', 'BUYER', source);
        this.#failOrder(event.orderId, 'CANCELLED', 'BUYER', 'ORDER_CANCELLED');
        return;
      case 'duplicate':
      case 'ignore':
        return;
    }
  }

  /** In a replay, a later order has a published confirmation for this seat, so an order without one cannot keep it. */
  #promiseOf(seatId: string): { readonly reservationId: string } | null {
    const reservationId = this.#outcomes?.promised.get(seatId)?.find((id) => !this.#reservations.has(id));
    return reservationId === undefined ? null : { reservationId };
  }

  /**
   * A published confirmation proves that the earlier order of its seat has ended, even if that was not published. The shop
   * must have ended it, because a request of its buyer would be in the log.
   */
  #vacateFor({ seatId, orderId, epoch }: ReservationCreated): void {
    const earlier = this.#liveBySeat.get(seatId);
    if (earlier === undefined || earlier.orderId === orderId || earlier.epoch >= epoch) return;
    if (!this.rejectIncomplete(earlier.orderId)) this.cancel(earlier.orderId, 'OPERATOR');
  }

  /**
   * In a replay, a request without a published ending was refused if a ticket was in use when it was made or later. The
   * ticket may be unused again by now, or returned.
   */
  #admittedIds({ orderId, occurredAt }: ReservationEvent): string[] {
    const usedUntil = this.#outcomes?.usedUntil;
    if (usedUntil === undefined) {
      const admitted = this.#reservationsOf(orderId).filter((each) => isLive(each) && each.isAdmitted === true);
      return admitted.map(({ reservationId }) => reservationId);
    }
    const { seats } = requireDefined(this.#orders.get(orderId));
    const ids = seats.map(({ seatId }) => reservationIdOf(orderId, seatId));
    return ids.filter((id) => (usedUntil.get(id) ?? -Infinity) >= occurredAt);
  }

  #createOrUpdateOrder(event: ReservationEvent): void {
    const paymentReference = paymentOf(event);
    const order = this.#orders.get(event.orderId);
    if (order === undefined) {
      this.#changeOrder(openedOrder(event));
    } else if (order.paymentReference === null && paymentReference !== null) {
      this.#changeOrder({ ...order, paymentReference });
      // A cancellation has overtaken the creation, and did not know the payment.
      if (hasFailed(order)) this.#ordersToReturn.add(order.orderId);
    }
  }

  #confirmIfComplete(orderId: string): void {
    const order = requireDefined(this.#orders.get(orderId));
    // In a replay, a returned seat has ended before the others arrive.
    const sold = this.#reservationsOf(orderId).filter((each) => isLive(each) || each.reason === 'RETURNED');
    if (sold.length !== order.seats.length) return;
    this.#changeOrder({ ...order, status: 'CONFIRMED' });
    this.#ordersToCapture.add(orderId);
  }

  #paymentRequests(): PaymentEvent[] {
    const requests = [...this.#duplicatePayments.values()];
    for (const orderId of new Set([...this.#ordersToCapture, ...this.#ordersToReturn])) {
      const order = requireDefined(this.#orders.get(orderId));
      if (order.paymentReference === null) continue;
      const paid = { ...order, paymentReference: order.paymentReference };
      if (this.#ordersToCapture.has(orderId) && !hasFailed(order)) requests.push(captureRequest(paid, this.#now));
      if (!this.#ordersToReturn.has(orderId)) continue;
      const ended = this.#reservationsOf(orderId).filter((reservation) => !isLive(reservation));
      requests.push(returnRequest(paid, ended, this.#now));
    }
    return requests;
  }

  #failOrder(
    orderId: string,
    status: 'REJECTED' | 'CANCELLED',
    reason: EndReason,
    reasonForOthers: CancellationReason,
  ): void {
    const order = requireDefined(this.#orders.get(orderId));
    if (!hasFailed(order)) this.#changeOrder({ ...order, status, reason });
    for (const reservation of this.#reservationsOf(orderId).filter(isLive)) {
      this.#end(reservation, 'CANCELLED', reasonForOthers);
    }
  }

  #end(
    reservation: NewReservation,
    status: 'REJECTED' | 'CANCELLED',
    reason: EndReason,
    source: EventSource | null = null,
    /** Set if the payment is not the order's own. */
    otherPaymentReference: string | null = null,
  ): void {
    // A stored row keeps its epoch, because the event may have a later epoch from the same buyer's second attempt.
    const ended = this.#reservations.get(reservation.reservationId) ?? reservation;
    this.#record(ended, status, reason, source);
    const { reservationId, orderId, eventId, seatId, userId, epoch, price } = ended;
    if (otherPaymentReference === null) this.#ordersToReturn.add(orderId);
    this.#refund({
      refundId: refundIdOf(reservationId, otherPaymentReference),
      reservationId,
      orderId,
      eventId,
      seatId,
      userId,
      epoch,
      price,
      reason,
      paymentReference: otherPaymentReference ?? requireDefined(this.#orders.get(orderId)).paymentReference,
    });
  }

  /**
   * The first payment of an order pays for all of its seats. Another one exists if the idempotency key was reused after
   * Redis had forgotten it. It is returned completely, even if its other events were never published.
   */
  #refundDuplicatePayment(event: ReservationCreated): void {
    const { orderId, eventId, userId, paymentReference, price, orderSeats } = event;
    const order = requireDefined(this.#orders.get(orderId));
    if (order.paymentReference === paymentReference) return;
    const paid = { orderId, eventId, paymentReference, seats: orderSeats, currency: price.currency };
    const request = returnRequest(paid, [], this.#now);
    this.#duplicatePayments.set(request.messageId, request);
    for (const { seatId, epoch, amount } of orderSeats) {
      const reservationId = reservationIdOf(orderId, seatId);
      this.#refund({
        refundId: refundIdOf(reservationId, paymentReference),
        reservationId,
        orderId,
        eventId,
        seatId,
        userId,
        epoch,
        price: { amount, currency: price.currency },
        // A seat that is not in the order is never sold to it, even if its event arrives later.
        reason: order.seats.some((seat) => seat.seatId === seatId) ? 'DUPLICATE_PAYMENT' : 'NOT_IN_ORDER',
        paymentReference,
      });
    }
  }

  #refund(
    refund: Omit<RefundRequested, 'type' | 'version' | 'occurredAt' | 'reason'> & { reason: RefundReason },
  ): void {
    if (this.#refunds.has(refund.refundId)) return;
    this.#refunds.set(refund.refundId, { type: 'RefundRequested', version: 1, occurredAt: this.#now, ...refund });
  }

  #record(
    reservation: NewReservation,
    status: ReservationStatus,
    reason: EndReason | null,
    source: EventSource | null,
  ): void {
    const { reservationId } = reservation;
    if (!this.#reservations.has(reservationId)) this.#sources.set(reservationId, source);
    this.#index({ ...reservation, status, reason });
    this.#changedReservations.add(reservationId);
  }

  #index(reservation: StoredReservation): void {
    const { reservationId, orderId, seatId, epoch } = reservation;
    this.#idsByOrder.getOrInsertComputed(orderId, () => new Set()).add(reservationId);
    this.#reservations.set(reservationId, reservation);
    this.#lastEpochBySeat.set(seatId, Math.max(epoch, this.#lastEpochBySeat.get(seatId) ?? 0));
    if (isLive(reservation)) this.#liveBySeat.set(seatId, reservation);
    else if (this.#liveBySeat.get(seatId)?.reservationId === reservationId) this.#liveBySeat.delete(seatId);
  }

  #reservationsOf(orderId: string): StoredReservation[] {
    return [...(this.#idsByOrder.get(orderId) ?? [])].map((id) => requireDefined(this.#reservations.get(id)));
  }

  #changeOrder(order: StoredOrder): void {
    this.#orders.set(order.orderId, order);
    this.#changedOrders.add(order.orderId);
  }

  #toSeatUpdate(reservation: StoredReservation): SeatUpdate {
    const { seatId, orderId, reservationId, epoch } = reservation;
    const fields = { seatId, orderId, reservationId, epoch };
    if (reservation.status === 'CONFIRMED') return { type: 'sold', ...fields };
    if (reservation.status === 'CANCELLED') return { type: 'freed', ...fields };
    const live = this.#liveBySeat.get(seatId);
    const owner =
      live === undefined ? null : { orderId: live.orderId, reservationId: live.reservationId, epoch: live.epoch };
    return { type: 'rejected', owner, ...fields };
  }
}

function reservationOf(event: ReservationEvent): NewReservation {
  const { reservationId, orderId, eventId, seatId, userId, epoch, price, occurredAt } = event;
  return { reservationId, orderId, eventId, seatId, userId, epoch, price, occurredAt };
}

/** A seat of the order whose event has not arrived. */
function missingSeat(order: StoredOrder, { seatId, epoch, amount }: OrderSeat, occurredAt: number): NewReservation {
  const { orderId, eventId, userId, currency } = order;
  const reservationId = reservationIdOf(orderId, seatId);
  return { reservationId, orderId, eventId, seatId, userId, epoch, price: { amount, currency }, occurredAt };
}

function paymentOf(event: ReservationEvent): string | null {
  return event.type === 'ReservationCreated' ? event.paymentReference : null;
}

function requireDefined<T>(value: T | undefined): T {
  if (value === undefined) throw new Error('the ledger is inconsistent: an order or reservation is missing');
  return value;
}
