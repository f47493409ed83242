/**
 * Follower of one partition: decides where to fetch from and how to apply the responses.
 *
 *     follow ──▶ ready; truncating to the HW first if the log has no epochs; leaderless            R24
 *     ready ──startFetch──▶ fetching                                                               R1
 *     fetching ──records──▶ appending ──appended──▶ ready, with the leader's HW and log start      R3, R4, R27
 *     fetching ──a batch that begins before the log end──▶ truncating ──truncated──▶ appending
 *     fetching ──no records──▶ ready, with the same offsets                                        R4
 *     fetching ──diverging──▶ truncating ──truncated──▶ ready                                      R24
 *     fetching ──diverging below the leader's log start──▶ truncating, to restart the log there    R24
 *     fetching ──out of range──▶ listing-offsets ──leader-offsets──▶ truncating, or delayed         R26
 *     fetching ──fenced──▶ fenced, until `follow`                                                  R25
 *     fetching, listing-offsets ──any other error──▶ delayed ──backoff──▶ ready                     R2
 *     fetching ──the leader lacks the latest metadata──▶ delayed, with a shorter backoff at first  R2
 *     fetching, listing-offsets ──the request fails──▶ delayed, in the same way                    R2
 *     fetching ──the log still writes a batch of its time as leader──▶ delayed, in the same way    R2
 *     appending, truncating ──failed──▶ failed, until `follow`
 *
 * Guarantees: a response to a request from before `startFetch` is ignored (R28, F23). The high watermark of a response
 * that causes a truncation is ignored, because the logs must be compared again first.
 *
 * Requirements for the caller: `follow` is the first event. Execute effects before the next event. Report the result
 * of each `append`, `truncate`, `reset-log` and `list-offsets` exactly once. Nobody else may change the log
 * while `isWriting` is true.
 */
import { batchBaseOffset, ErrorCode, errorByCode } from '@seatlog/kafka-protocol';
import { NO_LEADER } from '../cluster-view.ts';
import { logLine, wakeFetches } from '../replica-effects.ts';
import type { ClockReading } from '@seatlog/runtime';
import { type TopicIdPartition, partitionName } from '../topic-id-partition.ts';
import { type ReplicaLog, UNDEFINED_EPOCH } from '../replica-log.ts';
import type { FetchedRecords, PartitionFetchState } from './fetch-state.ts';
import { appendableBatches, type FetchedBatches } from './fetched-batches.ts';
import type { FollowerEffect } from './follower-effects.ts';
import type { FetchedPartition, FetchPosition, FollowerEvent, LogWriteResult } from './follower-events.ts';
import { truncationOffset } from './truncation.ts';

export interface PartitionFollowerOptions {
  readonly identity: TopicIdPartition;
  readonly log: ReplicaLog;
  /** `replica.fetch.backoff.ms`. */
  readonly fetchBackoffMs: number;
}

/**
 * Errors of a leader that has not received the latest metadata yet. All brokers receive it within milliseconds of each
 * other, and after a leader failure writes wait for the first fetch of every ISR member. The first retry is therefore
 * fast, and the pause doubles up to the regular backoff.
 */
const METADATA_LAG_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);
/** Also follows a failed request, because a connection that was reset usually opens again at once. */
const INITIAL_BACKOFF_MS = 50;
const NO_BATCHES: FetchedBatches = { records: new Uint8Array(0), stoppedBy: null };

export class PartitionFollower {
  readonly identity: TopicIdPartition;
  /** Topic id and partition as one string, for maps. */
  readonly key: string;
  readonly #log: ReplicaLog;
  readonly #fetchBackoffMs: number;
  #state: PartitionFetchState = { type: 'leaderless' };
  #leaderId = NO_LEADER;
  #leaderEpoch = -1;
  #leaderHighWatermark = 0;
  #nextListOffsetsId = 1;
  #nextBackoffMs = INITIAL_BACKOFF_MS;
  #lastLoggedError: number = ErrorCode.NONE;

  constructor({ identity, log, fetchBackoffMs }: PartitionFollowerOptions) {
    this.identity = identity;
    this.key = `${identity.topicId}:${identity.partition}`;
    this.#log = log;
    this.#fetchBackoffMs = fetchBackoffMs;
  }

  get state(): PartitionFetchState {
    return this.#state;
  }

