/** Buffers records in batches and settles their promises. `Sender` sends the batches. */
import { aborted, within } from '../time-limit.ts';
import { brokerError } from '../broker-error.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { isCalledBy, runAsCallback } from '../consumer/caller-context.ts';
import { invalidArgument } from '../consumer/consumer-errors.ts';
import { ErrorCode, errorByCode } from '@seatlog/kafka-protocol';
import type { TopicMetadata } from '../cluster/metadata-cache.ts';
import { asClientError, KafkaClientError } from '../errors.ts';
import { rejectUnknownOptions } from '../options.ts';
import type { AnyTopic } from '../topics/topic.ts';
import { RecordAccumulator, type TopicRoute } from './record-accumulator.ts';
import { BlockedSends } from './blocked-sends.ts';
import { retryPauseMs } from '../backoff.ts';
import { BatchSend, type RecordAppender } from './batch-send.ts';
import { BatchPromise, CallbackDelivery, SingleDelivery, type Delivery } from './deliveries.ts';
import { producerClosed } from './delivery-errors.ts';
import { FlushLatch } from './flush-latch.ts';
import { choosePartition } from './partition-choice.ts';
import type { ProducerBatch } from './producer-batch.ts';
import type { ProducerSettings } from './producer-options.ts';
import { ProducerTransaction } from './producer-transaction.ts';
import { encodeRecord, nameOfTopic, type EncodedRecord, type UntypedRecord } from './record-input.ts';
import { Sender } from './sender.ts';
import type {
  BatchMetadata,
  DeliveryCallback,
  OutgoingRecord,
  Producer,
  ProducerRecord,
  RecordMetadata,
  SendOptions,
  Transaction,
  TransactionOptions,
} from './types.ts';

const DEFAULT_CLOSE_TIMEOUT_MS = 30_000;
const NO_OPTIONS: SendOptions = {};
/** Marks the calls that a transaction makes. */
const IN_TRANSACTION: SendOptions = {};

