import { randomUUID } from 'node:crypto';
import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  Optional,
} from '@nestjs/common';
import { decodeOrNull, refundEvents, reservationEvents, type SeatState, seatStates } from '@seatlog/booking';
import { CatalogueRepository, Sweep } from '@seatlog/booking-database';
import { listPartitions, RestoreWatch } from '@seatlog/recovery';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import type { ConsumedBatch, ConsumedRecord, KafkaClient, Producer } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { abortable, systemSleep } from '@seatlog/runtime';
import { BackgroundLoop, type Logger, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { PublishedStates, readStates } from './read-states.ts';

/** All instances share this group, so that each seat has one publisher. */
export const SEAT_STATES_GROUP = 'seat-states';

const INPUTS = [reservationEvents.name, refundEvents.name];
/** A seat must stay in its partition when partitions are added, or its old state would never be replaced. */
const OUTPUT_PARTITION = 0;
const SEATS_PER_REPAIR = 1000;
const HOUR_MS = 3_600_000;
/** The states of an event are deleted this long after its start. */
const STATE_RETENTION_MS = 30 * 24 * HOUR_MS;
/** If a publisher dies inside a transaction, its successor and all readers wait for this long. */
const TRANSACTION_TIMEOUT_MS = 5000;
const WORKER_CHECK_INTERVAL_MS = 250;
const LOSS_CHECK_INTERVAL_MS = 2000;
/** A repair reads all seats that have reservations. */
const MAINTENANCE_STALL_MS = 5 * 60_000;
const RETRY_MS = 1000;
const STOP_TIMEOUT_MS = 2000;

/**
 * Copies the state of each seat from the database to `seat-states` (T11). Every change of a seat causes a record in
 * `reservation-events` or `refund-events`.
 *
 * The transaction serves as a fence. A publisher that was paused and has lost its partitions would otherwise write an old
 * state after a newer one, and compaction would keep the old one forever.
 */
@Injectable()
export class SeatStatePublisher implements OnApplicationBootstrap, BeforeApplicationShutdown {
  readonly #loop = new BackgroundLoop();
  #hasCheckedFormat = false;
  #maintained = { at: -Infinity, losses: 0 };

  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly database: RestoreWatch,
    @InjectKafkaClient() private readonly kafka: KafkaClient,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'WORKER_GROUP' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
    @Optional() private readonly giveWay?: GiveWayPolicy,
  ) {}

  onApplicationBootstrap(): void {
    // With this key, the records of a seat are in any partition, so that it would have several publishers.
    if (this.configuration.PARTITION_KEY === 'user') return;
    this.#loop.start({
      name: 'seat states',
      run: (signal, round) => this.#publish(signal, round),
      pauseMs: RETRY_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot publish seat states, retrying'),
    });
    this.#loop.start({
      name: 'seat state maintenance',
      stallMs: MAINTENANCE_STALL_MS,
      run: (signal) => this.#maintainIfDue(signal).then(() => 'idle'),
      pauseMs: LOSS_CHECK_INTERVAL_MS,
      maxRetryMs: HOUR_MS / 100,
      onError: (error) => this.logger.warn({ error }, 'cannot maintain seat states, retrying'),
    });
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.shutdown.step('seat states', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  async #publish(signal: AbortSignal, round: Round): Promise<void> {
    // A failed round leaves the group. Without the database, joining again would only take partitions from others (T24).
    await abortable(this.catalogue.ping(), signal);
    // Throws for states of a newer release, which must not be overwritten.
    if (!this.#hasCheckedFormat) await readStates(this.kafka, this.logger, signal);
    this.#hasCheckedFormat = true;
    await using producer = this.kafka.producer({
      transactionalId: `${SEAT_STATES_GROUP}-${randomUUID()}`,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    });
    await using consumer = this.kafka.consumer({
      groupId: SEAT_STATES_GROUP,
      topics: INPUTS,
      // Assigns the same partitions of both topics to one member.
      assignors: ['range'],
      autoOffsetReset: 'earliest',
      sessionTimeoutMs: 10_000,
      // Collects the records of two seconds for one transaction.
      fetchMaxWaitMs: 2000,
      fetchMinBytes: 256 * 1024,
    });
    // `commitProgress` also covers a partition that has only aborted records, for which no transaction commits an offset.
    for await (const { batches } of round.follow(consumer.polls({ signal, commitProgress: true }))) {
      await this.giveWay?.wait(signal);
      const applied = await this.#appliedParts(batches, signal);
      const offsets = applied.flatMap(({ batch: { topic, partition, records, nextOffset }, count }) =>
        count === 0 ? [] : [{ topic, partition, offset: records[count]?.offset ?? nextOffset }],
      );
      if (offsets.length > 0) {
        const seatIds = applied.flatMap(({ batch, count }) => batch.records.slice(0, count).flatMap(seatOf));
        const states = await this.catalogue.readSeatStates(seatIds);
        const inputs = await listPartitions(this.kafka.admin(), INPUTS, { signal });
        const isOnlyMember = consumer.assignment.length === inputs.length;
        await producer.transaction(async (transaction) => {
          await (isOnlyMember ? send(transaction, states) : this.#sendUntilCurrent(transaction, states));
          await transaction.commitOffsets(consumer, offsets);
        });
      }
      // The next poll returns the other records again, so the publisher follows a slow worker at its pace (T16).
      for (const { batch, count } of applied) batch.markProcessed(count);
      if (applied.some(({ batch, count }) => count < batch.records.length))
        await systemSleep(WORKER_CHECK_INTERVAL_MS, signal);
    }
  }

  /**
   * After partitions were added, the records of a seat can belong to several members. Each one reads the seats again after
   * it has sent them, so that an old state is never the last one.
   */
  async #sendUntilCurrent(sender: Sender, states: ReadonlyMap<string, SeatState>): Promise<void> {
    if (states.size === 0) return;
    await send(sender, states);
    await this.#sendUntilCurrent(
      sender,
      changedStates(await this.catalogue.readSeatStates([...states.keys()]), states),
    );
  }

  /**
   * Returns how many of the first records of each batch the database contains. A refund is published after its change of
   * the database, but a reservation event before it.
   */
  async #appliedParts(batches: readonly ConsumedBatch[], signal: AbortSignal): Promise<AppliedPart[]> {
    const partitions = batches.map(({ topic, partition }) => ({ topic, partition }));
    const committed = await this.kafka.admin().fetchOffsets(this.configuration.WORKER_GROUP, { partitions, signal });
    const isCurrent = await this.database.isCurrent(signal);
    return batches.map((batch) => {
      const { topic, partition, records } = batch;
      const ofWorkers = committed.find((each) => each.topic === topic && each.partition === partition)?.offset ?? 0;
      const until = topic === reservationEvents.name ? ofWorkers : Infinity;
      return { batch, count: isCurrent ? records.filter(({ offset }) => offset < until).length : 0 };
    });
  }

  /** Once per hour, and after the brokers have lost their data (T17). */
  async #maintainIfDue(signal: AbortSignal): Promise<void> {
    const losses = await this.database.countLosses().catch(() => this.#maintained.losses);
    if (losses === this.#maintained.losses && performance.now() - this.#maintained.at < HOUR_MS) return;
    await this.#maintain(losses, signal);
    this.#maintained = { at: performance.now(), losses };
  }

  /** Deletes the states of past events, and publishes the changes whose records are deleted, lost or overwritten. */
  async #maintain(losses: number, signal: AbortSignal): Promise<void> {
    const events = await this.catalogue.readEvents({ includeOver: true });
    const now = await this.catalogue.readAgreedTime();
    const over = new Set(
      events.filter(({ startsAt }) => now - startsAt.getTime() > STATE_RETENTION_MS).map(({ eventId }) => eventId),
    );
    const admin = this.kafka.admin();
    const starts = await admin.listOffsets(await listPartitions(admin, INPUTS, { signal }), 'earliest', { signal });
    const isComplete = losses === 0 && starts.every(({ offset }) => offset === 0);
    const published = await PublishedStates.read(this.kafka, this.logger, signal);
    await using producer = this.kafka.producer();
    for (const eventId of over) {
      const states = published.of(eventId).filter(({ version }) => version > 0);
      await Promise.all(
        states.map(({ partition, seatId: key }) => producer.send({ topic: seatStates, partition, key, value: null })),
      );
    }
    const incomplete = events
      .map(({ eventId }) => eventId)
      .filter((eventId) => !over.has(eventId) && (!isComplete || published.isDamaged(eventId)));
    if (incomplete.length === 0) return;
    if (!(await this.database.isCurrent(signal))) throw new Error('the database is behind the log');
    const repair = async (eventId: string): Promise<void> => {
      const seatIds = await this.catalogue.readReservedSeats(eventId);
      const known = published.latestOf(eventId);
      while (seatIds.length > 0 && !signal.aborted) {
        const states = await this.catalogue.readSeatStates(seatIds.splice(-SEATS_PER_REPAIR));
        await this.#sendUntilCurrent(producer, changedStates(states, known));
      }
    };
    const sweep = new Sweep(1);
    await sweep.forEach(
      await this.catalogue.findEventsWithSales(incomplete),
      (eventId) => `the event ${eventId}`,
      (part) => Promise.all(part.map(repair)),
    );
    sweep.finish();
  }
}

interface AppliedPart {
  readonly batch: ConsumedBatch;
  readonly count: number;
}

type Sender = Pick<Producer, 'send'>;

async function send(sender: Sender, states: ReadonlyMap<string, SeatState>): Promise<void> {
  await Promise.all(
    Array.from(states, ([key, value]) => sender.send({ topic: seatStates, partition: OUTPUT_PARTITION, key, value })),
  );
}

function changedStates(states: ReadonlyMap<string, SeatState>, known: ReadonlyMap<string, Pick<SeatState, 'version'>>) {
  return new Map([...states].filter(([seatId, { version }]) => version !== known.get(seatId)?.version));
}

/** A record that has become a dead letter has not changed any seat. */
function seatOf({ topic, valueBytes }: ConsumedRecord): string[] {
  const event = decodeOrNull<{ seatId: string }>(
    topic === refundEvents.name ? refundEvents : reservationEvents,
    valueBytes,
  );
  return event === null ? [] : [event.seatId];
}
