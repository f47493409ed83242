import { batchBaseOffset } from '@seatlog/kafka-protocol';
import type { Cancel } from '@seatlog/runtime';
import { checkContinuity, validateBatches, queueBatches, checkProducers, stampBatches } from './append-validation.ts';
import { PendingAppends, failAll } from './pending-appends.ts';
import { LogError, type LogErrorCode } from '../log-error.ts';
import { catchLogError, shortageOf, toLogError } from '../log-error-conversion.ts';
import type { LogComponents } from '../log-components.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import { LogSyncer } from './log-syncer.ts';
import { LogWriter, type QueuedBatch } from './log-writer.ts';
import type {
  AbortedTransaction,
  AppendCallback,
  AppendOptions,
  AppendResult,
  FlushCallback,
  FollowerAppendOptions,
} from '../partition-log.ts';

export interface LogAppenderListener {
  logEndOffsetAdvanced(): void;
  /** The log is fenced (permanent) or out of space (transient). */
  failed(error: LogError): void;
}

/**
 * Write path of a log. Batches get their offsets and are queued immediately, and are written at the end of the event
 * loop turn. The log end offset advances after the write, or after the sync if the topic requires one.
 *
 * A failed write also fails everything queued behind it and leaves the log unchanged. A failed sync fences the log.
 */
