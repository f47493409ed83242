import { invalidArgument } from '../consumer/consumer-errors.ts';
import type { OffsetToCommit } from '../consumer/group/group-offsets.ts';
import { asKafkaConsumer, type KafkaConsumer } from '../consumer/kafka-consumer.ts';
import type { TopicPartitionOffset } from '../consumer/types.ts';
import { asClientError, BatchSendError, KafkaClientError } from '../errors.ts';
import type { TransactionManager } from './transaction-manager.ts';
import type { AnyConsumer, Transaction, TransactionOptions } from './types.ts';

/**
 * Errors that end one transaction, but not the producer: the transaction timed out, the group has rebalanced, or a broker
 * has asked an outdated coordinator. If the producer is fenced or expired, its own coordinator rejects the abort.
 */
const ABORTABLE_ERRORS: ReadonlySet<string> = new Set([
  'ILLEGAL_GENERATION',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'NOT_ASSIGNED',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'REBALANCE_IN_PROGRESS',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_MEMBER_ID',
  'UNKNOWN_PRODUCER_ID',
]);

export interface RecordSink extends Pick<Transaction, 'send' | 'sendAll'> {
  /** Sends the open batches without waiting for `lingerMs`. */
  flush(): void;
  /** Fails all records that are not acknowledged yet. */
  discard(error: KafkaClientError): void;
}

/** One call of `Producer.transaction`. It commits only if every operation has succeeded, awaited or not. */
export class ProducerTransaction implements Transaction {
  readonly #manager: TransactionManager;
  readonly #sink: RecordSink;
  readonly #consumers = new Map<KafkaConsumer, OffsetToCommit[]>();
  /** Offset commits run in the order of the calls. */
  #lastCommit: Promise<void> = Promise.resolve();
  #pendingCount = 0;
  #idle: PromiseWithResolvers<void> | null = null;
  #failure: KafkaClientError | null = null;
  #hasEnded = false;

  constructor(manager: TransactionManager, sink: RecordSink) {
    this.#manager = manager;
    this.#sink = sink;
  }

  readonly send: Transaction['send'] = (record) => this.#track(() => this.#sink.send(record));

  readonly sendAll: Transaction['sendAll'] = (topic, records) => this.#track(() => this.#sink.sendAll(topic, records));

  commitOffsets(consumer: AnyConsumer, offsets?: readonly TopicPartitionOffset[]): Promise<void> {
    const source = asKafkaConsumer(consumer);
    const selected = source.offsetsForTransaction(offsets);
    this.#consumers.set(source, [...(this.#consumers.get(source) ?? []), ...selected]);
    return this.#track(() => {
      const commit = () => source.commitInTransaction(selected, (groupId) => this.#manager.addGroup(groupId));
      this.#lastCommit = this.#lastCommit.then(commit);
      return this.#lastCommit;
    });
  }

  async flush(): Promise<void> {
    while (this.#pendingCount > 0 && this.#failure === null) {
      this.#idle ??= Promise.withResolvers();
      this.#sink.flush();
      await this.#idle.promise;
    }
    if (this.#failure !== null) throw this.#failure;
  }

  async run<Result>(
    body: (transaction: Transaction) => Result | Promise<Result>,
    options: TransactionOptions,
  ): Promise<Result> {
    const consumer = options.consumer === undefined ? null : asKafkaConsumer(options.consumer);
    try {
      await this.#manager.prepare().catch((error: unknown) => Promise.reject(asClientError(error, 'not-written')));
      const result = await this.#commitOrAbort(body, consumer);
      for (const [source, offsets] of this.#consumers) source.onTransactionCommitted(offsets);
      return result;
    } catch (error) {
      // Otherwise the next commit would skip the records of this transaction (KAFKA-17582).
      for (const source of new Set([consumer, ...this.#consumers.keys()])) source?.rewindToCommitted();
      throw error;
    }
  }

  async #commitOrAbort<Result>(
    body: (transaction: Transaction) => Result | Promise<Result>,
    consumer: KafkaConsumer | null,
  ): Promise<Result> {
    let isCommitting = false;
    try {
      const result = await body(this);
      if (consumer !== null && !this.#consumers.has(consumer)) void this.commitOffsets(consumer);
      this.#hasEnded = true;
      await this.flush();
      isCommitting = true;
      await this.#manager.commit();
      return result;
    } catch (error) {
      if (isCommitting && asClientError(error).outcome === 'unknown') throw error;
      await this.#abort();
      throw error instanceof KafkaClientError ? (this.#manager.fatalError ?? afterAbort(error)) : error;
    }
  }

  async #abort(): Promise<void> {
    this.#hasEnded = true;
    this.#failure ??= transactionAborted('the transaction was aborted');
    this.#sink.discard(this.#failure);
    await this.#lastCommit.catch(() => undefined);
    await this.#manager.abort();
  }

  #track<Result>(start: () => Promise<Result>): Promise<Result> {
    if (this.#hasEnded && this.#failure === null) {
      return Promise.reject(invalidArgument('the transaction has ended', 'use it only until its function returns'));
    }
    const operation = this.#failure === null ? start() : Promise.reject(this.#failure);
    this.#pendingCount += 1;
    operation.then(this.#onSettled, (error: unknown) => {
      this.#failure ??= asClientError(error);
      this.#onSettled();
    });
    return operation;
  }

  readonly #onSettled = (): void => {
    this.#pendingCount -= 1;
    if (this.#pendingCount > 0 && this.#failure === null) return;
    this.#idle?.resolve();
    this.#idle = null;
  };
}

function afterAbort(error: KafkaClientError): KafkaClientError {
  const cause = error instanceof BatchSendError ? (error.failures[0]?.error ?? error) : error;
  if (!cause.retriable && !ABORTABLE_ERRORS.has(cause.code)) return asClientError(error, 'not-written');
  return transactionAborted(`the transaction was aborted: ${error.message}`, error);
}

function transactionAborted(message: string, cause?: unknown): KafkaClientError {
  return new KafkaClientError('TRANSACTION_ABORTED', message, {
    retriable: true,
    hint: 'run the transaction again; if it has a consumer, continue the loop, which receives the records again',
    outcome: 'not-written',
    cause,
  });
}
