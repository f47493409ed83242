import { hash } from 'node:crypto';
import { HttpException, Injectable, Logger } from '@nestjs/common';
import type { Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { type DecidedOrder, type Order, orders, type Status } from '../sale/topics.js';

export interface Receipt {
  id: string;
  statusUrl: string;
}

export interface OrderStatus {
  status: Status | 'PENDING';
  seat?: string;
}

@Injectable()
export class OrdersService {
  constructor(
    private readonly locks: SeatLocks,
    private readonly database: Database,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  /** Accepts an order without asking the database, so a spike waits in the log. */
  async place(idempotencyKey: string, request: Omit<Order, 'id'>, sent: object): Promise<Receipt> {
    // A key of a buyer always gives the same id, so the primary key allows it only one order.
    const id = hash('sha256', JSON.stringify([idempotencyKey, request.buyer])).slice(0, 32);
    const order = { ...request, id };
    // The checksum covers only the fields that the client has sent, so that a new default does not change that of a retry.
    const fields = Object.entries(request).filter(([name]) => name in sent);
    const checksum = hash('sha256', JSON.stringify(fields.sort(([a], [b]) => (a < b ? -1 : 1))));

    const lock = await this.locks.lock(order, checksum).catch(unavailable(id));
    if (lock === 'key-reused') throw problem(422, 'This Idempotency-Key belongs to another order', id);
    if (lock === 'taken') throw problem(409, 'This seat is taken. If this was a retry, see statusUrl', id);

    // Once the brokers have acknowledged the record, the order gets a decision, whatever crashes. After a failure the
    // record may be in the log too, so the seat stays locked until the client retries or the lock expires.
    await this.producer.send({ topic: orders, key: order.seat, value: order }).catch(unavailable(id));
    return receipt(id);
  }

  /** Only the log knows an order that has no decision yet, so an id that was never accepted is pending too. */
  async statusOf(id: string): Promise<OrderStatus> {
    const order = await this.find(id);
    if (order) return { status: order.status, seat: order.seat };
    const refusal = this.database.selectFrom('refusals').select('id').where('id', '=', id);
    return { status: (await refusal.executeTakeFirst().catch(unavailable(id))) ? 'REJECTED' : 'PENDING' };
  }

  private find(id: string): Promise<DecidedOrder | undefined> {
    return this.database
      .selectFrom('orders')
      .selectAll()
      .where('id', '=', id)
      .executeTakeFirst()
      .catch(unavailable(id));
  }
}

const receipt = (id: string): Receipt => ({ id, statusUrl: `/orders/${id}` });

/** An error has the status URL too, because an earlier attempt of the request may have reached the log. */
function problem(statusCode: number, message: string, id: string): HttpException {
  return new HttpException({ statusCode, message, ...receipt(id) }, statusCode);
}

function unavailable(id: string): (cause: unknown) => never {
  return (cause) => {
    Logger.warn(String(cause), 'Api');
    throw problem(503, 'Send the same request again', id);
  };
}
