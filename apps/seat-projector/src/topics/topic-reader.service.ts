import { type BeforeApplicationShutdown, Inject, Injectable, type OnApplicationBootstrap } from '@nestjs/common';
import {
  decodeOrNull,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  seatIdSchema,
  SoldSeats,
} from '@seatlog/booking';
import { CatalogueRepository, OrderRepository } from '@seatlog/booking-database';
import {
  type Admin,
  type ConsumedRecord,
  type Consumer,
  type KafkaClient,
  type TopicPartition,
  whenCaughtUp,
} from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { listPartitions, RestoreWatch } from '@seatlog/recovery';
import {
  addGauge,
  BackgroundLoop,
  decodeOrSkip,
  HealthRegistry,
  type Logger,
  Registry,
  type Round,
  type RoundResult,
} from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { HallService } from '../halls/hall.service.ts';
import { PublishedStates } from '../seat-states/read-states.ts';
import { SEAT_STATES_GROUP } from '../seat-states/seat-state-publisher.service.ts';
import { hasLostRecords, type WorkerPosition } from './lost-records.ts';
import { type PartitionRange, TopicPositions } from './topic-positions.ts';
import { UnverifiedReservations } from './unverified-reservations.ts';

const TOPICS = [reservationEvents.name, refundEvents.name, reservationDeadLetters.name];
const PROGRESS_INTERVAL_MS = 250;
const COMMIT_INTERVAL_MS = 1000;
/** The offsets of a group without members expire, also while the projector runs. */
const RECOMMIT_INTERVAL_MS = 600_000;
const PARTITION_CHECK_INTERVAL_MS = 2000;
const VERIFY_INTERVAL_MS = 1000;
const SEAT_STATES_TIMEOUT_MS = 20_000;
const STOP_TIMEOUT_MS = 2000;

/** The state of one attempt to read the topics. */
interface Reading {
  readonly consumer: Consumer;
  readonly positions: TopicPositions;
  /** True until the records that existed at the start are applied. */
  isBuilding: boolean;
  readonly soldSeats: SoldSeats;
  readonly unverified: UnverifiedReservations;
  /** Whether the topics had all their records when reading began. */
  readonly isComplete: boolean;
  /** How often the brokers had lost their data by then. */
  readonly losses: number;
  workers: readonly WorkerPosition[];
  /** The events of the halls when past events were last dropped, and those that were dropped. */
  checkedEvents: string | null;
  readonly droppedEvents: Set<string>;
}

/**
 * Starts from `seat-states` or from the first events, and keeps the sold seats of the halls up to date. Every instance
 * needs every record, so it assigns itself all partitions and is not a member of its group.
 */
