import { batchBaseOffset, batchLastOffset, batchMaxTimestamp } from '@seatlog/kafka-protocol';
import type { FileHandle, FileSystem } from '@seatlog/runtime';
import { LogSegment, type SegmentState } from '../segments/log-segment.ts';
import type { AbortedTransaction } from '../partition-log.ts';
import { CLEANED_SUFFIX, segmentFilePath, type SegmentFileType, SWAP_SUFFIX } from '../segments/segment-files.ts';
import { SegmentIndexes } from '../indexes/segment-indexes.ts';
import { encodeChecksums, encodeTransactionIndex } from '../indexes/transaction-index.ts';
import type { CleaningTask } from './cleaning-task.ts';

const WRITE_BUFFER_BYTES = 128 * 1024;
/** An index entry stores the position as a signed 32-bit integer. */
const MAX_SEGMENT_BYTES = 2 ** 31 - 1;
const FILE_TYPES: readonly SegmentFileType[] = ['log', 'index', 'timeindex', 'txnindex', 'txncrc'];

/** A segment whose files are complete and synced, and still have the suffix `.cleaned`. */
export interface CleanedSegment {
  readonly baseOffset: number;
  readonly state: SegmentState;
  /** The paths that the files have after the swap, the log first. */
  readonly paths: readonly string[];
}

/** Puts the files in the place of the old segments (C11). After a failure, `completeSwaps` finishes or undoes this. */
export function swapCleanedFiles(
  files: FileSystem,
  directory: string,
  { paths }: CleanedSegment,
  removeOldSegments: () => void,
): void {
  // Each call blocks the event loop for one sync of the directory.
  const changeSuffixes = (from: string, to: string): void => {
    for (const path of paths) files.rename(path + from, path + to);
    files.syncDirectory(directory);
  };
  changeSuffixes(CLEANED_SUFFIX, SWAP_SUFFIX);
  removeOldSegments();
  changeSuffixes(SWAP_SUFFIX, '');
}

export function deleteCleanedFiles(files: FileSystem, directory: string, baseOffset: number): void {
  for (const type of FILE_TYPES) files.unlink(segmentFilePath(directory, baseOffset, type) + CLEANED_SUFFIX);
}

export class CleanedSegmentWriter {
  readonly #files: FileSystem;
  readonly #directory: string;
  /** Collects the state and the indexes. Its own files are never opened, because they belong to the old segment. */
  readonly #segment: LogSegment;
  /** By final path, the log first. */
  readonly #handles = new Map<string, FileHandle>();
  readonly #buffer = Buffer.allocUnsafe(WRITE_BUFFER_BYTES);
  #bufferedBytes = 0;

  constructor(files: FileSystem, directory: string, baseOffset: number) {
    this.#files = files;
    this.#directory = directory;
    this.#segment = new LogSegment(files, directory, baseOffset, 0);
    this.#segment.replaceIndexes(SegmentIndexes.empty(files, directory, baseOffset));
  }

  append(batch: Uint8Array, indexIntervalBytes: number): void {
    const position = this.#segment.sizeBytes;
    if (position + batch.length > MAX_SEGMENT_BYTES) throw new RangeError('the cleaned segment exceeds 2 GiB');
    if (this.#bufferedBytes + batch.length > WRITE_BUFFER_BYTES) {
      this.#flush(batch);
    } else {
      this.#buffer.set(batch, this.#bufferedBytes);
      this.#bufferedBytes += batch.length;
    }
    this.#segment.onAppended(
      {
        size: batch.length,
        baseOffset: batchBaseOffset(batch),
        lastOffset: batchLastOffset(batch),
        maxTimestamp: batchMaxTimestamp(batch),
      },
      indexIntervalBytes,
    );
  }

  /** Writes the indexes and syncs all files. */
  *complete(aborted: readonly AbortedTransaction[]): CleaningTask<CleanedSegment> {
    const { baseOffset, indexes, sizeBytes, nextOffset, maxTimestamp, offsetOfMaxTimestamp } = this.#segment;
    this.#flush();
    indexes.appendMaxTimestamp(maxTimestamp, offsetOfMaxTimestamp);
    this.#open('index').writeNow([indexes.offsets.encode(0)], 0);
    this.#open('timeindex').writeNow([indexes.times.encode(0)], 0);
    if (aborted.length > 0) {
      this.#open('txnindex').writeNow([encodeTransactionIndex(aborted)], 0);
      this.#open('txncrc').writeNow([encodeChecksums(aborted)], 0);
    }
    for (const file of this.#handles.values()) yield (done) => file.sync(done);
    const state = { sizeBytes, nextOffset, maxTimestamp, offsetOfMaxTimestamp };
    return { baseOffset, state, paths: [...this.#handles.keys()] };
  }

  close(): void {
    for (const file of this.#handles.values()) file.close();
  }

  #flush(...following: Uint8Array[]): void {
    const buffered = this.#buffer.subarray(0, this.#bufferedBytes);
    this.#open('log').writeNow([buffered, ...following], this.#segment.sizeBytes - buffered.length);
    this.#bufferedBytes = 0;
  }

  #open(type: SegmentFileType): FileHandle {
    const path = segmentFilePath(this.#directory, this.#segment.baseOffset, type);
    let file = this.#handles.get(path);
    if (file === undefined) {
      file = this.#files.open(path + CLEANED_SUFFIX, 'create');
      this.#handles.set(path, file);
      file.truncate(0);
    }
    return file;
  }
}
