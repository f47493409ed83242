import { Injectable } from '@nestjs/common';
import type { ConsumedRecord } from '@seatlog/kafka-client';
import { KafkaHandler } from '@seatlog/kafka-nest';
import { Database, isRefusal } from '../sale/database.js';
import { SeatLocks } from '../sale/seat-locks.js';
import { decisions, groups } from '../sale/topics.js';

/** Makes the locks in Redis agree with the database. It has a group of its own, so an outage of Redis delays nothing else. */
@Injectable()
export class LocksConsumer {
  constructor(
    private readonly database: Database,
    private readonly locks: SeatLocks,
  ) {}

  @KafkaHandler({
    topic: decisions,
    groupId: groups.locks,
    retry: { retries: Number.POSITIVE_INFINITY, isTransient: (error) => !isRefusal(error) },
    onFailure: 'dead-letter',
  })
  async handle({ value: { id, seats } }: ConsumedRecord<typeof decisions>): Promise<void> {
    // The record may be old, so the database says who has the seats. This also restores locks that Redis has lost.
    const tickets = await this.database.selectFrom('tickets').selectAll().where('seat', 'in', seats).execute();
    await Promise.all(tickets.map(({ order_id, seat }) => this.locks.markSold(order_id, seat)));
    if (!tickets.some(({ order_id }) => order_id === id)) await this.locks.unlock(id, seats);
  }
}