export class KafkaProducer implements Producer {
  readonly #cluster: Cluster;
  readonly #settings: ProducerSettings;
  readonly #purpose: string;
  readonly #accumulator: RecordAccumulator;
  readonly #sender: Sender;
  readonly #blockedSends: BlockedSends;
  readonly #stopListening: () => void;
  #lastMetadataFailure: KafkaClientError | null = null;
  #unobservedFailure: KafkaClientError | null = null;
  /** Delivery of all records of `trySend` without a callback. */
  readonly #unobserved: Delivery = {
    batchIndex: 0,
    count: Infinity,
    complete: () => undefined,
    fail: (error) => {
      this.#unobservedFailure ??= error;
    },
    slice: () => this.#unobserved,
  };
  /** Resolves when all transactions so far have ended. */
  #transactionsEnded: Promise<unknown> = Promise.resolve();
  readonly #releaseTopics: () => void;
  #closing: Promise<void> | null = null;
  readonly #onClosed: (producer: KafkaProducer) => void;

  constructor(
    cluster: Cluster,
    settings: ProducerSettings,
    purpose: string,
    onClosed: (producer: KafkaProducer) => void,
  ) {
    this.#onClosed = onClosed;
    this.#cluster = cluster;
    this.#settings = settings;
    this.#purpose = purpose;
    const { ports, retryBackoff } = cluster.settings;
    this.#accumulator = new RecordAccumulator(
      settings,
      {
        acks: settings.acks,
        idempotent: settings.enableIdempotence,
        transactional: settings.transactionalId !== null,
        retries: settings.retries,
        retryBackoffMs: (attempts) => retryPauseMs(retryBackoff, attempts, ports.random.fraction()),
      },
      () => ports.random.fraction(),
    );
    this.#sender = new Sender(cluster, this.#accumulator, settings, purpose, () => this.#resumeBlocked());
    this.#blockedSends = new BlockedSends(ports.timers, settings.maxBlockMs, (topic) => this.#blockTimeoutError(topic));
    this.#stopListening = cluster.onMetadata((failure) => this.#metadataChanged(failure));
    this.#releaseTopics = cluster.topics.hold({
      topics: () => [...this.#blockedSends.topics, ...Array.from(this.#accumulator.activeQueues, ({ topic }) => topic)],
      createsTopics: true,
    });
  }

  get bufferedBytes(): number {
    return this.#accumulator.bufferedBytes;
  }

  send<const T extends string | AnyTopic>(
    record: ProducerRecord<T>,
    options: SendOptions = NO_OPTIONS,
  ): Promise<RecordMetadata> {
    return new Promise((resolve, reject) => {
      const signal = this.#validSignal(options);
      const topic = nameOfTopic(record.topic);
      const encoded = encodeRecord(record.topic, record);
      const callbacks = signal === undefined ? { resolve, reject } : this.#abortable(signal, resolve, reject);
      const put = (state: TopicMetadata): void => {
        const timestamp = encoded.timestamp ?? this.#cluster.settings.ports.clock.now();
        const batch = this.#append(state, encoded, timestamp, this.#settings.batchSize);
        batch.addDelivery(new SingleDelivery(batch.recordCount - 1, timestamp, callbacks.resolve, callbacks.reject));
      };
      const state = this.#topicIfReady(topic);
      if (state !== null) put(state);
      else this.#enqueue(topic, put, callbacks.reject, signal);
    });
  }

  sendAll<const T extends string | AnyTopic>(
    topic: T,
    records: readonly OutgoingRecord<T>[],
    options: SendOptions = NO_OPTIONS,
  ): Promise<BatchMetadata> {
    return new Promise((resolve, reject) => {
      const signal = this.#validSignal(options);
      const name = nameOfTopic(topic);
      if (records.length === 0) {
        resolve({ topic: name, count: 0, ranges: [] });
        return;
      }
      const callbacks = signal === undefined ? { resolve, reject } : this.#abortable(signal, resolve, reject);
      const promise = new BatchPromise(name, records.length, callbacks.resolve, callbacks.reject);
      // Safe, because the signature determines the element type and the codecs check it.
      const untypedRecords = records as readonly UntypedRecord[];
      const batchSend = new BatchSend(records.length, promise, () => this.#appender(topic, untypedRecords));
      if (!this.#blockedSends.hasQueue(name) && batchSend.proceed()) return;
      this.#blockedSends.enqueue(name, batchSend, signal);
      this.#resumeBlocked();
    });
  }

  trySend<const T extends string | AnyTopic>(record: ProducerRecord<T>, callback?: DeliveryCallback): boolean {
    this.#assertAcceptsRecords();
    const state = this.#topicIfReady(nameOfTopic(record.topic));
    if (state === null) return false;
    const encoded = encodeRecord(record.topic, record);
    const timestamp = encoded.timestamp ?? this.#cluster.settings.ports.clock.now();
    const batch = this.#append(state, encoded, timestamp, this.#settings.batchSize);
    batch.addDelivery(
      callback === undefined ? this.#unobserved : new CallbackDelivery(batch.recordCount - 1, callback),
    );
    return true;
  }

  whenReady(
    topic: string | AnyTopic,
    options: SendOptions & { readonly connect?: boolean } = NO_OPTIONS,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      rejectUnknownOptions('whenReady', options, ['signal', 'connect']);
      const signal = this.#validSignal(options.signal === undefined ? NO_OPTIONS : { signal: options.signal });
      const name = nameOfTopic(topic);
      const onReady = (state: TopicMetadata): void => {
        if (options.connect === true) this.#sender.connect(state);
        resolve();
      };
      const state = this.#topicIfReady(name);
      if (state !== null) onReady(state);
      else this.#enqueue(name, onReady, reject, signal);
    });
  }

  async flush(options: SendOptions = NO_OPTIONS): Promise<void> {
    rejectUnknownOptions('flush', options, ['signal']);
    await this.#drain(Infinity, options.signal);
    const failure = this.#unobservedFailure;
    this.#unobservedFailure = null;
    if (failure !== null) throw failure;
  }

  async transaction<Result>(
    body: (transaction: Transaction) => Result | Promise<Result>,
    options: TransactionOptions = {},
  ): Promise<Result> {
    rejectUnknownOptions('transaction', options, ['consumer']);
    const manager = this.#sender.transactions;
    if (manager === null)
      throw invalidArgument('this producer is not transactional', 'create it with a transactionalId');
    if (this.#closing !== null) throw producerClosed();
    const transaction = new ProducerTransaction(manager, {
      send: (record) => this.send(record, IN_TRANSACTION),
      sendAll: (topic, records) => this.sendAll(topic, records, IN_TRANSACTION),
      flush: () => void this.#drain(Infinity, undefined),
      discard: (error) => {
        for (const topic of this.#blockedSends.topics) this.#blockedSends.failTopic(topic, error);
        this.#sender.discard(error);
      },
    });
    const result = this.#transactionsEnded.then(() =>
      transaction.run((open) => runAsCallback(this, () => body(open)), options),
    );
    this.#transactionsEnded = result.catch(() => undefined);
    return result;
  }

  async close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    rejectUnknownOptions('close', options, ['timeoutMs']);
    const closed = this.closeAfterTransactions(options.timeoutMs);
    if (!isCalledBy(this)) await closed;
  }

  /** Like `close()`, but also waits in the function of a transaction. */
  closeAfterTransactions(timeoutMs: number = DEFAULT_CLOSE_TIMEOUT_MS): Promise<void> {
    this.#closing ??= this.#close(timeoutMs);
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(timeoutMs: number): Promise<void> {
    const { ports } = this.#cluster.settings;
    try {
      if (this.#sender.transactions === null) await this.#drain(timeoutMs, undefined);
      else
        await within(this.#transactionsEnded, { deadline: ports.clock.monotonic() + timeoutMs }, ports, producerClosed);
    } catch {
      // The remaining records fail below, each with its own error.
    }
    this.#stopListening();
    this.#releaseTopics();
    const reason = producerClosed();
    for (const topic of this.#blockedSends.topics) this.#blockedSends.failTopic(topic, reason);
    this.#sender.close();
    this.#cluster.closeConnections(this.#purpose, reason);
    this.#onClosed(this);
  }

  async #drain(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const { ports } = this.#cluster.settings;
    const drained = this.#blockedSends.whenUnblocked().then(() => {
      const latch = new FlushLatch();
      this.#accumulator.addDeliveries((recordCount) => latch.watch(recordCount));
      latch.arm();
      this.#sender.flush();
      return latch.resolved;
    });
    if (timeoutMs === Infinity && signal === undefined) return drained;
    const deadline = ports.clock.monotonic() + timeoutMs;
    return within(drained, { deadline, signal }, ports, producerClosed);
  }

  /** Throws if the call must be rejected immediately. */
  #validSignal(options: SendOptions): AbortSignal | undefined {
    // A running transaction may finish while the producer is closing.
    if (options === IN_TRANSACTION && this.#sender.transactions?.fatalError === null) return undefined;
    if (options !== NO_OPTIONS) rejectUnknownOptions('send', options, ['signal']);
    if (options.signal?.aborted === true) throw aborted(options.signal, 'not-written');
    this.#assertAcceptsRecords();
    return options.signal;
  }

  #assertAcceptsRecords(): void {
    if (this.#closing !== null) throw producerClosed();
    if (this.#sender.transactions === null) return;
    const hint = 'use producer.transaction((transaction) => transaction.send(record))';
    throw asClientError(invalidArgument('a transactional producer sends only in transactions', hint), 'not-written');
  }

  /** Returns the topic if a record for it can be buffered now, otherwise null. */
  #topicIfReady(topic: string, isHead = false): TopicMetadata | null {
    if (this.#accumulator.isFull || (!isHead && this.#blockedSends.hasQueue(topic))) return null;
    return this.#cluster.usableTopic(topic);
  }

  #enqueue(
    topic: string,
    put: (state: TopicMetadata) => void,
    reject: (error: KafkaClientError) => void,
    signal: AbortSignal | undefined,
  ): void {
    const proceed = (): boolean => {
      const state = this.#topicIfReady(topic, true);
      if (state === null) return false;
      try {
        put(state);
      } catch (cause) {
        reject(asClientError(cause, 'not-written'));
      }
      return true;
    };
    this.#blockedSends.enqueue(topic, { proceed, fail: reject }, signal);
  }

  /** Looks up the topic and the time once for a series of records. */
  #appender(topic: string | AnyTopic, records: readonly UntypedRecord[]): RecordAppender | null {
    const state = this.#topicIfReady(nameOfTopic(topic), true);
    if (state === null) return null;
    const { clock } = this.#cluster.settings.ports;
    const route = this.#accumulator.route(state);
    const timestamp = clock.now();
    const now = clock.monotonic();
    const { maxRequestSize } = this.#settings;
    return (index) => {
      if (this.#accumulator.isFull) return null;
      const record = encodeRecord(topic, records[index] as UntypedRecord);
      return this.#put(route, record, now, record.timestamp ?? timestamp, maxRequestSize);
    };
  }

  #append(state: TopicMetadata, record: EncodedRecord, timestamp: number, sizeLimit: number): ProducerBatch {
    const now = this.#cluster.settings.ports.clock.monotonic();
    return this.#put(this.#accumulator.route(state), record, now, timestamp, sizeLimit);
  }

  #put(route: TopicRoute, record: EncodedRecord, now: number, timestamp: number, sizeLimit: number): ProducerBatch {
    const { key, value, headers } = record;
    try {
      const partition = choosePartition(route, record.partition, key, this.#settings.partitioner);
      const batch = this.#accumulator.append(route, partition, now, timestamp, key, value, headers, sizeLimit);
      route.sticky.onAppend(partition, batch);
      this.#sender.wake();
      return batch;
    } catch (cause) {
      throw asClientError(cause, 'not-written');
    }
  }

  #metadataChanged(failure: KafkaClientError | null): void {
    this.#lastMetadataFailure = failure;
    for (const topic of this.#blockedSends.topics) {
      const state = this.#cluster.metadata.topic(topic);
      if (state !== undefined && state.partitions.length > 0) continue;
      const code = state?.errorCode ?? ErrorCode.NONE;
      if (failure?.retriable === false) {
        this.#blockedSends.failTopic(topic, asClientError(failure, 'not-written'));
      } else if (code !== ErrorCode.NONE && !errorByCode(code).retriable) {
        this.#blockedSends.failTopic(topic, brokerError(code, { summary: `topic ${topic}`, outcome: 'not-written' }));
      } else {
        this.#cluster.requestRefresh();
      }
    }
    this.#resumeBlocked();
    this.#sender.metadataChanged();
  }

  #resumeBlocked(): void {
    if (this.#blockedSends.isEmpty) return;
    this.#blockedSends.resume((topic) => this.#topicIfReady(topic, true) !== null);
  }

  #abortable<T>(
    signal: AbortSignal,
    resolve: (value: T) => void,
    reject: (error: KafkaClientError) => void,
  ): { resolve: (value: T) => void; reject: (error: KafkaClientError) => void } {
    // A buffered record cannot be removed, so its outcome is unknown. If the record is still blocked, the abort
    // handler of the queue rejects first.
    const onAbort = (): void => void Promise.resolve().then(() => reject(aborted(signal, 'unknown')));
    signal.addEventListener('abort', onAbort, { once: true });
    const stop = (): void => signal.removeEventListener('abort', onAbort);
    return {
      resolve: (value) => {
        stop();
        resolve(value);
      },
      reject: (error) => {
        stop();
        reject(error);
      },
    };
  }

  #blockTimeoutError(topic: string): KafkaClientError {
    const { maxBlockMs, bufferMemory } = this.#settings;
    const state = this.#cluster.metadata.topic(topic);
    if (state !== undefined && state.partitions.length > 0) {
      return new KafkaClientError(
        'BUFFER_EXHAUSTED',
        `the buffer of ${bufferMemory} bytes was full for ${maxBlockMs} ms`,
        {
          retriable: true,
          hint: 'send more slowly, or raise bufferMemory; if no records are delivered at all, check the brokers',
          outcome: 'not-written',
        },
      );
    }
    const code = state?.errorCode ?? ErrorCode.NONE;
    const cause =
      code === ErrorCode.NONE ? this.#lastMetadataFailure : brokerError(code, { summary: `topic ${topic}` });
    return new KafkaClientError(
      'METADATA_TIMEOUT',
      `no metadata of ${topic} within ${maxBlockMs} ms: ${cause?.message ?? 'no broker responded'}`,
      {
        retriable: true,
        hint: cause?.hint ?? 'check that a broker can be reached',
        outcome: 'not-written',
        cause: cause ?? undefined,
      },
    );
  }
}
