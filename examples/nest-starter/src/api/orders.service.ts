import { hash } from 'node:crypto';
import { ConflictException, Injectable, Logger, ServiceUnavailableException } from '@nestjs/common';
import type { Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { type Decision, type Order, orders } from '../sale/topics.js';

export type OrderStatus = Decision['status'] | 'PENDING';

@Injectable()
export class OrdersService {
  constructor(
    private readonly locks: SeatLocks,
    private readonly database: Database,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  /** Accepts an order without asking the database, so a spike waits in the log. Returns the id of the order. */
  async place(idempotencyKey: string, { seat, buyer }: Omit<Order, 'id'>): Promise<string> {
    // A repeated request gets the same id, and with it the same lock and the same row.
    const id = hash('sha256', JSON.stringify([idempotencyKey, seat, buyer])).slice(0, 32);
    const order = { id, seat, buyer };

    if (!(await this.locks.lock(order).catch(unavailable))) throw new ConflictException('This seat is taken');

    // Once the brokers have acknowledged the record, the order gets a decision, whatever crashes. After a failure the
    // record may be in the log too, so the seat stays locked until the client retries or the lock expires.
    await this.producer.send({ topic: orders, key: seat, value: order }).catch(unavailable);
    return id;
  }

  /** Only the log knows an order that has no decision yet, so an id that was never accepted is pending too. */
  async statusOf(id: string): Promise<OrderStatus> {
    const query = this.database.selectFrom('orders').select('status').where('id', '=', id);
    return (await query.executeTakeFirst().catch(unavailable))?.status ?? 'PENDING';
  }
}

function unavailable(cause: unknown): never {
  Logger.warn(String(cause), 'Api');
  throw new ServiceUnavailableException('Send the same request again', { cause });
}
