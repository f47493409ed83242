/**
 * State of the leader for one epoch: serves fetches, advances the high watermark when a majority has the records, and
 * announces the epoch to the voters.
 *
 * A fetch without new records waits until the log grows, the high watermark passes the one last sent to the replica,
 * or its maximum wait time expires. Each replica has at most one waiting fetch; its next fetch completes the previous
 * one.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { HighWatermark } from './high-watermark.ts';
import type { LogChanges } from './log-changes.ts';
import { validateOffsetAndEpoch, type LogPosition } from './log-position.ts';
import { fetchResponse, partitionErrorResponse, fetchSnapshotResponse } from './quorum-responses.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { LeaderAndEpoch, LogReadRequest } from './quorum-effects.ts';
import type { LogBatch } from './quorum-log.ts';
import { QuorumMembers } from './quorum-members.ts';
import { beginQuorumEpochRequest } from './quorum-requests.ts';
import type { SnapshotPartition } from './request-validator.ts';
import { VoterRequests } from './voter-requests.ts';

export interface ReplicaFetch {
  readonly token: number;
  /** -1 for a consumer, which reads only committed records and never waits. */
  readonly replicaId: number;
  readonly directoryId: string;
  readonly position: LogPosition;
  readonly maxBytes: number;
  readonly maxWaitMs: number;
}

interface DelayedReplicaFetch extends ReplicaFetch {
  readonly deadlineMs: number;
}

export interface LeaderStateOptions<Batch extends LogBatch> {
  readonly context: QuorumContext<Batch>;
  readonly changes: LogChanges<Batch>;
  readonly highWatermark: HighWatermark<Batch>;
  readonly epoch: number;
  readonly timeoutMultiplier: number;
}

const CONSUMER = -1;

export class LeaderState<Batch extends LogBatch> {
  readonly members: QuorumMembers<Batch>;
  readonly epoch: number;
  readonly #context: QuorumContext<Batch>;
  readonly #changes: LogChanges<Batch>;
  readonly #highWatermark: HighWatermark<Batch>;
  readonly #requests: VoterRequests<Batch>;
  readonly #delayedFetches = new Map<number, DelayedReplicaFetch>();
  readonly #startOffset: number;
  readonly #timeoutMultiplier: number;
  #hasBegun = false;

