import { Inject, Injectable } from '@nestjs/common';
import {
  acceptedSecrets,
  BookingProblem,
  signStatusToken,
  type TokenSecrets,
  verifyStatusToken,
} from '@seatlog/booking';
import { OrderRepository, CatalogueRepository, scheduleOf } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { CheckoutStore } from '@seatlog/seat-lock';
import { describeSeat } from '@seatlog/seating-plans';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { ListedOrder } from '@seatlog/contracts';

export const MAX_LISTED_ORDERS = 100;

/** Lists the orders of a session (P16): those in the database, and from Redis those that still wait in the log. */
@Injectable()
export class SessionOrdersService {
  constructor(
    private readonly orders: OrderRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly checkouts: CheckoutStore,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  async list(sessionId: string): Promise<ListedOrder[]> {
    try {
      return await this.#list(sessionId);
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error) }, 'cannot list orders');
      throw new BookingProblem('STATUS_UNAVAILABLE', undefined, { cause: error });
    }
  }

  async #list(sessionId: string): Promise<ListedOrder[]> {
    const secret = this.configuration.TOKEN_SECRET;
    // Tickets stay available while Redis is down.
    const tokens = await this.checkouts.readRecent(sessionId, 'orders').catch(() => []);
    const recent = tokens.flatMap((token) => verifyStatusToken(token, acceptedSecrets(this.configuration)) ?? []);
    const orderIds = recent.map(({ orderId }) => orderId);
    const recorded = await this.orders.readSessionOrders({ sessionId, orderIds, limit: MAX_LISTED_ORDERS });
    const waiting = recent
      .filter(({ orderId }) => !recorded.some((order) => order.orderId === orderId))
      .map((order) => ({ ...order, status: 'PENDING' as const, endedSeatIds: [] as readonly string[] }));
    const orders = [...waiting, ...recorded].slice(0, MAX_LISTED_ORDERS);
    if (orders.length === 0) return [];

    const seats = await this.catalogue.findSeats(orders.flatMap((order) => order.seats.map(({ seatId }) => seatId)));
    const eventIds = [...new Set(orders.map(({ eventId }) => eventId))];
    const events = await Promise.all(eventIds.map((eventId) => this.catalogue.readEvent(eventId)));
    return orders.flatMap((order) => {
      const { orderId, status, eventId, currency, endedSeatIds } = order;
      const event = events[eventIds.indexOf(eventId)] ?? null;
      if (event === null) return [];
      const kept = order.seats.filter(({ seatId }) => status !== 'CONFIRMED' || !endedSeatIds.includes(seatId));
      return {
        orderId,
        token: signStatusToken(order, secret),
        status,
        eventId,
        eventName: event.name,
        ...scheduleOf(event),
        seats: kept.map(({ seatId, amount }) => {
          const seat = seats.get(seatId);
          const price = { amount, currency };
          if (seat === undefined) return { seatId, price, description: '' };
          const { sectionLabel, rowLabel, seatLabel, standing } = seat;
          const labels = { sectionLabel, rowLabel, seatLabel, standing };
          return { seatId, price, description: describeSeat(labels), labels };
        }),
      };
    });
  }
}
