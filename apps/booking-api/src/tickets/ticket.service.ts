import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem, describeDetails, lockedAt, type PlacedOrder, type TokenSecrets } from '@seatlog/booking';
import { ContactRepository, type TicketOrder, TicketRepository } from '@seatlog/booking-database';
import type { OrderTickets, OrderTimeline } from '@seatlog/contracts';
import { isSimulatedPayment } from '@seatlog/payments';
import { withTimeout } from '@seatlog/runtime';
import { PendingContacts } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import { Gates } from '../overload/gates.ts';
import { OrderReads, type ReadOptions } from '../overload/order-reads.ts';
import { describeEvent, describeMove, toTicket, unavailable } from './ticket-view.ts';

/** The name of a younger order may still be in Redis. Older tickets never wait for Redis. */
const NEW_ORDER_MS = 10 * 60_000;
const NAME_TIMEOUT_MS = 500;

@Injectable()
export class TicketService {
  readonly #orders: OrderReads<TicketOrder>;
  readonly #contacts: OrderReads<{ readonly orderId: string; readonly name: string | null }>;

  constructor(
    private readonly tickets: TicketRepository,
    contacts: ContactRepository,
    pendingContacts: PendingContacts,
    gates: Gates,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {
    this.#orders = new OrderReads(gates, (orderIds) => tickets.readOrders(orderIds));
    this.#contacts = new OrderReads(gates, async (orderIds) => {
      // A ticket is valid without a name. A batch that failed would be tried again for each of its orders.
      const found = await withTimeout(NAME_TIMEOUT_MS, () => contacts.read(orderIds, pendingContacts)).catch(() => []);
      return Array.from(found, ([orderId, { name }]) => ({ orderId, name }));
    });
  }

  /** Throws `STATUS_UNAVAILABLE` unless the database responds and has the order. */
  async ofOrder(placed: PlacedOrder, options?: ReadOptions): Promise<OrderTickets> {
    const earlyName = this.#earlyName(placed, options);
    const order = await this.#read(placed, options);
    const details = describeDetails(order);
    return {
      ...describeEvent(order),
      where: order.venue,
      ...describeMove(order),
      name: order.name ?? (await earlyName),
      ...(details.length > 0 && { details }),
      simulated: isSimulatedPayment(order.paymentReference),
      tickets: order.tickets.map((ticket) => toTicket(ticket, this.configuration.TOKEN_SECRET)),
    };
  }

  async timelineOf(placed: PlacedOrder): Promise<OrderTimeline> {
    const order = await this.#read(placed);
    return { timeline: await this.tickets.readTimeline(order).catch(unavailable) };
  }

  async #read({ orderId }: PlacedOrder, options?: ReadOptions): Promise<TicketOrder> {
    const order = await this.#orders.read(orderId, options).catch(unavailable);
    if (order === null) throw new BookingProblem('STATUS_UNAVAILABLE', 'The order is not recorded yet');
    return order;
  }

  /** A name reaches the database after its order, and during a crowd minutes later. */
  async #earlyName(placed: PlacedOrder, options?: ReadOptions): Promise<string | null> {
    if (Date.now() - lockedAt(placed) > NEW_ORDER_MS) return null;
    return (await this.#contacts.read(placed.orderId, options))?.name ?? null;
  }
}
