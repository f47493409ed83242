import { randomUUID } from 'node:crypto';
import {
  Body,
  Controller,
  ConflictException,
  Get,
  Header,
  HttpCode,
  Inject,
  NotFoundException,
  Param,
  Post,
  Query,
  UseGuards,
} from '@nestjs/common';
import {
  describeDetails,
  emailSchema,
  eventIdSchema,
  featuredFirst,
  issueKindOf,
  seatIdSchema,
} from '@seatlog/booking';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  MailRepository,
  PaymentRepository,
  type TicketOrder,
  TicketRepository,
} from '@seatlog/booking-database';
import { withTimeout } from '@seatlog/runtime';
import { PendingContacts } from '@seatlog/seat-lock';
import { endOf } from '@seatlog/seating-plans/definitions';
import { linkWithSecret } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Found, OperatorOrder, OperatorOrderDetails, OrderEvent } from '@seatlog/contracts';
import { z } from 'zod';
import { performanceWithZone } from '@seatlog/seating-plans';
import type { Configuration } from '../configuration.ts';
import { CurrentDatabaseGuard } from '../http/current-database.guard.ts';
import { OperatorGuard } from '../http/operator.guard.ts';
import { paymentsOf } from './payment-history.ts';

const MAX_FOUND_ORDERS = 50;
/** An order is shown without its contact if Redis takes longer. */
const CONTACT_TIMEOUT_MS = 1000;
const idSchema = z.uuid('This is not the id of an order');
const searchSchema = z.string().max(200).default('');
const undoSchema = z.object({ seatId: seatIdSchema, admittedAt: z.iso.datetime() });
const mailSchema = z.object({ email: emailSchema.min(1, 'is required') });

@Controller('api')
@UseGuards(OperatorGuard, CurrentDatabaseGuard)
export class OrdersController {
  constructor(
    private readonly cancellations: CancellationRepository,
    private readonly tickets: TicketRepository,
    private readonly contacts: ContactRepository,
    private readonly pendingContacts: PendingContacts,
    private readonly mails: MailRepository,
    private readonly payments: PaymentRepository,
    private readonly catalogue: CatalogueRepository,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<
      Configuration,
      'DOOR_SECRET' | 'FEATURED_EVENTS' | 'PARTITION_KEY' | 'SHOP_URL'
    >,
  ) {}

