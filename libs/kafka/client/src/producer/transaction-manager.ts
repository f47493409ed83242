/**
 * A transactional producer's side of the protocol: its id and epoch, and the requests to its coordinator.
 *
 * Uses version 2 (KIP-890) if the cluster supports it. In version 1, consecutive transactions share an epoch, so a late
 * request can affect the next one (KAFKA-17754). Therefore the producer gets a new epoch after each abort, and after
 * each request whose response was lost.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { brokerError } from '../broker-error.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Coordinator } from '../consumer/group/coordinator.ts';
import type { OffsetsTransaction } from '../consumer/group/group-offsets.ts';
import { asClientError, KafkaClientError } from '../errors.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import { groupByTopic } from '../topic-lists.ts';
import { producerClosed } from './delivery-errors.ts';
import type { PartitionQueue, ProducerIdAndEpoch } from './partition-queue.ts';
import type { ProducerSettings } from './producer-options.ts';

/** Highest API versions of each protocol version. Brokers derive the protocol from them. */
const VERSION_1 = { produce: 11, endTxn: 4, txnOffsetCommit: 4 };
const VERSION_2 = { produce: 12, endTxn: 5, txnOffsetCommit: 5 };
const NO_PRODUCER: ProducerIdAndEpoch = { producerId: -1, producerEpoch: -1 };
const FATAL_ERRORS: ReadonlySet<string> = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
]);

export interface TransactionManagerListener {
  onPartitionsAdded(): void;
  /** The unsent batches cannot become part of the transaction. */
  onAddFailed(error: KafkaClientError): void;
  /** Sequence numbers must restart at 0. */
  onEpochChanged(): void;
}

export class TransactionManager {
  readonly transactionalId: string;
  readonly #cluster: Cluster;
  readonly #settings: ProducerSettings;
  readonly #purpose: string;
  readonly #listener: TransactionManagerListener;
  readonly #coordinator: Coordinator;
  readonly #closing = new AbortController();
  /** Version 1: the partitions of the transaction. */
  readonly #partitions = new Map<PartitionQueue, 'new' | 'adding' | 'added'>();
  #adding: Promise<void> = Promise.resolve();
  #versions = VERSION_1;
  #identity = NO_PRODUCER;
  #needsEpoch = true;
  /** Whether a broker may know of the current transaction. */
  #hasStarted = false;
  /** Outcome that the coordinator has not confirmed yet. */
  #unconfirmed: 'commit' | 'abort' | null = null;
  #fatalError: KafkaClientError | null = null;

  constructor(
    cluster: Cluster,
    transactionalId: string,
    settings: ProducerSettings,
    purpose: string,
    listener: TransactionManagerListener,
  ) {
    this.transactionalId = transactionalId;
    this.#cluster = cluster;
    this.#settings = settings;
    this.#purpose = `${purpose}-transactions`;
    this.#listener = listener;
    this.#coordinator = new Coordinator(cluster, transactionalId, 'transactional id');
  }

  get identity(): ProducerIdAndEpoch {
    return this.#identity;
  }

  get maxProduceVersion(): number {
    return this.#versions.produce;
  }

  /** Why this producer can never run another transaction; null if it can. */
  get fatalError(): KafkaClientError | null {
    return this.#fatalError;
  }

