import { RECORD_BATCH_OVERHEAD } from '@seatlog/kafka-protocol';
import type { LogConfig } from '../log-config.ts';
import type { CleanerConfig } from '../directory/log-directory.ts';
import { type LogSegment, MAX_RELATIVE_OFFSET } from '../segments/log-segment.ts';
import type { FlushCallback } from '../partition-log.ts';
import { segmentFilePath } from '../segments/segment-files.ts';
import { TimeIndex } from '../indexes/time-index.ts';
import type { CleanableLog } from './cleanable-log.ts';
import { type CleanableRange, sizeOf } from './cleanable-range.ts';
import { deleteCleanedFiles } from './cleaned-segment.ts';
import type { CleaningTask } from './cleaning-task.ts';
import { RemoteSegmentCleaner } from './remote-segment-cleaner.ts';
import {
  type CleanedGroup,
  type CleaningJob,
  CorruptBatchError,
  LocalSegmentCleaner,
  type SegmentCleaner,
  type SegmentSlice,
} from './segment-cleaner.ts';

export interface CleaningPassOptions {
  readonly range: CleanableRange;
  readonly config: CleanerConfig;
  readonly now: number;
  /** Writes the recovery points and the cleaner checkpoint. */
  readonly saveCheckpoints: (done: FlushCallback) => void;
}

export interface CleaningResult {
  readonly endOffset: number;
  readonly bytesBefore: number;
  readonly bytesAfter: number;
  readonly keylessRecords: number;
}

/** Consecutive segments that become one. */
interface SegmentGroup {
  readonly baseOffset: number;
  readonly segments: LogSegment[];
  nextOffset: number;
  sizeBytes: number;
}

/**
 * Compacts a log once: maps the keys of the dirty range to their last offsets, and then rewrites all segments up to the
 * end of the map. The oldest segments are swapped first, so that a pass can end anywhere without removing a tombstone or
 * a marker before the records that it refers to.
 */
export function* cleanLog(log: CleanableLog, options: CleaningPassOptions): CleaningTask<CleaningResult> {
  const { thread, minThreadBytes } = options.config;
  const cleanable = segmentsBelow(log, options.range.firstUncleanableOffset);
  const cleaner =
    thread !== null && sizeOf(cleanable) >= minThreadBytes
      ? new RemoteSegmentCleaner(thread)
      : new LocalSegmentCleaner(log.components.environment.files);
  try {
    return yield* cleanWith(cleaner, log, options);
  } catch (cause) {
    if (!(cause instanceof CorruptBatchError)) throw cause;
    const { baseOffset, position, corruption } = cause.batch;
    const segment = cleanable.find((each) => each.baseOffset === baseOffset) as LogSegment;
    const error = segment.corruptionError(position, corruption);
    log.reportCorruption(baseOffset, error);
    throw error;
  } finally {
    cleaner.close();
  }
}

function* cleanWith(
  cleaner: SegmentCleaner,
  log: CleanableLog,
  options: CleaningPassOptions,
): CleaningTask<CleaningResult> {
  const { local } = log.components;
  const endOffset = yield* cleaner.buildOffsetMap(describeJob(log, options));
  const segments = segmentsBelow(log, endOffset);

  // After a crash, the recovery must begin behind the cleaned segments, and find the producer state there (C12).
  yield* syncSnapshot(log, (local.segments.all[segments.length] ?? local.segments.active).baseOffset);
  yield options.saveCheckpoints;
  local.allowGaps();

  let bytesAfter = 0;
  let last: CleanedGroup | undefined;
  for (const group of groupSegments(segments, log.config)) {
    last = yield* cleanGroup(cleaner, log, group);
    log.replaceSegments(group.segments, last.segment);
    bytesAfter += last.segment.state.sizeBytes;
  }
  log.cleaning.cleanedOffset = endOffset;
  log.cleaning.deleteHorizon = last?.latestDeleteHorizon ?? null;
  yield options.saveCheckpoints;
  return { endOffset, bytesBefore: sizeOf(segments), bytesAfter, keylessRecords: last?.keylessRecords ?? 0 };
}

