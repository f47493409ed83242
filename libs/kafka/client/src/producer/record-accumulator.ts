/**
 * All batches of a producer. Appends records to the open batch of their partition, closes batches by size and age, and
 * counts the bytes that are not acknowledged yet.
 */
import type { RecordHeaderInput } from '@seatlog/kafka-protocol';
import type { TopicMetadata } from '../cluster/metadata-cache.ts';
import { KafkaClientError } from '../errors.ts';
import type { Delivery } from './deliveries.ts';
import { PartitionQueue, type QueueSettings } from './partition-queue.ts';
import { ProducerBatch } from './producer-batch.ts';
import type { ProducerSettings } from './producer-options.ts';
import { StickyPartitions } from './sticky-partitions.ts';
import { WriterPool } from './writer-pool.ts';

/** Size reserved for the parts of a Produce request other than its batches. */
const REQUEST_OVERHEAD_BYTES = 512;
/** Maximum time that a batch behind other batches accepts records, as a share of the delivery timeout. */
const QUEUED_LINGER_SHARE = 0.1;

export type Bytes = Uint8Array | string | null;

export class TopicRoute {
  readonly sticky: StickyPartitions;
  readonly queues: PartitionQueue[] = [];
  /** Metadata of the topic at the last append. */
  state: TopicMetadata;

  constructor(state: TopicMetadata, fraction: () => number) {
    this.state = state;
    this.sticky = new StickyPartitions(fraction);
  }

  stickyPartition(): number {
    const { available, partitions } = this.state;
    return this.sticky.choose(available, partitions.length, (partition) => this.queues[partition]?.openBatch ?? null);
  }
}

export class RecordAccumulator {
  readonly #settings: ProducerSettings;
  readonly #queueSettings: QueueSettings;
  readonly #fraction: () => number;
  readonly #routes = new Map<string, TopicRoute>();
  readonly #pool: WriterPool;
  /** Queues with an open batch. */
  readonly #open = new Set<PartitionQueue>();
  /** Queues with at least one batch. */
  readonly #active = new Set<PartitionQueue>();
  #nextOrdinal = 0;
  #bufferedBytes = 0;
  #batchCount = 0;