  constructor({ context, changes, highWatermark, epoch, timeoutMultiplier }: LeaderStateOptions<Batch>) {
    this.#context = context;
    this.#changes = changes;
    this.#highWatermark = highWatermark;
    this.epoch = epoch;
    this.#timeoutMultiplier = timeoutMultiplier;
    this.members = new QuorumMembers(context);
    this.#startOffset = context.log.nextAppendOffset;
    const { requestTimeoutMs } = context.settings.timing;
    this.#requests = new VoterRequests(context, context.otherVoterIds, requestTimeoutMs, (voterId) =>
      beginQuorumEpochRequest(context.settings, voterId, epoch),
    );
  }

  get nextDueAtMs(): number {
    const deadlines = [...this.#delayedFetches.values()].map(({ deadlineMs }) => deadlineMs);
    return Math.min(this.#requests.nextDueAtMs, this.checkQuorumDeadlineMs, ...deadlines);
  }

  /** Time at which the leader resigns unless a majority fetches before; Infinity if there are no other voters. */
  get checkQuorumDeadlineMs(): number {
    return this.members.checkQuorumDeadlineMs(this.#hasBegun ? 1 : this.#timeoutMultiplier);
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  appendLeaderChange(grantingVoters: readonly number[]): void {
    this.#changes.appendLeaderChange(this.#startOffset, this.epoch, grantingVoters);
  }

  sendDue(): void {
    this.#requests.sendDue();
    this.#completeDelayedFetches();
  }

  append(batch: Batch): void {
    const { baseOffset, lastOffset, epoch } = batch;
    const isNextOffset = baseOffset === this.#context.log.nextAppendOffset && lastOffset >= baseOffset;
    if (isNextOffset && epoch === this.epoch) this.#changes.append([batch]);
    else this.#context.emit({ type: 'append-rejected', batch });
  }

  /**
   * The request is repeated for the whole epoch, as in Kafka. Its connection shows the voters that this process lives,
   * even while they cannot reach its listeners.
   */
  handleBeginQuorumEpochResponse(requestId: number, acknowledged: boolean): boolean {
    const voterId = this.#requests.complete(requestId);
    if (voterId !== null && acknowledged)
      this.#requests.schedule(voterId, this.#context.settings.timing.fetchTimeoutMs);
    return voterId !== null;
  }

  handleLogChange(): void {
    this.#maybeUpdateHighWatermark();
    this.#completeDelayedFetches();
  }

  /**
   * Whether every voter that still fetches has the complete log and the latest high watermark, and waits for new
   * records.
   */
  get areVotersUpToDate(): boolean {
    const { log, otherVoterIds, monotonic, settings } = this.#context;
    if (log.logEndOffset < log.nextAppendOffset) return false;
    return otherVoterIds.every((id) => {
      const progress = this.members.progressOf(id);
      const hasFetched = progress !== null && progress.logEndOffset >= 0;
      if (!hasFetched || monotonic - progress.lastContactMs > settings.timing.fetchTimeoutMs) return true;
      const waiting = this.#delayedFetches.get(id);
      return waiting !== undefined && !this.#hasUpdate(waiting);
    });
  }

  fetch(fetch: ReplicaFetch): void {
    const { replicaId, position } = fetch;
    if (replicaId !== CONSUMER) this.#recordContact(replicaId, fetch.directoryId);
    const validation = validateOffsetAndEpoch(this.#context.log, position);
    if (validation.type === 'valid') {
      this.#updateReplicaProgress(replicaId, position.offset);
      this.#completeOrDelay(fetch);
      return;
    }
    const found =
      validation.type === 'snapshot'
        ? { snapshotId: validation.id }
        : { diverging: { epoch: validation.epoch, endOffset: validation.endOffset } };
    this.#respond(fetch, found, null);
  }

  fetchSnapshot(
    token: number,
    replicaId: number,
    maxBytes: number,
    { snapshotId: id, position, replicaDirectoryId }: SnapshotPartition,
  ): void {
    if (replicaId !== CONSUMER) this.#recordContact(replicaId, replicaDirectoryId);
    const latest = this.#context.log.latestSnapshot;
    const isLatest = latest?.id.endOffset === id.endOffset && latest.id.epoch === id.epoch;
    if (latest === null || !isLatest) return this.#respondWithSnapshotError(token, ErrorCode.SNAPSHOT_NOT_FOUND);
    if (position < 0 || position >= latest.sizeInBytes) {
      return this.#respondWithSnapshotError(token, ErrorCode.POSITION_OUT_OF_RANGE);
    }
    const { snapshotChunkBytes } = this.#context.settings.limits;
    const response = { errorCode: 0, leader: this.#leaderAndEpoch, id, size: latest.sizeInBytes, position };
    const read = {
      from: 'snapshot',
      id,
      position,
      maxBytes: Math.max(1, Math.min(maxBytes, snapshotChunkBytes)),
    } as const;
    this.#context.emit({ type: 'respond', token, read, ...fetchSnapshotResponse(response) });
  }

  end(leader: LeaderAndEpoch): void {
    for (const { token } of this.#delayedFetches.values()) {
      const response = partitionErrorResponse('fetch', ErrorCode.NOT_LEADER_OR_FOLLOWER, leader);
      this.#context.emit({ type: 'respond', token, read: null, ...response });
    }
    this.#delayedFetches.clear();
    if (this.#hasBegun) this.#context.emit({ type: 'leader-epoch-ended', epoch: this.epoch });
  }

  get #leaderAndEpoch(): LeaderAndEpoch {
    return { leaderId: this.#context.nodeId, epoch: this.epoch };
  }

  #recordContact(replicaId: number, directoryId: string): void {
    const { evictedReplica } = this.members.contacted(replicaId, directoryId);
    if (evictedReplica !== null) this.#completeDelayedFetch(evictedReplica);
  }

  #updateReplicaProgress(replicaId: number, offset: number): void {
    const { log, now } = this.#context;
    this.members.progressOf(replicaId)?.updateFetchState(offset, log.logEndOffset, now);
    if (this.#maybeUpdateHighWatermark()) this.#completeDelayedFetches();
  }

  /**
   * Only a committed record of this epoch commits the records before it. A record of an earlier epoch can still be
   * overwritten, even if a majority has it.
   */
  #maybeUpdateHighWatermark(): boolean {
    const end = this.members.majorityEndOffset;
    if (end <= this.#startOffset || !this.#highWatermark.advanceTo(end)) return false;
    if (!this.#hasBegun) {
      this.#hasBegun = true;
      this.#context.emit({ type: 'leader-epoch-started', epoch: this.epoch, offset: this.#highWatermark.offset });
    }
    return true;
  }

  #completeOrDelay(fetch: ReplicaFetch): void {
    this.#completeDelayedFetch(fetch.replicaId);
    const deadlineMs = this.#context.monotonic + Math.max(0, fetch.maxWaitMs);
    if (fetch.replicaId === CONSUMER || fetch.maxWaitMs <= 0 || this.#hasUpdate(fetch)) this.#completeFetch(fetch);
    else this.#delayedFetches.set(fetch.replicaId, { ...fetch, deadlineMs });
  }

  #completeDelayedFetches(): void {
    for (const waiting of this.#delayedFetches.values()) {
      if (this.#hasUpdate(waiting) || this.#context.monotonic >= waiting.deadlineMs) {
        this.#completeDelayedFetch(waiting.replicaId);
      }
    }
  }

  #completeDelayedFetch(replicaId: number): void {
    const waiting = this.#delayedFetches.get(replicaId);
    if (waiting === undefined) return;
    this.#delayedFetches.delete(replicaId);
    this.#completeFetch(waiting);
  }

  #hasUpdate({ replicaId, position }: ReplicaFetch): boolean {
    const sentHighWatermark = this.members.progressOf(replicaId)?.lastSentHighWatermark ?? -1;
    return this.#context.log.logEndOffset > position.offset || this.#highWatermark.offset > sentHighWatermark;
  }

  #completeFetch(fetch: ReplicaFetch): void {
    const { log, settings } = this.#context;
    const { offset: fromOffset } = fetch.position;
    const toOffset = fetch.replicaId === CONSUMER ? this.#highWatermark.offset : log.logEndOffset;
    const maxBytes = Math.max(1, Math.min(fetch.maxBytes, settings.limits.fetchMaxBytes));
    const isEmpty = fromOffset >= toOffset || fromOffset < log.logStartOffset;
    this.#respond(fetch, {}, isEmpty ? null : { from: 'log', fromOffset, toOffset, maxBytes });
  }

  #respond(
    { token, replicaId }: ReplicaFetch,
    found: Pick<Parameters<typeof fetchResponse>[0], 'diverging' | 'snapshotId'>,
    read: LogReadRequest | null,
  ): void {
    const { offset: highWatermark } = this.#highWatermark;
    const { logStartOffset } = this.#context.log;
    const progress = this.members.progressOf(replicaId);
    // A replica ignores the high watermark of a response that contains a diverging epoch or a snapshot id.
    const includesHighWatermark = found.diverging === undefined && found.snapshotId === undefined;
    if (progress !== null && includesHighWatermark) progress.lastSentHighWatermark = highWatermark;
    const response = { errorCode: 0, leader: this.#leaderAndEpoch, highWatermark, logStartOffset, ...found };
    this.#context.emit({ type: 'respond', token, read, ...fetchResponse(response) });
  }

  #respondWithSnapshotError(token: number, errorCode: number): void {
    const response = partitionErrorResponse('fetchSnapshot', errorCode, this.#leaderAndEpoch);
    this.#context.emit({ type: 'respond', token, read: null, ...response });
  }
}
