import { Injectable, Logger } from '@nestjs/common';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { KafkaBatch } from '@seatlog/kafka-nest';
import { config } from '../sale/config.js';
import { Database } from '../sale/database.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { type Decision, type Order, orders } from '../sale/topics.js';

/** Decides who gets each seat. */
@Injectable()
export class DecisionsService {
  constructor(
    private readonly database: Database,
    private readonly locks: SeatLocks,
  ) {}

  /**
   * The offsets are committed after this has returned, so a crash loses no order. The next worker reads the same records
   * again, which changes nothing.
   */
  @KafkaBatch({
    topic: orders,
    groupId: `${config.SALE}.worker`,
    autoOffsetReset: 'earliest',
    // Other workers take over the partitions of a killed one after this time.
    sessionTimeoutMs: 6000,
    heartbeatIntervalMs: 1000,
    // A slow database gets smaller transactions, and an outage delays the orders without giving one up.
    targetBatchMs: 1000,
    retry: { retries: Number.POSITIVE_INFINITY },
    // Only for a record that is no valid order.
    onFailure: 'dead-letter',
  })
  async decide(records: readonly ConsumedRecord<typeof orders>[]): Promise<void> {
    const sold = await this.store(records.map(({ value }) => value));
    // Without the mark, the lock expires. The next order for the seat is then rejected here, and sets the mark.
    await this.locks.markSold(sold).catch((error: unknown) => Logger.warn(String(error), 'Worker'));
  }

  /** Stores the decisions together with their messages, or nothing. Returns the orders that own the seats. */
  private store(batch: readonly Order[]): Promise<Order[]> {
    return this.database.transaction().execute(async (transaction) => {
      const insert = (status: Decision['status']): Promise<Decision[]> =>
        transaction
          .insertInto('orders')
          .values(batch.map((order) => ({ ...order, status })))
          .onConflict((conflict) => conflict.doNothing())
          .returningAll()
          .execute();

      // The unique index lets the first order of a free seat through. The second statement then stores only the others,
      // because the primary key stops every order that has a decision, including a repeated one.
      const decided = [...(await insert('CONFIRMED')), ...(await insert('REJECTED'))];
      const messages = decided.map((decision) => ({ decision }));
      if (messages.length > 0) await transaction.insertInto('outbox').values(messages).execute();

      const seats = batch.map(({ seat }) => seat);
      return transaction
        .selectFrom('orders')
        .selectAll()
        .where('seat', 'in', seats)
        .where('status', '=', 'CONFIRMED')
        .execute();
    });
  }
}
