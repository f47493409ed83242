import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable } from '@nestjs/common';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { type FailedRecord, KafkaHandler, OnKafkaEvent } from '@seatlog/kafka-nest';
import { config } from '../sale/config.js';
import { Database, isRefusal } from '../sale/database.js';
import { decide, refuse } from '../sale/statements.js';
import { groups, type Order, orders } from '../sale/topics.js';

/** Decides who gets the seats. It handles one order at a time in each partition. */
@Injectable()
export class OrdersConsumer {
  constructor(private readonly database: Database) {}

  @KafkaHandler({
    topic: orders,
    groupId: groups.worker,
    // An outage of the database delays the orders, and gives none up.
    retry: { retries: Number.POSITIVE_INFINITY, isTransient: (error) => !isRefusal(error) },
    // Dead letter queue: a record that can never be processed moves to `.dlq`, so it does not block its partition.
    onFailure: 'dead-letter',
  })
  async handle({ value: order }: ConsumedRecord<typeof orders>): Promise<void> {
    if (config.WORK_PER_SEAT_MS > 0) await sleep(config.WORK_PER_SEAT_MS);
    // Committing offsets after the write: the offset is committed when this method returns, so it waits for the
    // transaction. After a crash, the next worker reads the order again.
    await this.database.transaction().execute((transaction) => decide(transaction, order));
  }

  /** Rejects the order of a dead letter, so that its buyer gets a final status and the hold is released. */
  @OnKafkaEvent('failed')
  async reject({ record, code, message }: FailedRecord): Promise<void> {
    if (record.topic !== orders.name || code === 'DECODE_FAILED') return;
    await this.database.transaction().execute((transaction) => refuse(transaction, record.value as Order, message));
  }
}
