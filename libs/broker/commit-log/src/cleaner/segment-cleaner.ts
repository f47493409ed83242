/** The part of a pass that reads and writes records. Arguments and results are plain data, so it can run on a thread. */
import {
  batchBaseOffset,
  batchIsControl,
  batchLastOffset,
  batchRecordCount,
  RecordCursor,
} from '@seatlog/kafka-protocol';
import type { FileSystem } from '@seatlog/runtime';
import { OffsetIndex } from '../indexes/offset-index.ts';
import { SegmentIndexes } from '../indexes/segment-indexes.ts';
import type { LeaderEpochEntry } from '../partition-log.ts';
import { HeaderVerifier } from '../segments/header-verifier.ts';
import { type BatchCorruption, readBatches } from '../segments/batch-walk.ts';
import { segmentFilePath } from '../segments/segment-files.ts';
import { BatchCleaner, type BatchCleanerOptions } from './batch-cleaner.ts';
import type { CleanableRange } from './cleanable-range.ts';
import { type CleanedSegment, CleanedSegmentWriter } from './cleaned-segment.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import type { CleaningTask } from './cleaning-task.ts';
import { OffsetMap } from './offset-map.ts';

/** The state of a log at the start of a pass. */
export interface CleaningJob extends Omit<BatchCleanerOptions, 'offsets' | 'endOffset'> {
  readonly dedupeBufferBytes: number;
  readonly loadFactor: number;
  readonly directory: string;
  readonly range: CleanableRange;
  readonly dirty: readonly SegmentSlice[];
  readonly epochs: readonly LeaderEpochEntry[];
  readonly indexIntervalBytes: number;
}

/** `from` and `to` are positions in the log file. */
export interface SegmentSlice {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly from: number;
  readonly to: number;
}

/** Consecutive segments that become one. */
export interface GroupToClean {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly slices: readonly SegmentSlice[];
}

/** The figures of the `BatchCleaner` include the earlier groups of the pass. */
export interface CleanedGroup extends Pick<BatchCleaner, 'keylessRecords' | 'latestDeleteHorizon'> {
  readonly segment: CleanedSegment;
}

/** Serves one pass. Its tasks throw a `CorruptBatchError` at a corrupt batch. */
export interface SegmentCleaner {
  /** Must be called first. Returns the offset up to which the map is complete (C3, C4). */
  buildOffsetMap(job: CleaningJob): CleaningTask<number>;
  /** Writes and syncs `.cleaned` files. Must be called for the groups in order, from the start of the log. */
  cleanGroup(group: GroupToClean): CleaningTask<CleanedGroup>;
  close(): void;
}

export interface CorruptBatch {
  /** Of the segment. */
  readonly baseOffset: number;
  readonly position: number;
  readonly corruption: BatchCorruption;
}

export class CorruptBatchError extends Error {
  readonly batch: CorruptBatch;

  constructor(batch: CorruptBatch) {
    super(`batch with bad ${batch.corruption}`);
    this.batch = batch;
  }
}

export class LocalSegmentCleaner implements SegmentCleaner {
  readonly #files: FileSystem;
  #pass: { readonly job: CleaningJob; readonly cleaner: BatchCleaner } | null = null;

  constructor(files: FileSystem) {
    this.#files = files;
  }

  *buildOffsetMap(job: CleaningJob): CleaningTask<number> {
    const offsets = new OffsetMap(job.dedupeBufferBytes, job.loadFactor);
    const endOffset = yield* this.#mapKeys(job, offsets);
    this.#pass = { job, cleaner: new BatchCleaner({ ...job, offsets, endOffset }) };
    return endOffset;
  }

  *cleanGroup({ baseOffset, nextOffset, slices }: GroupToClean): CleaningTask<CleanedGroup> {
    if (this.#pass === null) throw new Error('the offset map has not been built');
    const { job, cleaner } = this.#pass;
    const writer = new CleanedSegmentWriter(this.#files, job.directory, baseOffset);
    try {
      for (const batch of this.#batchesOf(job, slices)) {
        const retained = cleaner.clean(batch, nextOffset);
        if (retained !== null) writer.append(retained, job.indexIntervalBytes);
        yield batch.length + (retained?.length ?? 0);
      }
      const aborted = job.aborted.filter(({ lastOffset }) => lastOffset >= baseOffset && lastOffset < nextOffset);
      const segment = yield* writer.complete(aborted.filter((transaction) => cleaner.hasData(transaction)));
      return { segment, keylessRecords: cleaner.keylessRecords, latestDeleteHorizon: cleaner.latestDeleteHorizon };
    } finally {
      writer.close();
    }
  }

  close(): void {
    this.#pass = null;
  }

  *#mapKeys(job: CleaningJob, offsets: OffsetMap): CleaningTask<number> {
    const { range, dirty, aborted } = job;
    const { firstDirtyOffset, firstUncleanableOffset } = range;
    const transactions = new CleanedTransactions(aborted);
    for (const batch of this.#batchesOf(job, dirty)) {
      yield batch.length;
      if (batchLastOffset(batch) >= firstUncleanableOffset) break;
      if (batchLastOffset(batch) < firstDirtyOffset || batchIsControl(batch)) continue;
      if (transactions.abortedTransactionOf(batch) !== null) continue;
      if (!offsets.hasRoomFor(batchRecordCount(batch))) return batchBaseOffset(batch);
      const cursor = new RecordCursor(batch);
      yield* offsets.reserve(cursor.recordCount);
      while (cursor.next()) {
        const key = cursor.key();
        if (key !== null) offsets.put(key, cursor.offset);
      }
    }
    return firstUncleanableOffset;
  }

  /** Each batch is valid until the next one is requested. */
  *#batchesOf({ directory, epochs }: CleaningJob, slices: readonly SegmentSlice[]): Generator<Uint8Array> {
    for (const { baseOffset, nextOffset, from, to } of slices) {
      const index = SegmentIndexes.load(this.#files, directory, baseOffset)?.offsets ?? new OffsetIndex();
      const file = this.#files.open(segmentFilePath(directory, baseOffset, 'log'), 'read');
      try {
        const verifier = new HeaderVerifier({ file, baseOffset, nextOffset, sizeBytes: to }, index, epochs);
        const { position, corruption } = yield* readBatches(file, { from, to, expectedOffset: baseOffset, verifier });
        if (corruption !== null) throw new CorruptBatchError({ baseOffset, position, corruption });
      } finally {
        file.close();
      }
    }
  }
}
