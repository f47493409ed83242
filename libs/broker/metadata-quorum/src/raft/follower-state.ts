/**
 * State of a follower for one leader and epoch: fetches the log, truncates the local log where it diverges, and
 * downloads a snapshot if the leader's log starts after the end of the local one.
 *
 * There is at most one request in flight, and none while a log change is not synced, because the fetch offset
 * acknowledges all records before it.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { HighWatermark } from './high-watermark.ts';
import { type LogChanges, committedRecordsLost } from './log-changes.ts';
import { endOf, truncationOffset } from './log-position.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { PreviousLeader } from './quorum-effects.ts';
import type { LogBatch } from './quorum-log.ts';
import type { RequestToSend } from './quorum-messages.ts';
import { fetchRequest, fetchSnapshotRequest } from './quorum-requests.ts';
import type { ParsedFetchResponse, ParsedFetchSnapshotResponse } from './parsed-responses.ts';
import { MAX_CONNECTION_FAILURES, VoterRequests } from './voter-requests.ts';
import { SnapshotDownload } from './snapshot-download.ts';

/** About the time of an election. A voter that is asked earlier still names the previous leader. */
const OBSERVER_DELAY_MS = 50;

export interface FollowerStateOptions<Batch extends LogBatch> {
  readonly context: QuorumContext<Batch>;
  readonly changes: LogChanges<Batch>;
  readonly highWatermark: HighWatermark<Batch>;
  readonly leaderId: number;
  readonly epoch: number;
  readonly initialTimeoutMs: number;
  /** Minimum time to follow the leader, even if it is found to be unreachable. */
  readonly minFollowMs: number;
}

export class FollowerState<Batch extends LogBatch> {
  readonly leaderId: number;
  readonly #context: QuorumContext<Batch>;
  readonly #changes: LogChanges<Batch>;
  readonly #highWatermark: HighWatermark<Batch>;
  readonly #epoch: number;
  readonly #minFollowUntilMs: number;
  readonly #requests: VoterRequests<Batch>;
  #deadlineMs: number;
  #isLeaderResponsive = false;
  #isLeaderUnreachable = false;
  #hasLeaderResponded = false;
  #lastContactMs: number;
  /** Whether a pending log change delayed a fetch. That time must not count as silence of the leader. */
  #wasFetchDelayed = false;
  #leaderHighWatermark = -1;
  #download: SnapshotDownload<Batch> | null = null;

  constructor(options: FollowerStateOptions<Batch>) {
    const { context, leaderId, initialTimeoutMs, minFollowMs } = options;
    this.#context = context;
    this.#changes = options.changes;
    this.#highWatermark = options.highWatermark;
    this.#epoch = options.epoch;
    this.leaderId = leaderId;
    this.#deadlineMs = context.monotonic + initialTimeoutMs;
    this.#minFollowUntilMs = context.monotonic + minFollowMs;
    this.#lastContactMs = context.monotonic;
    const { requestTimeoutMs, fetchTimeoutMs } = context.settings.timing;
    // At most half of the fetch timeout, so that one lost response does not cause an election.
    const timeoutMs = Math.min(requestTimeoutMs, fetchTimeoutMs / 2);
    this.#requests = new VoterRequests(context, [leaderId], timeoutMs, () => this.#buildRequest());
  }

  get isLeaderResponsive(): boolean {
    return this.#isLeaderResponsive;
  }

