/**
 * The partitions that one client fetches from this broker (KIP-227). A request without a session gets one with the id
 * 0, which ends with its response.
 *
 * To serve a fetch, read the `pending` partitions in their order. To wait, `watch` their replicas and set
 * `waitingFetch`. To respond, call `mustRespond` for each partition of the last read, and then `endFetch`.
 */
import { INITIAL_FETCH_EPOCH, NO_FETCH_SESSION } from '@seatlog/kafka-protocol';
import type { FetchParams, FetchPartition } from '../fetch-params.ts';
import { CachedPartition, type FetchedReplica, type PartitionSession } from './cached-partition.ts';
import type { PartitionWatcher } from './delayed-fetches.ts';

export type TopicField = 'topic' | 'topicId';

interface TopicOf<Partition> extends Readonly<Record<TopicField, string>> {
  readonly partitions: readonly Partition[];
}

export interface SessionRequest {
  readonly sessionId: number;
  readonly sessionEpoch: number;
  readonly topics: readonly TopicOf<FetchPartition>[];
  readonly forgottenTopicsData: readonly TopicOf<number>[];
}

export class FetchSession implements PartitionSession {
  readonly id: number;
  /** The field by which the requests identify a topic. */
  readonly topicField: TopicField;
  readonly pending = new Set<CachedPartition>();
  /** Those of the last request, like the epoch and the monotonic time. */
  params: FetchParams;
  epoch = INITIAL_FETCH_EPOCH;
  lastFetchTimeMs = 0;
  waitingFetch: PartitionWatcher | null = null;
  /** Empty if the id is 0. Such a request may list a partition twice. */
  readonly #byTopic = new Map<string, Map<number, CachedPartition>>();
  #size = 0;
  #isFetching = false;
  #isClosed: boolean;

  constructor(id: number, topicField: TopicField, params: FetchParams) {
    this.id = id;
    this.topicField = topicField;
    this.params = params;
    this.#isClosed = id === NO_FETCH_SESSION;
  }

  get size(): number {
    return this.#size;
  }

  get isFetching(): boolean {
    return this.#isFetching;
  }

  beginFetch(request: SessionRequest, params: FetchParams, nowMs: number): void {
    for (const topic of request.topics) {
      for (const requested of topic.partitions) this.#update(topic[this.topicField], requested);
    }
    for (const topic of request.forgottenTopicsData) {
      for (const partition of topic.partitions) this.#forget(topic[this.topicField], partition);
    }
    if (!isSameReader(params, this.params)) this.markAllPending();
    this.params = params;
    this.epoch = request.sessionEpoch;
    // Set last, because this request repeats only the partitions that are still quiet.
    this.lastFetchTimeMs = nowMs;
    this.#isFetching = true;
  }

  /** Whether the response must contain the partition. See `CachedPartition.complete` for the arguments. */
  mustRespond(partition: CachedPartition, replica: FetchedReplica | null, hasRecords: boolean): boolean {
    return this.#isClosed || partition.complete(replica, hasRecords);
  }

  endFetch(): void {
    this.#isFetching = false;
    this.waitingFetch = null;
    if (this.#isClosed) this.#release();
  }

  markAllPending(): void {
    for (const partitions of this.#byTopic.values()) {
      for (const partition of partitions.values()) partition.markPending();
    }
  }

  /** A fetch that is in progress still gets its response. */
  close(): void {
    this.#isClosed = true;
    if (!this.#isFetching) this.#release();
  }

  #update(topic: string, requested: FetchPartition): void {
    const partition = this.#byTopic.get(topic)?.get(requested.partition) ?? this.#add(topic, requested);
    partition.requested = requested;
    partition.markPending();
  }

  #add(topic: string, requested: FetchPartition): CachedPartition {
    const partition = new CachedPartition(this, topic, requested);
    this.#size += 1;
    if (this.id === NO_FETCH_SESSION) return partition;
    this.#byTopic.getOrInsertComputed(topic, () => new Map()).set(requested.partition, partition);
    return partition;
  }

  #forget(topic: string, index: number): void {
    const partitions = this.#byTopic.get(topic);
    partitions?.get(index)?.release();
    if (partitions?.delete(index)) this.#size -= 1;
    if (partitions?.size === 0) this.#byTopic.delete(topic);
  }

  #release(): void {
    this.markAllPending();
    for (const partition of this.pending) partition.release();
    this.#byTopic.clear();
  }
}

function isSameReader(one: FetchParams, other: FetchParams): boolean {
  return (
    one.brokerEpoch === other.brokerEpoch &&
    one.isReadCommitted === other.isReadCommitted &&
    one.canReadFromFollower === other.canReadFromFollower
  );
}
