import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem, describeDetails, type TokenSecrets } from '@seatlog/booking';
import { ContactRepository, type TicketOrder, TicketRepository } from '@seatlog/booking-database';
import type { OrderTickets } from '@seatlog/contracts';
import { isSimulatedPayment } from '@seatlog/payments';
import { PendingContacts } from '@seatlog/seat-lock';
import { CONFIGURATION } from '@seatlog/service/nest';
import { Gates } from '../overload/gates.ts';
import { OrderReads, type ReadOptions } from '../overload/order-reads.ts';
import { describeEvent, toTicket, unavailable } from './ticket-view.ts';

/** The name of a younger order may still be in Redis. Older tickets never wait for Redis. */
const NEW_ORDER_MS = 10 * 60_000;

@Injectable()
export class TicketService {
  readonly #reads: OrderReads<TicketOrder>;

  constructor(
    private readonly tickets: TicketRepository,
    private readonly contacts: ContactRepository,
    private readonly pendingContacts: PendingContacts,
    gates: Gates,
    @Inject(CONFIGURATION) private readonly configuration: TokenSecrets,
  ) {
    this.#reads = new OrderReads(gates, (orderIds) => this.#readOrders(orderIds));
  }

  /** Throws `STATUS_UNAVAILABLE` unless the database responds and has the order. */
  async ofOrder(orderId: string, options?: ReadOptions): Promise<OrderTickets> {
    const order = await this.#reads.read(orderId, options).catch(unavailable);
    if (order === null) throw new BookingProblem('STATUS_UNAVAILABLE', 'The order is not recorded yet');
    const details = describeDetails(order);
    return {
      ...describeEvent(order),
      where: order.venue,
      name: order.name,
      ...(details.length > 0 && { details }),
      simulated: isSimulatedPayment(order.paymentReference),
      tickets: order.tickets.map((ticket) => toTicket(ticket, this.configuration.TOKEN_SECRET)),
    };
  }

  /** A name reaches the database after its order, and during a crowd minutes later. */
  async #readOrders(orderIds: readonly string[]): Promise<readonly TicketOrder[]> {
    const orders = await this.tickets.readOrders(orderIds);
    const nameless = orders
      .filter(({ name, createdAt }) => name === null && Date.now() - createdAt.getTime() < NEW_ORDER_MS)
      .map(({ orderId }) => orderId);
    if (nameless.length === 0) return orders;
    // A ticket is valid without a name.
    const contacts = await this.contacts.read(nameless, this.pendingContacts).catch(() => null);
    return orders.map((order) => ({ ...order, name: order.name ?? contacts?.get(order.orderId)?.name ?? null }));
  }
}
