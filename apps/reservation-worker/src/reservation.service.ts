import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable } from '@nestjs/common';
import {
  type Decision,
  decodeOrNull,
  type EventSource,
  type ReservationEvent,
  reservationDeadLetters,
  reservationEvents,
} from '@seatlog/booking';
import {
  DeadLetterRepository,
  isTransientDatabaseError,
  OrderRepository,
  parkedKeyOf,
} from '@seatlog/booking-database';
import type { ConsumedRecord, Producer, TopicPartition } from '@seatlog/kafka-client';
import {
  type FailedRecord,
  InjectKafkaProducer,
  KafkaBatch,
  type KafkaContext,
  OnKafkaEvent,
  publishDeadLetter,
  UnprocessableRecordError,
} from '@seatlog/kafka-nest';
import { databaseHandlerOptions, findUndecodable, isDecodable, RestoreWatch, StoredPosition } from '@seatlog/recovery';
import { abortable } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';
import { traceCall, traceContextOf } from '@seatlog/service/tracing';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import type { ReservationPosition } from './reservation-position.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';
import { SpeedReportService } from './speed-report.service.ts';

type ReservationRecord = ConsumedRecord<typeof reservationEvents>;

/** A poll of this many records suggests a backlog, as does a full one. */
const LARGE_BATCH = 100;

@Injectable()
export class ReservationService {
  /** False once the database had no parked record. Batches then need no query for their keys. */
  #mayHaveParkedKeys = true;
  /** A restore and its replay change the parked keys. */
  #replayId: string | null = null;

