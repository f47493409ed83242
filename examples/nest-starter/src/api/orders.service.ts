import { HttpException, Injectable, Logger } from '@nestjs/common';
import type { Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { Stripe } from 'stripe';
import { z } from 'zod';
import { Database } from '../sale/database.js';
import { PaymentProvider } from '../sale/payment-provider.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { orderSchema, orders, type Status } from '../sale/topics.js';
import { IdempotencyKeys, orderIdOf } from './idempotency-keys.js';

const CENTS_PER_SEAT = 2500;

/** `card` is the id of a PaymentMethod, which the browser gets from Stripe.js. */
export const requestSchema = orderSchema
  .omit({ id: true, payment: true })
  .extend({ card: z.string().regex(/^pm_\w{1,250}$/, 'expected a PaymentMethod such as pm_card_visa') });

export type OrderRequest = z.infer<typeof requestSchema>;

export interface Receipt {
  id: string;
  statusUrl: string;
}

export interface OrderStatus {
  status: Status | 'PENDING';
  seats?: string[];
}

@Injectable()
export class OrdersService {
  constructor(
    private readonly keys: IdempotencyKeys,
    private readonly locks: SeatLocks,
    private readonly provider: PaymentProvider,
    private readonly database: Database,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  /**
   * Accepts an order without asking the database, so a spike waits in the log. A step that fails may still have had its
   * effect, so nothing is undone, and a retry completes the order. Without a retry, the locks expire, and
   * `AbandonedHolds` releases the money.
   */
  async place(idempotencyKey: string, { card, ...request }: OrderRequest, body: object): Promise<Receipt> {
    const id = orderIdOf(idempotencyKey, request.buyer);
    try {
      await this.reserve(id, request.seats, body);
      const payment = await this.authorize(id, request.seats, card);
      // Once the brokers have acknowledged the record, the order gets a decision, whatever crashes.
      await this.producer.send({ topic: orders, key: id, value: { ...request, id, payment } });
      return receipt(id);
    } catch (error) {
      throw responseTo(error, id);
    }
  }

  /** Only the log knows an order that has no decision yet, so an id that was never accepted is pending too. */
  async statusOf(id: string): Promise<OrderStatus> {
    try {
      const orderById = this.database.selectFrom('orders').select(['status', 'seats']).where('id', '=', id);
      const order = await orderById.executeTakeFirst();
      if (order) return order;
      const entry = await this.database.selectFrom('inbox').select('refusal').where('id', '=', id).executeTakeFirst();
      return { status: typeof entry?.refusal === 'string' ? 'REJECTED' : 'PENDING' };
    } catch (error) {
      throw responseTo(error, id);
    }
  }

  /** `body` is the request as it was sent, so that a new default in the schema does not make a retry look different. */
  private async reserve(id: string, seats: readonly string[], body: object): Promise<void> {
    const seen = await this.keys.recognize(id, body);
    if (seen === 'retry') return;
    if (seen === 'another request') throw keyReused(id);

    // Distributed lock: turns competing buyers away at once, before any money is held on their cards.
    if (!(await this.locks.lock(id, seats))) throw problem(409, 'A seat is taken. After a retry, see statusUrl', id);
    await this.keys.remember(id, body);
  }

  /** Only holds the money. It is captured after the database has confirmed the order. */
  private async authorize(id: string, seats: readonly string[], card: string): Promise<string> {
    const payment = await this.provider.authorize(id, card, CENTS_PER_SEAT * seats.length);
    if (payment !== null) return payment;
    await this.locks.unlock(id, seats);
    throw problem(402, 'The payment has failed. Order again with a new Idempotency-Key', id);
  }
}

const receipt = (id: string): Receipt => ({ id, statusUrl: `/orders/${id}` });

/** An error has the status URL too, because an earlier attempt of the request may have reached the log. */
function problem(statusCode: number, message: string, id: string): HttpException {
  return new HttpException({ statusCode, message, ...receipt(id) }, statusCode);
}

const keyReused = (id: string): HttpException => problem(422, 'This Idempotency-Key belongs to another order', id);

/** If Redis, Stripe, the brokers or the database fail, the outcome is unknown, and the client must retry. */
function responseTo(error: unknown, id: string): HttpException {
  if (error instanceof HttpException) return error;
  // Stripe still knows a request that Redis has forgotten.
  if (error instanceof Stripe.errors.StripeIdempotencyError) return keyReused(id);
  Logger.warn(String(error), 'Api');
  return problem(503, 'Send the same request again', id);
}
