/**
 * Keeps one `CoordinatedPartition` for each partition of an internal topic that this broker leads. Each leader epoch
 * begins with loading the partition, even if this broker led it before, because another leader may have written to it
 * in the meantime.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Cancel, Turns } from '@seatlog/runtime';
import type { AutoTopicCreationManager } from '../controller/auto-topic-creation-manager.ts';
import { autoCreatedTopic } from '../metadata/internal-topics.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { LeadershipChange } from '../replicas/replica-service.ts';
import type { CoordinatedPartitionOptions } from './coordinated-partition.ts';
import { coordinatorOf, type FindCoordinatorResult, noCoordinator, partitionOfKey } from './coordinator-topic.ts';
import { LoadScheduler } from './load-scheduler.ts';

export interface CoordinatorOptions extends CoordinatedPartitionOptions {
  readonly turns: Turns;
  readonly metadata: MetadataService;
  readonly autoTopicCreationManager: AutoTopicCreationManager;
}

interface HostedPartition {
  readonly leaderEpoch: number;
  readonly shard: object | null;
  readonly isLoading: boolean;
  load(turns: Turns): void;
  resign(): void;
}

export interface CoordinatorDefinition<Hosted> {
  readonly topic: string;
  /** Name of the config with the topic's replication factor, for warnings. */
  readonly replicationFactorConfig: string;
  readonly expirationIntervalMs: number;
  create(partition: ReadablePartition, leaderEpoch: number): Hosted;
  /** Removes the expired state of a loaded partition. */
  expire(hosted: Hosted): void;
}

/** A loaded partition, or the error code if this broker cannot serve it. */
export type ShardLookup<Hosted extends HostedPartition> =
  | { readonly partition: Hosted; readonly shard: NonNullable<Hosted['shard']> }
  | { readonly shard: null; readonly errorCode: number };

export class CoordinatorRuntime<Hosted extends HostedPartition> {
  readonly #options: CoordinatorOptions;
  readonly #definition: CoordinatorDefinition<Hosted>;
  readonly #warnings: RateLimitedLog;
  readonly #loadScheduler: LoadScheduler;
  readonly #partitions = new Map<number, Hosted>();
  #unsubscribe = (): void => {};
  #cancelExpiration: Cancel = () => {};

  constructor(options: CoordinatorOptions, definition: CoordinatorDefinition<Hosted>) {
    this.#options = options;
    this.#definition = definition;
    this.#loadScheduler = new LoadScheduler(options.turns);
    this.#warnings = new RateLimitedLog(options.clock, options.log);
  }

  get partitions(): readonly Hosted[] {
    return [...this.#partitions.values()];
  }

  get isLoading(): boolean {
    return this.partitions.some(({ isLoading }) => isLoading);
  }

  start(): void {
    this.#unsubscribe = this.#options.replicas.onLeadershipChange((change) => this.#onLeadershipChange(change));
    this.#scheduleExpiration();
  }

  stop(): void {
    this.#unsubscribe();
    this.#cancelExpiration();
    for (const partition of this.#partitions.values()) partition.resign();
    this.#partitions.clear();
  }

  findShard(key: string): ShardLookup<Hosted> {
    return this.shardAt(partitionOfKey(this.#options.metadata.image, this.#definition.topic, key)?.index ?? -1);
  }

  shardAt(index: number): ShardLookup<Hosted> {
    const partition = this.#partitions.get(index);
    const shard = partition?.shard ?? null;
    if (partition !== undefined && shard !== null) return { partition, shard };
    return {
      shard: null,
      errorCode: partition?.isLoading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR,
    };
  }

  /** Creates the topic if it does not exist, with the configured replication factor or not at all. */
  findCoordinator(key: string, listenerName: string, done: (coordinator: FindCoordinatorResult) => void): void {
    const { metadata, config, autoTopicCreationManager } = this.#options;
    const { topic } = this.#definition;
    const complete = (failure?: { readonly errorMessage: string | null }): void => {
      // A failed creation is reported as a retriable error, because more brokers may join later.
      const coordinator =
        failure === undefined
          ? coordinatorOf(metadata.image, topic, key, listenerName)
          : noCoordinator(failure.errorMessage ?? '');
      if (coordinator.errorCode !== ErrorCode.NONE) this.#warnNoCoordinator(key, coordinator);
      done(coordinator);
    };
    if (metadata.image.topics.has(topic)) complete();
    else
      autoTopicCreationManager.create([autoCreatedTopic(topic, config)], (failures) => complete(failures.get(topic)));
  }

  /** Clients retry without reporting the error to their users, so the operator needs a warning. */
  #warnNoCoordinator(key: string, { errorMessage }: FindCoordinatorResult): void {
    this.#warnings.warn('No coordinator is available', {
      key,
      reason: errorMessage,
      hint: `${this.#definition.replicationFactorConfig} must not exceed the number of live brokers`,
    });
  }

  #onLeadershipChange(change: LeadershipChange): void {
    if (change.topic !== this.#definition.topic) return;
    const current = this.#partitions.get(change.partition);
    if (change.type === 'elected' && current?.leaderEpoch === change.leaderEpoch) return;
    current?.resign();
    this.#partitions.delete(change.partition);
    const partition = this.#options.replicas.partition(change.topic, change.partition);
    if (change.type !== 'elected' || partition === undefined) return;
    const hosted = this.#definition.create(partition, change.leaderEpoch);
    this.#partitions.set(change.partition, hosted);
    hosted.load(this.#loadScheduler);
  }

  #scheduleExpiration(): void {
    this.#cancelExpiration = this.#options.timers.schedule(this.#definition.expirationIntervalMs, () => {
      for (const hosted of this.#partitions.values()) if (hosted.shard !== null) this.#definition.expire(hosted);
      this.#scheduleExpiration();
    });
  }
}
