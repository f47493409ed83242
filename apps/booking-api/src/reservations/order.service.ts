import { Inject, Injectable } from '@nestjs/common';
import {
  acceptedSecrets,
  type TokenSecrets,
  BookingProblem,
  hasFailed,
  isLive,
  issueKindOf,
  lockedAt,
  type Payment,
  refundProblem,
  refundStateOf,
  reservationCancelledEvents,
  reservationIdOf,
  seatReturnedEvents,
  verifyStatusToken,
  type PlacedOrder,
} from '@seatlog/booking';
import { OrderRepository, PaymentRepository, CatalogueRepository, type OrderState } from '@seatlog/booking-database';
import { GiveWayPolicy, MAX_GIVE_WAY_MS } from '@seatlog/service/give-way';
import type { ReservationStatus } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { ReservationPublisher } from '../checkout/reservation-publisher.ts';
import type { StepTimer } from '../checkout/step-timer.ts';
import { Gates } from '../overload/gates.ts';
import { OrderReads } from '../overload/order-reads.ts';
import { TicketService } from '../tickets/ticket.service.ts';
import { StatusPolls } from './status-polls.ts';

/**
 * A busy shop holds a request for the tickets back while its order is pending, because each poll costs more than a
 * shared read. Older orders do not wait, and the others take only a share of the slots for reads.
 */
const HOLD_BACK = { maxMs: 800, maxOrderAgeMs: 3000, shareOfReads: 0.5 };

/**
 * Reads and cancels an order, or returns some of its seats, by its status token. The token contains the whole order: a valid token without a row in
 * the database means PENDING, and cancelling needs no database.
 */
@Injectable()
export class OrderService {
  readonly #polls = new StatusPolls();
  readonly #reads: OrderReads<OrderState>;

  constructor(
    private readonly orders: OrderRepository,
    private readonly payments: PaymentRepository,
    private readonly catalogueRepository: CatalogueRepository,
    private readonly catalogue: CatalogueService,
    private readonly publisher: ReservationPublisher,
    private readonly giveWay: GiveWayPolicy,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly gates: Gates,
    private readonly tickets: TicketService,
  ) {
    this.#reads = new OrderReads(gates, (orderIds) => orders.readOrderStates(orderIds));
  }

  async status(token: string): Promise<ReservationStatus> {
    return this.#status(this.#verifyToken(token), 0);
  }

  /** Everything that the ticket page shows, so that a purchase usually needs only this one request after the order. */
  async statusWithTickets(token: string): Promise<ReservationStatus> {
    const order = this.#verifyToken(token);
    const until = performance.now() + Math.min(HOLD_BACK.maxMs, HOLD_BACK.maxOrderAgeMs - ageOf(order));
    const status = await this.#status(order, until);
    if (status.status !== 'CONFIRMED') return status;
    const tickets = this.#read(order, () => this.tickets.ofOrder(order, { lingers: false }));
    // The buyer should learn of the confirmation in any case.
    return { ...status, tickets: await tickets.catch(() => null) };
  }

