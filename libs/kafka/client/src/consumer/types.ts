import type { KafkaClientError } from '../errors.ts';
import type { AnyTopic, KeyOutput, TopicName, ValueOutput } from '../topics/topic.ts';

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface TopicPartitionOffset extends TopicPartition {
  /** Offset of the NEXT record to read, which is one more than that of the last processed record. */
  readonly offset: number;
}

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/**
 * A fetched record. `keyBytes`, `valueBytes` and header values are views of the fetch response: copy what you keep,
 * because a view keeps the whole response in memory.
 *
 * For a typed topic, `key` and `value` are decoded on each access. They throw `DECODE_FAILED` if the bytes are
 * invalid, so that one bad record does not stop its batch or partition.
 */
export interface ConsumedRecord<T extends string | AnyTopic = string> {
  readonly topic: TopicName<T>;
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
  readonly key: KeyOutput<T>;
  readonly value: ValueOutput<T>;
  readonly headers: readonly RecordHeader[];
  /** Key as stored, not decoded; null if the record has no key. */
  readonly keyBytes: Uint8Array | null;
  /** Value as stored, not decoded; null for a tombstone. */
  readonly valueBytes: Uint8Array | null;
}

export type ConsumedBatch<T extends string | AnyTopic = string> = T extends string | AnyTopic
  ? {
      readonly topic: TopicName<T>;
      readonly partition: number;
      readonly records: readonly ConsumedRecord<T>[];
      readonly firstOffset: number;
      readonly lastOffset: number;
      /**
       * Offset after the batch. Can be greater than `lastOffset + 1`, because compaction and transaction
       * markers leave gaps.
       */
      readonly nextOffset: number;
      /**
       * High watermark of the partition when the batch was fetched: the offset after the last fully replicated record.
       */
      readonly highWatermark: number;
      /**
       * Aborts when the consumer loses the partition. Stop processing the batch then, because its commit would fail.
       */
      readonly signal: AbortSignal;
      /**
       * True if the loop should stop after the current record: a rebalance or `close()` waits for it, or the partition
       * was paused, lost, or moved by `seek()`. Report the processed records with `markProcessed`.
       */
      readonly isInterrupted: boolean;
      /**
       * Reports that the first `count` records are processed, and restarts `maxPollIntervalMs`. Only these records are
       * committed then, and the loop gets the others again. Without a call, a batch is processed as a whole.
       */
      markProcessed(count: number): void;
      /**
       * Commits `nextOffset` for this partition, but nothing past `markProcessed` or a later `seek()`. Requires a
       * `groupId`. Rejects with `NOT_ASSIGNED` if the partition has moved to another member.
       */
      commit(): Promise<void>;
    }
  : never;

/** Result of one poll: a batch from each partition that had records. */
export interface PolledBatches<T extends string | AnyTopic = string> {
  /** At least one batch, each from a different partition. */
  readonly batches: readonly ConsumedBatch<T>[];
  /** Like `commit()` of every batch, in one request. Requires a `groupId`. */
  commit(): Promise<void>;
}

export type AssignorName = 'range' | 'roundrobin' | 'cooperative-sticky';
export type OffsetReset = 'earliest' | 'latest' | 'none';

/** Rebalance callback. The rebalance waits until it resolves. If it throws or rejects, the consumer fails. */
export type PartitionsCallback = (partitions: readonly TopicPartition[]) => void | Promise<void>;