function segmentsBelow(log: CleanableLog, offset: number): LogSegment[] {
  return log.components.local.segments.all.filter(({ baseOffset }) => baseOffset < offset);
}

function describeJob(log: CleanableLog, { range, config, now }: CleaningPassOptions): CleaningJob {
  const { environment, local, producers, epochs } = log.components;
  const { firstDirtyOffset, firstUncleanableOffset } = range;
  const dirty = segmentsBelow(log, firstUncleanableOffset).filter(({ nextOffset }) => nextOffset > firstDirtyOffset);
  const firstDirtyPosition = (segment: LogSegment): number => {
    if (firstDirtyOffset <= segment.baseOffset) return 0;
    const position = segment.positionFor(firstDirtyOffset);
    environment.openSegments.touch(segment);
    return position;
  };
  return {
    directory: local.identity.directory,
    range,
    now,
    dirty: dirty.map((each) => sliceOf(each, firstDirtyPosition(each))),
    epochs: epochs.cache.entries,
    aborted: local.segments.all.flatMap((segment) => segment.transactionIndex.entries),
    producers: new Map(Array.from(producers.entries, (entry) => [entry.producerId, entry])),
    dedupeBufferBytes: config.dedupeBufferBytes,
    loadFactor: config.loadFactor,
    deleteRetentionMs: log.config.deleteRetentionMs,
    indexIntervalBytes: log.config.indexIntervalBytes,
  };
}

function sliceOf({ baseOffset, nextOffset, sizeBytes }: LogSegment, from: number): SegmentSlice {
  return { baseOffset, nextOffset, from, to: sizeBytes };
}

/** Leaves no files behind if it fails or is aborted. */
function* cleanGroup(cleaner: SegmentCleaner, log: CleanableLog, group: SegmentGroup): CleaningTask<CleanedGroup> {
  const { environment, local } = log.components;
  const slices = group.segments.map((segment) => sliceOf(segment, 0));
  let cleaned: CleanedGroup | null = null;
  try {
    cleaned = yield* cleaner.cleanGroup({ baseOffset: group.baseOffset, nextOffset: group.nextOffset, slices });
    return cleaned;
  } finally {
    if (cleaned === null) deleteCleanedFiles(environment.files, local.identity.directory, group.baseOffset);
  }
}

/** Groups segments so that each group fits into one segment even if nothing is removed (C10). */
function groupSegments(segments: readonly LogSegment[], config: LogConfig): SegmentGroup[] {
  const maxIndexEntries = Math.floor(config.segmentIndexBytes / TimeIndex.ENTRY_BYTES);
  const maxBytes = Math.min(
    config.segmentBytes,
    maxIndexEntries * Math.max(config.indexIntervalBytes, RECORD_BATCH_OVERHEAD),
  );
  const groups: SegmentGroup[] = [];
  for (const segment of segments) {
    const { baseOffset, nextOffset, sizeBytes } = segment;
    const group = groups.at(-1);
    if (
      group === undefined ||
      group.sizeBytes + sizeBytes > maxBytes ||
      nextOffset - 1 - group.baseOffset > MAX_RELATIVE_OFFSET
    ) {
      groups.push({ baseOffset, nextOffset, sizeBytes, segments: [segment] });
    } else {
      group.segments.push(segment);
      group.sizeBytes += sizeBytes;
      if (sizeBytes > 0) group.nextOffset = nextOffset;
    }
  }
  return groups;
}

function* syncSnapshot({ components: { environment, local } }: CleanableLog, offset: number): CleaningTask<void> {
  const path = segmentFilePath(local.identity.directory, offset, 'snapshot');
  if (environment.files.stat(path) === null) return;
  const file = environment.files.open(path, 'write');
  try {
    yield (done) => file.sync(done);
  } finally {
    file.close();
  }
}
