import type { OnApplicationBootstrap, OnModuleDestroy } from '@nestjs/common';
import { isDatabaseTimeout, TARGET_BATCH_MS } from '@seatlog/booking-database';
import type { AnyTopic, KafkaClient } from '@seatlog/kafka-client';
import { addLabelledGauge, type Logger, type Registry } from '@seatlog/service';
import { isTransient } from './parking.ts';
import type { PositionRepository } from './position-repository.ts';
import type { RestoreWatch } from './restore-watch.ts';
import { StoredPosition, type StoredPositionOptions } from './stored-position.ts';

/**
 * Options of a `@KafkaBatch` method that writes to the database. It waits during an outage, because skipping records would
 * change their order, and it gets smaller batches while the database is slow (T16).
 */
export const databaseHandlerOptions = {
  targetBatchMs: TARGET_BATCH_MS,
  // The orders of an outage wait for one backoff after its end (F74).
  retry: { isTransient, isTimeout: isDatabaseTimeout, retries: Infinity, maxBackoffMs: 1000 },
  // `StoredPosition.consume` parks a record that fails alone. No other record may be passed.
  onFailure: 'pause',
} as const;

export type ConsumerPosition<T extends AnyTopic> = Pick<StoredPosition<T>, 'consume'>;

/** What a consumer needs of `StoredPositions`. */
export interface ConsumerPositions {
  create<T extends AnyTopic>(client: KafkaClient, options: StoredPositionOptions<T>): ConsumerPosition<T>;
}

/** Creates the stored positions of a service's consumers, and starts and stops them with the service. */
export class StoredPositions implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #repository: PositionRepository;
  readonly #watch: RestoreWatch;
  readonly #registry: Registry;
  readonly #logger: Logger;
  readonly #all = new Map<
    string,
    Pick<StoredPosition<AnyTopic>, 'remaining' | 'isWaitingForReplay' | 'checkHealth' | 'start' | 'stop'>
  >();

  constructor(repository: PositionRepository, watch: RestoreWatch, registry: Registry, logger: Logger) {
    this.#repository = repository;
    this.#watch = watch;
    this.#registry = registry;
    this.#logger = logger;
  }

  /** Call it in a constructor or a factory, before the service starts. */
  create<T extends AnyTopic>(client: KafkaClient, options: StoredPositionOptions<T>): StoredPosition<T> {
    if (this.#all.size === 0) this.#addMetric();
    const position = new StoredPosition(this.#repository, this.#watch, client, this.#logger, options);
    this.#all.set(options.name, position);
    return position;
  }

  get isWaitingForReplay(): boolean {
    return this.#all.values().some((position) => position.isWaitingForReplay);
  }

  /** A readiness check, which throws if a replay keeps failing. The shop is closed for as long as it does. */
  checkHealth(): void {
    for (const position of this.#all.values()) position.checkHealth();
  }

  onApplicationBootstrap(): void {
    for (const position of this.#all.values()) position.start();
  }

  onModuleDestroy(): void {
    for (const position of this.#all.values()) position.stop();
  }

  #addMetric(): void {
    const name = 'seatlog_replay_remaining_records';
    const help = 'Records that a restored database lacks, by consumer';
    addLabelledGauge(this.#registry, { name, help, labelNames: ['consumer'] }, async () =>
      Array.from(this.#all, ([consumer, { remaining }]) => [{ consumer }, remaining]),
    );
  }
}
