import type { Consumer, TopicPartitionOffset } from '../consumer/types.ts';
import type { KafkaClientError } from '../errors.ts';
import type { AnyTopic, KeyInput, RawInput, ValueInput } from '../topics/topic.ts';

export type HeaderInput =
  | Readonly<Record<string, RawInput>>
  /** The array form keeps the order and can repeat a name. */
  | readonly (readonly [name: string, value: RawInput])[];

/**
 * A record whose topic is specified separately. A null `value` is a tombstone, which deletes the key from a compacted
 * topic. An undefined one is an error.
 */
export type OutgoingRecord<T extends string | AnyTopic = string> = {
  readonly headers?: HeaderInput;
  /**
   * Partition to write to. If it does not exist yet, the record waits for it for up to `maxBlockMs`. Default: chosen by
   * the partitioner.
   */
  readonly partition?: number;
  /** Timestamp in milliseconds since the epoch. Default: now. */
  readonly timestamp?: number;
} & (T extends AnyTopic
  ? (null extends KeyInput<T> ? { readonly key?: KeyInput<T> } : { readonly key: KeyInput<T> }) & {
      readonly value: ValueInput<T>;
    }
  : { readonly key?: RawInput; readonly value: RawInput });

export type ProducerRecord<T extends string | AnyTopic = string> = OutgoingRecord<T> & { readonly topic: T };

export interface RecordMetadata {
  readonly topic: string;
  readonly partition: number;
  /** Offset of the record; -1 if the broker did not return it, as with `acks: 0`. */
  readonly offset: number;
  /**
   * Timestamp of the record in milliseconds since the epoch; the broker's append time if the topic uses LogAppendTime.
   */
  readonly timestamp: number;
}

/** Consecutive records of a `sendAll` call that have consecutive offsets in one partition. */
export interface WrittenRange {
  /** Index of the first record in the array passed to `sendAll`. */
  readonly firstIndex: number;
  readonly count: number;
  readonly partition: number;
  /** Offset of the first record; -1 if the broker did not return it. */
  readonly firstOffset: number;
}

export interface BatchMetadata {
  readonly topic: string;
  readonly count: number;
  /** In the order of the records passed to `sendAll`. */
  readonly ranges: readonly WrittenRange[];
}

export interface PartitionerInput {
  readonly topic: string;
  readonly key: Uint8Array | null;
  readonly partitionCount: number;
  /** Partitions that have a leader, in ascending order. Empty if none has. */
  readonly available: readonly number[];
}

/** Returns the partition, or null to use the default sticky partitioner. */
export type Partitioner = (input: PartitionerInput) => number | null;

export type CompressionName = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
export type Acks = 'all' | -1 | 0 | 1;

export interface ProducerOptions {
  /**
   * Acknowledgements to wait for: `all` in-sync replicas (the same as -1), `1` for the leader only, or `0` for none.
   * Default `all`.
   */
  readonly acks?: Acks;
  /**
   * Whether to prevent duplicates and reordering by retries. Requires `acks: 'all'`, `retries` above 0 and at most 5
   * requests in flight per connection. Without it a retry can duplicate records, and reorder them if more than one
   * request is in flight. Default: true with `acks: 'all'`, otherwise false.
   */
  readonly enableIdempotence?: boolean;
  /**
   * Time that an open batch waits for more records, in milliseconds. With 0 it is closed at the end of the event loop
   * turn, unless earlier batches of its partition still wait. Default 0.
   */
  readonly lingerMs?: number;
  /** Size in bytes at which a batch of single records is closed. Does not apply to `sendAll`. Default 16384. */
  readonly batchSize?: number;
  /**
   * Maximum size of all batches that are not acknowledged yet, in bytes. At this limit new records wait for up to
   * `maxBlockMs`. Default 33554432 (32 MiB).
   */
  readonly bufferMemory?: number;
  /**
   * Maximum size of a request in bytes, and of a batch of `sendAll`. A larger record fails with `RECORD_TOO_LARGE`.
   * Default 1048576 (1 MiB).
   */
  readonly maxRequestSize?: number;
  /** Maximum number of requests without a response per broker. At most 5 with `enableIdempotence`. Default 5. */
  readonly maxInFlightRequestsPerConnection?: number;
  /** Maximum number of retries per batch. Default: limited only by `deliveryTimeoutMs`. */
  readonly retries?: number;
  /**
   * Time limit for the delivery of a buffered batch in milliseconds, including retries. At least `lingerMs` +
   * `requestTimeoutMs`. Default 120000 (2 minutes).
   */
  readonly deliveryTimeoutMs?: number;
  /**
   * Time limit for the broker to complete a produce request, in milliseconds. Default: the client's `requestTimeoutMs`.
   */
  readonly requestTimeoutMs?: number;
  /**
   * Maximum time that a record waits for buffer memory and for the metadata of its topic and partition, in
   * milliseconds. Default 60000.
   */
  readonly maxBlockMs?: number;
  /** Compression of batches: `none`, `gzip`, `snappy`, `lz4` or `zstd`. Default `none`. */
  readonly compression?: CompressionName;
  /**
   * Chooses the partition of records without a `partition`. Default: the key's murmur2 hash, as in Kafka's Java client;
   * records without a key use the sticky partitioner.
   */
  readonly partitioner?: Partitioner;
  /**
   * Makes the producer transactional: it then sends records only inside `transaction()`. Its first transaction fences
   * all earlier producers with this id and aborts what they left open. Default: none.
   */
  readonly transactionalId?: string;
  /**
   * Time from the first write of a transaction until the broker aborts it, in milliseconds. If the producer dies,
   * `read_committed` consumers wait for up to this long. Default 60000.
   */
  readonly transactionTimeoutMs?: number;
}