  constructor(
    private readonly deadLetters: DeadLetterRepository,
    private readonly orders: OrderRepository,
    @Inject(StoredPosition) private readonly position: ReservationPosition,
    private readonly watch: RestoreWatch,
    private readonly seatLockSync: SeatLockSyncService,
    private readonly group: GroupOffsetsService,
    private readonly metrics: ReservationMetrics,
    private readonly speed: SpeedReportService,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'BATCH_INTERVAL_MS' | 'BATCH_MAX_RECORDS' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  /**
   * Applies a batch of events in one transaction, which also stores how far the database has read (T15). Applying them
   * again has no further effect, so a crash before the commit of the offsets neither loses nor duplicates anything (T3).
   *
   * A record that can never be processed goes to the dead letter topic, and its key is parked: later records with this
   * key follow it, because they may depend on it (T7). Their orders are rejected and not charged.
   */
  @KafkaBatch({ topic: reservationEvents, ...databaseHandlerOptions, onFailure: 'dead-letter' })
  async apply(records: readonly ReservationRecord[], { signal }: KafkaContext): Promise<void> {
    const startedAt = performance.now();
    const nextAt = performance.now() + this.configuration.BATCH_INTERVAL_MS;
    const decoded = records.filter(isDecodable);
    const undecodable = findUndecodable(records);
    if (await this.#hasParkedKey(decoded, undecodable)) {
      throw new UnprocessableRecordError('KEY_PARKED', 'an earlier record with this key is parked');
    }
    if (undecodable.length > 0) this.#mayHaveParkedKeys = true;
    const events = decoded.map((record) => ({
      event: record.value,
      source: { partition: record.partition, offset: record.offset },
      traceContext: traceContextOf(record),
    }));
    const stopTimer = this.metrics.applySeconds.startTimer();
    const options = { now: Date.now(), keyType: this.configuration.PARTITION_KEY };
    const { decisions, seatUpdates } = await this.position.advance(
      records,
      ({ orders }) => orders.applyReservationEvents(events, options),
      signal,
    );
    stopTimer();
    this.metrics.applyEvents.observe(events.length);
    // One span, because the scripts of all other orders of the poll would appear in each trace.
    await traceCall(
      () => ({ name: 'update seat locks' }),
      () => this.seatLockSync.updateSeats(seatUpdates),
    );
    for (const [index, { event, source }] of events.entries()) this.#report(event, source, decisions[index]);
    // Foreign records say nothing about the speed of orders.
    if (undecodable.length === 0) this.speed.add(records, startedAt);
    else await abortable(this.#publishDeadLetters(undecodable), signal);
    // A transaction and a commit of offsets cost as much as many events, so the next events are left to accumulate.
    const pauseMs = nextAt - performance.now();
    const hasBacklog = records.length >= Math.min(LARGE_BATCH, this.configuration.BATCH_MAX_RECORDS);
    if (pauseMs > 0 && !hasBacklog) await sleep(pauseMs);
  }

  /** Other processes may have parked or replayed keys of the new partitions. */
  @OnKafkaEvent('assigned')
  forgetParkedKeys(): void {
    this.#mayHaveParkedKeys = true;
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

  @OnKafkaEvent('failed')
  async park(failed: FailedRecord): Promise<void> {
    await this.position.park(failed);
    this.#mayHaveParkedKeys = true;
    await this.#rejectOrder(failed);
    this.metrics.deadLetters.inc({ code: failed.code });
  }

  @OnKafkaEvent('retry')
  countRetry(): void {
    this.metrics.retries.inc({ what: 'apply' });
  }

  /** Otherwise the order would stay PENDING until an operator resolves the dead letter. */
  async #rejectOrder({ record }: FailedRecord): Promise<void> {
    const event = decodeOrNull(reservationEvents, record.valueBytes);
    if (event === null) return;
    const { partition, offset } = record;
    const options = { now: Date.now(), keyType: this.configuration.PARTITION_KEY, rejectNew: true };
    try {
      const events = [{ event, source: { partition, offset } }];
      const { seatUpdates } = await this.orders.applyReservationEvents(events, options);
      await this.seatLockSync.updateSeats(seatUpdates);
    } catch (error) {
      if (isTransientDatabaseError(error)) throw error;
      const { orderId, seatId } = event;
      this.logger.error({ error, orderId, seatId }, 'cannot reject the order of a dead letter, resolve it manually');
    }
  }

  async #publishDeadLetters(failures: readonly FailedRecord[]): Promise<void> {
    await Promise.all(failures.map((failed) => publishDeadLetter(this.producer, reservationDeadLetters.name, failed)));
    for (const { code } of failures) this.metrics.deadLetters.inc({ code });
  }

  /** A key that this batch would park counts too. The batch is then split, until the order of the two records decides. */
  async #hasParkedKey(records: readonly ReservationRecord[], undecodable: readonly FailedRecord[]): Promise<boolean> {
    if (this.#mayHaveParkedKeys || this.#replayId !== this.watch.replayId) {
      const { replayId } = this.watch;
      this.#mayHaveParkedKeys = await this.deadLetters.hasParkedRecords(reservationEvents.name);
      this.#replayId = replayId;
    }
    if (records.length === 0 || (!this.#mayHaveParkedKeys && undecodable.length === 0)) return false;
    const keys = keysOf(records);
    const newKeys = new Set(keysOf(undecodable.map(({ record }) => record)).map(parkedKeyOf));
    return (
      keys.some((key) => newKeys.has(parkedKeyOf(key))) || this.deadLetters.isAnyKeyParked(reservationEvents.name, keys)
    );
  }

  #report(event: ReservationEvent, source: EventSource, decision: Decision | undefined): void {
    if (decision === undefined) return;
    this.metrics.decisions.inc({ kind: decision.type });
    if (decision.type === 'reject') this.metrics.lateRejections.inc();
    const isRoutine = decision.type === 'confirm' || decision.type === 'duplicate';
    const { type, reservationId, orderId, seatId } = event;
    const fields = { reservationId, orderId, seatId, type, decision, ...source };
    this.logger[isRoutine ? 'debug' : 'info'](fields, 'event processed');
  }
}

function keysOf(records: readonly Pick<ReservationRecord, 'keyBytes'>[]): Uint8Array[] {
  return records.map(({ keyBytes }) => keyBytes).filter((key) => key !== null);
}
