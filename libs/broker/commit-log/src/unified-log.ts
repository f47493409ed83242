import type { CleanableLog, CleaningState } from './cleaner/cleanable-log.ts';
import type { CleanedSegment } from './cleaner/cleaned-segment.ts';
import { LogAppender } from './append/log-appender.ts';
import { catchLogError, shortageOf } from './log-error-conversion.ts';
import type { LogConfig } from './log-config.ts';
import { LogError } from './log-error.ts';
import type { LogComponents } from './log-components.ts';
import { readWithoutEmptyBatches } from './read/empty-batches.ts';
import { LogReader } from './read/log-reader.ts';
import type { LogSegment } from './segments/log-segment.ts';
import type {
  AbortedTransaction,
  AppendCallback,
  AppendOptions,
  AppendResult,
  LocatedBatch,
  EpochEndOffset,
  FlushCallback,
  FollowerAppendOptions,
  LeaderEpochEntry,
  LogRead,
  LookupTrace,
  ProducerDescription,
  ProducerSequence,
  ReadOptions,
  SegmentDescription,
} from './partition-log.ts';
import { ReadGuard } from './read/read-guard.ts';
import { countDeletableSegments } from './retention/retention.ts';
import type { CheckpointedOffsets } from './directory/directory-checkpoints.ts';
import { checkFreeSpace } from './directory/free-space-check.ts';
import { type OffsetRange, TimeLookup } from './read/time-lookup.ts';

/**
 * Writes the recovery point checkpoint. This must happen before a truncation, because the next start must not trust
 * data that is written there afterwards.
 */
export type SaveRecoveryPoints = (done: FlushCallback) => void;

const NO_RECORDS: readonly Uint8Array[] = [];
const releaseNothing = (): void => {};

export class UnifiedLog implements CleanableLog {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string | null;
  readonly cleaning: CleaningState;
  readonly #components: LogComponents;
  readonly #appender: LogAppender;
  readonly #reader: LogReader;
  readonly #timeLookup: TimeLookup;
  readonly #readGuard = new ReadGuard((error) => this.#appender.fence(error));
  readonly #saveRecoveryPoints: SaveRecoveryPoints;
  #logStartOffset: number;
  #highWatermark: number;
  #isClosed = false;