export interface ConsumerOptions<T extends string | AnyTopic = string> {
  /** Consumer group id. Without one, use `assign()` to choose partitions. */
  readonly groupId?: string;
  /** Topics to subscribe to. Those made with `defineTopic` have typed records. */
  readonly topics?: readonly T[];
  /**
   * Id for static membership, unique in the group. A consumer that restarts within `sessionTimeoutMs` keeps its
   * partitions without a rebalance. Default: dynamic membership.
   */
  readonly groupInstanceId?: string;
  /**
   * With `consumer` (KIP-848, Kafka 4.0 or later), the broker assigns the partitions, and a rebalance pauses only those
   * that move. The broker's configuration then replaces `assignors`, `sessionTimeoutMs` and `heartbeatIntervalMs`, and
   * setting them throws `INVALID_CONFIGURATION`. Default `classic`.
   */
  readonly groupProtocol?: 'classic' | 'consumer';
  /**
   * Assignor of the broker for `groupProtocol: 'consumer'`, such as `uniform` or `range`. The consumer fails with
   * `UNSUPPORTED_ASSIGNOR` if it is not in `group.consumer.assignors`. Default: the first of that list.
   */
  readonly remoteAssignor?: string;
  /** Partition assignors in order of preference. Default `['range', 'cooperative-sticky']`. */
  readonly assignors?: readonly AssignorName[];
  /**
   * Time without a heartbeat after which the group removes this consumer, in milliseconds. Must be within the broker's
   * `group.min.session.timeout.ms` and `group.max.session.timeout.ms`. A join or a commit without a response is sent
   * again after this time. Default 45000.
   */
  readonly sessionTimeoutMs?: number;
  /** Interval between heartbeats in milliseconds. At most half of `sessionTimeoutMs`. Default 3000. */
  readonly heartbeatIntervalMs?: number;
  /**
   * A TCP port on which this process listens for as long as it runs, such as that of its health checks. A Seatlog broker
   * watches it, and removes this member as soon as the process has ended without `close()`, or its machine is gone.
   * Apache Kafka ignores it. Only for the classic protocol. Default 0, which means none.
   */
  readonly livenessPort?: number;
  /**
   * Maximum time in milliseconds for one call of the handler of `run()`, or between polls and calls of `markProcessed`.
   * If processing takes longer, the consumer leaves the group and rejoins at its next poll. Default 300000 (5 minutes).
   */
  readonly maxPollIntervalMs?: number;
  /** Time without progress after which `health()` reports `stalled`, in milliseconds. Default: `maxPollIntervalMs`. */
  readonly stallTimeoutMs?: number;
  /** Maximum number of records per poll, over all of its batches. Default 500. */
  readonly maxPollRecords?: number;
  /**
   * Where to start if there is no committed offset or it is out of range. `none` fails the consumer instead. `latest`
   * skips the records of a new partition that were written before the consumer found it.
   *
   * By default, a consumer without a group starts at the end. In every other case the consumer takes the oldest record,
   * so that it skips none.
   *
   * A committed offset can come from a newer leader than the one that calls it out of range. The consumer then asks all
   * brokers for that leader first. It waits about `requestTimeoutMs` for a broker that does not respond.
   */
  readonly autoOffsetReset?: OffsetReset;
  /**
   * Time between automatic commits in milliseconds. Processed batches and the targets of `seek()` are also committed
   * before partitions are revoked, and at `close()`. Default: no automatic commits.
   */
  readonly autoCommitIntervalMs?: number;
  /** With `read_committed`, records of aborted and open transactions are not returned. Default `read_committed`. */
  readonly isolationLevel?: 'read_uncommitted' | 'read_committed';
  /** Whether to verify the checksum of each batch. Default true. */
  readonly checkCrcs?: boolean;
  /**
   * Rack of this consumer (Kafka's `client.rack`). The leader can redirect it to a replica in the same rack. Default:
   * read from leaders.
   */
  readonly rackId?: string;
  /** Minimum size of a fetch response in bytes. The broker waits up to `fetchMaxWaitMs` for it. Default 1. */
  readonly fetchMinBytes?: number;
  /**
   * Maximum time that the broker waits for `fetchMinBytes`, in milliseconds. Default 500. If neither option is set, a
   * fetch at the end of its partitions waits up to ten seconds, or 1.5 with several brokers. It still returns as soon as a
   * record arrives.
   */
  readonly fetchMaxWaitMs?: number;
  /**
   * Maximum size of a fetch response in bytes. A larger batch fails the consumer with `RECORD_TOO_LARGE`. Default
   * 52428800 (50 MiB).
   */
  readonly fetchMaxBytes?: number;
  /**
   * Maximum number of bytes per partition in a fetch response. Increases up to `fetchMaxBytes` when a batch does not
   * fit. Default 1048576 (1 MiB).
   */
  readonly maxPartitionFetchBytes?: number;
  /**
   * Maximum number of fetched bytes that wait to be consumed, over all partitions. Fetching pauses at this limit.
   * Default 67108864 (64 MiB).
   */
  readonly maxBufferedBytes?: number;
  /** Called after partitions were assigned and before they are fetched. It can call `seek()`. */
  readonly onAssigned?: PartitionsCallback;
  /**
   * Called before partitions are given up in a rebalance or at `close()`. Commit the offsets of processed records
   * here.
   */
  readonly onRevoked?: PartitionsCallback;
  /**
   * Called after partitions were lost, for example by a session timeout. Commits would fail, because the partitions
   * may have other owners.
   */
  readonly onLost?: PartitionsCallback;
}

export interface BatchesOptions {
  /** Ends the loop and closes the consumer, like `close()`. */
  readonly signal?: AbortSignal;
  /** Returns the maximum number of records for the next poll, which is kept between 1 and `maxPollRecords`. */
  readonly maxRecords?: () => number;
  /**
   * Commits within a second what the loop has processed, also during a batch (see `markProcessed`), and the targets of
   * `seek()`. A loop with transactions must not mark records or poll before their transaction is committed. Requires a
   * `groupId`. Default false.
   */
  readonly commitProgress?: boolean;
}

export interface PartitionLag extends TopicPartition {
  /** Offset of the next record for the loop; null until it is known. */
  readonly position: number | null;
  /** High watermark of the last fetch response; null before the first. */
  readonly highWatermark: number | null;
  /** `highWatermark` - `position`; null until both are known. */
  readonly lag: number | null;
}

export type ConsumerState = 'idle' | 'joining' | 'stable' | 'assigned' | 'failed' | 'closing' | 'closed';

