import type { BatchHeaderView } from '@seatlog/kafka-protocol';
import type { FileHandle } from '@seatlog/runtime';
import { type BatchCorruption, baseOffsetOf, findFrameCorruption, type HeaderCheck } from '../segments/batch-walk.ts';
import { readHeader } from '../segments/header-verifier.ts';

/**
 * Checks offsets and leader epochs during a recovery, which can trust neither the indexes nor the stored epochs (Z8).
 * A batch is corrupt if the batches before and after it agree on another value.
 */
export class NeighbourCheck implements HeaderCheck {
  readonly #file: FileHandle;
  #previousEnd: number;
  #previousEpoch: number | null = null;

  constructor(file: FileHandle, firstOffset: number) {
    this.#file = file;
    this.#previousEnd = firstOffset;
  }

  verify(headers: BatchHeaderView, at: number, position: number): BatchCorruption | null {
    const baseOffset = headers.baseOffset(at);
    const count = headers.lastOffsetDelta(at) + 1;
    const epoch = headers.partitionLeaderEpoch(at);
    const followsGap = baseOffset !== this.#previousEnd;
    const isNewEpoch = epoch !== (this.#previousEpoch ?? epoch);
    const next = followsGap || isNewEpoch ? readHeader(this.#file, position + headers.sizeInBytes(at)) : null;
    if (
      next !== null &&
      findFrameCorruption(next, 0, Number.POSITIVE_INFINITY) === null &&
      baseOffsetOf(next, 0) === this.#previousEnd + count
    ) {
      if (followsGap) return 'offset';
      if (next.partitionLeaderEpoch(0) === this.#previousEpoch) return 'epoch';
    }
    this.#previousEnd = baseOffset + count;
    this.#previousEpoch = epoch;
    return null;
  }
}