/** A consumer of any topics. */
export type AnyConsumer = Pick<Consumer, 'commit' | 'assignment'>;

export interface TransactionOptions {
  /**
   * The consumer whose records the transaction processes. Its offsets are committed with the transaction, unless the
   * function calls `commitOffsets` itself. After any failure it returns to its committed offsets.
   */
  readonly consumer?: AnyConsumer;
}

/** The operations need not be awaited: the commit waits for all of them, and any failure aborts the transaction. */
export interface Transaction {
  /** Like `Producer.send`. `read_committed` consumers see the record only after the commit. */
  send<const T extends string | AnyTopic>(record: ProducerRecord<T>): Promise<RecordMetadata>;
  sendAll<const T extends string | AnyTopic>(topic: T, records: readonly OutgoingRecord<T>[]): Promise<BatchMetadata>;
  /**
   * Commits offsets of the consumer's group with the transaction; by default, those after all polled records. Fails if
   * the consumer has lost one of the partitions (KIP-447). If the transaction fails after this call, the consumer
   * returns to its committed offsets; `TransactionOptions.consumer` covers earlier failures too.
   */
  commitOffsets(consumer: AnyConsumer, offsets?: readonly TopicPartitionOffset[]): Promise<void>;
  /** Waits for all operations so far. Rejects with the first failure. */
  flush(): Promise<void>;
}

export interface SendOptions {
  /** Rejects the call with `ABORTED`. Records that are already buffered may still be written. */
  readonly signal?: AbortSignal;
}

/**
 * Called once per record of `trySend`. `error` is null if the record was written; otherwise `offset` is -1. An error
 * that the callback throws becomes an unhandled rejection.
 */
export type DeliveryCallback = (error: KafkaClientError | null, partition: number, offset: number) => void;

export interface Producer extends AsyncDisposable {
  /**
   * Sends a record. Resolves when it is acknowledged according to `acks`. Rejects with a `KafkaClientError` whose
   * `outcome` says whether the record may have been written.
   */
  send<const T extends string | AnyTopic>(record: ProducerRecord<T>, options?: SendOptions): Promise<RecordMetadata>;

  /**
   * Sends many records to one topic. Resolves when all are written. If any of them fails, rejects with a
   * `BatchSendError` that lists the failed ranges.
   */
  sendAll<const T extends string | AnyTopic>(
    topic: T,
    records: readonly OutgoingRecord<T>[],
    options?: SendOptions,
  ): Promise<BatchMetadata>;

  /**
   * Buffers a record without creating a promise. Returns false if the buffer is full or the metadata of the topic is
   * missing: wait for `whenReady(topic)` and try again. A failed delivery is reported to the callback, or by `flush()` if
   * there is none.
   */
  trySend<const T extends string | AnyTopic>(record: ProducerRecord<T>, callback?: DeliveryCallback): boolean;

  /**
   * Resolves when `trySend` can buffer a record for this topic. Rejects after `maxBlockMs` with `BUFFER_EXHAUSTED` or
   * `METADATA_TIMEOUT`.
   *
   * With `connect`, it also starts to obtain the producer id and to connect to the leaders of the topic, so that the
   * first records need not wait for that. It does not wait for either.
   */
  whenReady(topic: string | AnyTopic, options?: SendOptions & { readonly connect?: boolean }): Promise<void>;

  /**
   * Sends all open batches and waits until every record so far has been written or has failed. Rejects with the first
   * failure of a `trySend` without a callback.
   */
  flush(options?: SendOptions): Promise<void>;

  /**
   * Runs `body` in a transaction. Commits when it returns, and aborts when it throws. Requires `transactionalId`.
   * Concurrent calls run one after another, so `body` must not wait for another transaction of the same producer.
   *
   * Rejects with the error of `body` or of an operation, or with one of these:
   * - `TRANSACTION_ABORTED`: a timeout, a rebalance or an outage ended the transaction. It can be repeated.
   * - `TRANSACTION_OUTCOME_UNKNOWN`: the coordinator did not confirm the commit within `maxBlockMs`.
   * - `PRODUCER_FENCED`, `INVALID_PRODUCER_ID_MAPPING`: this producer cannot be used any longer.
   */
  transaction<Result>(
    body: (transaction: Transaction) => Result | Promise<Result>,
    options?: TransactionOptions,
  ): Promise<Result>;

  /**
   * Rejects new records, waits for the delivery of the others, and fails those that remain after `timeoutMs`. Default
   * 30000 milliseconds.
   */
  close(options?: { readonly timeoutMs?: number }): Promise<void>;

  /** Size of all batches that are not acknowledged yet, in bytes. */
  readonly bufferedBytes: number;
}