  #status(order: PlacedOrder, holdBackUntil: number): Promise<ReservationStatus> {
    return this.#read(order, async () => {
      let state = await this.#reads.read(order.orderId);
      // Under pressure, each read begins with a pause.
      while ((state?.status ?? 'PENDING') === 'PENDING' && performance.now() < holdBackUntil && this.#mayHoldBack)
        state = await this.#reads.read(order.orderId);
      const hasEndedSeats = state?.seats.some((seat) => !isLive(seat)) ?? false;
      const payment = hasEndedSeats ? await this.payments.readPayment(order.orderId) : null;
      const status = toStatusView(order, state, payment, this.#polls);
      return this.giveWay.isActive() ? { ...status, maxSettlementDelayMs: MAX_GIVE_WAY_MS } : status;
    });
  }

  get #mayHoldBack(): boolean {
    const { isUnderPressure, reads } = this.gates;
    return isUnderPressure && reads.inFlight <= HOLD_BACK.shareOfReads * reads.limit;
  }

  /** Resolves when the cancellation is in the log, or if the order has already ended. */
  async cancel(token: string, stepTimer: StepTimer): Promise<PlacedOrder> {
    const order = this.#verifyToken(token);
    // Without the database the cancellation is published anyway, because the worker makes the same checks.
    const state = await this.orders.readOrder(order.orderId).catch(() => null);
    if (state !== null && hasFailed(state)) return order;
    await this.#publishReturn(order, state, remainingSeats(order, state), stepTimer);
    return order;
  }

  /** Resolves when the return of these seats is in the log (P14). Seats that have already ended are left out. */
  async returnSeats(token: string, seatIds: readonly string[], stepTimer: StepTimer): Promise<PlacedOrder> {
    const order = this.#verifyToken(token);
    const foreign = seatIds.filter((seatId) => !order.seats.some((seat) => seat.seatId === seatId));
    if (foreign.length > 0) {
      throw new BookingProblem('VALIDATION', `seats: not part of this order: ${foreign.join(', ')}`);
    }
    const state = await this.#read(order, () => this.orders.readOrder(order.orderId));
    if (state === null || state.status === 'PENDING') throw new BookingProblem('NOT_CONFIRMED');
    const seats = remainingSeats(order, state).filter(({ seatId }) => seatIds.includes(seatId));
    if (seats.length > 0 && !hasFailed(state)) await this.#publishReturn(order, state, seats, stepTimer);
    return order;
  }

  /** Giving back all remaining seats cancels the order. */
  async #publishReturn(
    order: PlacedOrder,
    state: OrderState | null,
    seats: PlacedOrder['seats'],
    stepTimer: StepTimer,
  ): Promise<void> {
    const seatIds = seats.map(({ seatId }) => seatId);
    const problem = issuedProblem(order, state) ?? (await this.#deadlineProblem(order));
    if (problem !== null) throw problem;
    const admitted = state?.seats.filter((seat) => isAdmitted(seat) && seatIds.includes(seat.seatId)) ?? [];
    if (admitted.length > 0) {
      throw new BookingProblem('ALREADY_ADMITTED', undefined, {
        members: { seats: admitted.map(({ seatId }) => seatId) },
      });
    }
    const events =
      seats.length === remainingSeats(order, state).length
        ? reservationCancelledEvents({ ...order, seats }, Date.now())
        : seatReturnedEvents(order, seatIds, Date.now());
    stepTimer.begin('publish');
    const outcome = await this.publisher.publish(events);
    stepTimer.pause();
    if (outcome.type !== 'written') throw new BookingProblem('CANCELLATION_UNKNOWN');
    this.logger.info({ orderId: order.orderId, records: outcome.records }, 'cancellation accepted');
  }

  /** The catalogue has no events that are over. If the event has been deleted, its tickets are still refunded. */
  async #deadlineProblem(order: PlacedOrder): Promise<BookingProblem | null> {
    const event =
      this.catalogue.lookUp(order.eventId)?.event ??
      (await this.#read(order, () => this.catalogueRepository.readEvent(order.eventId)));
    return event === null ? null : refundProblem(event, Date.now());
  }

  async #read<T>({ orderId }: PlacedOrder, read: () => Promise<T>): Promise<T> {
    try {
      return await read();
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot read reservation status');
      throw new BookingProblem('STATUS_UNAVAILABLE', undefined, { cause: error });
    }
  }

  #verifyToken(token: string): PlacedOrder {
    const order = verifyStatusToken(token, acceptedSecrets(this.configuration));
    if (order === null) throw new BookingProblem('NOT_FOUND', 'No reservation matches this token');
    return order;
  }
}

/**
 * Only an operator can cancel an issued order, because the provider has no money of it. Until an order is recorded, only
 * its user shows that it may be one of the box office.
 */
function issuedProblem({ userId }: PlacedOrder, state: OrderState | null): BookingProblem | null {
  if (state === null) return userId === 'box-office' ? new BookingProblem('STATUS_UNAVAILABLE') : null;
  if (issueKindOf(state.paymentReference) === null) return null;
  return new BookingProblem(
    'NOT_REFUNDABLE',
    'The organiser has issued these tickets, and only the organiser can cancel them',
  );
}

/** The seats that have not been returned. */
function remainingSeats({ seats }: PlacedOrder, state: OrderState | null): PlacedOrder['seats'] {
  return seats.filter(({ seatId }) => !state?.seats.some((seat) => seat.seatId === seatId && !isLive(seat)));
}

function isAdmitted(seat: OrderState['seats'][number] | undefined): boolean {
  return (seat?.admittedAt ?? null) !== null;
}

function toStatusView(
  order: PlacedOrder,
  state: OrderState | null,
  payment: Payment | null,
  polls: StatusPolls,
): ReservationStatus {
  const { orderId, currency } = order;
  const recorded = new Map(state?.seats.map((seat) => [seat.seatId, seat]));
  const status = state?.status ?? 'PENDING';
  const issuedAs = issueKindOf(state?.paymentReference);
  return {
    orderId,
    eventId: order.eventId,
    status,
    reason: state?.reason ?? null,
    seats: order.seats.map(({ seatId, amount }) => {
      const seat = recorded.get(seatId);
      return {
        seatId,
        reservationId: reservationIdOf(orderId, seatId),
        status: seat?.status ?? 'PENDING',
        reason: seat?.reason ?? null,
        price: { amount, currency },
        refund: seat === undefined || isLive(seat) || issuedAs !== null ? null : refundStateOf(payment, seatId),
        admitted: isAdmitted(seat),
        source: seat?.source ?? null,
      };
    }),
    ...(issuedAs !== null && { issuedAs }),
    nextPollMs: status === 'PENDING' ? polls.nextPollMs(ageOf(order), performance.now()) : null,
  };
}

/** The time of the lock is by the clock of Redis, so it can be in the future. */
function ageOf(order: PlacedOrder): number {
  return Math.max(0, Date.now() - lockedAt(order));
}