  get leaderId(): number {
    return this.#leaderId;
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get isWriting(): boolean {
    return this.#state.type === 'appending' || this.#state.type === 'truncating';
  }

  /** Number of records between the log end and the last known high watermark of the leader (R30). */
  get lag(): number {
    return Math.max(0, this.#leaderHighWatermark - this.#log.logEndOffset);
  }

  /** Whether a leader has responded, and this replica has all records that the leader had committed by then. */
  get hasCaughtUp(): boolean {
    return this.#leaderHighWatermark > 0 && this.lag === 0;
  }

  /** Time of the next fetch: -Infinity if it can be fetched now, +Infinity if it must wait for an event. */
  get dueAtMs(): number {
    // A fetch implies that this replica can keep up, but a failed log cannot append the next record.
    if (this.#log.failure !== null) return Number.POSITIVE_INFINITY;
    if (this.#state.type === 'ready' || this.#state.type === 'fetching') return Number.NEGATIVE_INFINITY;
    return this.#state.type === 'delayed' ? this.#state.untilMs : Number.POSITIVE_INFINITY;
  }

  /** Whether the response to this request would be applied. */
  awaitsResponse(requestId: number): boolean {
    return this.#isFetching(requestId) && this.#isLogEndUnchanged();
  }

  /** Adds this partition to the fetch with this id, and to the later ones of its session. `dueAtMs` must have passed. */
  startFetch(requestId: number): FetchPosition {
    const fetchOffset = this.#log.logEndOffset;
    this.#state = { type: 'fetching', requestId, fetchOffset };
    return {
      currentLeaderEpoch: this.#leaderEpoch,
      fetchOffset,
      lastFetchedEpoch: this.#log.latestLeaderEpoch,
      logStartOffset: this.#log.logStartOffset,
    };
  }

  step(event: FollowerEvent, now: ClockReading): readonly FollowerEffect[] {
    const effects: FollowerEffect[] = [];
    switch (event.type) {
      case 'follow':
        this.#follow(event.leaderId, event.leaderEpoch, effects);
        break;
      case 'fetched':
        if (!this.#isFetching(event.requestId)) break;
        if (this.#isLogEndUnchanged()) this.#handleFetchResponse(event.response, now, effects);
        else if (this.#isLogIdle) this.#transitionTo({ type: 'ready' }, effects);
        // The next response would be discarded too, for as long as the disk takes.
        else this.#delay(now, effects, this.#nextBackoff());
        break;
      case 'fetch-failed':
        if (this.#isFetching(event.requestId)) this.#delay(now, effects, this.#nextBackoff());
        break;
      case 'appended':
        this.#handleAppended(event.outcome, now, effects);
        break;
      case 'truncated':
        this.#handleTruncated(event.outcome, now, effects);
        break;
      case 'leader-offsets':
        if (this.#isAwaitingOffsets(event.listOffsetsId))
          this.#handleLeaderOffsets(event.logStartOffset, event.logEndOffset, now, effects);
        break;
      case 'leader-offsets-failed':
        if (this.#isAwaitingOffsets(event.listOffsetsId)) this.#delay(now, effects, this.#nextBackoff());
        break;
    }
    return effects;
  }

  #isFetching(requestId: number): boolean {
    return this.#state.type === 'fetching' && this.#state.requestId <= requestId;
  }

  /**
   * Whether the log still ends at the fetch offset. It may not if this broker, as the former leader, was still writing
   * a batch. The response does not apply to the current log end then.
   */
  #isLogEndUnchanged(): boolean {
    return this.#isLogIdle && this.#state.type === 'fetching' && this.#state.fetchOffset === this.#log.logEndOffset;
  }

  get #isLogIdle(): boolean {
    return this.#log.nextAppendOffset === this.#log.logEndOffset;
  }

  #isAwaitingOffsets(listOffsetsId: number): boolean {
    return this.#state.type === 'listing-offsets' && this.#state.listOffsetsId === listOffsetsId;
  }

  #follow(leaderId: number, leaderEpoch: number, effects: FollowerEffect[]): void {
    this.#leaderId = leaderId;
    this.#leaderEpoch = leaderEpoch;
    this.#nextBackoffMs = INITIAL_BACKOFF_MS;
    this.#lastLoggedError = ErrorCode.NONE;
    const state = this.#state;
    if (state.type === 'appending' || state.type === 'truncating') {
      this.#state = { ...state, isSuperseded: true };
      return;
    }
    this.#startFollowing(effects);
  }

  #startFollowing(effects: FollowerEffect[]): void {
    const { latestLeaderEpoch, logEndOffset, highWatermark } = this.#log;
    if (this.#leaderId === NO_LEADER) this.#transitionTo({ type: 'leaderless' }, effects);
    else if (latestLeaderEpoch === UNDEFINED_EPOCH && logEndOffset > highWatermark) {
      // Without epochs the logs cannot be compared. Only records below the high watermark are known to match the
      // leader's.
      effects.push(
        logLine(
          'info',
          this.#truncationMessage(
            highWatermark,
            'missing leader epochs, without which only records below the high watermark are safe',
          ),
        ),
      );
      this.#truncate(highWatermark, effects);
    } else this.#transitionTo({ type: 'ready' }, effects);
  }

  #handleFetchResponse(response: FetchedPartition, now: ClockReading, effects: FollowerEffect[]): void {
    switch (response.errorCode) {
      case ErrorCode.NONE:
        this.#nextBackoffMs = INITIAL_BACKOFF_MS;
        this.#lastLoggedError = ErrorCode.NONE;
        if (response.divergingEpoch.epoch === UNDEFINED_EPOCH) this.#handleBatches(response, now, effects);
        else this.#truncateOnFetchResponse(response, effects);
        return;
      case ErrorCode.OFFSET_OUT_OF_RANGE:
        this.#requestLeaderOffsets(effects);
        return;
      case ErrorCode.FENCED_LEADER_EPOCH:
        this.#transitionTo({ type: 'fenced' }, effects);
        return;
      default:
        this.#handleFetchError(response.errorCode, now, effects);
    }
  }

  /**
   * A leader without the latest metadata usually receives it within milliseconds, so log a warning only if the error
   * persists.
   */
  #handleFetchError(errorCode: number, now: ClockReading, effects: FollowerEffect[]): void {
    const backoffMs = METADATA_LAG_ERRORS.has(errorCode) ? this.#nextBackoff() : this.#fetchBackoffMs;
    const shouldWarn = backoffMs >= this.#fetchBackoffMs && errorCode !== this.#lastLoggedError;
    if (shouldWarn) this.#lastLoggedError = errorCode;
    const message = `Fetch rejected by the leader: ${errorByCode(errorCode).name}`;
    effects.push(logLine(shouldWarn ? 'warn' : 'debug', message));
    this.#delay(now, effects, backoffMs);
  }

  #nextBackoff(): number {
    const backoffMs = Math.min(this.#nextBackoffMs, this.#fetchBackoffMs);
    this.#nextBackoffMs = 2 * backoffMs;
    return backoffMs;
  }

  #handleBatches(response: FetchedPartition, now: ClockReading, effects: FollowerEffect[]): void {
    const receivedBytes = response.records ?? NO_BATCHES.records;
    const { records, stoppedBy } =
      receivedBytes.length === 0 ? NO_BATCHES : appendableBatches(receivedBytes, this.#leaderEpoch);
    // Ignore the offsets of a response with a later epoch, because this log has not been compared with that epoch.
    const { highWatermark, logStartOffset } = stoppedBy === 'later-epoch' ? this.#log : response;
    this.#leaderHighWatermark = highWatermark;
    if (stoppedBy === 'damage') {
      effects.push(logLine('error', 'Received a batch with an invalid checksum; not appending it'));
    }
    if (records.length > 0) {
      this.#appendOrReplace({ records, leaderHighWatermark: highWatermark, leaderLogStart: logStartOffset }, effects);
      return;
    }
    this.#applyLeaderOffsets(highWatermark, logStartOffset, effects);
    // No usable batch. Back off, because an immediate refetch would return the same bytes.
    if (receivedBytes.length > 0) this.#delay(now, effects);
    else this.#transitionTo({ type: 'ready' }, effects);
  }

  #appendOrReplace(fetched: FetchedRecords, effects: FollowerEffect[]): void {
    const { logStartOffset, logEndOffset } = this.#log;
    const firstOffset = batchBaseOffset(fetched.records);
    if (firstOffset >= logEndOffset) {
      this.#append(fetched, effects);
      return;
    }
    // The leader's log starts inside this batch, so nothing before the batch could be compared. The whole batch
    // replaces the local records from its base offset on.
    const type = firstOffset < logStartOffset ? 'reset-log' : 'truncate';
    // Copy the records, because the caller may reuse the response buffer after this step.
    this.#startTruncation({ type, offset: firstOffset }, effects, {
      ...fetched,
      records: Uint8Array.from(fetched.records),
    });
  }

  #append({ records, leaderHighWatermark, leaderLogStart }: FetchedRecords, effects: FollowerEffect[]): void {
    effects.push({ type: 'append', records });
    this.#transitionTo({ type: 'appending', leaderHighWatermark, leaderLogStart, isSuperseded: false }, effects);
  }

  /**
   * R4, R27: the high watermark must not exceed the local log end, and the log start must not exceed the high
   * watermark.
   */
  #applyLeaderOffsets(leaderHighWatermark: number, leaderLogStart: number, effects: FollowerEffect[]): void {
    const { logStartOffset, logEndOffset } = this.#log;
    const before = this.#log.highWatermark;
    const highWatermark = Math.max(logStartOffset, Math.min(leaderHighWatermark, logEndOffset));
    if (highWatermark !== before) effects.push({ type: 'update-high-watermark', highWatermark });
    const logStart = Math.min(leaderLogStart, highWatermark);
    if (logStart > logStartOffset) effects.push({ type: 'raise-log-start', logStartOffset: logStart });
    if (highWatermark > before) effects.push(wakeFetches('high-watermark'));
  }

  #truncateOnFetchResponse(response: FetchedPartition, effects: FollowerEffect[]): void {
    const { divergingEpoch: diverging, logStartOffset: leaderStart } = response;
    if (diverging.endOffset <= leaderStart) {
      // The leader has deleted all records of this epoch. The local records of the epoch cannot be compared and may be
      // from a different history.
      this.#truncateFullyAndStartAt(leaderStart, effects);
      return;
    }
    const offset = truncationOffset(this.#log, diverging);
    const reason = `leader epoch ${diverging.epoch}, which ends at offset ${diverging.endOffset} on the leader`;
    effects.push(logLine('info', this.#truncationMessage(offset, reason)));
    this.#truncate(offset, effects);
  }

  #truncationMessage(offset: number, reason: string): string {
    return `Truncating partition ${partitionName(this.identity)} to offset ${offset} due to ${reason}`;
  }

  #truncate(offset: number, effects: FollowerEffect[]): void {
    const isBelowLogStart = offset < this.#log.logStartOffset;
    this.#startTruncation(isBelowLogStart ? { type: 'reset-log', offset } : { type: 'truncate', offset }, effects);
  }

  #startTruncation(
    effect: FollowerEffect,
    effects: FollowerEffect[],
    recordsToAppend: FetchedRecords | null = null,
  ): void {
    const { logEndOffset, latestLeaderEpoch } = this.#log;
    effects.push(effect);
    this.#transitionTo(
      {
        type: 'truncating',
        endOffsetBefore: logEndOffset,
        latestEpochBefore: latestLeaderEpoch,
        recordsToAppend,
        isSuperseded: false,
      },
      effects,
    );
  }

  #handleAppended(outcome: LogWriteResult, now: ClockReading, effects: FollowerEffect[]): void {
    const state = this.#state;
    if (state.type !== 'appending') return;
    if (outcome === 'failed') this.#fail(effects);
    else if (state.isSuperseded) this.#startFollowing(effects);
    else if (outcome === 'retry') this.#delay(now, effects);
    else {
      this.#applyLeaderOffsets(state.leaderHighWatermark, state.leaderLogStart, effects);
      this.#transitionTo({ type: 'ready' }, effects);
    }
  }

  #handleTruncated(outcome: LogWriteResult, now: ClockReading, effects: FollowerEffect[]): void {
    const state = this.#state;
    if (state.type !== 'truncating') return;
    const isUnchanged =
      state.endOffsetBefore === this.#log.logEndOffset && state.latestEpochBefore === this.#log.latestLeaderEpoch;
    if (outcome === 'failed') this.#fail(effects);
    else if (state.isSuperseded) this.#startFollowing(effects);
    else if (outcome === 'retry' || isUnchanged) this.#delay(now, effects);
    else if (state.recordsToAppend !== null) this.#append(state.recordsToAppend, effects);
    else this.#transitionTo({ type: 'ready' }, effects);
  }

  #requestLeaderOffsets(effects: FollowerEffect[]): void {
    const listOffsetsId = this.#nextListOffsetsId++;
    effects.push({ type: 'list-offsets', leaderId: this.#leaderId, listOffsetsId });
    this.#transitionTo({ type: 'listing-offsets', listOffsetsId }, effects);
  }

  /** R26: the leader's log ends before the local one, or starts after its end. */
  #handleLeaderOffsets(leaderStart: number, leaderEnd: number, now: ClockReading, effects: FollowerEffect[]): void {
    const { logEndOffset } = this.#log;
    if (leaderEnd < logEndOffset) {
      effects.push(logLine('warn', this.#truncationMessage(leaderEnd, `the end of the leader's log`)));
      this.#truncate(leaderEnd, effects);
    } else if (leaderStart > logEndOffset) {
      this.#truncateFullyAndStartAt(leaderStart, effects);
    } else this.#delay(now, effects);
  }

  #truncateFullyAndStartAt(leaderStart: number, effects: FollowerEffect[]): void {
    const name = partitionName(this.identity);
    const message = `The leader's log of ${name} starts at offset ${leaderStart}; deleting the local log and restarting it there`;
    effects.push(logLine('warn', message));
    this.#startTruncation({ type: 'reset-log', offset: leaderStart }, effects);
  }

  #delay(now: ClockReading, effects: FollowerEffect[], backoffMs = this.#fetchBackoffMs): void {
    this.#transitionTo({ type: 'delayed', untilMs: now.monotonicMs + backoffMs }, effects);
  }

  #fail(effects: FollowerEffect[]): void {
    effects.push(logLine('error', 'Log failed; stopped fetching the partition'));
    this.#transitionTo({ type: 'failed' }, effects);
  }

  #transitionTo(state: PartitionFetchState, effects: FollowerEffect[]): void {
    this.#state = state;
    effects.push({ type: 'fetch-state-changed' });
  }
}