@Injectable()
export class TopicReader implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  #restart = new AbortController();
  #consumer: Consumer | null = null;
  /** Only the first attempt uses `seat-states`, so that a rebuild or a retry does not depend on it. */
  #isFirstAttempt = true;

  constructor(
    private readonly halls: HallService,
    private readonly orders: OrderRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly database: RestoreWatch,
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
    addGauge(registry, 'seatlog_seat_map_lag', 'Records that the seat map has not applied yet', lag);
  }

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'seat map',
      run: (stopped, round) => this.#readUntilRebuild(stopped, round),
      pauseMs: 0,
      onError: (error) => this.logger.warn({ error }, 'cannot read the topics, retrying from the start'),
    });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.shutdown.step('topics', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  /** Discards the sold seats and reads the topics from the start. */
  rebuild(): void {
    this.#restart.abort();
  }

  async #readUntilRebuild(stopped: AbortSignal, round: Round): Promise<void> {
    this.#restart = new AbortController();
    const signal = AbortSignal.any([stopped, this.#restart.signal]);
    await this.#read(signal, round).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  async #read(signal: AbortSignal, round: Round): Promise<void> {
    const soldSeats = new SoldSeats();
    this.halls.startBuilding(soldSeats);
    const admin = this.kafka.admin();
    const workers = await this.#workerPositions(await listPartitions(admin, TOPICS));
    // Without the database, the topics are read anyway, and a timer asks again.
    const losses = await this.database.countLosses().catch(() => 0);
    const { ranges, isComplete } = await this.#ranges(admin, soldSeats, losses, signal);
    const positions = new TopicPositions(ranges);
    // Fails if retention overtakes the consumer, so that the next attempt starts from the database.
    await using consumer = this.kafka.consumer({ groupId: this.configuration.CONSUMER_GROUP, autoOffsetReset: 'none' });
    consumer.assign(ranges.map(({ topic, partition, start }) => ({ topic, partition, offset: start })));
    this.#consumer = consumer;
    const unverified = new UnverifiedReservations(this.orders, this.catalogue, soldSeats, (seatId) =>
      this.halls.update(seatId),
    );
    const reading: Reading = {
      consumer,
      positions,
      soldSeats,
      unverified,
      isComplete,
      losses,
      workers,
      isBuilding: true,
      checkedEvents: null,
      droppedEvents: new Set(),
    };
    const chores = new BackgroundLoop();
    const repeat = (name: string, pauseMs: number, action: () => unknown): void => {
      // The first round would only repeat what has just been read.
      let rounds = 0;
      const onError = (error: unknown): void => this.logger.debug({ error }, `cannot ${name}, retrying`);
      const run = async (): Promise<RoundResult> => {
        const hasRead = positions.uncommitted.length > 0;
        if (rounds++ > 0) await action();
        return hasRead ? undefined : 'idle';
      };
      chores.start({ name, run, pauseMs, onError });
    };
    repeat('commit offsets', COMMIT_INTERVAL_MS, () => commit(reading));
    repeat('renew offsets', RECOMMIT_INTERVAL_MS, () => positions.forgetCommits());
    repeat('check the partitions', PARTITION_CHECK_INTERVAL_MS, () => this.#checkPartitions(reading, chores.signal));
    repeat('check for lost data', PARTITION_CHECK_INTERVAL_MS, () => this.#checkLosses(reading, chores.signal));
    repeat('drop past events', PARTITION_CHECK_INTERVAL_MS, () => this.#dropPastEvents(reading));
    repeat('verify reservations', VERIFY_INTERVAL_MS, () => unverified.verify());
    // The loop reports a failure of the consumer.
    this.#finishWhenCaughtUp(reading, chores.signal).catch(() => {});
    try {
      await this.#consume(reading, signal, round);
    } finally {
      void chores.stop();
    }
  }

  async #finishWhenCaughtUp(reading: Reading, signal: AbortSignal): Promise<void> {
    const { consumer, positions, unverified } = reading;
    await whenCaughtUp(consumer, positions.ends, { signal });
    // Without the database, the seat map is shown anyway, and the timer verifies it later.
    await unverified.verify().catch(() => {});
    signal.throwIfAborted();
    reading.isBuilding = false;
    this.halls.finishBuilding();
    this.logger.info({ records: positions.progress.of }, 'seat map is complete');
  }

  async #consume(reading: Reading, signal: AbortSignal, round: Round): Promise<void> {
    const { consumer, positions } = reading;
    let reportedAt = -Infinity;
    const report = (): void => {
      if (!reading.isBuilding || performance.now() - reportedAt <= PROGRESS_INTERVAL_MS) return;
      reportedAt = performance.now();
      this.halls.reportProgress(positions.progress);
    };
    report();
    for await (const { batches } of round.follow(consumer.polls({ signal }))) {
      for (const batch of batches) {
        for (const record of batch.records) {
          const seatId = applyRecord(record, reading, this.logger);
          if (seatId !== null) this.halls.update(seatId);
        }
        positions.advance(batch, batch.nextOffset);
      }
      report();
    }
  }

  /** If the topics are incomplete, loads the live reservations and continues where the workers are. */
  async #ranges(admin: Admin, soldSeats: SoldSeats, losses: number, signal: AbortSignal) {
    const partitions = await listPartitions(admin, TOPICS);
    const starts = await admin.listOffsets(partitions, 'earliest');
    const ends = await admin.listOffsets(partitions, 'latest');
    const isComplete = losses === 0 && starts.every(({ offset }) => offset === 0);
    // There is nothing to skip before the first sale.
    if (ends.every(({ offset }) => offset === 0)) this.#isFirstAttempt = false;
    const committed = isComplete
      ? await this.#loadSeatStates(admin, soldSeats, signal)
      : await this.#loadLiveReservations(admin, soldSeats);
    const ranges = partitions.map(({ topic, partition }, index): PartitionRange => {
      const processed = committed.find((other) => other.topic === topic && other.partition === partition)?.offset ?? 0;
      const end = ends[index]?.offset ?? 0;
      return { topic, partition, start: Math.max(starts[index]?.offset ?? 0, Math.min(processed, end)), end };
    });
    return { ranges, isComplete };
  }

  /**
   * Returns offsets below which the states contain all reservation events. Refunds are still read from the start, because
   * a later duplicate of an event must not sell a refunded seat. Returns none if a state of a current event is erased.
   */
  async #loadSeatStates(admin: Admin, soldSeats: SoldSeats, stopped: AbortSignal) {
    if (!this.#isFirstAttempt || this.configuration.PARTITION_KEY === 'user') return [];
    this.#isFirstAttempt = false;
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(SEAT_STATES_TIMEOUT_MS)]);
    const committed = await admin.fetchOffsets(SEAT_STATES_GROUP, { signal });
    if (committed.length === 0) return [];
    const published = await PublishedStates.read(this.kafka, this.logger, signal, { withReservations: true });
    const damaged = new Set([...published.eventIds].filter((eventId) => published.isDamaged(eventId)));
    if (damaged.size > 0 && (await this.catalogue.readEvents()).some(({ eventId }) => damaged.has(eventId))) return [];
    let seats = 0;
    for (const eventId of published.eventIds) {
      const states = published.latestOf(eventId);
      for (const state of states.values()) if (state.reservationId !== '') soldSeats.create(state);
      seats += states.size;
      published.deleteEvent(eventId);
    }
    this.logger.info({ seats }, 'seat states loaded');
    return committed.filter(({ topic }) => topic === reservationEvents.name);
  }

  /** Returns offsets below which the reservations contain all events. */
  async #loadLiveReservations(admin: Admin, soldSeats: SoldSeats) {
    this.logger.info('the topics lack their first records, loading the reservations from the database');
    const committed = await admin.fetchOffsets(this.configuration.WORKER_GROUP);
    if (!(await this.database.isCurrent())) throw new Error('the database is behind the log');
    const eventIds = (await this.catalogue.readEvents()).map(({ eventId }) => eventId);
    for (const eventId of await this.catalogue.findEventsWithSales(eventIds)) {
      const seatIds = await this.catalogue.readReservedSeats(eventId);
      for (const reservation of await this.catalogue.readLiveReservations(seatIds)) soldSeats.create(reservation);
    }
    return committed;
  }

  /** E13. Rebuilds if a dropped event has got a new date. */
  async #dropPastEvents(reading: Reading): Promise<void> {
    const { soldSeats, droppedEvents } = reading;
    const shown = [...this.halls.seatIds.keys()];
    if (shown.some((eventId) => droppedEvents.has(eventId))) return this.rebuild();
    if (shown.join() === reading.checkedEvents || reading.isBuilding) return;
    const unknown = soldSeats.eventIds.difference(new Set(shown));
    // The halls may not have a new event yet.
    const current = unknown.size === 0 ? [] : await this.catalogue.readEvents();
    const past = unknown.difference(new Set(current.map(({ eventId }) => eventId)));
    if (past.size > 0) {
      soldSeats.dropEvents(past);
      this.logger.info({ events: [...past] }, 'past events dropped');
    }
    for (const eventId of past) droppedEvents.add(eventId);
    reading.checkedEvents = shown.join();
  }

  /** Follows new partitions, and rebuilds if the seat map may have records that the workers will never get. */
  async #checkPartitions(reading: Reading, ended: AbortSignal): Promise<void> {
    const { consumer, positions, workers: before } = reading;
    const partitions = await listPartitions(this.kafka.admin(), TOPICS);
    const added = positions.addNew(partitions).map((partition) => ({ ...partition, offset: 0 }));
    if (added.length > 0) consumer.assign([...consumer.assignment, ...added]);
    reading.workers = await this.#workerPositions(partitions);
    const unknown = { start: 0, committed: null };
    if (ended.aborted || !reading.workers.some((now, index) => hasLostRecords(before[index] ?? unknown, now))) return;
    this.logger.warn('retention has deleted records that the workers had not committed, rebuilding the seat map');
    this.rebuild();
  }

  async #checkLosses({ losses }: Reading, ended: AbortSignal): Promise<void> {
    if ((await this.database.countLosses()) === losses || ended.aborted) return;
    this.logger.warn('the brokers have lost records, rebuilding the seat map');
    this.rebuild();
  }

  /** In the order of the partition numbers. */
  async #workerPositions(all: readonly TopicPartition[]): Promise<readonly WorkerPosition[]> {
    const admin = this.kafka.admin();
    const partitions = all
      .filter(({ topic }) => topic === reservationEvents.name)
      .sort((a, b) => a.partition - b.partition);
    const starts = await admin.listOffsets(partitions, 'earliest');
    const committed = await admin.fetchOffsets(this.configuration.WORKER_GROUP, { partitions });
    const committedOf = new Map(committed.map(({ partition, offset }) => [partition, offset]));
    return starts.map(({ partition, offset }) => ({
      start: offset ?? 0,
      committed: committedOf.get(partition) ?? null,
    }));
  }
}

