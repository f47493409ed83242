import { FileSystemError } from '@seatlog/runtime';
import { walkBatches } from './batch-walk.ts';
import { type CleanedSegment, swapCleanedFiles } from '../cleaner/cleaned-segment.ts';
import { writeGapMarker } from './gap-marker.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { type BatchesAhead, type RollCandidate, LogSegment, MAX_RELATIVE_OFFSET } from './log-segment.ts';
import type { AbortedTransaction, SegmentDescription } from '../partition-log.ts';
import { partitionName } from '../directory/partition-name.ts';
import { type SegmentFileType, segmentFilePath } from './segment-files.ts';
import { SegmentList } from './segment-list.ts';

export interface LogIdentity {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string | null;
  readonly directory: string;
}

/** Segments of a partition on disk. All operations are synchronous. */
export class LocalLog {
  readonly identity: LogIdentity;
  readonly segments: SegmentList;
  readonly #environment: LogEnvironment;
  readonly #hadGaps: boolean;
  #allowsGaps = false;

  constructor(
    identity: LogIdentity,
    environment: LogEnvironment,
    segments: readonly [LogSegment, ...LogSegment[]],
    mayHaveGaps: boolean,
  ) {
    this.#hadGaps = mayHaveGaps;
    this.identity = identity;
    this.#environment = environment;
    this.segments = new SegmentList(segments);
  }

  /** Offset after the last written batch. */
  get endOffset(): number {
    return this.segments.active.nextOffset;
  }

  /** Whether compaction may have removed offsets, also before the log was opened. */
  get mayHaveGaps(): boolean {
    return this.#hadGaps || this.#allowsGaps;
  }

  /** Whether this process has synced the gap marker. */
  get allowsGaps(): boolean {
    return this.#allowsGaps;
  }

