/**
 * Samples the backlog of the worker's consumer group once per second. If sampling fails, the backlog is unknown and
 * does not limit admission.
 */
import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { reservationEvents } from '@seatlog/booking';
import { waitForReplay } from '@seatlog/booking-database';
import type { Admin, KafkaClient, TopicPartitionOffset } from '@seatlog/kafka-client';
import { InjectKafkaClient } from '@seatlog/kafka-nest';
import type { TopicLog } from '@seatlog/recovery';
import { abortable, errorMessage, peerTimeout } from '@seatlog/runtime';
import { BackgroundLoop, HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { BacklogEstimator } from './backlog-estimator.ts';
import { type Unread, UnreadAges } from './unread-ages.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';

const SAMPLE_INTERVAL_MS = 1000;
/** During a replay, so that the shop opens soon after its end. */
const REOPEN_CHECK_MS = 200;
const MAX_SAMPLE_AGE_MS = 10_000;
const HEALTH_DEADLINE_MS = 900;
const STOP_TIMEOUT_MS = 500;

@Injectable()
export class BacklogService implements OnApplicationBootstrap, OnApplicationShutdown {
  readonly #admin: Admin;
  readonly #loop = new BackgroundLoop();
  #estimator = new BacklogEstimator();
  readonly #ages = new UnreadAges();
  #sampledAt = -Infinity;
  /** When a request or a scrape last asked for the backlog. */
  #askedAt = -Infinity;
  /** A lower limit for the age of the oldest unread record. */
  #overdueMs = 0;
  #isTooFarBehind = false;

  constructor(
    @InjectKafkaClient() client: KafkaClient,
    health: HealthRegistry,
    private readonly recovery: RecoveryService,
    private readonly shutdown: Shutdown,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'SEAT_LOCK_TTL_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#admin = client.admin();
    health.register('broker', async () => {
      const signal = peerTimeout(HEALTH_DEADLINE_MS);
      await this.#admin.describeTopics([reservationEvents.name], { signal });
    });
  }

  onApplicationBootstrap(): void {
    this.#loop.start({
      name: 'backlog',
      run: async (signal, round) => {
        const log = await abortable(this.#readLog(), signal).catch((error: unknown) => {
          round.waitFor(`the offsets of the workers (${errorMessage(error)})`);
          return null;
        });
        const [standing] = await Promise.all([abortable(this.recovery.check(), signal), log && this.#sample(log)]);
        if (standing === 'unknown') round.waitFor('a comparison of the database with the log');
        if (standing === 'behind') waitForReplay(round);
        this.#reportChange();
        return standing === 'behind' ? REOPEN_CHECK_MS : undefined;
      },
      pauseMs: SAMPLE_INTERVAL_MS,
      onError: (error) => this.logger.debug({ error }, 'cannot read the backlog of the consumer group'),
    });
  }

  onApplicationShutdown(): Promise<void> {
    return this.shutdown.step('backlog', STOP_TIMEOUT_MS, () => this.#loop.stop());
  }

  get lag(): number | null {
    return this.#isFresh() ? this.#estimator.lag : null;
  }

  /** The rate of workers that are behind; null if they keep up or have stalled. */
  get recordsPerSecond(): number | null {
    return this.#estimator.perSecond(performance.now());
  }

  estimatedDrainMs(): number | null {
    this.#askedAt = performance.now();
    return this.#drainMs();
  }

  /** An idle shop does not ask the brokers for a backlog that nobody looks at. */
  async #readLog(): Promise<TopicLog> {
    const isWanted = performance.now() - this.#askedAt < MAX_SAMPLE_AGE_MS;
    return (isWanted ? null : this.recovery.lastLog) ?? this.recovery.readLog();
  }

  #drainMs(): number | null {
    return this.#isFresh() ? Math.max(this.#estimator.drainMs(performance.now()) ?? 0, this.#overdueMs) : null;
  }

  #isFresh(): boolean {
    return performance.now() - this.#sampledAt < MAX_SAMPLE_AGE_MS;
  }

  #reportChange(): void {
    const fields = {
      lag: this.lag,
      drainMs: this.#drainMs(),
      maxDrainMs: this.configuration.SEAT_LOCK_TTL_MS / 2,
    };
    const isTooFarBehind = (fields.drainMs ?? 0) > fields.maxDrainMs;
    if (isTooFarBehind === this.#isTooFarBehind) return;
    this.#isTooFarBehind = isTooFarBehind;
    if (isTooFarBehind) this.logger.warn(fields, 'orders are refused, because the workers are too far behind');
    else this.logger.info(fields, 'orders are accepted again');
  }

  async #sample(log: TopicLog): Promise<void> {
    // The group continues at the start of a partition if it has no offset, or if retention has deleted that record.
    const positions = log.partitions.map(({ partition, start, end, committed }) => {
      return { topic: reservationEvents.name, partition, offset: Math.min(Math.max(committed ?? 0, start), end), end };
    });
    this.#overdueMs = await this.#overdue(positions.filter(({ offset, end }) => offset < end));
    const at = performance.now();
    this.#estimator.add({
      at,
      committed: sum(positions.map(({ offset }) => offset)),
      end: sum(positions.map(({ end }) => end)),
      partitions: positions,
    });
    this.#sampledAt = at;
  }

  /**
   * The estimate knows nothing from before the start of this process, and misses a partition that stalls while the others
   * advance. So a record that has waited for longer than admission allows counts by itself.
   */
  async #overdue(unread: readonly (TopicPartitionOffset & Unread)[]): Promise<number> {
    const limitMs = Math.ceil(this.configuration.SEAT_LOCK_TTL_MS / 2) + SAMPLE_INTERVAL_MS;
    // One record with a timestamp in the future hides all records behind it from the search by time (T34).
    if (this.#ages.add(unread, performance.now()) >= limitMs) return limitMs;
    if (unread.length === 0) return 0;
    const firstRecent = await this.#admin.listOffsets(unread, Date.now() - limitMs, { signal: this.#loop.signal });
    return unread.some(({ offset }, index) => offset < (firstRecent[index]?.offset ?? Infinity)) ? limitMs : 0;
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