  constructor(settings: ProducerSettings, queueSettings: QueueSettings, fraction: () => number) {
    this.#settings = settings;
    this.#queueSettings = queueSettings;
    this.#fraction = fraction;
    this.#pool = new WriterPool({
      maxBatchBytes: settings.maxRequestSize,
      initialBytes: Math.min(Math.max(settings.batchSize, 256), settings.maxRequestSize),
      maxPooledBytes: settings.bufferMemory,
    });
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes;
  }

  get isFull(): boolean {
    return this.#bufferedBytes >= this.#settings.bufferMemory;
  }

  get isEmpty(): boolean {
    return this.#batchCount === 0;
  }

  get activeQueues(): Iterable<PartitionQueue> {
    return this.#active;
  }

  route(state: TopicMetadata): TopicRoute {
    const route = this.#routes.getOrInsertComputed(state.name, () => new TopicRoute(state, this.#fraction));
    route.state = state;
    return route;
  }

  /** Appends a record to the open batch of its partition, or to a new one. Throws RECORD_TOO_LARGE. */
  append(
    route: TopicRoute,
    partition: number,
    now: number,
    timestamp: number,
    key: Bytes,
    value: Bytes,
    headers: readonly RecordHeaderInput[] | undefined,
    sizeLimit: number,
  ): ProducerBatch {
    const queue = this.#queue(route, partition);
    const open = queue.openBatch;
    if (open !== null) {
      const before = open.sizeInBytes;
      if (before < sizeLimit && open.append(timestamp, key, value, headers)) {
        this.#bufferedBytes += open.sizeInBytes - before;
        return open;
      }
      this.#close(queue);
    }
    const batch = this.#newBatch(route, partition, now);
    if (!batch.append(timestamp, key, value, headers) || batch.sizeInBytes > this.#settings.maxRequestSize) {
      throw recordTooLarge(batch.sizeInBytes, this.#settings.maxRequestSize);
    }
    queue.open(batch);
    this.#open.add(queue);
    this.#active.add(queue);
    this.#batchCount += 1;
    this.#bufferedBytes += batch.sizeInBytes;
    return batch;
  }

  /**
   * Closes the batches whose linger time has passed. Returns the time at which the next one is due, or Infinity.
   *
   * A batch behind other batches stays open longer, because one large batch is better than many small ones that cannot
   * be sent yet. This time is limited, because all records of a batch share the deadline of the first.
   */
  closeLingeredBatches(now: number, lingerMs: number): number {
    const maxQueuedLingerMs = this.#settings.deliveryTimeoutMs * QUEUED_LINGER_SHARE;
    let next = Infinity;
    for (const queue of this.#open) {
      const createdAt = queue.openBatch?.createdAt ?? now;
      const dueAt = createdAt + lingerMs;
      if (dueAt <= now && queue.waitingCount > 0 && now - createdAt < maxQueuedLingerMs) queue.closeWhenHead();
      else if (dueAt <= now) this.#close(queue);
      else next = Math.min(next, dueAt);
    }
    return next;
  }

  /** Replaces the queues, which must be empty, so that their sequence numbers restart. */
  resetQueues(): void {
    for (const route of this.#routes.values()) route.queues.length = 0;
    this.#open.clear();
  }

  /** Adds a delivery to each batch that is not acknowledged yet. */
  addDeliveries(delivery: (recordCount: number) => Delivery): void {
    for (const queue of this.#active) {
      for (const batch of queue.batches) if (!batch.isSettled) batch.addDelivery(delivery(batch.recordCount));
    }
  }

  /** Removes a completed batch. `bytes` is the sent buffer if it can be reused, otherwise null. */
  release(queue: PartitionQueue, batch: ProducerBatch, bytes: Uint8Array | null): void {
    this.#bufferedBytes -= batch.sizeInBytes;
    this.#batchCount -= 1;
    if (queue.isEmpty) this.#active.delete(queue);
    if (bytes !== null && this.#settings.compression === 0) this.#pool.release(batch.writer, bytes);
  }

  /** Replaces a batch that the broker rejected as too large by its two halves. */
  split(queue: PartitionQueue, batch: ProducerBatch, halves: readonly ProducerBatch[], now: number): void {
    this.#batchCount += halves.length - 1;
    this.#bufferedBytes -= batch.sizeInBytes;
    for (const half of halves) this.#bufferedBytes += half.sizeInBytes;
    queue.replace(halves, now);
  }

  #queue(route: TopicRoute, partition: number): PartitionQueue {
    let queue = route.queues[partition];
    if (queue === undefined) {
      queue = new PartitionQueue(route.state.name, partition, this.#queueSettings);
      route.queues[partition] = queue;
    }
    return queue;
  }

  #close(queue: PartitionQueue): void {
    queue.close();
    this.#open.delete(queue);
  }

  /** A batch of a partition that is not in the metadata yet waits for it for at most `maxBlockMs`. */
  #newBatch({ state }: TopicRoute, partition: number, now: number): ProducerBatch {
    const { deliveryTimeoutMs, maxBlockMs } = this.#settings;
    const isKnown = partition < state.partitions.length;
    const deadline = now + (isKnown ? deliveryTimeoutMs : Math.min(maxBlockMs, deliveryTimeoutMs));
    return new ProducerBatch(this.#pool.acquire(), now, deadline, { ordinal: this.#nextOrdinal++, ordinalWidth: 1 });
  }
}

/** Returns the maximum total size of the batches in a request of `maxRequestSize` bytes. */
export function maxBatchBytesPerRequest(maxRequestSize: number): number {
  return Math.max(maxRequestSize - REQUEST_OVERHEAD_BYTES, 1);
}

function recordTooLarge(size: number, limit: number): KafkaClientError {
  return new KafkaClientError('RECORD_TOO_LARGE', `the record needs a batch of ${size} bytes, the limit is ${limit}`, {
    retriable: false,
    hint: "send a smaller record, or raise maxRequestSize and the topic's max.message.bytes",
    outcome: 'not-written',
  });
}
