import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { BookingProblem, type QueueRecord, waitingRoom } from '@seatlog/booking';
import { type Queue, type Room, Rooms } from '@seatlog/waiting-room';
import { type KafkaClient, type Producer, whenCaughtUp } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import { errorMessage, withTimeout } from '@seatlog/runtime';
import { BackgroundLoop, decodeOrSkip, HealthRegistry, type Logger, type Round } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';

const PARTITION = { topic: waitingRoom.name, partition: 0 };
/** Limits the brokers' work to 40 batches per second and process, whatever the size of the crowd. */
const LINGER_MS = 25;
/** All processes write the records of a large crowd together, at this interval. Its orders reach all later steps in batches too. */
const LARGE_LINGER_MS = 200;
const APPEND_TIMEOUT_MS = 4000;
const MAX_APPENDS_IN_FLIGHT = 10_000;
const RETRY_DELAY_MS = 1000;

/**
 * This process's replica of all waiting rooms. It is rebuilt from the topic at every start, and then follows the topic. Memory
 * and start time therefore grow with the queues that the topic retains, which `QueueRetentionService` limits.
 */
@Injectable()
export class QueueLogService implements OnApplicationBootstrap, OnModuleDestroy {
  readonly isEnabled: boolean;
  /** A switch of the lab: this event is sold as if there were no waiting room. */
  eventWithoutQueue: string | null = null;
  readonly #producer: Producer;
  /** null until the topic has been read to its end. */
  #rooms: Rooms | null;
  #nextOffset = 0;
  #nextBatch = Promise.withResolvers<void>();
  #appendsInFlight = 0;
  #lingering: Promise<void> | null = null;
  readonly #loop = new BackgroundLoop();

  constructor(
    @InjectKafkaClient() private readonly client: KafkaClient,
    health: HealthRegistry,
    @Inject(CONFIGURATION) configuration: Pick<Configuration, 'WAITING_ROOM'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.isEnabled = configuration.WAITING_ROOM === 'auto';
    this.#rooms = this.isEnabled ? null : new Rooms();
    this.#producer = client.producer({
      acks: 'all',
      deliveryTimeoutMs: APPEND_TIMEOUT_MS,
      maxBlockMs: APPEND_TIMEOUT_MS,
      requestTimeoutMs: APPEND_TIMEOUT_MS / 2,
    });
    if (!this.isEnabled) return;
    health.register('waiting room', () => {
      if (!this.isLoaded) throw new Error(`${waitingRoom.name} has not been read to its end yet`);
    });
  }

  get isLoaded(): boolean {
    return this.#rooms !== null;
  }

  onApplicationBootstrap(): void {
    if (!this.isEnabled) return;
    this.#loop.start({
      name: 'waiting room',
      run: (_signal, round) =>
        this.#follow(round).catch((error: unknown) => {
          this.#rooms = null;
          throw error;
        }),
      pauseMs: RETRY_DELAY_MS,
      onError: (error) => this.logger.warn({ error }, `cannot read ${waitingRoom.name}, retrying from its start`),
    });
  }

  /** Requests in flight still need the consumer. It is closed with the client. */
  onModuleDestroy(): void {
    void this.#loop.stop();
  }

  /** Empty until the topic has been read. */
  get rooms(): Rooms {
    return this.#rooms ?? new Rooms();
  }

  mayQueue(eventId: string): boolean {
    return this.isEnabled && eventId !== this.eventWithoutQueue;
  }

  /** Returns the open queue of the event, if there is one. Throws `WAITING_ROOM_UNAVAILABLE` until that is known. */
  queueOf(eventId: string): Queue | undefined {
    if (this.mayQueue(eventId) && !this.isLoaded) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE');
    return this.roomOf(eventId)?.queue;
  }

  /** Never throws. Returns undefined if the event is sold without a waiting room, or if the topic has not been read. */
  roomOf(eventId: string): Room | undefined {
    return this.mayQueue(eventId) ? this.#rooms?.of(eventId) : undefined;
  }

  /**
   * Resolves when the record is replicated and this process has applied it. If it rejects with `WAITING_ROOM_UNAVAILABLE`,
   * the record may have been written.
   */
  async append(record: QueueRecord): Promise<void> {
    if (this.#appendsInFlight >= MAX_APPENDS_IN_FLIGHT) throw new BookingProblem('WAITING_ROOM_UNAVAILABLE');
    this.#appendsInFlight += 1;
    try {
      await withTimeout(APPEND_TIMEOUT_MS, () => this.#append(record).finally(() => (this.#appendsInFlight -= 1)));
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), type: record.type }, 'cannot append to the queue');
      throw new BookingProblem('WAITING_ROOM_UNAVAILABLE', undefined, { cause: error });
    }
  }

  async #append(value: QueueRecord): Promise<void> {
    const queue = this.#rooms?.queues.get(value.eventId);
    const isLarge = queue !== undefined && this.rooms.shopCapacity.hasLargeCrowd && !queue.awaitsFirstRound;
    const pauseMs = isLarge ? LARGE_LINGER_MS - (Date.now() % LARGE_LINGER_MS) : LINGER_MS;
    await (this.#lingering ??= sleep(pauseMs).then(() => void (this.#lingering = null)));
    const { offset } = await this.#producer.send({ ...PARTITION, topic: waitingRoom, key: value.eventId, value });
    while (this.#nextOffset <= offset) await this.#nextBatch.promise;
  }

  async #follow(round: Round): Promise<void> {
    const [start, end] = await Promise.all([this.#offset('earliest'), this.#offset('latest')]);
    await using consumer = this.client.consumer({ autoOffsetReset: 'none' });
    consumer.assign([{ ...PARTITION, offset: start }]);
    const rooms = new Rooms();
    const advanceTo = (nextOffset: number): void => {
      this.#nextOffset = nextOffset;
      this.#nextBatch.resolve();
      this.#nextBatch = Promise.withResolvers();
    };
    advanceTo(start);
    // The loop reports a failure of the consumer.
    whenCaughtUp(consumer, [{ ...PARTITION, offset: end }]).then(
      () => (this.#rooms = rooms),
      () => {},
    );
    for await (const { records, nextOffset } of round.follow(consumer.batches())) {
      for (const record of records) {
        // Without a record of a newer release, the queue would differ from that of the upgraded processes.
        const value = decodeOrSkip(waitingRoom, record, { logger: this.logger, onNewer: 'throw' });
        if (value !== null) rooms.apply(value);
      }
      advanceTo(nextOffset);
    }
  }

  async #offset(position: 'earliest' | 'latest'): Promise<number> {
    const [found] = await this.client.admin().listOffsets([PARTITION], position);
    return found?.offset ?? 0;
  }
}