/** Makes the lag visible. The offsets are never read. */
async function commit({ consumer, positions }: Reading): Promise<void> {
  // The consumer delivers no batch for the marker that ends a foreign transaction.
  for (const each of consumer.lag()) if (each.position !== null) positions.advance(each, each.position);
  const offsets = positions.uncommitted;
  if (offsets.length === 0) return;
  await consumer.commit(offsets);
  positions.markCommitted(offsets);
}

/** Returns the seat whose state may have changed. */
function applyRecord(record: ConsumedRecord, reading: Reading, logger: Logger): string | null {
  const { soldSeats, unverified, isComplete } = reading;
  if (record.topic === reservationDeadLetters.name) {
    const [partition, offset] = ['dlq.partition', 'dlq.offset'].map((name) => headerOf(record, name));
    const seatId = seatOfDeadLetter(record);
    if (seatId !== null) soldSeats.addDeadLetter(`${partition}@${offset}`, seatId);
    return seatId;
  }
  if (record.topic === refundEvents.name) {
    const refund = decodeOrSkip(refundEvents, record, { logger, onNewer: 'skip' });
    if (refund !== null) soldSeats.refund(refund);
    return refund?.seatId ?? null;
  }
  const event = decodeOrSkip(reservationEvents, record, { logger, onNewer: 'skip' });
  // A cancellation takes effect with its refund.
  if (event?.type !== 'ReservationCreated') return null;
  soldSeats.create(event, `${record.partition}@${record.offset}`);
  if (!isComplete || soldSeats.hasForgotten) unverified.add(event);
  return event.seatId;
}

/** Returns null for the copy of a foreign record, which has sold no seat. The copy of a very large one has only its key. */
function seatOfDeadLetter({ keyBytes, valueBytes }: ConsumedRecord): string | null {
  if (valueBytes === null) return seatIdSchema.safeParse(Buffer.from(keyBytes ?? []).toString()).data ?? null;
  return decodeOrNull(reservationEvents, valueBytes)?.seatId ?? null;
}

function headerOf({ headers }: ConsumedRecord, name: string): string {
  return Buffer.from(headers.findLast(({ key }) => key === name)?.value ?? []).toString();
}
