import { randomUUID } from 'node:crypto';
import { Inject, Injectable } from '@nestjs/common';
import { eventStatistics } from '@seatlog/booking';
import {
  type ConsumedRecord,
  type Consumer,
  type KafkaClient,
  KafkaClientError,
  type Transaction,
  whenCaughtUp,
} from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { decodeOrSkip, type Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { EventSelection, RECENT_MS } from './event-selection.ts';
import { StatisticsTable } from './statistics-table.ts';
import { MinuteTally } from './tally.ts';

/** A key must stay in its partition when partitions are added, or its old value would never be replaced. */
const OUTPUT_PARTITION = 0;

interface Follower {
  readonly topicId: string | null;
  readonly selection: EventSelection;
  readonly table: StatisticsTable;
  readonly consumer: Consumer<typeof eventStatistics>;
  /** The errors of the keys whose latest record is of a newer release. The table is not used while there is one. */
  readonly refused: Map<string, Error>;
  /** Set when the consumer has ended. */
  error?: Error;
}

/** Follows `event-statistics` until the client is closed. The table never contains records of an aborted transaction. */
@Injectable()
export class StoredStatistics {
  #follower: Follower | null = null;
  #lastUpdate: Promise<unknown> = Promise.resolve();

  constructor(
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Sends what `count` adds to the table. Updates run one after the other, so that each sees the ids of the previous one. */
  update(
    transaction: Pick<Transaction, 'send' | 'sendAll'>,
    eventIds: readonly string[],
    signal: AbortSignal,
    count: (tally: MinuteTally, table: StatisticsTable) => void | Promise<void>,
  ): Promise<void> {
    const update = this.#lastUpdate.then(async () => {
      const table = await this.read(eventIds, signal).catch(retryIfMissing);
      const tally = new MinuteTally(table);
      await count(tally, table);
      const partition = OUTPUT_PARTITION;
      await Promise.all(
        tally.totals.map((record) => transaction.send({ topic: eventStatistics, partition, ...record })),
      );
      await transaction.sendAll(
        eventStatistics,
        tally.ids.map((value) => ({ partition, key: `${value.eventId}/ids/${randomUUID()}`, value })),
      );
    });
    this.#lastUpdate = update.catch(() => {});
    return update;
  }

  /** Waits for the transactions that are open, so that the table has everything that was committed for these events. */
  async read(eventIds: readonly string[], signal: AbortSignal): Promise<StatisticsTable> {
    const admin = this.kafka.admin();
    const [description] = await admin.describeTopics([eventStatistics.name], { signal });
    const partitions = (description?.partitions ?? []).map(({ partition }) => ({
      topic: eventStatistics.name,
      partition,
    }));
    const ends = await admin.listOffsets(partitions, 'latest', { signal });
    const topicId = description?.topicId ?? null;
    if (!isUsable(this.#follower, topicId))
      this.#follower = this.#follow(topicId, new EventSelection(eventIds, Date.now()));
    for (;;) {
      const follower: Follower = this.#follower;
      if (follower.error !== undefined) throw follower.error;
      if (follower.topicId !== topicId) return this.read(eventIds, signal);
      if (partitions.length > follower.consumer.assignment.length) follower.consumer.assign(partitions);
      // A concurrent call may replace the follower, which closes its consumer.
      await whenCaughtUp(follower.consumer, ends, { signal }).catch((error: unknown) => {
        if (follower === this.#follower) throw follower.error ?? error;
      });
      if (follower !== this.#follower) continue;
      const [refusal] = follower.refused.values();
      if (refusal !== undefined) throw refusal;
      if (eventIds.every((eventId) => follower.selection.isComplete(eventId))) return follower.table;
      this.#follower = this.#follow(topicId, follower.selection.widened(eventIds));
    }
  }

  #follow(topicId: string | null, selection: EventSelection): Follower {
    this.#follower?.consumer.close().catch(() => {});
    const consumer = this.kafka.consumer({
      topics: [eventStatistics],
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
    });
    const follower: Follower = { topicId, selection, table: new StatisticsTable(), consumer, refused: new Map() };
    const run = async (): Promise<never> => {
      for await (const { records } of consumer.batches()) {
        for (const record of records) this.#add(follower, record);
      }
      throw new Error('the client is closed');
    };
    run().catch((error: unknown) => {
      follower.error = error as Error;
      consumer.close().catch(() => {});
    });
    return follower;
  }

  #add({ selection, table, refused }: Follower, record: ConsumedRecord<typeof eventStatistics>): void {
    const key = Buffer.from(record.keyBytes ?? []).toString();
    refused.delete(key);
    if (!selection.keeps(key, record.timestamp)) return table.skip();
    try {
      const value = decodeOrSkip(eventStatistics, record, { logger: this.logger, onNewer: 'throw' });
      // A copy under another key would count twice.
      if (value !== null && key.startsWith(`${value.eventId}/`)) table.add(key, value);
    } catch (error) {
      refused.set(key, error as Error);
    }
  }
}

/** A topic with another id is empty, because the brokers have lost their data. An old table holds sales that have ended. */
function isUsable(follower: Follower | null, topicId: string | null): follower is Follower {
  if (follower?.topicId !== topicId || follower.error !== undefined) return false;
  return Date.now() - follower.selection.startedAt < RECENT_MS;
}

/**
 * A handler does not retry the client's error about a missing topic. But after the brokers have lost their data, the topic
 * is missing only until provisioning has created it again.
 */
function retryIfMissing(cause: unknown): never {
  const isMissing = cause instanceof KafkaClientError && cause.code === 'UNKNOWN_TOPIC_OR_PARTITION';
  throw isMissing ? new Error(`the topic ${eventStatistics.name} does not exist`, { cause }) : cause;
}
