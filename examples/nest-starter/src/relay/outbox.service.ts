import { Injectable } from '@nestjs/common';
import type { Producer } from '@seatlog/kafka-client';
import { InjectKafkaProducer } from '@seatlog/kafka-nest';
import { Database } from '../sale/database.js';
import { Loop } from '../sale/loop.js';
import { decisions } from '../sale/topics.js';

const MAX_ROWS = 500;
const POLL_MS = 200;

/** Publishes the rows of the outbox. Run one relay. A second one does no harm, but publishes some decisions twice. */
@Injectable()
export class OutboxService extends Loop {
  constructor(
    private readonly database: Database,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {
    super();
  }

  /** Deletes rows only after the brokers have their records, so a crash can repeat a message, but lose none. */
  protected async runOnce(): Promise<number> {
    const rows = await this.database.selectFrom('outbox').selectAll().orderBy('id').limit(MAX_ROWS).execute();
    if (rows.length === 0) return POLL_MS;
    // Not validated, because a row from before a change of the schema would block all later ones.
    const records = rows.map(({ decision }) => ({ key: decision.id, value: JSON.stringify(decision) }));
    await this.producer.sendAll(decisions.name, records);
    // By their ids, and not up to the highest one, because a row with a lower id may have been committed since.
    const ids = rows.map(({ id }) => id);
    await this.database.deleteFrom('outbox').where('id', 'in', ids).execute();
    return rows.length < MAX_ROWS ? POLL_MS : 0;
  }
}
