import { batchBaseOffset, type BatchHeaderView, batchPartitionLeaderEpoch } from '@seatlog/kafka-protocol';
import { type BatchCorruption, walkBatches, walkBatchesCooperatively } from '../segments/batch-walk.ts';
import { LeaderEpochCache } from '../indexes/leader-epoch-cache.ts';
import { readLeaderEpochs } from '../indexes/leader-epoch-file-cache.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { LogError } from '../log-error.ts';
import { shortageOf } from '../log-error-conversion.ts';
import { LogSegment, MAX_RELATIVE_OFFSET } from '../segments/log-segment.ts';
import { OffsetIndex } from '../indexes/offset-index.ts';
import type { LeaderEpochEntry } from '../partition-log.ts';
import { partitionName } from '../directory/partition-name.ts';
import { completeSwaps } from './swap-files.ts';
import { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import { ProducerStateManager } from '../producers/producer-state-manager.ts';
import {
  deleteZeroedIndex,
  sanityCheckSegment,
  restoreBelow,
  rebuildSegment,
  type ScanOptions,
  type SegmentScan,
  scanFromEnd,
} from './segment-recovery.ts';
import { parseSegmentFileName, segmentFilePath } from '../segments/segment-files.ts';
import type { LogIdentity } from '../segments/local-log.ts';
import type { CooperativeTask } from '../cooperative-task.ts';
import { SegmentIndexes } from '../indexes/segment-indexes.ts';
import { hasCorruptLength, verifyTail } from './segment-end.ts';
import { rewriteTail } from './tail-rewrite.ts';

export interface LoadOptions {
  readonly config: LogConfig;
  /** Whether the last shutdown was clean. If so, all data is trusted. */
  readonly hadCleanShutdown: boolean;
  /** Whether the partition was just created, so that there is nothing to load. */
  readonly isNew?: boolean;
  /** Whether this process has had the log open before, so that sockets may still hold parts of its files. */
  readonly wasOpen?: boolean;
  /** Everything below this offset was synced. */
  readonly recoveryPoint: number;
  /** Records below this offset were deleted. */
  readonly logStartOffset: number;
  /** Whether the log was compacted, so that batches may be missing anywhere. */
  readonly mayHaveGaps?: boolean;
  readonly cleanedOffset: number | null;
}

export interface LoadedLog {
  readonly segments: readonly [LogSegment, ...LogSegment[]];
  readonly logStartOffset: number;
  readonly producers: ProducerStateManager;
  readonly snapshots: ProducerSnapshots;
  readonly epochs: readonly LeaderEpochEntry[];
  readonly hasChangedEpochs: boolean;
  /** Whether the file of the epochs ends with one that has no records, and that `epochs` therefore leaves out. */
  readonly hasRemovedEmptyEpoch: boolean;
  readonly hadDamagedEnd: boolean;
}

/**
 * Loads the segments of a partition and recovers them if necessary.
 *
 * Data below the recovery point is trusted, and after a clean shutdown all data. For trusted segments only the indexes
 * are checked. All other batches are read and validated: the log ends at the first one that is incomplete, corrupt or
 * out of order, and later segments are removed. Corruption in a trusted segment is an error. The exception is a last
 * segment that was cut short: it ends with its last whole batch. Repairs are synced before the log is used.
 */
export function loadLog(
  identity: LogIdentity,
  environment: LogEnvironment,
  options: LoadOptions,
): CooperativeTask<LoadedLog> {
  return new LogLoader(identity, environment, options).load();
}

class LogLoader {
  readonly #identity: LogIdentity;
  readonly #environment: LogEnvironment;
  readonly #options: LoadOptions;
  readonly #snapshots: ProducerSnapshots;
  readonly #producers = new ProducerStateManager(0);
  readonly #epochs = new LeaderEpochCache();
  /** Data below this offset is trusted. */
  readonly #trustedEnd: number;
  readonly #opened: LogSegment[] = [];
  #isRepaired = false;
  #hadDamagedEnd = false;
  #isReplaying = false;
  #hasScannedMarker = false;

  constructor(identity: LogIdentity, environment: LogEnvironment, options: LoadOptions) {
    this.#identity = identity;
    this.#environment = environment;
    this.#options = options;
    this.#snapshots = new ProducerSnapshots(environment.files, identity.directory);
    this.#trustedEnd = options.hadCleanShutdown ? Number.POSITIVE_INFINITY : options.recoveryPoint;
  }

  /** A load that fails or is cancelled leaves no file open, because it may be retried many times. */
  *load(): CooperativeTask<LoadedLog> {
    let loaded: LoadedLog | null = null;
    try {
      loaded = yield* this.#load();
      if (this.#options.wasOpen === true) for (const segment of loaded.segments) segment.sentBytes = segment.sizeBytes;
      for (const segment of loaded.segments.slice(0, -1)) this.#allowClosing(segment, loaded.segments);
      return loaded;
    } finally {
      for (const segment of loaded === null ? this.#opened : []) {
        this.#environment.openSegments.remove(segment);
        segment.close();
      }
    }
  }

  /** Counts an inactive segment against the limit of open ones. */
  #allowClosing(segment: LogSegment, segments: readonly LogSegment[]): void {
    if (segment.isOpen && segment !== segments.at(-1)) this.#environment.openSegments.touch(segment);
  }

  *#load(): CooperativeTask<LoadedLog> {
    const { files } = this.#environment;
    const { directory } = this.#identity;
    if (this.#options.isNew === true) return this.#createEmpty();
    for (const name of completeSwaps(files, directory)) this.#report('info', `Completed the swap of ${name}`);
    const stored = readLeaderEpochs(files, directory);
    const storedEntries = typeof stored === 'string' ? [] : stored;
    for (const { epoch, startOffset } of storedEntries) this.#epochs.assign(epoch, startOffset);
    // The file is written in the background, so it may still have a removed epoch. Recovery asks the batches instead.
    this.#epochs.truncateFromEnd(this.#trustedEnd);
    const wasKilled = !this.#options.hadCleanShutdown && !this.#isLastIndexPreallocated();
    const found = yield* this.#loadSegments();
    if (typeof stored === 'string') yield* this.#rebuildEpochs(found, stored);
    else if (!this.#hasFirstEpoch(found)) yield* this.#rebuildEpochs(found, 'behind');
    const deletedBefore = wasKilled ? this.#startOffsetOfEpochs(found, storedEntries) : 0;
    const logStartOffset = Math.max(this.#options.logStartOffset, found[0]?.baseOffset ?? 0, deletedBefore);
    return yield* this.#finishLoading(found, storedEntries, logStartOffset);
  }

  /**
   * Returns a log start offset that a crash kept from its periodic checkpoint, or 0. The epochs are saved as soon as records
   * are deleted, and only a deletion moves the first entry into the middle of its epoch. That does not hold for Apache
   * Kafka, which starts a lost file anywhere.
   */
  #startOffsetOfEpochs([segment]: readonly LogSegment[], [first]: readonly LeaderEpochEntry[]): number {
    if (segment === undefined || first === undefined || first.startOffset > segment.nextOffset) return 0;
    return this.#epochs.epochAt(first.startOffset - 1) === first.epoch ? first.startOffset : 0;
  }

  #createEmpty(): LoadedLog {
    const { logStartOffset } = this.#options;
    return {
      segments: [this.#createSegment(logStartOffset)],
      logStartOffset,
      producers: this.#producers,
      snapshots: this.#snapshots,
      epochs: [],
      hasChangedEpochs: false,
      hasRemovedEmptyEpoch: false,
      hadDamagedEnd: false,
    };
  }

  #createSegment(baseOffset: number): LogSegment {
    const { files, clock } = this.#environment;
    const segment = LogSegment.create(files, this.#identity.directory, baseOffset, clock.now());
    this.#opened.push(segment);
    return segment;
  }

  *#finishLoading(
    found: readonly LogSegment[],
    storedEpochs: readonly LeaderEpochEntry[],
    logStartOffset: number,
  ): CooperativeTask<LoadedLog> {
    const [first, ...rest] = this.#ensureActiveSegment(found, logStartOffset);
    const segments = [first, ...rest] as const;
    const active = rest.at(-1) ?? first;
    this.#epochs.truncateFromEnd(active.nextOffset);
    this.#epochs.truncateFromStart(logStartOffset);
    yield* this.#finishProducers(segments, active.nextOffset);
    if (this.#isRepaired || !this.#options.hadCleanShutdown) yield* this.#sync(segments);
    active.loadFirstTimestamp();
    // Epochs without records are removed at every start. They do not count as a change, so that the start does not wait
    // for a file write for each idle partition.
    const epochsWithRecords = storedEpochs.filter((entry) => entry.startOffset < active.nextOffset);
    return {
      segments,
      logStartOffset,
      producers: this.#producers,
      snapshots: this.#snapshots,
      epochs: this.#epochs.entries,
      hasChangedEpochs: JSON.stringify(epochsWithRecords) !== JSON.stringify(this.#epochs.entries),
      hasRemovedEmptyEpoch: epochsWithRecords.length < storedEpochs.length,
      hadDamagedEnd: this.#hadDamagedEnd || active.nextOffset < this.#options.recoveryPoint,
    };
  }

  #ensureActiveSegment(found: readonly LogSegment[], logStartOffset: number): [LogSegment, ...LogSegment[]] {
    const [first, ...rest] = found;
    const end = found.at(-1)?.nextOffset ?? logStartOffset;
    if (first !== undefined && end >= logStartOffset) return [first, ...rest];
    for (const segment of found) segment.close();
    this.#removeSegments(
      found.map((segment) => segment.baseOffset),
      `the log ends at ${end}, before its start offset ${logStartOffset}`,
    );
    this.#isRepaired = true;
    this.#isReplaying = false;
    return [this.#createSegment(logStartOffset)];
  }

  *#finishProducers(segments: readonly LogSegment[], end: number): CooperativeTask<void> {
    if (this.#isReplaying) {
      this.#producers.updateMapEndOffset(end);
      this.#snapshots.removeAbove(end);
    } else {
      yield* this.#snapshots.rebuildCooperatively(this.#producers, segments, end);
    }
    this.#snapshots.removeStraySnapshots(segments);
  }

  *#loadSegments(): CooperativeTask<LogSegment[]> {
    const baseOffsets = this.#baseOffsets();
    const segments: LogSegment[] = [];
    let expected = baseOffsets[0] ?? 0;
    for (const [index, baseOffset] of baseOffsets.entries()) {
      if (!this.#canFollow(baseOffset, expected)) {
        this.#removeSegments(baseOffsets.slice(index), `expected offset ${expected}`);
        break;
      }
      const { files, clock, openSegments } = this.#environment;
      const segment = new LogSegment(files, this.#identity.directory, baseOffset, clock.now());
      segments.push(segment);
      this.#opened.push(segment);
      const nextBaseOffset = baseOffsets[index + 1];
      yield null;
      const isComplete = yield* this.#loadSegment(segment, nextBaseOffset, segments);
      expected = segment.nextOffset;
      if (nextBaseOffset !== undefined && isComplete) openSegments.touch(segment);
      if (isComplete) continue;
      this.#removeSegments(baseOffsets.slice(index + 1), `the log ends at offset ${expected}`);
      break;
    }
    return segments;
  }

  /**
   * Returns whether a segment may follow an end offset of `expected`. A new segment begins where the previous one ends,
   * so a gap means lost records, unless compaction or deletion removed them. A gap that is too large for a segment was
   * left by compaction on the leader.
   */
  #canFollow(baseOffset: number, expected: number): boolean {
    const { logStartOffset } = this.#options;
    if (baseOffset === expected) return true;
    const isRemoved =
      this.#mayBeCompacted(baseOffset) || baseOffset <= logStartOffset || baseOffset - expected > MAX_RELATIVE_OFFSET;
    if (baseOffset > expected && isRemoved) return true;
    if (Math.max(baseOffset, expected) > this.#trustedEnd) return false;
    throw this.#corrupt(
      baseOffset > expected
        ? `offsets ${expected} to ${baseOffset - 1} are missing from ${this.#identity.directory}`
        : `segment ${baseOffset} overlaps the previous one, which ends at ${expected}`,
    );
  }

  /**
   * Only Apache Kafka's cleaner leaves gaps between segments, also above its checkpoints if it is killed. In that case the
   * last index is still preallocated. Otherwise a gap in unsynced data comes from a power failure.
   */
  #mayBeCompacted(offset: number): boolean {
    const { mayHaveGaps = false, cleanedOffset } = this.#options;
    if (!mayHaveGaps) return false;
    return offset <= Math.max(this.#trustedEnd, cleanedOffset ?? 0) || this.#isLastIndexPreallocated();
  }

  /** The sign of a log that Apache Kafka did not close. */
  #isLastIndexPreallocated(): boolean {
    const lastIndex = segmentFilePath(this.#identity.directory, this.#baseOffsets().at(-1) ?? 0, 'index');
    const size = this.#environment.files.stat(lastIndex)?.size ?? 0;
    return size > this.#options.config.segmentIndexBytes - OffsetIndex.ENTRY_BYTES;
  }

  /** Returns false if the log ends within this segment. */
  *#loadSegment(
    segment: LogSegment,
    nextBaseOffset: number | undefined,
    loadedSegments: readonly LogSegment[],
  ): CooperativeTask<boolean> {
    const isLast = nextBaseOffset === undefined;
    const isTrusted = isLast ? this.#options.hadCleanShutdown : nextBaseOffset <= this.#trustedEnd;
    const expectedEnd = nextBaseOffset ?? this.#options.recoveryPoint;
    if (this.#options.mayHaveGaps === true && !this.#hasSyncedIndexes(expectedEnd))
      deleteZeroedIndex(this.#environment.files, this.#identity.directory, segment);
    const scan = yield* isTrusted
      ? this.#sanityCheck(segment, expectedEnd)
      : this.#recoverSegment(segment, loadedSegments);
    if (scan === null) return true;
    const isComplete = yield* this.#applyScan(segment, scan, isLast);
    if (isTrusted && this.#hasScannedMarker) yield* this.#snapshots.rebuildTransactionIndex(loadedSegments, segment);
    return isComplete;
  }

  /** Returns null if the indexes match the segment. Otherwise rebuilds them. */
  *#sanityCheck(segment: LogSegment, expectedEnd: number): CooperativeTask<SegmentScan | null> {
    const { files } = this.#environment;
    const { directory } = this.#identity;
    const checked = sanityCheckSegment(files, directory, segment, this.#options.config.indexIntervalBytes);
    if (checked?.nextOffset !== expectedEnd) yield* this.#verifyTail(segment, expectedEnd);
    if (checked === null || segment.transactionIndex.isMalformed) {
      this.#report('info', `Rebuilding the indexes of ${segment.path}, because they do not match the log`);
      return yield* rebuildSegment(files, directory, segment, this.#scanOptions(segment, false));
    }
    segment.replaceIndexes(checked.indexes);
    segment.restore(checked);
    return null;
  }

  /** After a crash, the indexes may be damaged or describe truncated batches, unless the cleaner has written them. */
  #hasSyncedIndexes(segmentEnd: number): boolean {
    const { hadCleanShutdown, cleanedOffset } = this.#options;
    return hadCleanShutdown || segmentEnd <= (cleanedOffset ?? 0);
  }

  *#verifyTail(segment: LogSegment, expectedEnd: number): CooperativeTask<void> {
    if (expectedEnd <= segment.baseOffset || !this.#hasSyncedIndexes(expectedEnd)) return;
    const indexes = SegmentIndexes.load(this.#environment.files, this.#identity.directory, segment.baseOffset);
    if (indexes !== null) yield* verifyTail(segment, indexes, expectedEnd);
  }

  *#recoverSegment(segment: LogSegment, loadedSegments: readonly LogSegment[]): CooperativeTask<SegmentScan> {
    const { files } = this.#environment;
    const { directory } = this.#identity;
    const { config, mayHaveGaps = false } = this.#options;
    const options = this.#scanOptions(segment, config.cleanupPolicy === 'delete' && !mayHaveGaps);
    const isPartlyTrusted = segment.baseOffset < this.#trustedEnd && !segment.transactionIndex.isMalformed;
    const hasTrustedPart = isPartlyTrusted && restoreBelow(files, directory, segment, this.#options.recoveryPoint);
    if (!hasTrustedPart) segment.restore({ ...EMPTY, nextOffset: segment.baseOffset });
    segment.transactionIndex.truncate(this.#trustedEnd);
    yield* this.#startReplay(segment, loadedSegments);
    return yield* hasTrustedPart ? scanFromEnd(segment, options) : rebuildSegment(files, directory, segment, options);
  }

  *#startReplay(segment: LogSegment, loadedSegments: readonly LogSegment[]): CooperativeTask<void> {
    if (this.#isReplaying) return;
    this.#isReplaying = true;
    yield* this.#snapshots.rebuildCooperatively(this.#producers, loadedSegments, segment.nextOffset);
  }

  #scanOptions(segment: LogSegment, isContiguous: boolean): ScanOptions {
    const { indexIntervalBytes } = this.#options.config;
    return {
      indexIntervalBytes,
      isContiguous,
      replay: (bytes, position, headers, lastOffset) => this.#replay(segment, bytes, position, headers, lastOffset),
    };
  }

  /** Truncates the segment at the first corrupt batch. Throws if that would hide corruption in trusted data. */
  *#applyScan(segment: LogSegment, scan: SegmentScan, isLast: boolean): CooperativeTask<boolean> {
    this.#isRepaired = true;
    const size = segment.file.size();
    const corruption = scan.corruption;
    if (corruption !== null) {
      this.#assertRecoverable(segment, scan, corruption, isLast);
      this.#hadDamagedEnd = true;
      const where = `cut at position ${scan.validBytes} of ${size}, offset ${scan.nextOffset}`;
      this.#report('warn', `${segment.path}: ${where} (batch with bad ${corruption})`);
      if (this.#options.wasOpen === true) yield* segment.detachReaders(scan.validBytes);
      else segment.file.truncate(scan.validBytes);
    }
    if (isLast && !this.#options.hadCleanShutdown && scan.nextOffset < this.#options.recoveryPoint) {
      this.#report(
        'warn',
        `The log ends at ${scan.nextOffset}, before the recovery point ${this.#options.recoveryPoint}`,
      );
    }
    segment.transactionIndex.truncate(scan.nextOffset);
    segment.transactionIndex.syncNow();
    this.#saveIndexes(segment, isLast);
    return corruption === null;
  }

  /** A full disk must not keep the records from being read. The indexes then stay in memory. */
  #saveIndexes(segment: LogSegment, isLast: boolean): void {
    try {
      if (isLast) segment.indexes.save();
      else segment.onBecomeInactiveSegment();
    } catch (error) {
      if (shortageOf(error) !== 'LOG_OUT_OF_SPACE') throw error;
      this.#report('warn', `Cannot save the indexes of ${segment.path}, because the disk is full`);
    }
  }

  #assertRecoverable(segment: LogSegment, scan: SegmentScan, corruption: BatchCorruption, isLast: boolean): void {
    if (scan.nextOffset >= this.#trustedEnd) return;
    if (isLast && corruption === 'truncated' && !hasCorruptLength(segment.file, scan.validBytes)) return;
    throw this.#corrupt(`${segment.path} at position ${scan.validBytes}: batch with bad ${corruption}`);
  }

  #replay(
    segment: LogSegment,
    bytes: Uint8Array,
    position: number,
    headers: BatchHeaderView,
    lastOffset: number,
  ): void {
    this.#maybeAssignEpoch(position, headers);
    if (this.#isReplaying) {
      const aborted = this.#producers.replay(bytes, position, headers, lastOffset);
      if (aborted !== null) segment.transactionIndex.append(aborted);
    } else {
      this.#hasScannedMarker ||= headers.isControl(position);
    }
  }

  #maybeAssignEpoch(position: number, headers: BatchHeaderView): void {
    const epoch = headers.partitionLeaderEpoch(position);
    if (epoch > this.#epochs.latestEpoch) this.#epochs.assign(epoch, headers.baseOffset(position));
  }

  /**
   * The stored epochs may start too late: they are truncated to the log start offset, and a crash can prevent the
   * checkpoint of that offset.
   */
  #hasFirstEpoch([first]: readonly LogSegment[]): boolean {
    if (first === undefined || first.sizeBytes === 0) return true;
    let isKnown = true;
    const options = {
      from: first.positionFor(this.#options.logStartOffset),
      to: first.sizeBytes,
      expectedOffset: first.baseOffset,
      depth: 'headers',
    } as const;
    walkBatches(first.file, options, (bytes, position) => {
      const epoch = batchPartitionLeaderEpoch(bytes, position);
      const at = Math.max(batchBaseOffset(bytes, position), this.#options.logStartOffset);
      isKnown = epoch < 0 || this.#epochs.epochAt(at) >= 0;
      return false;
    });
    return isKnown;
  }

  *#rebuildEpochs(segments: readonly LogSegment[], reason: 'missing' | 'malformed' | 'behind'): CooperativeTask<void> {
    if (segments.every((segment) => segment.sizeBytes === 0)) return;
    // A log that was never synced may not have written the file yet.
    const level = reason === 'behind' || (reason === 'missing' && this.#trustedEnd === 0) ? 'info' : 'warn';
    this.#report(level, `leader-epoch-checkpoint is ${reason}; rebuilding it from the log`);
    this.#epochs.clear();
    for (const segment of segments) {
      const options = {
        from: 0,
        to: segment.sizeBytes,
        expectedOffset: segment.baseOffset,
        depth: 'headers',
      } as const;
      yield* walkBatchesCooperatively(
        segment.file,
        options,
        (_bytes, position, _lastOffset, _filePosition, headers) => {
          this.#maybeAssignEpoch(position, headers);
          return true;
        },
      );
      this.#allowClosing(segment, segments);
    }
  }

  #removeSegments(baseOffsets: readonly number[], reason: string): void {
    for (const baseOffset of baseOffsets) {
      this.#report('warn', `Removing segment ${baseOffset}: ${reason}`);
      this.#environment.removal.remove(this.#identity.directory, baseOffset, this.#options.config.fileDeleteDelayMs);
    }
    if (baseOffsets.length > 0) this.#isRepaired = true;
  }

  *#sync(segments: readonly LogSegment[]): CooperativeTask<void> {
    for (const segment of segments) {
      if (segment.nextOffset < this.#options.recoveryPoint) continue;
      yield* this.#rewriteTail(segment);
      yield segment.file;
      this.#allowClosing(segment, segments);
    }
    this.#environment.files.syncDirectory(this.#identity.directory);
  }

  /**
   * The last sync may have failed before the process ended. That matters if appends are acknowledged after a sync. It
   * also matters in a compacted log, where a later recovery would take the lost batches for removed ones.
   */
  *#rewriteTail(segment: LogSegment): CooperativeTask<void> {
    const { hadCleanShutdown, config, recoveryPoint, mayHaveGaps = false } = this.#options;
    const isCompacted = mayHaveGaps || config.cleanupPolicy !== 'delete';
    if (hadCleanShutdown || (config.flushMessages === Number.POSITIVE_INFINITY && !isCompacted)) return;
    yield* rewriteTail(segment, segment.indexes.positionFor(recoveryPoint));
  }

  #baseOffsets(): number[] {
    return this.#environment.files
      .readDirectory(this.#identity.directory)
      .map((entry) => parseSegmentFileName(entry.name))
      .filter((name) => name !== null)
      .filter((name) => name.type === 'log')
      .map((name) => name.baseOffset)
      .sort((left, right) => left - right);
  }

  #corrupt(message: string): LogError {
    return new LogError('LOG_CORRUPT', message);
  }

  #report(level: 'info' | 'warn', message: string): void {
    const { topic, partition } = this.#identity;
    this.#environment.listener.report?.({ level, message, partition: partitionName(topic, partition) });
  }
}

const EMPTY = { sizeBytes: 0, nextOffset: -1, maxTimestamp: -1, offsetOfMaxTimestamp: -1 };
