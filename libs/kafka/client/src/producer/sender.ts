/**
 * Sends batches to the leaders of their partitions. At the end of an event loop turn it closes the batches that are
 * due, groups them by broker, and keeps at most `maxInFlight` requests in flight per connection. `PartitionQueue`
 * decides what happens after each response.
 *
 * It runs again after a new record, a response, a new connection, a metadata update, a new producer id and the end of
 * a backoff.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { ManagedConnection } from '../cluster/managed-connection.ts';
import type { TopicMetadata } from '../cluster/metadata-cache.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { publishRetry } from '../diagnostics.ts';
import { brokerError } from '../broker-error.ts';
import { asClientError, type KafkaClientError } from '../errors.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import type { Cancel } from '../ports.ts';
import { maxBatchBytesPerRequest, type RecordAccumulator } from './record-accumulator.ts';
import { closedBeforeResponse, deliveryTimedOut } from './delivery-errors.ts';
import { errorNameOf, invalidatesMetadata, type BatchResult, type PartitionQueue } from './partition-queue.ts';
import { resultFor, produceRequest, type InFlightBatch, type ProduceResponse } from './produce-exchange.ts';
import type { ProducerBatch } from './producer-batch.ts';
import { ProducerIdSource } from './producer-id-source.ts';
import type { ProducerSettings } from './producer-options.ts';
import { splitBatch } from './split-batch.ts';
import { TransactionManager } from './transaction-manager.ts';

/**
 * Extra time for a response in milliseconds, because a broker that cannot complete a produce responds only after the
 * request timeout.
 */
const RESPONSE_GRACE_MS = 1000;
/** With acks 0 there are no responses, so sending stops while a connection has this many unsent bytes. */
const MAX_PENDING_BYTES = 1024 * 1024;

export class Sender {
  /** Null unless the producer has a transactional id. */
  readonly transactions: TransactionManager | null;
  readonly #cluster: Cluster;
  readonly #accumulator: RecordAccumulator;
  readonly #settings: ProducerSettings;
  readonly #purpose: string;
  readonly #onBufferSpace: () => void;
  readonly #identity: ProducerIdSource;
  readonly #opening = new Set<ManagedConnection>();
  #isPumpScheduled = false;
  #rotation = 0;
  #cancelLinger: Cancel | null = null;
  #cancelBackoff: Cancel | null = null;
  #backoffEndsAt = Infinity;
  #cancelExpiry: Cancel | null = null;
  #isClosed = false;

