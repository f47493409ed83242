import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import type { TopicPartition } from '@seatlog/kafka-client';
import { KafkaBatch, type KafkaContext, OnKafkaEvent } from '@seatlog/kafka-nest';
import { databaseHandlerOptions, StoredPosition, type Transaction } from '@seatlog/recovery';
import type { Logger } from '@seatlog/service';
import { traceCall, traceContextOf } from '@seatlog/service/tracing';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { DecisionReporter, type ReservationRecord } from './decision-reporter.ts';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { ParkedKeysService } from './parked-keys.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import type { ReservationPosition } from './reservation-position.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { SpeedReportService } from './speed-report.service.ts';

/** A poll of this many records suggests a backlog, as does a full one. */
const LARGE_BATCH = 100;

@Injectable()
export class ReservationService {
  readonly #reporter: DecisionReporter;

  constructor(
    @Inject(StoredPosition) private readonly position: ReservationPosition,
    private readonly parkedKeys: ParkedKeysService,
    private readonly seatLockSync: SeatLockSyncService,
    private readonly group: GroupOffsetsService,
    private readonly metrics: ReservationMetrics,
    private readonly speed: SpeedReportService,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'BATCH_INTERVAL_MS' | 'BATCH_MAX_RECORDS' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#reporter = new DecisionReporter(metrics, logger);
  }

  /**
   * Decodes a batch of records, and inserts their orders in one transaction, which also stores how far the database has read
   * (T15). The offsets are committed when this method returns. After a crash in between, the records are applied again. That
   * finds their rows and only repeats the updates of Redis, so nothing is lost or duplicated (T3).
   */
  @KafkaBatch({ topic: reservationEvents, ...databaseHandlerOptions })
  apply(records: readonly ReservationRecord[], context: KafkaContext): Promise<void> {
    const startedAt = performance.now();
    return this.position.consume(records, context, {
      apply: async (decoded, transaction) => {
        await this.#insert(decoded, transaction);
        // Foreign records say nothing about the speed of orders.
        if (decoded.length === records.length) this.speed.add(records, startedAt);
        await this.#pauseAfter(records.length, startedAt);
      },
      parking: this.parkedKeys,
    });
  }

  async #insert(records: readonly ReservationRecord[], transaction: Transaction): Promise<void> {
    const events = records.map((record) => ({
      event: record.value,
      source: { partition: record.partition, offset: record.offset },
      traceContext: traceContextOf(record),
    }));
    const stopTimer = this.metrics.applySeconds.startTimer();
    const options = { now: Date.now(), keyType: this.configuration.PARTITION_KEY };
    const applied = await transaction(({ orders }) => orders.applyReservationEvents(events, options));
    stopTimer();
    this.metrics.applyEvents.observe(events.length);
    // Before Redis is updated, because the retry after its failure finds only duplicates.
    this.#reporter.report(records, applied, Date.now());
    // One span, because the scripts of all other orders of the poll would appear in each trace.
    await traceCall(
      () => ({ name: 'update seat locks' }),
      () => this.seatLockSync.updateSeats(applied.seatUpdates),
    );
  }

  /** A transaction and a commit of offsets cost as much as many events, so the next events are left to accumulate. */
  async #pauseAfter(count: number, startedAt: number): Promise<void> {
    const pauseMs = startedAt + this.configuration.BATCH_INTERVAL_MS - performance.now();
    const hasBacklog = count >= Math.min(LARGE_BATCH, this.configuration.BATCH_MAX_RECORDS);
    if (pauseMs > 0 && !hasBacklog) await sleep(pauseMs);
  }

  /** Other processes may have parked or replayed keys of the new partitions. */
  @OnKafkaEvent('assigned')
  forgetParkedKeys(): void {
    this.parkedKeys.forget();
  }

  /** Runs before the first commit of an assignment, which hides the gap. */
  @OnKafkaEvent('assigned')
  async reportDeletedRecords(partitions: readonly TopicPartition[]): Promise<void> {
    if (partitions.length === 0) return;
    try {
      const deleted = await this.group.deletedUnread(partitions);
      if (deleted.length === 0) return;
      this.logger.error({ deleted }, 'records were deleted before they were read, their orders are not recorded');
    } catch (error) {
      this.logger.warn({ error }, 'cannot check whether unread records were deleted');
    }
  }

  @OnKafkaEvent('retry')
  countRetry(): void {
    this.metrics.retries.inc({ what: 'apply' });
  }
}
