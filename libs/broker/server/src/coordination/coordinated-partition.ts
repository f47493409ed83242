/**
 * One partition of a coordinator's topic during one leader epoch. Loads the partition, then connects a pure shard to
 * timers and to the partition's log. When the epoch has ended, it writes nothing and ignores late events.
 *
 * Events are processed one at a time. If an effect triggers an event synchronously, such as a rejected append, that
 * event waits until all effects of the current step are executed.
 */
import { shortageOf } from '@seatlog/commit-log';
import type { AppendOptions } from '@seatlog/commit-log';
import { type BuildOptions, type CoordinatorRecord, ErrorCode, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import type { Cancel, Clock, ClockReading, Timers, Turns } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { Logger } from '../logger.ts';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { ReplicaService } from '../replicas/replica-service.ts';
import { appendReplicated } from './append-replicated.ts';
import { PartitionLoader } from './partition-loader.ts';

export interface CoordinatedPartitionOptions {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
  readonly replicas: ReplicaService;
}

/** The timer after which a load continues that could not open a segment. */
const RETRY_LOAD = 'retry-load';
const RETRY_LOAD_MS = 1000;

type LifecycleEvent = { readonly type: 'loaded' } | { readonly type: 'resigned' };

interface CoordinatorShard<Event, Effect> {
  step(event: Event | LifecycleEvent, now: ClockReading): readonly Effect[];
}

/** Builds a shard from the batches of its partition. */
export interface ShardBuilder<Shard> {
  readonly bufferBytes: number;
  replay(batch: Uint8Array): void;
  build(): Shard;
}

export abstract class CoordinatedPartition<Shard extends CoordinatorShard<Event, Effect>, Event, Effect> {
  readonly partition: ReadablePartition;
  readonly leaderEpoch: number;
  protected readonly log: Logger;
  protected readonly options: CoordinatedPartitionOptions;
  readonly #timers = new Map<string, Cancel>();
  readonly #events: (Event | LifecycleEvent)[] = [];
  #loader: PartitionLoader | null = null;
  #shard: Shard | null = null;
  #isStepping = false;
  #isStopped = false;
  #hasFailed = false;

  constructor(partition: ReadablePartition, leaderEpoch: number, options: CoordinatedPartitionOptions) {
    this.partition = partition;
    this.leaderEpoch = leaderEpoch;
    this.options = options;
    this.log = options.log.with({ topic: partition.topic, partition: partition.index });
  }

  /** Null while the partition is loading, after a failed load, and after the leader epoch has ended. */
  get shard(): Shard | null {
    return this.isActive ? this.#shard : null;
  }

  get isLoading(): boolean {
    return this.isActive && this.#shard === null && !this.#hasFailed;
  }

  /**
   * Reads the partition's own state, because its leadership can end before `resign` is called. From then on the shard
   * may be out of date.
   */
  protected get isActive(): boolean {
    const { isLeader, leaderEpoch } = this.partition;
    return !this.#isStopped && isLeader && leaderEpoch === this.leaderEpoch;
  }

  load(turns: Turns): void {
    const builder = this.shardBuilder();
    this.#loader = new PartitionLoader(this.partition, turns, builder.bufferBytes, {
      replay: (batch) => builder.replay(batch),
      loaded: () => {
        this.#loader = null;
        this.#shard = builder.build();
        this.#events.unshift({ type: 'loaded' });
        this.#processEvents();
      },
      failed: (error) => {
        if (shortageOf(error) !== null) {
          this.#timers.set(
            RETRY_LOAD,
            this.options.timers.schedule(RETRY_LOAD_MS, () => this.#loader?.retry()),
          );
          return;
        }
        this.#hasFailed = true;
        this.log.error('Failed to load the partition; its coordinator is unavailable', { error });
      },
    });
    this.#loader.start();
  }

  /** Called when the partition has another leader or none. Fails the delayed requests and cancels all timers. */
  resign(): void {
    if (this.#isStopped) return;
    this.#loader?.stop();
    // Must come first, because a client may retry synchronously when its request fails.
    this.#isStopped = true;
    this.#events.push({ type: 'resigned' });
    this.#processEvents();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  /** Events that arrive during loading wait for its end. */
  handleEvent(event: Event): void {
    if (this.#isStopped || this.#hasFailed) return;
    this.#events.push(event);
    this.#processEvents();
  }

  protected abstract shardBuilder(): ShardBuilder<Shard>;

  protected abstract execute(effect: Effect): void;

  protected armTimer(key: string, delayMs: number, event: Event): void {
    if (this.#isStopped) return;
    this.cancelTimer(key);
    const cancel = this.options.timers.schedule(delayMs, () => {
      this.#timers.delete(key);
      this.handleEvent(event);
    });
    this.#timers.set(key, cancel);
  }

  protected cancelTimer(key: string): void {
    this.#timers.get(key)?.();
    this.#timers.delete(key);
  }

  /** Appends the records as one batch, and reports the result to the shard with the event from `toEvent`. */
  protected append(
    records: readonly CoordinatorRecord[],
    options: BuildOptions & AppendOptions,
    toEvent: (errorCode: number) => Event,
  ): void {
    const { clock, replicas } = this.options;
    const done = (errorCode: number): void => this.handleEvent(toEvent(errorCode));
    const builder = new MemoryRecordsBuilder({ maxBytes: Number.MAX_SAFE_INTEGER });
    const timestamp = clock.now();
    for (const { key, value } of records) builder.append(timestamp, key, value);
    const batch = builder.build(options);
    const { topic, index: partition, config } = this.partition;
    if (!this.isActive) done(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    else if (batch.length > config['max.message.bytes']) done(ErrorCode.MESSAGE_TOO_LARGE);
    else appendReplicated(replicas, { topic, partition, batch }, options, done);
  }

  #processEvents(): void {
    if (this.#shard === null || this.#isStepping) return;
    this.#isStepping = true;
    try {
      for (let next = this.#events.shift(); next !== undefined; next = this.#events.shift()) {
        const { clock } = this.options;
        const effects = this.#shard.step(next, { wallClockMs: clock.now(), monotonicMs: clock.monotonic() });
        for (const effect of effects) this.execute(effect);
      }
    } finally {
      this.#isStepping = false;
    }
  }
}