  /**
   * Returns this leader as the previous leader. `earlier` is the previous leader of the last state. If it is the same
   * one and did not respond in this state, its contact time stays, because following a leader again is not a contact.
   */
  asPreviousLeader(earlier: PreviousLeader | null): PreviousLeader {
    const { leaderId } = this;
    const isSame = earlier?.leaderId === leaderId && earlier.epoch === this.#epoch;
    if (isSame && !this.#hasLeaderResponded) return earlier;
    return { leaderId, epoch: this.#epoch, lastContactMs: this.#lastContactMs };
  }

  /**
   * Whether the leader was silent for the fetch timeout, not counting the time in which pending log changes delayed a
   * fetch.
   */
  get hasFetchTimeoutExpired(): boolean {
    return this.#changes.isSettled && this.#context.monotonic >= this.#deadlineMs;
  }

  get nextDueAtMs(): number {
    return this.#changes.isSettled ? Math.min(this.#deadlineMs, this.#requests.nextDueAtMs) : Infinity;
  }

  sendDue(): void {
    if (this.#changes.isSettled) this.#requests.sendDue();
    else this.#wasFetchDelayed = true;
  }

  handleLogChange(): void {
    this.#updateHighWatermark();
    if (!this.#changes.isSettled || !this.#wasFetchDelayed) return;
    this.#wasFetchDelayed = false;
    this.#deadlineMs = Math.max(this.#deadlineMs, this.#nextDeadlineMs);
  }

  backOff(): void {
    const { retryBackoffMs } = this.#context.settings.timing;
    this.#requests.schedule(this.leaderId, retryBackoffMs);
  }

  complete(requestId: number): boolean {
    return this.#requests.complete(requestId) !== null;
  }

  /**
   * Handles a request without a response. A leader whose connections are repeatedly refused or closed is probably
   * down, so the election starts before the fetch timeout expires. If the other voters can still reach the leader,
   * they reject the pre-vote. This node grants it from the first closed connection on, because the voters do not
   * notice a crash at the same moment.
   */
  handleFailure(requestId: number, isConnectionClosed: boolean): void {
    if (this.#requests.handleFailure(requestId, isConnectionClosed) === null) return;
    if (isConnectionClosed) this.#isLeaderResponsive = false;
    if (this.#requests.countUnreachable(MAX_CONNECTION_FAILURES) > 0) this.#abandonLeader();
  }

  /** A leader that responds is a later process than the one that has crashed. */
  handleCrash(nodeId: number): void {
    if (nodeId !== this.leaderId) return;
    const { monotonic, settings } = this.#context;
    // A lost machine closes no connection, so only its silence shows that it does not respond.
    if (monotonic - this.#lastContactMs > 2 * settings.timing.fetchMaxWaitMs) this.#isLeaderResponsive = false;
    if (!this.#isLeaderResponsive) this.#abandonLeader();
  }

  handleFetchResponse(response: ParsedFetchResponse, batches: readonly Batch[]): void {
    if (response.errorCode !== ErrorCode.NONE) return this.#logFetchError(response.errorCode);
    this.#recordContact();
    if (response.diverging !== null) return this.#truncate(response.diverging);
    if (response.snapshotId !== null) return this.#beginDownload(response.snapshotId);
    this.#leaderHighWatermark = response.highWatermark;
    if (batches.length > 0) this.#append(batches);
    this.#updateHighWatermark();
  }

  handleFetchSnapshotResponse(response: ParsedFetchSnapshotResponse): void {
    const download = this.#download;
    if (download === null) return;
    if (response.errorCode !== ErrorCode.NONE || response.chunk === null) {
      this.#logFetchError(response.errorCode);
      this.#endDownload();
      return;
    }
    this.#recordContact();
    switch (download.addChunk(response.chunk)) {
      case 'incomplete':
        return;
      case 'complete':
        this.#download = null;
        this.#changes.install(download.id);
        return;
      case 'invalid':
        this.#context.logMessage('warn', 'Received a different part of the snapshot than requested', {
          leaderId: this.leaderId,
          endOffset: download.id.endOffset,
          position: download.position,
        });
        this.#endDownload();
        this.backOff();
    }
  }

  end(): void {
    this.#endDownload();
  }

  #abandonLeader(): void {
    if (this.#isLeaderUnreachable) return;
    this.#isLeaderUnreachable = true;
    const earliestMs = Math.max(this.#context.monotonic, this.#minFollowUntilMs);
    this.#deadlineMs = Math.min(this.#deadlineMs, earliestMs + this.#electionDelayMs);
  }

  get #nextDeadlineMs(): number {
    return this.#context.monotonic + this.#context.settings.timing.fetchTimeoutMs;
  }

  /** Staggers the elections of the remaining voters. An observer searches for the winner of the first one. */
  get #electionDelayMs(): number {
    const { voterIds, nodeId, isVoter } = this.#context;
    if (!isVoter) return OBSERVER_DELAY_MS;
    const candidates = voterIds.filter((id) => id !== this.leaderId).toSorted((one, other) => one - other);
    return this.#context.electionDelayMs(candidates.indexOf(nodeId), candidates.length);
  }

  #buildRequest(): RequestToSend {
    const { settings, log } = this.#context;
    const download = this.#download;
    if (download !== null) return fetchSnapshotRequest(settings, this.#epoch, download.id, download.position);
    return fetchRequest(settings, this.#epoch, log, endOf(log), this.#maxWaitMs);
  }

  /**
   * The response must arrive well before the fetch timeout. The first fetch does not wait, which confirms the leader
   * immediately.
   */
  get #maxWaitMs(): number {
    const { fetchMaxWaitMs, fetchTimeoutMs } = this.#context.settings.timing;
    return this.#isLeaderResponsive ? Math.floor(Math.min(fetchMaxWaitMs, fetchTimeoutMs / 4)) : 0;
  }

  #recordContact(): void {
    this.#isLeaderResponsive = true;
    this.#isLeaderUnreachable = false;
    this.#hasLeaderResponded = true;
    this.#lastContactMs = this.#context.monotonic;
    this.#deadlineMs = this.#nextDeadlineMs;
    this.#requests.schedule(this.leaderId);
  }

  #truncate(diverging: { readonly epoch: number; readonly endOffset: number }): void {
    this.#changes.truncate(truncationOffset(this.#context.log, diverging), this.#highWatermark.offset);
  }

  #beginDownload(id: { readonly endOffset: number; readonly epoch: number }): void {
    const { offset } = this.#highWatermark;
    if (id.endOffset < offset) throw committedRecordsLost(`the leader's snapshot ends at ${id.endOffset}`, offset);
    this.#context.logMessage('info', 'Fetching a snapshot of the metadata log', { ...id });
    this.#download = new SnapshotDownload(this.#context, id);
  }

  #endDownload(): void {
    this.#download?.discard();
    this.#download = null;
  }

  /** KAFKA-18723: skips batches with a later epoch than that of the fetch. */
  #append(batches: readonly Batch[]): void {
    const accepted: Batch[] = [];
    let { offset: nextOffset, epoch } = endOf(this.#context.log);
    for (const batch of batches) {
      const continues = batch.baseOffset === nextOffset && batch.lastOffset >= batch.baseOffset;
      if (!continues || batch.epoch < epoch || batch.epoch > this.#epoch) break;
      accepted.push(batch);
      nextOffset = batch.lastOffset + 1;
      epoch = batch.epoch;
    }
    if (accepted.length > 0) return this.#changes.append(accepted);
    this.#context.logMessage('warn', 'Received records that do not continue the metadata log', {
      leaderId: this.leaderId,
      logEndOffset: nextOffset,
    });
    this.backOff();
  }

  #updateHighWatermark(): void {
    this.#highWatermark.advanceTo(Math.min(this.#leaderHighWatermark, this.#context.log.logEndOffset));
  }

  #logFetchError(errorCode: number): void {
    this.#context.logMessage('debug', 'Fetch from the metadata quorum leader failed', {
      leaderId: this.leaderId,
      errorCode,
    });
  }
}