  /** Makes the producer ready for a transaction: ends the previous one, and gets a new epoch, if necessary. */
  async prepare(): Promise<void> {
    if (this.#fatalError !== null) throw this.#fatalError;
    while (this.#unconfirmed !== null) {
      try {
        await this.#end(this.#unconfirmed);
      } catch (cause) {
        const error = asClientError(cause);
        if (error.retriable) throw error;
        if (error.code === 'INVALID_PRODUCER_ID_MAPPING') throw this.#fail(error);
        // A timeout also changes the epoch. Only InitProducerId shows whether another producer has replaced this one.
        if (this.#unconfirmed === 'abort') this.#needsEpoch = true;
        this.#unconfirmed = this.#unconfirmed === 'commit' ? 'abort' : null;
      }
    }
    if (this.#needsEpoch) await this.#initProducerId();
    this.#partitions.clear();
    this.#hasStarted = false;
  }

  /** Returns whether batches can be sent to the partition. If not, adds it to the transaction in the background. */
  canSendTo(queue: PartitionQueue): boolean {
    this.#hasStarted = true;
    if (this.#versions === VERSION_2) return true;
    if (!this.#partitions.has(queue)) {
      this.#partitions.set(queue, 'new');
      this.#adding = this.#adding.then(() => this.#addNewPartitions());
    }
    return this.#partitions.get(queue) === 'added';
  }

  /** Returns what a consumer needs to commit offsets of this group in the transaction. */
  async addGroup(groupId: string): Promise<OffsetsTransaction> {
    const producer = this.#producer();
    this.#hasStarted = true;
    if (this.#versions === VERSION_1) {
      await this.#call(`cannot add group ${groupId}`, (connection) =>
        connection.request(apis.addOffsetsToTxn, { ...producer, groupId }),
      );
    }
    return { producer, maxVersion: this.#versions.txnOffsetCommit, onResponseLost: () => this.#onResponseLost() };
  }

  /** Rejects with the outcome `unknown` if the transaction may be committed, and otherwise with `not-written`. */
  async commit(): Promise<void> {
    if (!this.#hasStarted) return;
    let attempts = 0;
    try {
      await this.#end('commit', () => (attempts += 1));
    } catch (cause) {
      const error = asClientError(cause);
      const isRejection = error.code === 'INVALID_TXN_STATE' || (attempts === 1 && FATAL_ERRORS.has(error.code));
      throw isRejection ? asClientError(error, 'not-written') : outcomeUnknown(error);
    }
  }

  /** Never rejects. If the coordinator cannot be reached, the next transaction or the timeout completes the abort. */
  async abort(): Promise<void> {
    await this.#adding;
    if (!this.#hasStarted) return;
    this.#unconfirmed = 'abort';
    if (this.#versions === VERSION_1) this.#needsEpoch = true;
    await this.prepare().catch(() => undefined);
  }

  close(): void {
    const reason = producerClosed();
    this.#fatalError ??= reason;
    this.#closing.abort();
    this.#cluster.closeConnections(this.#purpose, reason);
  }

  async #initProducerId(): Promise<void> {
    const { transactionTimeoutMs } = this.#settings;
    try {
      const response = await this.#call('cannot obtain a producer epoch', (connection) => {
        this.#versions = connection.versions.featureLevel('transaction.version') >= 2 ? VERSION_2 : VERSION_1;
        return connection.request(apis.initProducerId, { ...this.#producer(), transactionTimeoutMs });
      });
      this.#needsEpoch = false;
      this.#setIdentity(response);
    } catch (cause) {
      const error = asClientError(cause);
      throw FATAL_ERRORS.has(error.code) ? this.#fail(error) : error;
    }
  }

  async #end(outcome: 'commit' | 'abort', onAttempt?: () => void): Promise<void> {
    this.#unconfirmed = outcome;
    const request = { ...this.#producer(), committed: outcome === 'commit' };
    const response = await this.#call(`cannot ${outcome} the transaction`, (connection) => {
      onAttempt?.();
      return connection.request(apis.endTxn, request, { cap: this.#versions.endTxn });
    });
    this.#unconfirmed = null;
    if (response.producerId >= 0) this.#setIdentity(response);
    else if (outcome === 'abort') this.#needsEpoch = true;
  }

  async #addNewPartitions(): Promise<void> {
    const queues = [...this.#partitions.keys()].filter((queue) => this.#partitions.get(queue) === 'new');
    if (queues.length === 0) return;
    for (const queue of queues) this.#partitions.set(queue, 'adding');
    try {
      await this.#call('cannot add partitions', (connection) => this.#requestPartitions(connection, queues));
    } catch (cause) {
      for (const queue of queues) this.#partitions.delete(queue);
      this.#listener.onAddFailed(asClientError(cause, 'not-written'));
      return;
    }
    for (const queue of queues) this.#partitions.set(queue, 'added');
    this.#listener.onPartitionsAdded();
  }

  async #requestPartitions(
    connection: BrokerConnection,
    queues: readonly PartitionQueue[],
  ): Promise<{ errorCode: number }> {
    const request = {
      v3AndBelowTransactionalId: this.transactionalId,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: groupByTopic(queues, ({ partition }) => partition),
    };
    const api = apis.addPartitionsToTxn;
    const response = await connection.request(api, request, { cap: api.advertisedMaxVersion });
    const errors = response.resultsByTopicV3AndBelow
      .flatMap(({ resultsByPartition }) => resultsByPartition.map(({ partitionErrorCode }) => partitionErrorCode))
      .filter((errorCode) => errorCode !== ErrorCode.NONE);
    return {
      errorCode:
        errors.find((errorCode) => errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? errors[0] ?? ErrorCode.NONE,
    };
  }

  /** Sends a request to the coordinator, and retries transient errors for up to `maxBlockMs`. */
  #call<Response extends { readonly errorCode: number }>(
    summary: string,
    send: (connection: BrokerConnection) => Promise<Response>,
  ): Promise<Response> {
    const { signal } = this.#closing;
    if (signal.aborted) return Promise.reject(producerClosed());
    const deadline = this.#cluster.settings.ports.clock.monotonic() + this.#settings.maxBlockMs;
    return this.#coordinator.retry(this.#purpose, { deadline, signal }, async (connection) => {
      const response = await send(connection).catch((error: unknown) => {
        this.#onResponseLost();
        throw error;
      });
      if (response.errorCode === ErrorCode.NONE) return response;
      throw brokerError(response.errorCode, { summary: `transactional id ${this.transactionalId}: ${summary}` });
    });
  }

  #onResponseLost(): void {
    if (this.#versions === VERSION_1) this.#needsEpoch = true;
  }

  #producer(): OffsetsTransaction['producer'] {
    return { transactionalId: this.transactionalId, ...this.#identity };
  }

  #setIdentity({ producerId, producerEpoch }: ProducerIdAndEpoch): void {
    this.#identity = { producerId, producerEpoch };
    this.#listener.onEpochChanged();
  }

  #fail(error: KafkaClientError): KafkaClientError {
    this.#fatalError ??= asClientError(error, 'not-written');
    return this.#fatalError;
  }
}

function outcomeUnknown(cause: KafkaClientError): KafkaClientError {
  return new KafkaClientError('TRANSACTION_OUTCOME_UNKNOWN', `the transaction may be committed: ${cause.message}`, {
    retriable: false,
    hint: 'do not repeat it without checking; a consumer whose offsets were in the transaction continues at the right records',
    outcome: 'unknown',
    cause,
  });
}
