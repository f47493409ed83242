import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import type { Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { decisions } from '../sale/topics.js';

const MAX_ROWS = 500;
const POLL_MS = 200;
const RETRY_MS = 1000;

/**
 * Publishes the outbox. The worker cannot publish its decisions itself: a crash between its commit and the send would
 * lose one. Run one relay. A second one does no harm, but publishes some decisions twice.
 */
@Injectable()
export class OutboxService implements OnApplicationBootstrap, OnModuleDestroy {
  private isStopping = false;
  private failure: string | undefined;
  private loop: Promise<void> | undefined;

  constructor(
    private readonly database: Database,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  onApplicationBootstrap(): void {
    this.loop = this.run();
  }

  async onModuleDestroy(): Promise<void> {
    this.isStopping = true;
    await this.loop;
  }

  /** Throws if the latest round has failed. Every step of a round has a deadline, so none can hang. */
  checkHealth(): void {
    if (this.failure !== undefined) throw new Error(this.failure);
  }

  private async run(): Promise<void> {
    while (!this.isStopping) {
      try {
        if ((await this.publish()) < MAX_ROWS) await sleep(POLL_MS);
        this.failure = undefined;
      } catch (error) {
        this.failure = String(error);
        Logger.warn(this.failure, 'Relay');
        await sleep(RETRY_MS);
      }
    }
  }

  /** Deletes rows only after the brokers have their records, so a crash can repeat a message, but lose none. */
  private async publish(): Promise<number> {
    const rows = await this.database.selectFrom('outbox').selectAll().orderBy('id').limit(MAX_ROWS).execute();
    if (rows.length === 0) return 0;
    // Not validated, because a row from before a change of the schema would block all later ones.
    const records = rows.map(({ decision }) => ({ key: decision.seat, value: JSON.stringify(decision) }));
    await this.producer.sendAll(decisions.name, records);
    // By their ids, and not up to the highest one, because a row with a lower id may have been committed since.
    const ids = rows.map(({ id }) => id);
    await this.database.deleteFrom('outbox').where('id', 'in', ids).execute();
    return rows.length;
  }
}
