import {
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  batchSizeInBytes,
} from '@seatlog/kafka-protocol';
import { walkBatches } from '../segments/batch-walk.ts';
import type { LeaderEpochCache } from '../indexes/leader-epoch-cache.ts';
import { HeaderVerifier } from '../segments/header-verifier.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import type { OpenSegmentCache } from '../segments/open-segment-cache.ts';
import type { LocatedBatch } from '../partition-log.ts';
import type { SegmentList } from '../segments/segment-list.ts';

/** Limits a search to batches that end at or after `from` and before `bound`. */
export interface OffsetRange {
  readonly from: number;
  readonly bound: number;
}

export class TimeLookup {
  readonly #segments: SegmentList;
  readonly #openSegments: OpenSegmentCache;
  readonly #epochs: LeaderEpochCache;

  constructor(segments: SegmentList, openSegments: OpenSegmentCache, epochs: LeaderEpochCache) {
    this.#epochs = epochs;
    this.#segments = segments;
    this.#openSegments = openSegments;
  }

  /** Returns the first batch whose largest timestamp is at least `timestamp`. */
  first(timestamp: number, range: OffsetRange): LocatedBatch | null {
    for (const segment of this.#candidates(range)) {
      if (segment.maxTimestamp < timestamp) continue;
      const found = this.#searchSegment(segment, timestamp, range);
      if (found !== null) return found;
    }
    return null;
  }

  latest(range: OffsetRange): LocatedBatch | null {
    let best: LocatedBatch | null = null;
    for (const segment of this.#candidates(range)) {
      if (best !== null && segment.maxTimestamp <= best.maxTimestamp) continue;
      const found = isWithin(segment, range)
        ? this.#searchSegment(segment, segment.maxTimestamp, range)
        : this.#latestInRange(segment, range);
      if (found !== null && (best === null || found.maxTimestamp > best.maxTimestamp)) best = found;
    }
    return best;
  }

  #candidates(range: OffsetRange): LogSegment[] {
    return this.#segments.all.filter(
      (segment) => segment.nextOffset > range.from && segment.baseOffset < range.bound && segment.sizeBytes > 0,
    );
  }

  #searchSegment(segment: LogSegment, timestamp: number, range: OffsetRange): LocatedBatch | null {
    const { times } = segment.indexes;
    const from = segment.positionFor(segment.baseOffset + times.lookup(timestamp));
    let position = -1;
    this.#walk(segment, from, range, (candidate, candidatePosition) => {
      if (candidate.maxTimestamp >= timestamp) position = candidatePosition;
      return position < 0;
    });
    return position < 0 ? null : readBatch(segment, position);
  }

  #latestInRange(segment: LogSegment, range: OffsetRange): LocatedBatch | null {
    let position = -1;
    let latest = Number.NEGATIVE_INFINITY;
    this.#walk(segment, 0, range, (candidate, candidatePosition) => {
      if (candidate.maxTimestamp > latest) {
        latest = candidate.maxTimestamp;
        position = candidatePosition;
      }
      return true;
    });
    return position < 0 ? null : readBatch(segment, position);
  }

  #walk(
    segment: LogSegment,
    from: number,
    range: OffsetRange,
    visit: (batch: { maxTimestamp: number }, position: number) => boolean,
  ): void {
    const verifier = new HeaderVerifier(segment, segment.indexes.offsets, this.#epochs.entries);
    // The checksums are verified, because a corrupt timestamp would make the search pass over its batch.
    const end = walkBatches(
      segment.file,
      { from, to: segment.sizeBytes, expectedOffset: segment.baseOffset, depth: 'bodies', verifier },
      (bytes, at, lastOffset, position) => {
        if (lastOffset >= range.bound) return false;
        return lastOffset < range.from || visit({ maxTimestamp: batchMaxTimestamp(bytes, at) }, position);
      },
    );
    if (!this.#segments.isActive(segment)) this.#openSegments.touch(segment);
    if (end.corruption !== null) throw segment.corruptionError(end.position, end.corruption);
  }
}

function isWithin(segment: LogSegment, range: OffsetRange): boolean {
  return segment.baseOffset >= range.from && segment.nextOffset <= range.bound;
}

function readBatch(segment: LogSegment, position: number): LocatedBatch {
  let found = null as LocatedBatch | null;
  const { corruption } = walkBatches(
    segment.file,
    { from: position, to: segment.sizeBytes, expectedOffset: segment.baseOffset, depth: 'bodies' },
    (bytes, at) => {
      found = {
        batch: bytes.slice(at, at + batchSizeInBytes(bytes, at)),
        baseOffset: batchBaseOffset(bytes, at),
        lastOffset: batchLastOffset(bytes, at),
        maxTimestamp: batchMaxTimestamp(bytes, at),
        leaderEpoch: batchPartitionLeaderEpoch(bytes, at),
      };
      return false;
    },
  );
  if (found === null) throw segment.corruptionError(position, corruption ?? 'truncated');
  return found;
}
