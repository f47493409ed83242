/**
 * A fetch that may wait for data. It reads the pending partitions of its session.
 *
 * It completes immediately if it has `minBytes`, if a partition has an error or more data than the response may
 * contain, or if it must not wait. Otherwise it watches its partitions, and reads again when one of them changes or at
 * its deadline. A follower's fetch updates the leader's state of that follower only on the first read (R6).
 *
 * Records that are not in the page cache are loaded in the background. A fetch that has nothing else waits for them,
 * also beyond its deadline, as it would wait for a blocking read.
 */
import type { LoadListener } from '@seatlog/commit-log';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { CachedPartition, FetchSession, PartitionWatcher } from '@seatlog/replication';
import type { Cancel } from '@seatlog/runtime';
import type { ReadablePartition, FetchIsolation } from './readable-partition.ts';
import { fetchPartition, type PartitionFetchResult, type ReadParams } from './partition-fetch.ts';
import type { BrokerServices } from '../requests/services.ts';

type FetchServices = Pick<BrokerServices, 'replicas' | 'timers' | 'afterQueuedWrites'>;

export interface FetchLimits {
  readonly minBytes: number;
  /** Called for each read, because the limit may change while the fetch waits. */
  readonly maxBytes: () => number;
  readonly maxWaitMs: number;
}

export interface FetchResult {
  /** One entry per pending partition, in order. */
  readonly fetches: readonly PartitionFetchResult[];
  readonly sizeBytes: number;
}

export class DelayedFetch implements PartitionWatcher, LoadListener {
  readonly #services: FetchServices;
  readonly #session: FetchSession;
  readonly #params: ReadParams;
  readonly #limits: FetchLimits;
  readonly #done: (outcome: FetchResult) => void;
  #cancelDeadline: Cancel | null = null;
  /** While waiting for `minBytes`: functions that estimate the readable bytes of a partition from the size of its log. */
  #estimates: Map<CachedPartition, () => number> | null = null;
  #isWaiting = false;
  #isReadScheduled = false;
  #isExpired: boolean;

  constructor(
    services: FetchServices,
    session: FetchSession,
    params: ReadParams,
    limits: FetchLimits,
    done: (outcome: FetchResult) => void,
  ) {
    this.#services = services;
    this.#session = session;
    this.#params = params;
    this.#limits = limits;
    this.#done = done;
    this.#isExpired = limits.maxWaitMs <= 0;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  start(): void {
    const outcome = this.#read('first');
    if (this.#isEnough(outcome)) this.#done(outcome);
    else this.#wait(outcome);
  }

  cancel(): void {
    this.#stopWaiting();
  }

  /** Reads at the end of the turn, so that one response has the records of all partitions that the turn changes. */
  dataAvailable(): void {
    if (this.#isReadScheduled) return;
    this.#isReadScheduled = true;
    this.#services.afterQueuedWrites(() => {
      this.#isReadScheduled = false;
      if (this.#isWaiting && this.#mayHaveMinBytes()) this.#readAgain();
    });
  }

  loaded(): void {
    if (this.#isWaiting) this.#readAgain();
  }

  changed(): void {
    if (this.#isWaiting) this.#complete();
  }

  /**
   * Reads the partitions in the order of the session. The first batch may exceed the limits, so that readers make
   * progress.
   */
  #read(attempt: 'first' | 'again'): FetchResult {
    const fetches: PartitionFetchResult[] = [];
    let sizeBytes = 0;
    const maxBytes = this.#limits.maxBytes();
    for (const partition of this.#session.pending) {
      const remaining = Math.max(0, maxBytes - sizeBytes);
      const fetch = fetchPartition(
        this.#services.replicas,
        partition,
        this.#params,
        {
          maxBytes: Math.min(partition.requested.partitionMaxBytes, remaining),
          minOneBatch: sizeBytes === 0,
          loadListener: this,
        },
        attempt,
      );
      fetches.push(fetch);
      sizeBytes += fetch.read?.sizeBytes ?? 0;
    }
    return { fetches, sizeBytes };
  }

  #isEnough({ fetches, sizeBytes }: FetchResult): boolean {
    if (fetches.some((fetch) => !isTopicRefused(fetch) && this.#mustComplete(fetch))) return true;
    // Nothing can arrive. This includes a fetch without partitions, with which Java's consumer closes its session.
    if (fetches.length === this.#session.size && fetches.every(isTopicRefused)) return true;
    if (sizeBytes === 0 && fetches.some(({ read }) => read?.isLoading)) return false;
    return this.#isExpired || sizeBytes >= this.#limits.minBytes;
  }

  /**
   * True for an error, a diverging epoch, another replica to read from, or more data than the response may contain.
   */
  #mustComplete({ errorCode, partition, read, bound, diverging, preferredReplica }: PartitionFetchResult): boolean {
    if (errorCode !== ErrorCode.NONE || diverging !== null || preferredReplica !== null) return true;
    if (read === null || bound === null || partition === undefined || read.sizeBytes === 0) return false;
    return read.nextOffset < endOf(partition, bound);
  }

  #wait(outcome: FetchResult): void {
    this.#isWaiting = true;
    this.#session.waitingFetch = this;
    if (this.#limits.minBytes > 1) this.#estimates = new Map();
    this.#watch(outcome);
    if (this.#isExpired) return;
    this.#cancelDeadline = this.#services.timers.schedule(this.#limits.maxWaitMs, () => {
      this.#isExpired = true;
      this.#readAgain();
    });
  }

  #watch({ fetches }: FetchResult): void {
    for (const { cached, partition, read } of fetches) {
      read?.release();
      if (partition === undefined) continue;
      cached.watch(partition);
      // Records beyond the read can become readable without any growth of the log.
      if (this.#estimates === null || read?.nextOffset !== partition.logEndOffset) continue;
      const skippedBytes = partition.log.sizeBytes - read.sizeBytes;
      this.#estimates.set(cached, () => Math.max(0, partition.log.sizeBytes - skippedBytes));
    }
  }

  /** Estimates from the growth of the logs whether it is worth reading again. */
  #mayHaveMinBytes(): boolean {
    if (this.#estimates === null) return true;
    let estimatedBytes = 0;
    for (const cached of this.#session.pending) estimatedBytes += this.#estimates.get(cached)?.() ?? Infinity;
    return estimatedBytes >= this.#limits.minBytes;
  }

  #readAgain(): void {
    const outcome = this.#read('again');
    if (this.#isEnough(outcome)) {
      this.#stopWaiting();
      this.#done(outcome);
      return;
    }
    this.#watch(outcome);
  }

  #complete(): void {
    this.#stopWaiting();
    this.#done(this.#read('again'));
  }

  #stopWaiting(): void {
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#cancelDeadline?.();
  }
}

/** As in Kafka, such a topic does not end the wait for the others, because its client would then fetch without a pause. */
export function isTopicRefused({ errorCode }: PartitionFetchResult): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_ID || errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

function endOf(partition: ReadablePartition, bound: FetchIsolation): number {
  if (bound === 'log-end') return partition.logEndOffset;
  return bound === 'high-watermark' ? partition.highWatermark : partition.lastStableOffset;
}