  constructor(components: LogComponents, start: CheckpointedOffsets, saveRecoveryPoints: SaveRecoveryPoints) {
    const { environment, local, tail, epochs } = components;
    this.topic = local.identity.topic;
    this.partition = local.identity.partition;
    this.topicId = local.identity.topicId;
    this.#components = components;
    this.#saveRecoveryPoints = saveRecoveryPoints;
    this.#appender = new LogAppender(components, start.recoveryPoint, {
      logEndOffsetAdvanced: () => environment.listener.logEndOffsetAdvanced?.(this),
      failed: (error) => environment.listener.failed?.(this, error),
    });
    this.#reader = new LogReader(local.segments, tail, epochs.cache, environment);
    this.#timeLookup = new TimeLookup(local.segments, environment.openSegments, epochs.cache);
    this.#logStartOffset = start.logStartOffset;
    this.#highWatermark = start.highWatermark;
    this.cleaning = {
      cleanedOffset: start.cleanedOffset,
      isInProgress: false,
      isUncleanable: false,
      deleteHorizon: null,
    };
  }

  get components(): LogComponents {
    return this.#components;
  }

  get isCleanable(): boolean {
    return this.config.cleanupPolicy !== 'delete' && this.#appender.isAccepting;
  }

  get config(): LogConfig {
    return this.#components.config;
  }

  get hadDamagedEnd(): boolean {
    return this.#components.hadDamagedEnd;
  }

  get logStartOffset(): number {
    return this.#logStartOffset;
  }

  get logEndOffset(): number {
    return this.#appender.logEndOffset;
  }

  get nextAppendOffset(): number {
    return this.#appender.nextAppendOffset;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  get lastStableOffset(): number {
    const firstUnstable = this.#components.producers.firstUnstableOffset;
    if (firstUnstable === null) return this.#highWatermark;
    return Math.max(this.#logStartOffset, Math.min(this.#highWatermark, firstUnstable));
  }

  get recoveryPoint(): number {
    return this.#appender.recoveryPoint;
  }

  get sizeBytes(): number {
    return this.#components.local.segments.sizeBytes;
  }

  get queuedBytes(): number {
    return this.#appender.queuedBytes;
  }

  get failure(): LogError | null {
    return this.#appender.failure;
  }

  get latestLeaderEpoch(): number {
    return this.#components.epochs.cache.latestEpoch;
  }

  get leaderEpochs(): readonly LeaderEpochEntry[] {
    return this.#components.epochs.cache.entries;
  }

  get producers(): readonly ProducerDescription[] {
    return this.#components.producers.describe();
  }

  append(batches: Uint8Array, leaderEpoch: number, done: AppendCallback, options: AppendOptions = {}): AppendResult {
    return this.#appender.appendAsLeader(batches, leaderEpoch, options, done);
  }

  appendAsFollower(batches: Uint8Array, done: AppendCallback, options: FollowerAppendOptions = {}): AppendResult {
    return this.#appender.appendAsFollower(batches, options, done);
  }

  writeQueued(): void {
    this.#appender.writeQueued();
  }

  flush(done: FlushCallback): void {
    this.#appender.flush(done);
  }

  read(offset: number, options: ReadOptions): LogRead {
    this.#assertOpen();
    if (offset < this.#logStartOffset || offset > this.logEndOffset) {
      throw new LogError(
        'OFFSET_OUT_OF_RANGE',
        `offset ${offset} of ${this.topic}-${this.partition} is outside [${this.#logStartOffset}, ${this.logEndOffset}]`,
      );
    }
    const bound = Math.min(options.upperBound, this.logEndOffset);
    // A fetch that waits reads all its partitions again whenever one of them has new records.
    if (offset >= bound)
      return { records: NO_RECORDS, sizeBytes: 0, nextOffset: offset, cachedBytes: 0, release: releaseNothing };
    const { maxBytes, minOneBatch = true, loadListener, isForConsumer = false } = options;
    const isCompacted = isForConsumer && this.#components.local.mayHaveGaps;
    // Once the log is known to be corrupt, all reads verify.
    const regionAsChunk = this.#readGuard.corruptFrom === null && !isCompacted ? options.regionAsChunk : undefined;
    const readFrom = (from: number): LogRead =>
      this.#readGuard.read(
        from,
        () => this.#reader.read({ offset: from, bound, maxBytes, minOneBatch, regionAsChunk, loadListener }),
        isForConsumer ? (error) => this.#onCorruptRead(from, error) : undefined,
      );
    return isCompacted ? readWithoutEmptyBatches(offset, readFrom) : readFrom(offset);
  }

  findByTimestamp(timestamp: number, upperBound = this.logEndOffset, lowerBound = 0): LocatedBatch | null {
    this.#assertOpen();
    return this.#readGuard.read(
      this.#logStartOffset,
      () => this.#timeLookup.first(timestamp, this.#range(lowerBound, upperBound)),
      (error) => this.#onCorruptRead(this.#logStartOffset, error),
    );
  }

  findMaxTimestamp(upperBound = this.logEndOffset, lowerBound = 0): LocatedBatch | null {
    this.#assertOpen();
    return this.#readGuard.read(
      this.#logStartOffset,
      () => this.#timeLookup.latest(this.#range(lowerBound, upperBound)),
      (error) => this.#onCorruptRead(this.#logStartOffset, error),
    );
  }

  updateHighWatermark(offset: number): void {
    this.#highWatermark = Math.max(this.#logStartOffset, Math.min(offset, this.logEndOffset));
    this.#components.producers.onHighWatermarkUpdated(this.#highWatermark);
  }

  updateConfig(config: LogConfig): void {
    this.#components.config = config;
    this.#appender.configChanged();
  }

  assignLeaderEpoch(epoch: number, startOffset: number): void {
    this.#assertOpen();
    // Nothing is appended to a fenced log in this epoch. Batches beyond its end, which the next start may find, belong
    // to earlier epochs.
    if (this.failure !== null) return;
    if (this.#components.epochs.cache.assign(epoch, startOffset)) this.#components.epochs.saveInBackground();
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#components.epochs.cache.endOffsetFor(epoch, this.logEndOffset);
  }

  abortedTransactions(from: number, end: number): AbortedTransaction[] {
    this.#assertOpen();
    return this.#readGuard.read(from, () => this.#components.local.abortedTransactions(from, end));
  }

  startVerification(batch: ProducerSequence): number | null {
    return this.#components.producers.startVerification(batch, this.#components.environment.clock.now());
  }

  removeExpiredProducers(expirationMs: number): void {
    this.#components.producers.removeExpired(this.#components.environment.clock.now(), expirationMs);
  }

  truncateTo(offset: number, done: FlushCallback): void {
    const { local } = this.#components;
    const endOffsetAfter = (): number =>
      offset < this.#logStartOffset ? offset : local.endOffsetAfterTruncation(offset);
    this.#runExclusively(endOffsetAfter, done, () => {
      if (offset < this.#logStartOffset) this.#reset(offset);
      else if (offset < local.endOffset) this.#truncate(offset);
      else this.#truncateEpochs(offset);
    });
  }

  truncateFullyAndStartAt(offset: number, done: FlushCallback): void {
    this.#runExclusively(
      () => Math.min(offset, this.#logStartOffset),
      done,
      () => this.#reset(offset),
    );
  }

  markSuspect(): void {
    const { corruptFrom } = this.#readGuard;
    if (corruptFrom === null) return;
    const { segments } = this.#components.local;
    this.#lowerCheckpoints(segments.all[segments.indexOf(corruptFrom)]?.baseOffset ?? this.#logStartOffset);
    // Best effort: without the checkpoint, the next start trusts the data until a read finds the corruption again.
    this.#saveRecoveryPoints(() => {});
    for (const segment of segments.all) catchLogError(() => segment.invalidateCorruptHeader());
  }

  fence(error: LogError): void {
    this.#appender.fence(error);
  }

  checkFreeSpace(done: FlushCallback): void {
    checkFreeSpace(this.#components.environment.files, this.#components.local.identity.directory, done);
  }

  deleteRecordsBefore(offset: number): void {
    this.#assertOpen();
    if (offset > this.#highWatermark) {
      throw new LogError('OFFSET_OUT_OF_RANGE', `offset ${offset} is above the high watermark ${this.#highWatermark}`);
    }
    this.#maybeIncrementLogStartOffset(offset);
    this.#deleteOldSegments(this.#countSegmentsBelow(this.#logStartOffset));
  }

  applyRetention(now: number): number {
    if (this.#isClosed || this.failure !== null || this.cleaning.isInProgress) return 0;
    const { local, config } = this.#components;
    const segments = local.segments.all;
    const limits = { config, now, logStartOffset: this.#logStartOffset, highWatermark: this.#highWatermark };
    let count = countDeletableSegments(segments, limits);
    if (count === segments.length && !this.#rollIfIdle()) count -= 1;
    this.#deleteOldSegments(count);
    return count;
  }

  roll(): void {
    this.#assertOpen();
    this.#appender.writeQueued();
    this.#appender.whenIdle(() => this.#rollIfIdle());
  }

  traceLookup(offset: number): LookupTrace | null {
    if (this.#isClosed || offset < this.logStartOffset || offset >= this.logEndOffset) return null;
    return this.#reader.traceLookup(offset);
  }

  describeSegments(): readonly SegmentDescription[] {
    return this.#components.local.describe();
  }

  close(done: FlushCallback): void {
    if (this.#isClosed) return done(null);
    this.#isClosed = true;
    this.#appender.stopAppends();
    return this.#appender.whenIdle(() => {
      const failure = this.failure ?? catchLogError(() => this.#saveAndSync());
      this.#components.tail.clear();
      this.#components.local.closeFiles();
      done(failure);
    });
  }

  /** Makes the first sync include `parentDirectory`, so that the name of the new partition's directory is durable. */
  scheduleParentSync(parentDirectory: string): void {
    this.#appender.scheduleParentSync(parentDirectory);
  }

  /** Closes everything without saving, because the partition is being removed. */
  abandon(): void {
    this.#isClosed = true;
    this.#appender.abandon(new LogError('LOG_CLOSED', `${this.topic}-${this.partition} is being removed`));
    this.#components.epochs.abandon();
    this.#components.tail.clear();
    this.#components.local.closeFiles();
  }

  replaceSegments(segments: readonly LogSegment[], cleaned: CleanedSegment): void {
    const { local, tail } = this.#components;
    this.#appender.markClean(segments);
    tail.evictBelow(cleaned.state.nextOffset);
    const failure = catchLogError(() => local.replaceSegments(segments, cleaned));
    if (failure === null) return;
    const error = new LogError('LOG_FENCED', `cannot swap in a compacted segment: ${failure.message}`, {
      cause: failure,
    });
    this.#appender.fence(error);
    throw error;
  }

  reportCorruption(offset: number, error: LogError): void {
    this.#readGuard.onFailure(offset, error);
  }

  onScrubFailed(offset: number, error: LogError): void {
    this.#components.local.report('error', `The background check found corruption: ${error.message}`);
    this.#fenceIfReplaceable(offset, error);
  }

  onEpochsSaved(): void {
    this.#appender.onEpochsSaved();
  }

  #onCorruptRead(offset: number, error: LogError): void {
    const isKnown = this.#readGuard.corruptFrom !== null;
    if (!isKnown) this.#components.local.report('error', `A read found corruption: ${error.message}`);
    this.#fenceIfReplaceable(offset, error);
  }

  /** The only copy of a partition keeps taking appends, because fencing it would repair nothing. */
  #fenceIfReplaceable(offset: number, error: LogError): void {
    if (this.#components.environment.listener.isReplaceable?.(this) === true) this.#readGuard.onFailure(offset, error);
    else this.#readGuard.markCorrupt(offset);
  }

  #saveAndSync(): void {
    const { local, producers, snapshots, epochs } = this.#components;
    if (!epochs.isSaved) epochs.save();
    local.trySaveDerived('index', () => local.segments.active.onBecomeInactiveSegment());
    local.trySaveDerived('producer snapshot', () => snapshots.take(local.endOffset, producers));
    this.#appender.syncNow();
    local.syncIndexesOfGaps(this.cleaning.cleanedOffset ?? 0);
  }

  /**
   * Runs a truncation once nothing is in flight, and rejects appends until it is complete. Before the truncation, the
   * recovery point on disk is lowered to `endOffsetAfter`, the end of the data that stays unchanged.
   */
  #runExclusively(endOffsetAfter: () => number, done: FlushCallback, change: () => void): void {
    const giveUp = (): void => done(new LogError('LOG_CLOSED', `${this.topic}-${this.partition} is closed`));
    if (this.#isClosed) return giveUp();
    this.cleaning.isInProgress = false;
    const truncated = new LogError('LOG_TRUNCATED', 'the log is being truncated');
    const resume = (failure: LogError | null): void => {
      if (!this.#isClosed) this.#appender.resumeAppends();
      done(failure);
    };
    const complete = (failure: LogError | null): void => {
      if (failure !== null) this.#appender.fence(failure);
      resume(failure);
    };
    // Nothing has changed before the checkpoint is written, so the caller can retry after a shortage.
    const refuse = (failure: LogError): void => (shortageOf(failure) === null ? complete(failure) : resume(failure));
    return this.#appender.quiesce('LOG_TRUNCATED', truncated, () => {
      let end = this.logEndOffset;
      const earlierFailure = this.failure ?? catchLogError(() => this.#lowerCheckpoints((end = endOffsetAfter())));
      if (earlierFailure !== null) return refuse(earlierFailure);
      return this.#saveRecoveryPoints((error) => {
        // A shutdown records the end of the log. If the log were shorter, the next start would assume lost records.
        if (this.#isClosed) giveUp();
        else if (error !== null) refuse(error);
        else complete(this.failure ?? this.#tryChange(change, end));
      });
    });
  }

  /** A change that fails may have removed any data from `end` on, so the log no longer offers it. */
  #tryChange(change: () => void, end: number): LogError | null {
    const failure = catchLogError(change);
    if (failure === null) return null;
    const intactEnd = Math.min(Math.max(end, this.#logStartOffset), this.logEndOffset);
    this.#appender.truncate(intactEnd, failure);
    this.#highWatermark = Math.min(this.#highWatermark, intactEnd);
    return failure;
  }

  #lowerCheckpoints(offset: number): void {
    this.#appender.lowerRecoveryPoint(offset);
    if (this.cleaning.cleanedOffset !== null)
      this.cleaning.cleanedOffset = Math.min(this.cleaning.cleanedOffset, offset);
  }

  #truncate(offset: number): void {
    const { local, tail, producers, snapshots } = this.#components;
    this.#appender.markClean(local.truncateTo(offset));
    const end = local.endOffset;
    tail.truncate(end);
    snapshots.rebuild(producers, local.segments.all, end);
    this.#appender.truncate(end, new LogError('LOG_TRUNCATED', `the log was truncated to offset ${end}`));
    this.#highWatermark = Math.min(this.#highWatermark, end);
    this.#truncateEpochs(end);
    this.#appender.syncNow();
  }

  #reset(offset: number): void {
    const { local, tail, producers, snapshots, epochs } = this.#components;
    this.#appender.markClean(local.resetTo(offset));
    tail.clear();
    snapshots.removeAbove(-1);
    producers.reset(offset, new Map());
    epochs.cache.clear();
    epochs.saveInBackground();
    this.#logStartOffset = offset;
    this.#highWatermark = offset;
    this.#appender.resetTo(offset, new LogError('LOG_TRUNCATED', `the log was reset to offset ${offset}`));
  }

  #truncateEpochs(offset: number): void {
    const { epochs } = this.#components;
    if (epochs.cache.truncateFromEnd(offset)) epochs.saveInBackground();
  }

  #maybeIncrementLogStartOffset(offset: number): void {
    if (offset <= this.#logStartOffset) return;
    const { epochs, environment } = this.#components;
    this.#logStartOffset = offset;
    this.#highWatermark = Math.max(this.#highWatermark, offset);
    if (this.cleaning.cleanedOffset !== null)
      this.cleaning.cleanedOffset = Math.max(this.cleaning.cleanedOffset, offset);
    if (epochs.cache.truncateFromStart(offset)) epochs.saveInBackground();
    environment.listener.logStartOffsetRaised?.(this);
  }

  #deleteOldSegments(count: number): void {
    if (count === 0) return;
    this.cleaning.isInProgress = false;
    const { local, config, snapshots } = this.#components;
    const next = local.segments.all[count];
    if (next === undefined) return;
    // A failure does not prevent the deletion, which a full disk needs most.
    const failure = catchLogError(() => snapshots.preserve(next.baseOffset, local.segments.all.slice(0, count)));
    if (failure !== null) local.report('warn', `Cannot save the producers of deleted segments: ${failure.message}`);
    this.#appender.markClean(local.removeOldest(count, config.fileDeleteDelayMs));
    this.#maybeIncrementLogStartOffset(next.baseOffset);
  }

  #countSegmentsBelow(offset: number): number {
    const inactiveSegments = this.#components.local.segments.all.slice(0, -1);
    return inactiveSegments.filter((segment) => segment.nextOffset <= offset).length;
  }

  #rollIfIdle(): boolean {
    const { local } = this.#components;
    if (local.segments.active.sizeBytes === 0) return true;
    if (!this.#appender.isIdle || this.failure !== null) return false;
    const failure = catchLogError(() => this.#appender.roll(local.endOffset));
    if (failure !== null) local.report('warn', `Cannot create a segment: ${failure.message}`);
    return failure === null;
  }

  #range(lowerBound: number, upperBound: number): OffsetRange {
    return {
      from: Math.max(lowerBound, this.#logStartOffset),
      bound: Math.min(upperBound, this.logEndOffset),
    };
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new LogError('LOG_CLOSED', `${this.topic}-${this.partition} is closed`);
  }
}