  allowGaps(): void {
    if (!this.#allowsGaps) writeGapMarker(this.#environment.files, this.identity.directory);
    this.#allowsGaps = true;
  }

  /** Returns whether the batch belongs in the active segment, after the batches `ahead` that are queued for it. */
  canAppend(batch: RollCandidate, config: LogConfig, ahead: BatchesAhead | null): boolean {
    return this.segments.active.canAppend(batch, config, this.#environment.clock, ahead);
  }

  /**
   * Returns the base offset of a new segment for the batch. If possible, it is the end of the log even if the batch
   * follows a gap, so that a recovery can detect a segment that has lost its last batches.
   */
  baseOffsetFor(batch: { readonly baseOffset: number; readonly lastOffset: number }): number {
    return batch.lastOffset - this.endOffset > MAX_RELATIVE_OFFSET ? batch.baseOffset : this.endOffset;
  }

  roll(baseOffset: number): LogSegment {
    const sealed = this.segments.active;
    this.trySaveDerived('index', () => sealed.onBecomeInactiveSegment());
    const segment = this.#createSegment(baseOffset);
    this.segments.push(segment);
    this.#environment.openSegments.touch(sealed);
    return segment;
  }

  /**
   * Saves a derived file, such as an index. A failure is only logged, because the file can be rebuilt from the log.
   */
  trySaveDerived(what: string, save: () => void): void {
    try {
      save();
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      this.report('warn', `Cannot save ${what}; rebuilding it at the next start: ${error.message}`);
    }
  }

  /**
   * After a clean stop, a start believes the offset index about where a batch beside a gap belongs (Z8). An index that a
   * power failure has damaged would make a sound batch look corrupt, so a log with gaps syncs them before it closes.
   * The cleaner has already synced those below `cleanedOffset`.
   */
  syncIndexesOfGaps(cleanedOffset: number): void {
    if (!this.mayHaveGaps) return;
    const { files } = this.#environment;
    for (const { baseOffset } of this.segments.all.filter(({ nextOffset }) => nextOffset >= cleanedOffset)) {
      const path = segmentFilePath(this.identity.directory, baseOffset, 'index');
      if (files.stat(path) === null) continue;
      const file = files.open(path, 'write');
      try {
        file.syncNow();
      } finally {
        file.close();
      }
    }
  }

  endOffsetAfterTruncation(offset: number): number {
    const segment = this.segments.all[this.segments.indexOf(offset)] ?? this.segments.first;
    return offset >= this.endOffset ? this.endOffset : findTruncationPoint(segment, offset).nextOffset;
  }

  /**
   * Truncates the log to `offset`, including a batch that contains it, and syncs before returning. Returns the removed
   * segments.
   */
  truncateTo(offset: number): LogSegment[] {
    const removed = this.segments.removeFrom(Math.max(offset, this.segments.first.baseOffset) + 1);
    // Remove the newest segment first, so that an interruption leaves a log without gaps.
    for (const segment of removed.toReversed()) this.#deleteSegment(segment, 0);
    const active = this.segments.active;
    this.#environment.openSegments.remove(active);
    const truncationPoint = findTruncationPoint(active, offset);
    active.truncate(truncationPoint.position, truncationPoint.nextOffset);
    this.#environment.files.syncDirectory(this.identity.directory);
    return removed;
  }

  resetTo(offset: number): LogSegment[] {
    const removed = this.segments.removeFirst(this.segments.all.length);
    for (const segment of removed.toReversed()) this.#deleteSegment(segment, 0);
    this.segments.push(this.#createSegment(offset));
    this.#environment.files.syncDirectory(this.identity.directory);
    return removed;
  }

  /** The old files are unlinked without a delay, because a reader that still needs one has it open (C17). */
  replaceSegments(segments: readonly LogSegment[], cleaned: CleanedSegment): void {
    const { files, clock } = this.#environment;
    swapCleanedFiles(files, this.identity.directory, cleaned, () => {
      for (const old of segments) this.#deleteSegment(old, 0, old === segments[0] ? 'snapshot' : undefined);
    });
    const segment = new LogSegment(files, this.identity.directory, cleaned.baseOffset, clock.now());
    segment.restore(cleaned.state);
    this.segments.replace(segments.length, segment);
  }

  removeOldest(count: number, deleteDelayMs: number): LogSegment[] {
    const removed = this.segments.removeFirst(count);
    for (const segment of removed) {
      try {
        this.#deleteSegment(segment, deleteDelayMs);
      } catch (error) {
        if (!(error instanceof FileSystemError)) throw error;
        this.report('warn', `Cannot remove ${segment.path}; retrying at the next start: ${error.message}`);
      }
    }
    return removed;
  }

  abortedTransactions(from: number, end: number): AbortedTransaction[] {
    const found: AbortedTransaction[] = [];
    for (const segment of this.segments.all.slice(this.segments.indexOf(from))) {
      if (segment.transactionIndex.entries.length === 0) continue;
      const isComplete = segment.transactionIndex.collect(from, end, found);
      if (!this.segments.isActive(segment)) this.#environment.openSegments.touch(segment);
      if (isComplete) break;
    }
    return found;
  }

  describe(): SegmentDescription[] {
    return this.segments.all.map((segment) => ({
      baseOffset: segment.baseOffset,
      nextOffset: segment.nextOffset,
      sizeBytes: segment.sizeBytes,
      maxTimestamp: segment.maxTimestamp,
      active: this.segments.isActive(segment),
      synced: !segment.isDirty,
    }));
  }

  closeFiles(): void {
    for (const segment of this.segments.all) {
      this.#environment.openSegments.remove(segment);
      segment.close();
    }
  }

  report(level: 'info' | 'warn' | 'error', message: string): void {
    const { topic, partition } = this.identity;
    this.#environment.listener.report?.({ level, message, partition: partitionName(topic, partition) });
  }

  #createSegment(baseOffset: number): LogSegment {
    const { files, clock } = this.#environment;
    return LogSegment.create(files, this.identity.directory, baseOffset, clock.now());
  }

  #deleteSegment(segment: LogSegment, delayMs: number, keptType?: SegmentFileType): void {
    this.#environment.openSegments.remove(segment);
    segment.isDirty = false;
    segment.close();
    this.#environment.removal.remove(this.identity.directory, segment.baseOffset, delayMs, keptType);
  }
}

/** The log ends with its last remaining batch, also if compaction has left a gap after it. */
function findTruncationPoint(segment: LogSegment, offset: number): { position: number; nextOffset: number } {
  let nextOffset = segment.baseOffset;
  const { position } = walkBatches(
    segment.file,
    {
      from: segment.positionFor(offset - 1),
      to: segment.sizeBytes,
      expectedOffset: segment.baseOffset,
      depth: 'headers',
    },
    (_bytes, _at, lastOffset) => {
      if (lastOffset >= offset) return false;
      nextOffset = lastOffset + 1;
      return true;
    },
  );
  return { position, nextOffset };
}
