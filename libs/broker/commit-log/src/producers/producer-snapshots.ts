import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import { walkBatchesCooperatively } from '../segments/batch-walk.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts';
import type { ProducerStateEntry } from './producer-state-entry.ts';
import { ProducerStateManager } from './producer-state-manager.ts';
import { parseSegmentFileName, segmentFilePath } from '../segments/segment-files.ts';
import { runSync, type CooperativeTask } from '../cooperative-task.ts';

/**
 * Snapshot files of a partition, `<offset>.snapshot`. Each contains the producer state at that offset. They are taken
 * when a segment is closed and at a clean shutdown. A corrupt snapshot counts as missing.
 */
export class ProducerSnapshots {
  readonly #files: FileSystem;
  readonly #directory: string;

  constructor(files: FileSystem, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  take(offset: number, producers: ProducerStateManager): void {
    const bytes = encodeProducerSnapshot(producers.entries);
    const file = this.#files.open(segmentFilePath(this.#directory, offset, 'snapshot'), 'create');
    try {
      file.writeNow([bytes], 0);
      file.truncate(bytes.length);
    } finally {
      file.close();
    }
  }

  /**
   * Makes the snapshot at `offset` durable before the segments below it are deleted, because it is then the only record
   * of their producers. Takes it again if a crash has lost it.
   */
  preserve(offset: number, segmentsBelow: readonly LogSegment[]): void {
    if (this.#load(offset) === null) {
      const producers = new ProducerStateManager(0);
      runSync(this.#replay(producers, segmentsBelow, offset));
      this.take(offset, producers);
    }
    const file = this.#files.open(segmentFilePath(this.#directory, offset, 'snapshot'), 'write');
    try {
      file.syncNow();
    } finally {
      file.close();
    }
    this.#files.syncDirectory(this.#directory);
  }

  /** Rebuilds the producer state up to the log end, from the latest valid snapshot or from the start of the log. */
  rebuild(producers: ProducerStateManager, segments: readonly LogSegment[], end: number): void {
    runSync(this.rebuildCooperatively(producers, segments, end));
  }

  *rebuildCooperatively(
    producers: ProducerStateManager,
    segments: readonly LogSegment[],
    end: number,
  ): CooperativeTask<void> {
    this.removeAbove(end);
    yield* this.#replay(producers, segments, end);
  }

  /**
   * Restores the missing entries in the transaction index of `target`, the last of the segments. The replay starts at
   * a snapshot, because a transaction may have begun in an earlier segment (X7).
   */
  *rebuildTransactionIndex(segments: readonly LogSegment[], target: LogSegment): CooperativeTask<void> {
    const producers = new ProducerStateManager(0);
    this.#restore(producers, segments[0]?.baseOffset ?? 0, target.baseOffset);
    for (const segment of segments) {
      if (segment.nextOffset > producers.mapEndOffset) yield* replaySegment(segment, producers, segment === target);
    }
    target.transactionIndex.syncNow();
  }

  /**
   * Removes snapshots beyond the end of the log, because their batches no longer exist. The removal is synced:
   * otherwise a power failure could restore a snapshot after the log has grown past it with other batches.
   */
  removeAbove(offset: number): void {
    const beyond = this.#offsets().filter((snapshotOffset) => snapshotOffset > offset);
    for (const snapshotOffset of beyond) {
      this.#files.unlink(segmentFilePath(this.#directory, snapshotOffset, 'snapshot'));
    }
    if (beyond.length > 0) this.#files.syncDirectory(this.#directory);
  }

  /** Keeps the latest snapshot and those at the base offset of a segment. */
  removeStraySnapshots(segments: readonly LogSegment[]): void {
    const baseOffsets = new Set(segments.map((segment) => segment.baseOffset));
    for (const snapshotOffset of this.#offsets().slice(0, -1)) {
      if (baseOffsets.has(snapshotOffset)) continue;
      this.#files.unlink(segmentFilePath(this.#directory, snapshotOffset, 'snapshot'));
    }
  }

  *#replay(producers: ProducerStateManager, segments: readonly LogSegment[], end: number): CooperativeTask<void> {
    this.#restore(producers, segments[0]?.baseOffset ?? end, end);
    for (const segment of segments) {
      if (segment.nextOffset > producers.mapEndOffset) yield* replaySegment(segment, producers);
    }
    producers.updateMapEndOffset(end);
  }

  #restore(producers: ProducerStateManager, start: number, end: number): void {
    for (const offset of this.#offsets().toReversed()) {
      if (offset > end || offset < start) continue;
      const entries = this.#load(offset);
      if (entries !== null) return producers.reset(offset, entries);
    }
    return producers.reset(start, new Map());
  }

  #load(offset: number): Map<number, ProducerStateEntry> | null {
    const path = segmentFilePath(this.#directory, offset, 'snapshot');
    const bytes = readFileIfExists(this.#files, path);
    return bytes === null ? null : decodeProducerSnapshot(bytes, path);
  }

  #offsets(): number[] {
    return this.#files
      .readDirectory(this.#directory)
      .map((entry) => parseSegmentFileName(entry.name))
      .filter((name) => name?.type === 'snapshot')
      .map((name) => name?.baseOffset ?? 0)
      .sort((left, right) => left - right);
  }
}

function* replaySegment(
  segment: LogSegment,
  producers: ProducerStateManager,
  shouldIndex = false,
): CooperativeTask<void> {
  const from = producers.mapEndOffset <= segment.baseOffset ? 0 : segment.positionFor(producers.mapEndOffset);
  yield* walkBatchesCooperatively(
    segment.file,
    { from, to: segment.sizeBytes, expectedOffset: segment.baseOffset, depth: 'headers' },
    (bytes, position, lastOffset, _filePosition, headers) => {
      const aborted = producers.replay(bytes, position, headers, lastOffset);
      if (aborted !== null && shouldIndex) segment.transactionIndex.append(aborted);
      return true;
    },
  );
}
