import { Inject, Injectable } from '@nestjs/common';
import { decodeOrNull, reservationDeadLetters, reservationEvents } from '@seatlog/booking';
import {
  DeadLetterRepository,
  isTransientDatabaseError,
  OrderRepository,
  parkedKeyOf,
} from '@seatlog/booking-database';
import type { ConsumedRecord, Producer } from '@seatlog/kafka-client';
import {
  type FailedRecord,
  InjectKafkaProducer,
  publishDeadLetter,
  UnprocessableRecordError,
} from '@seatlog/kafka-nest';
import { type ParkingRules, RestoreWatch } from '@seatlog/recovery';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import { ReservationMetrics } from './reservation-metrics.ts';
import { SeatLockSyncService } from './seat-lock-sync.service.ts';

type ReservationRecord = ConsumedRecord<typeof reservationEvents>;

/**
 * A parked record of an order also goes to the dead letter topic, and parks its key: later records with this key follow it,
 * because they may depend on it (T7). Their orders are rejected and not charged.
 */
@Injectable()
export class ParkedKeysService implements ParkingRules<typeof reservationEvents> {
  /** False once the database had no parked record. Batches then need no query for their keys. */
  #mayHaveParkedKeys = true;
  /** A restore and its replay change the parked keys. */
  #replayId: string | null = null;
  /** A retry of `onParked` gets the same records, and must not publish them again. */
  readonly #published = new WeakSet<FailedRecord['record']>();

  constructor(
    private readonly deadLetters: DeadLetterRepository,
    private readonly orders: OrderRepository,
    private readonly watch: RestoreWatch,
    private readonly seatLockSync: SeatLockSyncService,
    private readonly metrics: ReservationMetrics,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
    @InjectKafkaProducer() private readonly producer: Producer,
  ) {}

  async validate(decoded: readonly ReservationRecord[], undecodable: readonly FailedRecord[]): Promise<void> {
    if (await this.#hasParkedKey(decoded, undecodable)) {
      throw new UnprocessableRecordError('KEY_PARKED', 'an earlier record with this key is parked');
    }
  }

  async onParked(failures: readonly FailedRecord[]): Promise<void> {
    this.forget();
    await Promise.all(failures.map((failed) => this.#publishOnce(failed)));
    for (const failed of failures) {
      if (failed.code !== 'DECODE_FAILED') await this.#rejectOrder(failed);
      this.metrics.deadLetters.inc({ code: failed.code });
    }
  }

  /** Makes the next batch ask the database for parked keys. */
  forget(): void {
    this.#mayHaveParkedKeys = true;
  }

  async #publishOnce(failed: FailedRecord): Promise<void> {
    if (this.#published.has(failed.record)) return;
    await publishDeadLetter(this.producer, reservationDeadLetters.name, failed);
    this.#published.add(failed.record);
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
}

function keysOf(records: readonly Pick<ReservationRecord, 'keyBytes'>[]): Uint8Array[] {
  return records.map(({ keyBytes }) => keyBytes).filter((key) => key !== null);
}
