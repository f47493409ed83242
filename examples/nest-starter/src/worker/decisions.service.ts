import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { type FailedRecord, KafkaBatch, OnKafkaEvent } from '@seatlog/kafka-nest';
import { config } from '../sale/config.js';
import { Database, isRefusal, isTimeout } from '../sale/database.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { type Order, orders } from '../sale/topics.js';
import { place, refuse } from './statements.js';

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
    retry: { retries: Number.POSITIVE_INFINITY, isTimeout, isTransient: (error) => !isRefusal(error) },
    // The health check fails after this time without progress.
    stallTimeoutMs: 15_000,
    // A refused batch is halved until the record that causes it is found. All other records are processed.
    onFailure: 'dead-letter',
  })
  async decide(records: readonly ConsumedRecord<typeof orders>[]): Promise<void> {
    const batch = records.map(({ value }) => value);
    if (config.WORK_PER_SEAT_MS > 0) await sleep(config.WORK_PER_SEAT_MS * batch.length);
    await this.database.transaction().execute(async (transaction) => {
      await place(transaction, batch);
    });
    await this.updateLocks(batch);
  }

  /** Gives the order of a dead letter its final status, before the offset is committed. */
  @OnKafkaEvent('failed')
  async reject({ record, code, message }: FailedRecord): Promise<void> {
    if (record.topic !== orders.name || code === 'DECODE_FAILED') return;
    const order = record.value as Order;
    await this.database.transaction().execute((transaction) => refuse(transaction, order, message));
    // The database may refuse even to search for such a seat, and then nobody has bought it.
    await this.updateLocks([order]).catch((error: unknown) => {
      if (!isRefusal(error)) throw error;
    });
  }

  /** Makes Redis agree with the database. A failure is retried, because a free seat could otherwise stay locked. */
  private async updateLocks(batch: readonly Order[]): Promise<void> {
    const seats = batch.map(({ seat }) => seat);
    const query = this.database.selectFrom('orders').selectAll().where('seat', 'in', seats);
    const sold = await query.where('status', '=', 'CONFIRMED').execute();
    const soldSeats = new Set(sold.map(({ seat }) => seat));
    await this.locks.markSold(sold);
    await this.locks.unlock(batch.filter(({ seat }) => !soldSeats.has(seat)));
  }
}
