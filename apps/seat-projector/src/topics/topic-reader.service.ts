import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import { refundEvents, reservationDeadLetters, reservationEvents, seatStates, SoldSeats } from '@seatlog/booking';
import { BookingRepository } from '@seatlog/booking-database';
import type { Admin, ConsumedRecord, Consumer, KafkaClient, TopicPartition } from '@seatlog/kafka-client';
import { InjectKafkaClient, readCompacted } from '@seatlog/kafka-nest';
import { systemSleep } from '@seatlog/runtime';
import { Gauge, HealthRegistry, type Logger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { HallService } from '../halls/hall.service.ts';
import { SEAT_STATES_GROUP } from '../seat-states/seat-state-publisher.service.ts';
import { type PartitionRange, TopicPositions } from './topic-positions.ts';

const TOPICS = [reservationEvents.name, refundEvents.name, reservationDeadLetters.name];
const RETRY_MS = 1000;
const PROGRESS_INTERVAL_MS = 250;
const COMMIT_INTERVAL_MS = 1000;
const PARTITION_CHECK_INTERVAL_MS = 30_000;
const SEAT_STATES_TIMEOUT_MS = 20_000;
const STOP_TIMEOUT_MS = 2000;

/**
 * Starts from `seat-states` or from the first events, and keeps the sold seats of the halls up to date. Every instance
 * needs every record, so it assigns itself all partitions and is not a member of its group.
 */
@Injectable()
export class TopicReader implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #stop = new AbortController();
  #restart = new AbortController();
  #consumer: Consumer | null = null;
  /** Only the first attempt uses `seat-states`, so that a rebuild or a retry does not depend on it. */
  #isFirstAttempt = true;
  #isCommitting = false;
  #running: Promise<void> = Promise.resolve();

  constructor(
    private readonly halls: HallService,
    private readonly bookings: BookingRepository,
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    private readonly shutdown: Shutdown,
    health: HealthRegistry,
    registry: Registry,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'CONSUMER_GROUP' | 'WORKER_GROUP' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    health.register('consumer', () => {
      if (this.#consumer?.health().healthy !== true) throw new Error('the topics cannot be read');
    });
    const lag = () => (this.#consumer?.lag() ?? []).reduce((sum, partition) => sum + (partition.lag ?? 0), 0);
    registry.registerMetric(
      new Gauge({
        name: 'seatlog_seat_map_lag',
        help: 'Records that the seat map has not applied yet',
        registers: [],
        collect() {
          this.set(lag());
        },
      }),
    );
  }

  onApplicationBootstrap(): void {
    this.#running = this.#run();
  }

  beforeApplicationShutdown(): Promise<void> {
    this.#stop.abort();
    return this.shutdown.step('topics', STOP_TIMEOUT_MS, () => this.#running);
  }

  /** Discards the sold seats and reads the topics from the start. */
  rebuild(): void {
    this.#restart.abort();
  }

  async #run(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      this.#restart = new AbortController();
      const signal = AbortSignal.any([this.#stop.signal, this.#restart.signal]);
      try {
        await this.#read(signal);
      } catch (error) {
        if (signal.aborted) continue;
        this.logger.warn({ error }, 'cannot read the topics, retrying from the start');
        await systemSleep(RETRY_MS, this.#stop.signal).catch(() => {});
      }
    }
  }

  async #read(signal: AbortSignal): Promise<void> {
    const soldSeats = new SoldSeats();
    this.halls.startBuilding(soldSeats);
    const admin = this.kafka.admin();
    const ranges = await this.#ranges(admin, soldSeats, signal);
    const positions = new TopicPositions(ranges);
    await using consumer = this.kafka.consumer({ groupId: this.configuration.CONSUMER_GROUP });
    consumer.assign(ranges.map(({ topic, partition, start }) => ({ topic, partition, offset: start })));
    this.#consumer = consumer;
    const timers = [
      setInterval(() => void this.#commit(consumer, positions), COMMIT_INTERVAL_MS),
      setInterval(() => void this.#rebuildIfPartitionsWereAdded(admin, ranges.length), PARTITION_CHECK_INTERVAL_MS),
    ];
    try {
      await this.#consume(consumer, positions, soldSeats, signal);
    } finally {
      for (const timer of timers) clearInterval(timer);
    }
  }

  async #consume(
    consumer: Consumer,
    positions: TopicPositions,
    soldSeats: SoldSeats,
    signal: AbortSignal,
  ): Promise<void> {
    let isBuilding = true;
    let reportedAt = -Infinity;
    const report = (): void => {
      const { progress } = positions;
      isBuilding = progress.read < progress.of;
      if (!isBuilding) {
        this.halls.finishBuilding();
        this.logger.info({ records: progress.of }, 'seat map is complete');
      } else if (performance.now() - reportedAt > PROGRESS_INTERVAL_MS) {
        reportedAt = performance.now();
        this.halls.reportProgress(progress);
      }
    };
    report();
    for await (const { batches } of consumer.polls({ signal })) {
      for (const batch of batches) {
        for (const record of batch.records) {
          const seatId = applyRecord(record, soldSeats);
          if (seatId !== null) this.halls.update(seatId);
        }
        positions.advance(batch, batch.nextOffset);
      }
      if (isBuilding) report();
    }
  }

  /** If the topics are incomplete, loads the live reservations and continues where the workers are. */
  async #ranges(admin: Admin, soldSeats: SoldSeats, signal: AbortSignal): Promise<readonly PartitionRange[]> {
    const partitions = await listPartitions(admin);
    const starts = await admin.listOffsets(partitions, 'earliest');
    const ends = await admin.listOffsets(partitions, 'latest');
    const isComplete = starts.every(({ offset }) => offset === 0);
    // There is nothing to skip before the first sale.
    if (ends.every(({ offset }) => offset === 0)) this.#isFirstAttempt = false;
    const committed = isComplete
      ? await this.#loadSeatStates(admin, soldSeats, signal)
      : await this.#loadLiveReservations(admin, soldSeats);
    return partitions.map(({ topic, partition }, index) => {
      const processed = committed.find((other) => other.topic === topic && other.partition === partition)?.offset ?? 0;
      const start = Math.max(starts[index]?.offset ?? 0, processed);
      return { topic, partition, start, end: Math.max(ends[index]?.offset ?? 0, start) };
    });
  }

  /**
   * Returns offsets below which the states contain all reservation events. Refunds are still read from the start, because
   * a later duplicate of an event must not sell a refunded seat.
   */
  async #loadSeatStates(admin: Admin, soldSeats: SoldSeats, stopped: AbortSignal) {
    if (!this.#isFirstAttempt || this.configuration.PARTITION_KEY === 'user') return [];
    this.#isFirstAttempt = false;
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(SEAT_STATES_TIMEOUT_MS)]);
    const committed = await admin.fetchOffsets(SEAT_STATES_GROUP, { signal });
    if (committed.length === 0) return [];
    const states = await readCompacted(this.kafka, seatStates, { signal });
    for (const [seatId, state] of states) {
      if (state.status === 'SOLD') soldSeats.create({ ...state, seatId }, `state ${seatId}`);
    }
    this.logger.info({ seats: states.size }, 'seat states loaded');
    return committed.filter(({ topic }) => topic === reservationEvents.name);
  }

  /** Returns offsets below which the reservations contain all events. */
  async #loadLiveReservations(admin: Admin, soldSeats: SoldSeats) {
    this.logger.info('retention has deleted the first records, loading the reservations from the database');
    const committed = await admin.fetchOffsets(this.configuration.WORKER_GROUP);
    for (const { eventId } of await this.bookings.readEvents()) {
      const seatIds = (await this.bookings.readSeats(eventId)).map(({ seatId }) => seatId);
      for (const reservation of await this.bookings.readLiveReservations(seatIds)) {
        soldSeats.create(reservation, `database ${reservation.reservationId}`);
      }
    }
    return committed;
  }

  /** Makes the lag visible. The offsets are never read. */
  async #commit(consumer: Consumer, positions: TopicPositions): Promise<void> {
    const offsets = positions.uncommitted;
    if (offsets.length === 0 || this.#isCommitting) return;
    this.#isCommitting = true;
    try {
      await consumer.commit(offsets);
      positions.markCommitted(offsets);
    } catch (error) {
      this.logger.debug({ error }, 'cannot commit offsets, retrying');
    } finally {
      this.#isCommitting = false;
    }
  }

  async #rebuildIfPartitionsWereAdded(admin: Admin, count: number): Promise<void> {
    try {
      if ((await listPartitions(admin)).length > count) this.rebuild();
    } catch (error) {
      this.logger.debug({ error }, 'cannot list the partitions');
    }
  }
}

async function listPartitions(admin: Admin): Promise<readonly TopicPartition[]> {
  const topics = await admin.describeTopics(TOPICS);
  return topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })));
}

/** Returns the seat whose state may have changed. */
function applyRecord(record: ConsumedRecord, soldSeats: SoldSeats): string | null {
  if (record.topic === reservationDeadLetters.name) {
    const [partition, offset] = ['dlq.partition', 'dlq.offset'].map((name) => headerOf(record, name));
    return soldSeats.addDeadLetter(`${partition}@${offset}`);
  }
  try {
    if (record.topic === refundEvents.name) {
      const refund = refundEvents.value.decode(record.valueBytes);
      soldSeats.refund(refund);
      return refund.seatId;
    }
    const event = reservationEvents.value.decode(record.valueBytes);
    // A cancellation takes effect with its refund.
    if (event.type === 'ReservationCreated') soldSeats.create(event, `${record.partition}@${record.offset}`);
    return event.seatId;
  } catch {
    // The consumers of these topics cannot decode it either, and have stored it as a dead letter.
    return null;
  }
}

function headerOf({ headers }: ConsumedRecord, name: string): string {
  return Buffer.from(headers.find(({ key }) => key === name)?.value ?? []).toString();
}
