import { Inject, Injectable } from '@nestjs/common';
import { type ReservationEvent, reservationEvents } from '@seatlog/booking';
import type { ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { InjectKafkaClient, KafkaBatch, type KafkaTransactionContext } from '@seatlog/kafka-nest';
import { decodeOrSkip, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { countedInVersion1 } from './migration.ts';
import { StoredStatistics } from './stored-statistics.service.ts';

type ReservationRecord = ConsumedRecord<typeof reservationEvents>;

/**
 * Counts each order and each cancellation exactly once (T12). Adding to a total is not idempotent, so the totals, the ids
 * of what they count and the offsets are committed in one transaction.
 *
 * The figures include orders that the database rejects later, so they are not for accounting. A cancellation whose
 * order has not been counted also counts that order, so the revenue of an event is never negative. Instances see each
 * other's ids only after a commit, so after partitions were added, two of them can count one reservation twice.
 */
@Injectable()
export class StatisticsService {
  constructor(
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    private readonly stored: StoredStatistics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  @KafkaBatch({
    topic: reservationEvents,
    transactional: { transactionTimeoutMs: 5000 },
    // Far below the timeout of the transaction.
    targetBatchMs: 1000,
    // Collects records until `fetchMaxWaitMs` has passed, for one transaction.
    fetchMinBytes: 256 * 1024,
    retry: { retries: Infinity },
    onFailure: 'crash',
  })
  count(records: readonly ReservationRecord[], { transaction, signal }: KafkaTransactionContext): Promise<void> {
    // By time, because an order and its cancellation are in different partitions after partitions were added.
    const events = records
      .flatMap((record) => this.#decode(record))
      .sort((one, other) => one.event.occurredAt - other.event.occurredAt);
    const eventIds = events.map(({ event }) => event.eventId);
    return this.stored.update(transaction, eventIds, signal, async (tally, table) => {
      if (table.needsMigration) {
        const counted = countedInVersion1(this.kafka, this.configuration.CONSUMER_GROUP, table, signal);
        for await (const event of counted) tally.markCounted(event);
      }
      for (const { event, partition } of events) tally.count(event, partition);
    });
  }

  #decode(record: ReservationRecord): readonly { readonly event: ReservationEvent; readonly partition: number }[] {
    const event = decodeOrSkip(reservationEvents, record, { logger: this.logger, onNewer: 'skip' });
    return event === null ? [] : [{ event, partition: record.partition }];
  }
}
