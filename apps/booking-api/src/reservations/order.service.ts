import { Inject, Injectable } from '@nestjs/common';
import {
  BookingProblem,
  hasFailed,
  refundProblem,
  reservationCancelledEvents,
  reservationIdOf,
  verifyStatusToken,
  type PlacedOrder,
} from '@seatlog/booking';
import { BookingRepository, type OrderState } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { Configuration } from '../configuration.ts';
import { ReservationPublisher } from './reservation-publisher.ts';
import type { ReservationStatusView } from './reservation-schemas.ts';
import type { StepTimer } from './step-timer.ts';

const MIN_POLL_INTERVAL_MS = 40;
const MAX_POLL_INTERVAL_MS = 250;

/**
 * Reads and cancels an order by its status token. The token contains the whole order: a valid token without a row in
 * the database means PENDING, and cancelling needs no database.
 */
@Injectable()
export class OrderService {
  constructor(
    private readonly bookings: BookingRepository,
    private readonly catalogue: CatalogueService,
    private readonly publisher: ReservationPublisher,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'TOKEN_SECRET'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async status(token: string): Promise<ReservationStatusView> {
    const order = this.#verifyToken(token);
    try {
      return toStatusView(order, await this.bookings.readOrder(order.orderId), Date.now());
    } catch (error) {
      const fields = { cause: errorMessage(error), orderId: order.orderId };
      this.logger.warn(fields, 'cannot read reservation status');
      throw new BookingProblem('STATUS_UNAVAILABLE', undefined, { cause: error });
    }
  }

  /** Resolves when the cancellation is in the log, or if the order has already ended. */
  async cancel(token: string, stepTimer: StepTimer): Promise<PlacedOrder> {
    const order = this.#verifyToken(token);
    if (await this.#hasEnded(order.orderId)) return order;
    // If the event has been deleted, its tickets are still refunded.
    const entry = this.catalogue.events.find(({ event }) => event.eventId === order.eventId);
    const problem = entry === undefined ? null : refundProblem(entry.event, Date.now());
    if (problem !== null) throw problem;
    stepTimer.begin('publish');
    const outcome = await this.publisher.publish(reservationCancelledEvents(order, Date.now()));
    stepTimer.pause();
    if (outcome.type !== 'written') throw new BookingProblem('CANCELLATION_UNKNOWN');
    this.logger.info({ orderId: order.orderId, records: outcome.records }, 'cancellation accepted');
    return order;
  }

  /** Returns false if the database is unavailable, because the worker also ignores cancellations of ended orders. */
  async #hasEnded(orderId: string): Promise<boolean> {
    const order = await this.bookings.readOrder(orderId).catch(() => null);
    return order !== null && hasFailed(order);
  }

  #verifyToken(token: string): PlacedOrder {
    const order = verifyStatusToken(token, this.configuration.TOKEN_SECRET);
    if (order === null) throw new BookingProblem('NOT_FOUND', 'No reservation matches this token');
    return order;
  }
}

function toStatusView(order: PlacedOrder, state: OrderState | null, now: number): ReservationStatusView {
  const { orderId, currency } = order;
  const recorded = new Map(state?.seats.map((seat) => [seat.seatId, seat]));
  const status = state?.status ?? 'PENDING';
  return {
    orderId,
    reservationId: orderId,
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
        source: seat?.source ?? null,
      };
    }),
    nextPollMs: status === 'PENDING' ? pollInterval(order, now) : null,
  };
}

/** Doubles with every poll. An order contains no time, but the epoch of a seat is the time of its lock in microseconds. */
function pollInterval({ seats }: PlacedOrder, now: number): number {
  const ageMs = now - Math.min(...seats.map(({ epoch }) => epoch)) / 1000;
  return Math.round(Math.min(Math.max(ageMs, 0) + MIN_POLL_INTERVAL_MS, MAX_POLL_INTERVAL_MS));
}