  @Get('orders')
  @Header('cache-control', 'no-store')
  async search(
    @Query('search', { schema: searchSchema }) text: string,
    @Query('event', { schema: eventIdSchema.optional() }) eventId: string | undefined,
  ): Promise<Found<OperatorOrder>> {
    const { orders, hasMore } = await this.tickets.search({ text, eventId, limit: MAX_FOUND_ORDERS });
    return { orders: (await this.#withNewContacts(orders)).map(toOperatorOrder), hasMore };
  }

  @Get('orders/events')
  @Header('cache-control', 'no-store')
  async events(): Promise<OrderEvent[]> {
    const { FEATURED_EVENTS: featured = [] } = this.configuration;
    const all = await this.catalogue.readEvents({ includeOver: true });
    const { current = [], over = [] } = Object.groupBy(all, (event) =>
      endOf(event) > new Date() ? 'current' : 'over',
    );
    return featuredFirst([...current, ...over.toReversed()], featured).map(({ eventId, name, startsAt, timeZone }) => {
      return { eventId, name, startsAt: startsAt.toISOString(), timeZone, isFeatured: featured.includes(eventId) };
    });
  }

  @Get('orders/:id')
  @Header('cache-control', 'no-store')
  async read(@Param('id', { schema: idSchema }) orderId: string): Promise<OperatorOrderDetails> {
    const stored = await this.#find(orderId);
    const [order = stored] = await this.#withNewContacts([stored]);
    const payments = paymentsOf(order, await this.payments.readPaymentsOfOrder(orderId));
    const undoneAdmissions = await this.tickets.readUndoneAdmissions(orderId);
    const mails = await this.mails.ofOrder(orderId);
    const timeline = await this.tickets.readTimeline(order);
    return { ...toOperatorOrder(order), details: describeDetails(order), timeline, mails, payments, undoneAdmissions };
  }

  /** Idempotent. Neither the refund deadline nor an admission at the door binds an operator. */
  @Post('orders/:id/cancellation')
  @HttpCode(200)
  async cancel(@Param('id', { schema: idSchema }) orderId: string): Promise<OperatorOrderDetails> {
    await this.cancellations.cancelOrders([orderId], 'OPERATOR', this.configuration.PARTITION_KEY);
    return this.read(orderId);
  }

  /** Idempotent, because the time names the admission at the door. */
  @Post('orders/:id/undone-admissions')
  @HttpCode(200)
  async undoAdmission(
    @Param('id', { schema: idSchema }) orderId: string,
    @Body({ schema: undoSchema }) { seatId, admittedAt }: z.infer<typeof undoSchema>,
  ): Promise<OperatorOrderDetails> {
    const { eventId, tickets } = await this.#find(orderId);
    const reservationId = tickets.find((ticket) => ticket.seatId === seatId)?.reservationId;
    if (reservationId === undefined) throw new NotFoundException(`The order has no ticket for ${seatId}.`);
    await this.tickets.undoAdmission({ eventId, reservationId, admittedAt: new Date(admittedAt), gate: null });
    return this.read(orderId);
  }

  /** Sends the tickets again. The address replaces that of the order. */
  @Post('orders/:id/mails')
  @HttpCode(200)
  async sendTickets(
    @Param('id', { schema: idSchema }) orderId: string,
    @Body({ schema: mailSchema }) { email }: z.infer<typeof mailSchema>,
  ): Promise<OperatorOrderDetails> {
    const { status, event } = await this.#find(orderId);
    if (status !== 'CONFIRMED') throw new ConflictException('Only a confirmed order has tickets.');
    if (event?.cancelledAt) throw new ConflictException('The event is cancelled, so its tickets are not valid.');
    // Fulfilment does not copy a contact over the one that is stored here, so this must not go on without Redis.
    const name = (await this.contacts.read([orderId], this.pendingContacts)).get(orderId)?.name ?? null;
    await this.contacts.replace(orderId, { name, email });
    if ((await this.mails.retryNow(orderId)) === 0) {
      await this.mails.add([{ messageId: randomUUID(), orderId, request: { kind: 'confirmation', byOperator: true } }]);
    }
    return this.read(orderId);
  }

  @Get('door')
  @Header('cache-control', 'no-store')
  door(): { readonly url: string | null } {
    const { DOOR_SECRET, SHOP_URL } = this.configuration;
    return { url: DOOR_SECRET === undefined ? null : linkWithSecret(new URL('/door', SHOP_URL).href, DOOR_SECRET) };
  }

  /** Adds the contacts that fulfilment has not copied from Redis yet. */
  async #withNewContacts(orders: readonly TicketOrder[]): Promise<readonly TicketOrder[]> {
    const orderIds = orders.filter(({ name, email }) => name === null && email === null).map(({ orderId }) => orderId);
    if (orderIds.length === 0) return orders;
    const read = () => this.contacts.read(orderIds, this.pendingContacts);
    const found = await withTimeout(CONTACT_TIMEOUT_MS, read).catch(() => null);
    return orders.map((order) => ({ ...order, ...found?.get(order.orderId) }));
  }

  async #find(orderId: string): Promise<TicketOrder> {
    const [order] = await this.tickets.readOrders([orderId]);
    if (order === undefined) throw new NotFoundException('There is no order with this id.');
    return order;
  }
}

function toOperatorOrder(order: TicketOrder): OperatorOrder {
  const { orderId, userId, name, email, status, currency } = order;
  const tickets = order.tickets.map(({ seatId, place, state, amount, reason, gate, admittedAt, disputed = false }) => {
    return { seatId, place, state, amount, reason, gate, disputed, admittedAt: admittedAt?.toISOString() ?? null };
  });
  const eventName = order.event?.name ?? order.eventId;
  return {
    orderId,
    eventName,
    performance: order.event === null ? eventName : performanceWithZone(order.event),
    timeZone: order.event?.timeZone ?? 'UTC',
    userId,
    name,
    email,
    status,
    issuedAs: issueKindOf(order.paymentReference),
    currency,
    createdAt: order.createdAt.toISOString(),
    tickets,
  };
}
