/**
 * One partition of a fetch session: what the client has last requested, and what it was last told (R31).
 *
 *     pending ──a response leaves nothing to read, to report or to record──▶ quiet
 *     quiet ──the client lists it, or its replica wakes the fetches──▶ pending
 *
 * Every fetch reads the pending partitions, and no others. An error and records that did not fit keep a partition
 * pending. So do records that were sent, because only the client's next offset shows that it has taken them.
 */
import { CONSUMER, type FetchParams, type FetchPartition, type RepeatedFetch } from '../fetch-params.ts';
import { NEVER } from '../leader/replica-state.ts';
import { UNKNOWN_OFFSET } from '../replica-log.ts';
import type { DelayedFetches, PartitionWatcher } from './delayed-fetches.ts';

/** The local replica from which a partition was read. */
export interface FetchedReplica {
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  readonly delayedFetches: DelayedFetches;
  /** See `PartitionLeader.acceptRepeatedFetch`. */
  acceptRepeatedFetch(params: FetchParams, partition: FetchPartition, repeated: RepeatedFetch): boolean;
}

/** What a partition needs of its session. */
export interface PartitionSession {
  readonly params: FetchParams;
  readonly pending: Set<CachedPartition>;
  readonly lastFetchTimeMs: number;
  readonly waitingFetch: PartitionWatcher | null;
}

export class CachedPartition implements PartitionWatcher, RepeatedFetch {
  /** The id or the name, as in the requests. */
  readonly topic: string;
  requested: FetchPartition;
  readonly #session: PartitionSession;
  #watched: DelayedFetches | null = null;
  #isQuiet = false;
  #lastRepeatedMs = NEVER;
  #sentHighWatermark = UNKNOWN_OFFSET;
  #sentLastStableOffset = UNKNOWN_OFFSET;
  #sentLogStartOffset = UNKNOWN_OFFSET;

  constructor(session: PartitionSession, topic: string, requested: FetchPartition) {
    this.#session = session;
    this.topic = topic;
    this.requested = requested;
  }

  get lastRepeatedMs(): number {
    return this.#isQuiet ? this.#session.lastFetchTimeMs : this.#lastRepeatedMs;
  }

  markPending(): void {
    this.#endQuietTime();
    this.#session.pending.add(this);
  }

  dataAvailable(): void {
    this.#wake()?.dataAvailable();
  }

  changed(): void {
    this.#wake()?.changed();
  }

  watch({ delayedFetches }: FetchedReplica): void {
    if (this.#watched === delayedFetches) return;
    this.#unwatch();
    this.#watched = delayedFetches;
    if (this.#session.params.replicaId === CONSUMER) delayedFetches.watchHighWatermark(this);
    else delayedFetches.watchLogEnd(this);
  }

  /**
   * Records the read from which a response is built, and returns whether it has news for the client. `replica` is null
   * for an error, a diverging epoch or a redirect. A client ignores the offsets of those, so they are sent again.
   */
  complete(replica: FetchedReplica | null, hasRecords: boolean): boolean {
    if (replica === null) {
      this.#sentHighWatermark = UNKNOWN_OFFSET;
      return true;
    }
    const hasNewOffsets = this.#updateSentOffsets(replica);
    const { pending, params } = this.#session;
    if (hasRecords) {
      // The partitions that got nothing go first next time (KAFKA-12330).
      pending.delete(this);
      pending.add(this);
      return true;
    }
    // A follower that has failed to raise its log start tries again with each response.
    if (params.replicaId !== CONSUMER && this.requested.logStartOffset < replica.logStartOffset) return true;
    if (this.#mayBeQuiet(replica)) {
      pending.delete(this);
      this.#isQuiet = true;
      this.watch(replica);
    }
    return hasNewOffsets;
  }

  /** Takes the partition out of its session. */
  release(): void {
    this.#endQuietTime();
    this.#unwatch();
    this.#session.pending.delete(this);
  }

  #updateSentOffsets({ highWatermark, lastStableOffset, logStartOffset }: FetchedReplica): boolean {
    const isNew =
      highWatermark !== this.#sentHighWatermark ||
      lastStableOffset !== this.#sentLastStableOffset ||
      logStartOffset !== this.#sentLogStartOffset;
    this.#sentHighWatermark = highWatermark;
    this.#sentLastStableOffset = lastStableOffset;
    this.#sentLogStartOffset = logStartOffset;
    return isNew;
  }

  #mayBeQuiet(replica: FetchedReplica): boolean {
    const { params } = this.#session;
    if (params.replicaId !== CONSUMER) return replica.acceptRepeatedFetch(params, this.requested, this);
    return this.requested.fetchOffset >= (params.isReadCommitted ? replica.lastStableOffset : replica.highWatermark);
  }

  /** Returns the fetch to wake. Without one, the watch ends, so that an abandoned session costs later records nothing. */
  #wake(): PartitionWatcher | null {
    // An earlier watcher of the same event may have caused the release of this partition.
    if (this.#watched === null) return null;
    this.markPending();
    const { waitingFetch } = this.#session;
    if (waitingFetch === null) this.#unwatch();
    return waitingFetch;
  }

  #endQuietTime(): void {
    this.#lastRepeatedMs = this.lastRepeatedMs;
    this.#isQuiet = false;
  }

  #unwatch(): void {
    this.#watched?.unwatch(this);
    this.#watched = null;
  }
}