export class LogAppender {
  readonly #components: LogComponents;
  readonly #listener: LogAppenderListener;
  readonly #writer: LogWriter;
  readonly #syncer: LogSyncer;
  readonly #pendingAppends: PendingAppends;
  #isWriteScheduled = false;
  readonly #writeQueue = (): void => {
    this.#isWriteScheduled = false;
    this.#writer.write();
  };
  #nextOffset: number;
  #recoveryPoint: number;
  #failure: LogError | null = null;
  #rejectionCode: LogErrorCode | null = null;
  #flushTimer: Cancel | null = null;

  constructor(components: LogComponents, recoveryPoint: number, listener: LogAppenderListener) {
    const { environment, local } = components;
    this.#components = components;
    this.#listener = listener;
    this.#nextOffset = local.endOffset;
    this.#recoveryPoint = recoveryPoint;
    this.#pendingAppends = new PendingAppends(local.endOffset);
    this.#writer = new LogWriter({
      segmentFor: (batch) =>
        local.canAppend(batch, components.config, null) ? local.segments.active : this.roll(local.baseOffsetFor(batch)),
      isSameSegment: (batch, ahead) => local.canAppend(batch, components.config, ahead),
      onWritten: (batches, segment) => this.#onWritten(batches, segment),
      onWriteFailed: (batches, error) => this.#onWriteFailed(batches, error),
    });
    this.#syncer = new LogSyncer(
      environment,
      local.identity.directory,
      { onSynced: () => this.#onSynced(), onSyncFailed: (error) => this.fence(error) },
      recoveryPoint,
    );
  }

  get nextAppendOffset(): number {
    return this.#nextOffset;
  }

  get logEndOffset(): number {
    return this.#pendingAppends.logEndOffset;
  }

  get queuedBytes(): number {
    return this.#writer.queuedBytes;
  }

  get recoveryPoint(): number {
    return this.#recoveryPoint;
  }

  get failure(): LogError | null {
    return this.#failure;
  }

  appendAsLeader(batches: Uint8Array, leaderEpoch: number, options: AppendOptions, done: AppendCallback): AppendResult {
    const rejection = this.#validateAppend(batches, false);
    if (rejection !== null) return { accepted: false, error: rejection };
    const sequenceCheck = checkProducers(batches, this.#components.producers, options, this.#nextOffset);
    if (sequenceCheck?.outcome === 'rejected') return { accepted: false, error: sequenceCheck.error };
    if (sequenceCheck?.outcome === 'duplicate') {
      const { firstOffset, lastOffset } = sequenceCheck;
      this.#acceptDuplicate(lastOffset + 1, done);
      return {
        accepted: true,
        firstOffset,
        lastOffset,
        logAppendTime: this.#usesLogAppendTime() ? sequenceCheck.timestamp : -1,
        isDuplicate: true,
      };
    }
    const firstOffset = this.#nextOffset;
    const appendTime = this.#usesLogAppendTime() ? this.#components.environment.clock.now() : null;
    stampBatches(batches, { firstOffset, leaderEpoch, appendTime });
    this.#scheduleWrite();
    return this.#accept(batches, firstOffset, appendTime ?? -1, done);
  }

  appendAsFollower(batches: Uint8Array, options: FollowerAppendOptions, done: AppendCallback): AppendResult {
    const { allowGaps = true, isImmediate = false } = options;
    const rejection = this.#validateAppend(batches, true) ?? this.#checkContinuity(batches, allowGaps);
    if (rejection !== null) return { accepted: false, error: rejection };
    const result = this.#accept(batches, batchBaseOffset(batches), -1, done);
    if (isImmediate) this.#writer.write();
    else this.#scheduleWrite();
    return result;
  }

  writeQueued(): void {
    this.#writer.write();
  }

  flush(done?: FlushCallback): void {
    this.#flushTimer?.();
    this.#flushTimer = null;
    this.#syncer.request(this.#components.local.endOffset, done);
  }

  roll(baseOffset: number): LogSegment {
    const { local, producers, snapshots } = this.#components;
    const segment = local.roll(baseOffset);
    local.trySaveDerived('producer snapshot', () => snapshots.take(segment.baseOffset, producers));
    this.#syncer.markDirectoryDirty();
    this.#syncer.request(segment.baseOffset);
    return segment;
  }

  get isAccepting(): boolean {
    return this.#failure === null && this.#rejectionCode === null;
  }

  get isIdle(): boolean {
    return this.#writer.isIdle;
  }

  /**
   * Removed segments need no sync, but their removal does. Otherwise a power failure could bring one back without its
   * records, below the recovery point, where a gap counts as corruption.
   */
  markClean(segments: readonly LogSegment[]): void {
    for (const segment of segments) this.#syncer.markClean(segment);
    this.#syncer.markDirectoryDirty();
  }

  /** Rejects further appends. Queued ones are still written. */
  stopAppends(): void {
    this.#rejectionCode = 'LOG_CLOSED';
    this.#flushTimer?.();
    this.#writer.write();
  }

  /** Fails queued appends and runs the action once nothing is in flight. No write or sync starts until `resumeAppends`. */
  quiesce(code: LogErrorCode, error: LogError, action: () => void): void {
    this.#rejectionCode = code;
    this.#writer.failQueued(error);
    this.#syncer.pause();
    this.whenIdle(action);
  }

  resumeAppends(): void {
    this.#rejectionCode = null;
    this.#syncer.resume();
  }

  lowerRecoveryPoint(offset: number): void {
    this.#recoveryPoint = Math.min(this.#recoveryPoint, offset);
  }

  scheduleParentSync(parentDirectory: string): void {
    this.#syncer.markDirectoryDirty();
    this.#syncer.markParentDirty(parentDirectory);
  }

  /** Runs the action once nothing is queued or in flight. */
  whenIdle(action: () => void): void {
    this.#writer.whenIdle(() => this.#syncer.whenIdle(() => this.#components.epochs.whenIdle(action)));
  }

  /** Syncs everything before returning. Nothing may be in flight. */
  syncNow(): void {
    this.#syncer.syncNow(this.#components.local.endOffset);
    this.#onSynced();
  }

  truncate(endOffset: number, error: LogError): void {
    this.#nextOffset = endOffset;
    this.#recoveryPoint = Math.min(this.#recoveryPoint, endOffset);
    this.#syncer.truncate(endOffset, error);
    failAll(this.#pendingAppends.truncate(endOffset), error);
  }

  resetTo(offset: number, error: LogError): void {
    this.#nextOffset = offset;
    this.#recoveryPoint = offset;
    failAll(this.#pendingAppends.takeAll(), error);
    this.#pendingAppends.resetTo(offset);
    this.#syncer.truncate(-1, error);
    this.#syncer.syncNow(offset);
  }

  /** Rejects all further appends and fails the pending ones, because their durability is unknown. */
  fence(error: LogError): void {
    if (this.#failure !== null) return;
    this.abandon(error);
    this.#listener.failed(error);
  }

  /** Like `fence`, but does not notify the owner, which is removing the log. */
  abandon(error: LogError): void {
    this.#failure ??= error;
    this.#flushTimer?.();
    this.#writer.stop();
    this.#writer.failQueued(error);
    this.#syncer.fail(error);
    failAll(this.#pendingAppends.takeAll(), error);
  }

  /** Pending appends may meet the new flush settings. */
  configChanged(): void {
    this.#completeAppends();
  }

  #validateAppend(batches: Uint8Array, keepsOffsets: boolean): LogError | null {
    if (this.#failure !== null) return this.#failure;
    if (this.#rejectionCode !== null)
      return new LogError(this.#rejectionCode, 'the log does not accept appends at the moment');
    const limit = this.#components.environment.limits.queuedBytesPerPartition;
    const queued = this.#writer.queuedBytes + batches.length;
    if (queued > limit && this.#writer.queuedBytes > 0) {
      return new LogError(
        'LOG_QUEUE_FULL',
        `the append would raise the queue to ${queued} bytes, the limit is ${limit}`,
      );
    }
    return validateBatches(batches, keepsOffsets);
  }

  /** The gap marker must be on disk before the first gap is. */
  #checkContinuity(batches: Uint8Array, allowGaps: boolean): LogError | null {
    const { local } = this.#components;
    const error = checkContinuity(batches, this.#nextOffset, allowGaps && local.allowsGaps);
    if (error === null || !allowGaps) return error;
    return checkContinuity(batches, this.#nextOffset, true) ?? catchLogError(() => local.allowGaps());
  }

  #accept(batches: Uint8Array, firstOffset: number, logAppendTime: number, done: AppendCallback): AppendResult {
    const { tail, producers } = this.#components;
    const lastOffset = queueBatches(batches, tail, producers, done, this.#writer);
    this.#nextOffset = lastOffset + 1;
    return { accepted: true, firstOffset, lastOffset, logAppendTime, isDuplicate: false };
  }

  #scheduleWrite(): void {
    if (this.#isWriteScheduled) return;
    this.#isWriteScheduled = true;
    this.#components.environment.schedule.atEndOfTurn(this.#writeQueue);
  }

  #acceptDuplicate(nextOffset: number, done: AppendCallback): void {
    if (nextOffset <= this.logEndOffset) this.#components.environment.schedule.atEndOfTurn(() => done(null));
    else this.#pendingAppends.addRetry(nextOffset, done);
  }

  #usesLogAppendTime(): boolean {
    return this.#components.config.messageTimestampType === 'LogAppendTime';
  }

  #onWritten(batches: readonly QueuedBatch[], segment: LogSegment): void {
    if (this.#failure !== null) return this.#failAfterFence(batches, this.#failure);
    try {
      this.#updateState(batches, segment);
    } catch (cause) {
      this.fence(toLogError(cause));
      return this.#failAfterFence(batches, toLogError(cause));
    }
    for (const batch of batches) if (batch.done !== null) this.#pendingAppends.add(batch.lastOffset + 1, batch.done);
    this.#maybeFlush();
    return this.#completeAppends();
  }

  #updateState(batches: readonly QueuedBatch[], segment: LogSegment): void {
    const { local, producers, epochs, config } = this.#components;
    const { indexIntervalBytes } = config;
    let hasNewEpoch = false;
    for (const batch of batches) {
      segment.onAppended(batch, indexIntervalBytes);
      const aborted = batch.producer === null ? null : producers.commit(batch.producer, batch.transactionStep);
      if (aborted !== null) this.#indexAborted(aborted, segment);
      if (batch.leaderEpoch > epochs.cache.latestEpoch) {
        hasNewEpoch = epochs.cache.assign(batch.leaderEpoch, batch.baseOffset) || hasNewEpoch;
      }
    }
    producers.updateMapEndOffset(local.endOffset);
    this.#nextOffset = Math.max(this.#nextOffset, local.endOffset);
    this.#syncer.markDirty(segment);
    if (hasNewEpoch) epochs.saveEventually();
    if (segment.indexes.isSaveDue) local.trySaveDerived('index', () => segment.indexes.save());
  }

  #indexAborted(aborted: AbortedTransaction, { transactionIndex }: LogSegment): void {
    if (transactionIndex.entries.length === 0) this.#syncer.markDirectoryDirty();
    transactionIndex.append(aborted);
    this.#components.local.trySaveDerived('transaction index', () => transactionIndex.save());
  }

  /** A write completed after the log was fenced. It is not acknowledged, because the bytes may not be durable. */
  #failAfterFence(batches: readonly QueuedBatch[], failure: LogError): void {
    failAll(completionsOf(batches), failure);
  }

  #maybeFlush(): void {
    const { local, config, environment } = this.#components;
    if (local.endOffset - this.#syncer.syncedOffset >= config.flushMessages) this.flush();
    else if (config.flushMs !== Number.POSITIVE_INFINITY) {
      this.#flushTimer ??= environment.timers.schedule(config.flushMs, () => this.flush());
    }
  }

  #onSynced(): void {
    const { epochs } = this.#components;
    if (epochs.isSaved) this.#recoveryPoint = this.#syncer.syncedOffset;
    else epochs.saveInBackground();
    this.#completeAppends();
  }

  /** The recovery point may advance only after the leader epoch file is on disk. */
  onEpochsSaved(): void {
    if (this.#failure === null && this.#components.epochs.isSaved) this.#recoveryPoint = this.#syncer.syncedOffset;
  }

  #completeAppends(): void {
    const previousEndOffset = this.#pendingAppends.logEndOffset;
    const completed = this.#pendingAppends.takeCompleted(
      this.#syncer.syncedOffset,
      this.#components.config.flushMessages,
    );
    if (this.#pendingAppends.logEndOffset > previousEndOffset) this.#listener.logEndOffsetAdvanced();
    for (const done of completed) done(null);
  }

  /** Advances the log end offset to `endOffset`, although no append waits for it. */
  #advanceTo(endOffset: number): void {
    if (endOffset <= this.#pendingAppends.logEndOffset) return;
    this.#pendingAppends.add(endOffset, () => undefined);
    this.#maybeFlush();
    this.#completeAppends();
  }

  #onWriteFailed(batches: readonly QueuedBatch[], error: LogError): void {
    const { local, tail, producers } = this.#components;
    const endOffset = local.endOffset;
    this.#nextOffset = endOffset;
    tail.truncate(endOffset);
    producers.dropStaged();
    const failedAppends = [...completionsOf(batches), ...this.#pendingAppends.truncate(endOffset)];
    // A follower append can span several segments. The part that was written stays in the log, although the append
    // fails.
    if (this.#failure === null && error.code !== 'LOG_FENCED') this.#advanceTo(endOffset);
    if (error.code === 'LOG_FENCED') this.fence(error);
    // The disk is full or no segment could be created. Only these appends are lost, and the failure may be transient.
    else if (shortageOf(error) !== null || error.code === 'LOG_IO_FAILED') this.#listener.failed(error);
    failAll(failedAppends, error);
  }
}

function completionsOf(batches: readonly QueuedBatch[]): AppendCallback[] {
  return batches.map((batch) => batch.done).filter((done) => done !== null);
}