  constructor(
    cluster: Cluster,
    accumulator: RecordAccumulator,
    settings: ProducerSettings,
    purpose: string,
    onBufferSpace: () => void,
  ) {
    this.#cluster = cluster;
    this.#accumulator = accumulator;
    this.#settings = settings;
    this.#purpose = purpose;
    this.#onBufferSpace = onBufferSpace;
    this.#identity = new ProducerIdSource(cluster, (error) => {
      if (error === null) this.pump();
      else this.#failUnsent(error);
    });
    this.transactions =
      settings.transactionalId === null
        ? null
        : new TransactionManager(cluster, settings.transactionalId, settings, purpose, {
            onPartitionsAdded: () => this.pump(),
            onAddFailed: (error) => this.discard(error),
            onEpochChanged: () => accumulator.resetQueues(),
          });
  }

  get #currentIdentity() {
    return this.transactions === null ? this.#identity.current : this.transactions.identity;
  }

  /** Schedules sending for the end of the current event loop turn. */
  wake(): void {
    if (this.#isPumpScheduled || this.#isClosed) return;
    this.#isPumpScheduled = true;
    this.#cluster.settings.ports.turns.defer(() => {
      this.#isPumpScheduled = false;
      this.#closeAndSend(this.#settings.lingerMs);
    });
  }

  /** Starts what the first batch for this topic would have to wait for. Failures are left to that batch. */
  connect({ partitions }: TopicMetadata): void {
    if (this.#settings.enableIdempotence && this.#identity.current === null) this.#identity.request();
    for (const leader of new Set(partitions.map((partition) => partition.leader))) {
      if (leader >= 0)
        this.#connectionTo(leader)
          .open()
          .catch(() => undefined);
    }
  }

  /** Closes all open batches and sends them immediately. */
  flush(): void {
    this.#closeAndSend(0);
  }

  /** Ends the backoff of partitions with a new leader. */
  metadataChanged(): void {
    for (const queue of this.#accumulator.activeQueues) {
      const leader = this.#cluster.metadata.leaderOf(queue.topic, queue.partition);
      if (leader >= 0 && leader !== queue.lastLeader) queue.clearBackoff();
    }
    this.pump();
  }

  pump(): void {
    if (this.#isClosed) return;
    const now = this.#now();
    let backoffEndsAt = Infinity;
    const byLeader = new Map<number, PartitionQueue[]>();
    for (const queue of this.#accumulator.activeQueues) {
      if (queue.waitingCount === 0) continue;
      if (queue.nextSendAt > now) {
        backoffEndsAt = Math.min(backoffEndsAt, queue.nextSendAt);
        continue;
      }
      if (this.transactions?.canSendTo(queue) === false) continue;
      if (queue.needsIdentity(this.#currentIdentity)) this.#identity.request();
      if (queue.peek(now, this.#currentIdentity) === null) continue;
      const leader = this.#cluster.metadata.leaderOf(queue.topic, queue.partition);
      byLeader.getOrInsert(leader, []).push(queue);
    }
    for (const [leader, queues] of byLeader) {
      if (leader >= 0) {
        this.#sendTo(leader, queues, now);
        continue;
      }
      this.#cluster.requestRefresh();
      // Batches of a partition that does not exist yet have an earlier deadline than those before them.
      this.#cancelExpiry?.();
      this.#cancelExpiry = null;
    }
    this.#wakeAfterBackoff(backoffEndsAt, now);
    this.#armExpiry(now);
  }

  /** Fails all batches, because their transaction is being aborted. Responses to those in flight are ignored. */
  discard(error: KafkaClientError): void {
    for (const queue of this.#accumulator.activeQueues) {
      for (const batch of queue.batches) this.#fail(queue, batch, error);
    }
    this.#onBufferSpace();
  }

  /** Stops sending and fails all batches. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#identity.close();
    this.transactions?.close();
    for (const cancel of [this.#cancelLinger, this.#cancelBackoff, this.#cancelExpiry]) cancel?.();
    for (const queue of this.#accumulator.activeQueues) {
      const inFlight = new Set(queue.inFlight);
      for (const batch of queue.batches) this.#fail(queue, batch, closedBeforeResponse(batch, inFlight.has(batch)));
    }
  }

  #closeAndSend(lingerMs: number): void {
    const now = this.#now();
    const dueAt = this.#accumulator.closeLingeredBatches(now, lingerMs);
    this.#cancelLinger?.();
    this.#cancelLinger =
      dueAt === Infinity
        ? null
        : this.#cluster.settings.ports.timers.schedule(dueAt - now, () => this.#closeAndSend(this.#settings.lingerMs));
    this.pump();
  }

  #connectionTo(leader: number): ManagedConnection {
    return this.#cluster.managedConnection(this.#purpose, leader, {
      drained: () => this.pump(),
      closed: () => this.#cluster.requestRefresh(),
    });
  }

  #sendTo(leader: number, queues: readonly PartitionQueue[], now: number): void {
    const managedConnection = this.#connectionTo(leader);
    const { connection } = managedConnection;
    if (connection === null) {
      this.#open(managedConnection, queues);
      return;
    }
    while (this.#canSend(connection)) {
      const batches = this.#collect(rotate(queues, this.#rotation++), now);
      if (batches.length === 0) return;
      for (const { queue } of batches) queue.lastLeader = leader;
      this.#call(connection, leader, batches);
    }
  }

  #canSend(connection: BrokerConnection): boolean {
    if (!connection.isReady) return false;
    if (this.#settings.acks === 0) return connection.pendingBytes < MAX_PENDING_BYTES;
    return connection.inFlightCount < this.#settings.maxInFlightRequestsPerConnection;
  }

  /** Takes one batch per partition until the request is full. The first batch is included whatever its size. */
  #collect(queues: readonly PartitionQueue[], now: number): InFlightBatch[] {
    let freeBytes = maxBatchBytesPerRequest(this.#settings.maxRequestSize);
    const batches: InFlightBatch[] = [];
    for (const queue of queues) {
      const size = queue.peek(now, this.#currentIdentity);
      if (size === null || (size > freeBytes && batches.length > 0)) continue;
      const batch = queue.take();
      const bytes = batch.bytes(this.#settings.compression, this.transactions !== null);
      batches.push({ queue, batch, bytes });
      freeBytes -= bytes.length;
    }
    return batches;
  }

  #call(connection: BrokerConnection, leader: number, batches: readonly InFlightBatch[]): void {
    const { acks, enableIdempotence, requestTimeoutMs, transactionalId } = this.#settings;
    const hasNewLeader = ({ queue }: InFlightBatch): boolean =>
      ![leader, -1].includes(this.#cluster.metadata.leaderOf(queue.topic, queue.partition));
    // Giving up the request repeats all batches of its connection, which only an idempotent producer can do safely.
    const isMisdirected = (): boolean => enableIdempotence && batches.some(hasNewLeader);
    try {
      connection.call(
        apis.produce,
        connection.versions.require(apis.produce, this.transactions?.maxProduceVersion),
        produceRequest(batches, acks, requestTimeoutMs, transactionalId),
        (error, response) => this.#handleResponse(batches, error, response),
        { timeoutMs: requestTimeoutMs + RESPONSE_GRACE_MS, expectsResponse: acks !== 0, isMisdirected },
      );
    } catch (cause) {
      const error = asClientError(cause, 'not-written');
      for (const { queue, batch } of batches) {
        if (error.retriable) this.#handleResult(queue, batch, null, { type: 'unsent', error });
        else this.#fail(queue, batch, error);
      }
    }
  }

  #handleResponse(
    batches: readonly InFlightBatch[],
    error: KafkaClientError | null,
    response: ProduceResponse | null,
  ): void {
    if (this.#isClosed) return;
    for (const inFlightBatch of batches) {
      const { queue, batch, bytes } = inFlightBatch;
      if (this.transactions !== null && !queue.inFlight.includes(batch)) continue;
      if (error !== null) {
        this.#handleResult(queue, batch, null, { type: 'lost', error });
      } else if (response === null) {
        this.#handleResult(queue, batch, null, { type: 'written', baseOffset: -1, logAppendTime: -1 });
      } else {
        const { result, leader } = resultFor(response, inFlightBatch);
        const { metadata } = this.#cluster;
        const isNewLeader =
          leader !== null && metadata.updateLeader(queue.topic, queue.partition, leader.leaderId, leader.leaderEpoch);
        if (isNewLeader) queue.clearBackoff();
        this.#handleResult(queue, batch, bytes, result);
      }
    }
    this.pump();
    this.#onBufferSpace();
  }

  /** `bytes` is the sent buffer if the broker has read all of it, so that it can be reused; otherwise null. */
  #handleResult(queue: PartitionQueue, batch: ProducerBatch, bytes: Uint8Array | null, result: BatchResult): void {
    const now = this.#now();
    const outcome = queue.handleResult(batch, result, now);
    if (invalidatesMetadata(result)) this.#cluster.requestRefresh();
    if (outcome === 'split') {
      this.#accumulator.split(queue, batch, splitBatch(batch), now);
    }
    if (outcome === 'settled') {
      this.#accumulator.release(queue, batch, result.type === 'written' ? bytes : null);
    } else {
      publishRetry(this.#cluster.settings.clientId, 'produce', errorNameOf(result), batch.attempts, queue);
    }
  }

  #open(managedConnection: ManagedConnection, queues: readonly PartitionQueue[]): void {
    if (this.#opening.has(managedConnection)) return;
    this.#opening.add(managedConnection);
    managedConnection.open().then(
      () => {
        this.#opening.delete(managedConnection);
        this.pump();
      },
      (cause: unknown) => {
        this.#opening.delete(managedConnection);
        if (this.#isClosed) return;
        const error = asClientError(cause, 'not-written');
        if (!error.retriable) this.#failUnsent(error, queues);
        // The broker may be gone. The refresh finds the new leader, or `pump` tries this broker again.
        this.#cluster.requestRefresh();
      },
    );
  }

  #wakeAfterBackoff(backoffEndsAt: number, now: number): void {
    if (backoffEndsAt === this.#backoffEndsAt && this.#cancelBackoff !== null) return;
    this.#cancelBackoff?.();
    this.#backoffEndsAt = backoffEndsAt;
    this.#cancelBackoff =
      backoffEndsAt === Infinity
        ? null
        : this.#cluster.settings.ports.timers.schedule(backoffEndsAt - now, () => {
            this.#cancelBackoff = null;
            this.pump();
          });
  }

  /** One timer for all batches. It is armed for the earliest deadline, and again when it fires. */
  #armExpiry(now: number): void {
    if (this.#cancelExpiry !== null || this.#accumulator.isEmpty) return;
    let earliest = Infinity;
    for (const queue of this.#accumulator.activeQueues) earliest = Math.min(earliest, queue.nextDeadline);
    if (earliest === Infinity) return;
    this.#cancelExpiry = this.#cluster.settings.ports.timers.schedule(earliest - now, () => {
      this.#cancelExpiry = null;
      this.#expire();
      this.pump();
    });
  }

  #expire(): void {
    const now = this.#now();
    for (const queue of Array.from(this.#accumulator.activeQueues)) {
      const leaderError = this.#leaderError(queue);
      const expired = queue.expire(now, (batch, isInFlight) =>
        deliveryTimedOut(queue, batch, isInFlight, batch.lastError ?? leaderError),
      );
      for (const batch of expired) this.#accumulator.release(queue, batch, null);
    }
    this.#onBufferSpace();
  }

  #failUnsent(error: KafkaClientError, queues: Iterable<PartitionQueue> = this.#accumulator.activeQueues): void {
    for (const queue of Array.from(queues)) {
      for (const batch of queue.removeUnsent()) this.#fail(queue, batch, error);
    }
    this.#onBufferSpace();
  }

  #fail(queue: PartitionQueue, batch: ProducerBatch, error: KafkaClientError): void {
    queue.drop(batch);
    batch.settleFailed(error, queue.partition);
    this.#accumulator.release(queue, batch, null);
  }

  /** Returns why a partition has no leader, or null if it has one. */
  #leaderError({ topic, partition }: PartitionQueue): KafkaClientError | null {
    const state = this.#cluster.metadata.topic(topic)?.partitions[partition];
    if (state !== undefined && state.leader >= 0) return null;
    const code = state === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE;
    return brokerError(code, { summary: `${topic}-${partition} has no leader` });
  }

  #now(): number {
    return this.#cluster.settings.ports.clock.monotonic();
  }
}

/** Rotates the queues, so that each of them is regularly among the first to get space in a request. */
function rotate(queues: readonly PartitionQueue[], rotation: number): readonly PartitionQueue[] {
  if (queues.length === 1) return queues;
  const first = rotation % queues.length;
  return [...queues.slice(first), ...queues.slice(0, first)];
}