export interface ConsumerHealth {
  readonly state: ConsumerState;
  /**
   * True if the consumer is joining, stable or assigned, and not stalled. A group member must also have had a heartbeat
   * response within `sessionTimeoutMs`.
   */
  readonly healthy: boolean;
  /**
   * True if the consumer has made no progress for `stallTimeoutMs` although it has work: a handler or callback does not
   * return, or the same records are repeated. Also true if it has lost its partitions three times within that time,
   * without progress in between. An idle or paused consumer is not stalled.
   */
  readonly stalled: boolean;
  readonly groupId: string | null;
  readonly memberId: string | null;
  /** The member epoch with `groupProtocol: 'consumer'`. */
  readonly generation: number | null;
  readonly assignment: readonly TopicPartition[];
  /** Milliseconds since the last heartbeat response; null before the first. */
  readonly sinceHeartbeatMs: number | null;
  /** Last error, also if it did not end the consumer, such as a failed automatic commit; null if there was none. */
  readonly lastError: KafkaClientError | null;
}

export interface RunOptions<T extends string | AnyTopic = string> {
  /** Processes one record. Its `signal` aborts when the consumer loses the partition. */
  readonly handler: (record: ConsumedRecord<T>, context: { readonly signal: AbortSignal }) => void | Promise<void>;
  /**
   * Maximum number of records of a batch that are processed concurrently. Records with the same key are processed in
   * order. Default 1.
   */
  readonly concurrency?: number;
  /** Finishes the running calls of the handler, commits, and closes the consumer. */
  readonly signal?: AbortSignal;
}

export interface Consumer<T extends string | AnyTopic = string> extends AsyncDisposable {
  /**
   * Returns an iterator over batches. Each batch has records of one partition, in order. Requesting the next batch
   * marks the previous one as processed.
   *
   * The call joins the group. When the loop ends (`signal`, `close()`, `break` or an error), the consumer commits the
   * processed offsets if `autoCommitIntervalMs` is set, leaves the group and closes. Only one loop can run at a time.
   */
  batches(options?: BatchesOptions): AsyncIterableIterator<ConsumedBatch<T>>;

  /**
   * Like `batches()`, but returns a batch from every partition that has records. Use it when each iteration has a
   * fixed cost, such as a database transaction. If the partitions have more than `maxPollRecords` records, they take
   * turns.
   */
  polls(options?: BatchesOptions): AsyncIterableIterator<PolledBatches<T>>;

  /**
   * Calls the handler for each record. After each batch, and every second during a batch, it commits the lowest offset
   * below which all records are processed, so it requires a `groupId`. A rebalance, `close()`, `pause()` and `seek()`
   * end the batch after the running calls. Rejects if the handler throws or rejects. It continues after a commit that
   * fails for a transient reason, such as a rebalance; `health()` has the error.
   */
  run(options: RunOptions<T>): Promise<void>;

  /** Commits offsets for the group. Each offset is that of the NEXT record to read. Requires a `groupId`. */
  commit(offsets: readonly TopicPartitionOffset[]): Promise<void>;

  /**
   * Consumes these partitions without group management, and replaces the previous assignment. Partitions without an
   * `offset` start at the committed offset if there is a `groupId`, otherwise according to `autoOffsetReset`. Throws
   * `INVALID_ARGUMENT` if the consumer subscribes to topics of a group.
   */
  assign(partitions: readonly (TopicPartition & { readonly offset?: number | 'earliest' | 'latest' })[]): void;

  /** Partitions that are assigned now. */
  readonly assignment: readonly TopicPartition[];
  /**
   * Stops fetching and returning records of these partitions until `resume()`. Heartbeats continue. Throws
   * `NOT_ASSIGNED` if a partition is not assigned.
   */
  pause(partitions: readonly TopicPartition[]): void;
  /** Continues paused partitions at their position. Throws `NOT_ASSIGNED` if a partition is not assigned. */
  resume(partitions: readonly TopicPartition[]): void;
  /**
   * Continues the partition at this offset and discards its buffered records. Its batch in progress is interrupted,
   * and commits nothing past this offset. Throws `NOT_ASSIGNED` if the partition is not assigned.
   */
  seek(partition: TopicPartitionOffset): void;

  /** Returns the lag per partition as of the last fetch, without a request. */
  lag(): readonly PartitionLag[];
  /** Returns the state of the consumer without a request. */
  health(): ConsumerHealth;

  /**
   * Ends the loop, waits for the batches in progress, commits the processed offsets if `autoCommitIntervalMs` is set,
   * and leaves the group. `timeoutMs` limits the wait in milliseconds. Default 30000.
   *
   * In a handler, in the body of a `for await` loop and in a rebalance callback it resolves at once, because the
   * consumer waits for that code. The consumer closes afterwards, before `run()` or the loop ends.
   */
  close(options?: { readonly timeoutMs?: number }): Promise<void>;
}
