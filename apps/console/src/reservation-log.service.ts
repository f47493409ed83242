import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { authorizedAmount, reservationEvents, type ReservationEvent } from '@seatlog/booking';
import { listPartitions } from '@seatlog/recovery';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { OrderRepository, type ReservationRecord } from '@seatlog/booking-database';
import type { Consumer, KafkaClient, TopicPartition } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, decodeOrSkip, type Logger, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from './configuration.ts';
import type { CancellationRecord } from './journeys/journey.ts';

const RETRY_MS = 1000;
const PARTITION_CHECK_INTERVAL_MS = 2000;
const REQUEST_TIMEOUT_MS = 10_000;
const STOP_TIMEOUT_MS = 2000;
/** Reading pauses while this many reservations have no row. */
export const MAX_UNRECORDED = 10_000;
const MAX_CANCELLATIONS = 10_000;
/** A start reads this many records of each partition that the workers have passed. `seatlog audit` checks the older ones. */
export const RECENT_RECORDS = 500;

interface UnrecordedReservation extends ReservationRecord {
  readonly eventId: string;
  readonly seatId: string;
  readonly orderId: string;
  readonly amount: number;
}

/** Follows `reservation-events` from shortly before the workers' offsets, to compare it with the database. */
@Injectable()
export class ReservationLog implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  /** Created reservations without a row, as far as known, by reservation id. */
  readonly #unrecorded = new Map<string, UnrecordedReservation>();
  /** The latest cancellations by order id, oldest first. */
  readonly #cancellations = new Map<string, readonly CancellationRecord[]>();
  /** The next offset of each partition, at which reading continues after an error. */
  readonly #positions = new Map<number, number>();

  constructor(
    private readonly orders: OrderRepository,
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'CONSUMER_GROUP'>,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly giveWay: GiveWayPolicy,
  ) {}

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'reservation log',
      run: (signal, round) => this.#read(signal, round),
      pauseMs: RETRY_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot read the reservation events, retrying'),
    });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.shutdown.step('reservation log', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  /** Returns one record per seat. */
  cancellationOf(orderId: string): readonly CancellationRecord[] {
    return this.#cancellations.get(orderId) ?? [];
  }

  /**
   * Finds the reservations without a row, of one event or of all. They are in flight until the workers commit an offset
   * behind them, or until retention deletes them. After that, they count as `lost`, and their seats are returned.
   */
  async findUnrecorded(
    eventId: string | null,
  ): Promise<{ readonly inFlight: number; readonly lost: readonly string[] }> {
    const admin = this.kafka.admin();
    // Before the rows are read, because the workers write the rows before they commit.
    const committed = await this.#committedOffsets();
    const starts = await admin.listOffsets(await this.#partitions(), 'earliest', { timeoutMs: REQUEST_TIMEOUT_MS });
    for (const { partition, offset } of starts)
      committed.set(partition, Math.max(offset ?? 0, committed.get(partition) ?? 0));
    // Records that arrive during the query have not been compared with the rows.
    const compared = [...this.#unrecorded.values()].filter((one) => eventId === null || one.eventId === eventId);
    await this.#removeRecorded();
    const unrecorded = compared.filter(({ reservationId }) => this.#unrecorded.has(reservationId));
    const lost = unrecorded.filter(({ partition, offset }) => offset < (committed.get(partition) ?? 0));
    return { inFlight: unrecorded.length - lost.length, lost: lost.map(({ seatId }) => seatId) };
  }

  /** Returns the price of the orders of an event that are in the log, and not in the database. */
  async waitingAmount(eventId: string): Promise<number> {
    await this.#removeRecorded();
    const waiting = [...this.#unrecorded.values()].filter((one) => one.eventId === eventId);
    if (waiting.length === 0) return 0;
    // The database counts the whole order from its first seat.
    const begun = await this.orders.findRecordedOrders(waiting.map(({ orderId }) => orderId));
    return waiting.reduce((sum, { orderId, amount }) => sum + (begun.has(orderId) ? 0 : amount), 0);
  }

  async #removeRecorded(): Promise<void> {
    for (const id of await this.orders.findRecorded([...this.#unrecorded.values()])) this.#unrecorded.delete(id);
  }

  async #committedOffsets(): Promise<Map<number, number>> {
    const group = this.configuration.CONSUMER_GROUP;
    const offsets = await this.kafka.admin().fetchOffsets(group, { timeoutMs: REQUEST_TIMEOUT_MS });
    return new Map(
      offsets
        .filter(({ topic }) => topic === reservationEvents.name)
        .map(({ partition, offset }) => [partition, offset ?? 0] as const),
    );
  }

  #partitions(): Promise<readonly TopicPartition[]> {
    return listPartitions(this.kafka.admin(), [reservationEvents.name], { timeoutMs: REQUEST_TIMEOUT_MS });
  }

  async #read(signal: AbortSignal, round: Round): Promise<void> {
    await using consumer: Consumer = this.kafka.consumer({ autoOffsetReset: 'earliest' });
    const committed = await this.#committedOffsets();
    const startOf = (partition: number): number =>
      this.#positions.get(partition) ?? Math.max(0, (committed.get(partition) ?? 0) - RECENT_RECORDS);
    const assignAll = async (): Promise<void> => {
      const all = await this.#partitions();
      const added = all.filter(({ partition }) => !consumer.assignment.some((one) => one.partition === partition));
      // Partitions that are already assigned keep their position.
      consumer.assign([...consumer.assignment, ...added.map((one) => ({ ...one, offset: startOf(one.partition) }))]);
    };
    await assignAll();
    using _timer = setInterval(() => void assignAll().catch(() => {}), PARTITION_CHECK_INTERVAL_MS);
    for await (const { partition, records } of round.follow(consumer.batches({ signal }))) {
      if (this.giveWay.isActive()) {
        // Otherwise the consumer would go on fetching, and the brokers would respond to each group of orders.
        consumer.pause(consumer.assignment);
        await this.giveWay.wait(signal);
        consumer.resume(consumer.assignment);
      }
      for (const record of records) {
        const event = decodeOrSkip(reservationEvents, record, { logger: this.logger, onNewer: 'skip' });
        if (event !== null) this.#add(event, partition, record.offset);
        this.#positions.set(partition, record.offset + 1);
      }
      while (this.#unrecorded.size > MAX_UNRECORDED) {
        const waiting = this.#unrecorded.size;
        await this.#removeRecorded();
        if (this.#unrecorded.size < waiting) round.advance();
        if (this.#unrecorded.size > MAX_UNRECORDED) await systemSleep(RETRY_MS, signal);
      }
    }
  }

  #add(event: ReservationEvent, partition: number, offset: number): void {
    const { reservationId, orderId, eventId, seatId, occurredAt } = event;
    if (event.type === 'ReservationCreated') {
      this.#unrecorded.set(reservationId, {
        reservationId,
        orderId,
        eventId,
        seatId,
        amount: authorizedAmount(event.paymentReference, [event.price]),
        partition,
        offset,
      });
      return;
    }
    if (event.type === 'SeatReturned') return;
    const ofOrder = this.cancellationOf(orderId);
    // Cancelling again has no effect.
    if (ofOrder.some((record) => record.seatId === seatId)) return;
    this.#cancellations.set(orderId, [...ofOrder, { seatId, partition, offset, occurredAt }]);
    const [oldest] = this.#cancellations.keys();
    if (this.#cancellations.size > MAX_CANCELLATIONS && oldest !== undefined) this.#cancellations.delete(oldest);
  }
}
