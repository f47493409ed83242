import { batchBaseOffset, batchLastOffset, batchSizeInBytes } from '@seatlog/kafka-protocol';

/** Distance between two marks, from which searches in a block start. */
const MARK_INTERVAL_BYTES = 4096;

/**
 * Consecutive batches in one buffer. Bytes are only added at the end, so views stay valid as long as the block is in
 * use or retained.
 */
export class TailBlock {
  readonly baseOffset: number;
  nextOffset: number;
  readonly sizeBytes: number;
  readonly #bytes: Uint8Array;
  #used = 0;
  #isTruncated = false;
  #readerCount = 0;
  /** Receives the buffer when the last reader has released the block; null while the block is in use. */
  #onFree: ((bytes: Uint8Array) => void) | null = null;
  #nextMark = 0;
  readonly #markOffsets: number[] = [];
  readonly #markPositions: number[] = [];

  constructor(bytes: Uint8Array, baseOffset: number) {
    this.#bytes = bytes;
    this.sizeBytes = bytes.length;
    this.baseOffset = baseOffset;
    this.nextOffset = baseOffset;
  }

  get usedBytes(): number {
    return this.#used;
  }

  get isTruncated(): boolean {
    return this.#isTruncated;
  }

  canFit(size: number): boolean {
    return this.#used + size <= this.#bytes.length;
  }

  add(batch: Uint8Array, baseOffset: number, nextOffset: number): void {
    const start = this.#used;
    this.#bytes.set(batch, start);
    if (start >= this.#nextMark) {
      this.#markOffsets.push(baseOffset);
      this.#markPositions.push(start);
      this.#nextMark = start + MARK_INTERVAL_BYTES;
    }
    this.#used = start + batch.length;
    this.nextOffset = nextOffset;
  }

  /** Keeps views of the block valid until `release`. Without that call, the memory is not reused. */
  retain(): void {
    this.#readerCount += 1;
  }

  release(): void {
    this.#readerCount -= 1;
    this.#maybeFree();
  }

  /** Takes the block out of use. `onFree` receives its buffer when the last reader has released it. */
  retire(onFree: (bytes: Uint8Array) => void): void {
    this.#onFree = onFree;
    this.#maybeFree();
  }

  view(start: number, end: number): Uint8Array {
    return this.#bytes.subarray(start, end);
  }

  positionOf(offset: number): number {
    let position = this.#markBefore(offset);
    while (position < this.#used && batchLastOffset(this.#bytes, position) < offset) {
      position += batchSizeInBytes(this.#bytes, position);
    }
    return position;
  }

  /**
   * Returns the end of the whole batches from `start` on that fit into `maxBytes` and end before `upperBound`. With
   * `minOneBatch`, the first batch may be larger than `maxBytes`.
   */
  endOf(start: number, maxBytes: number, upperBound: number, minOneBatch: boolean): number {
    if (this.nextOffset <= upperBound && this.#used - start <= maxBytes) return this.#used;
    let position = start;
    const nearest = this.#markWithin(start, maxBytes, upperBound);
    if (nearest > position) position = nearest;
    while (position < this.#used) {
      const end = position + batchSizeInBytes(this.#bytes, position);
      if (batchLastOffset(this.#bytes, position) >= upperBound) break;
      if (end - start > maxBytes && !(minOneBatch && position === start)) break;
      position = end;
    }
    return position;
  }

  offsetAt(position: number): number {
    return position === this.#used ? this.nextOffset : batchBaseOffset(this.#bytes, position);
  }

  /**
   * Removes the batches that contain or follow the offset. Nothing can be added afterwards, and the memory is not
   * reused, because a write of the removed batches may be in flight.
   */
  truncate(offset: number): void {
    this.#isTruncated = true;
    const position = this.positionOf(offset);
    // After compaction, the first removed batch may begin above the offset. Other batches can then fill that gap.
    this.nextOffset = Math.min(this.nextOffset, this.offsetAt(position), offset);
    this.#used = position;
    while ((this.#markPositions.at(-1) ?? -1) >= position && this.#markPositions.length > 0) {
      this.#markPositions.pop();
      this.#markOffsets.pop();
    }
  }

  #maybeFree(): void {
    if (this.#readerCount > 0 || this.#onFree === null) return;
    const onFree = this.#onFree;
    this.#onFree = null;
    onFree(this.#bytes);
  }

  #markBefore(offset: number): number {
    const mark = findLastAtMost(this.#markOffsets, offset);
    return mark < 0 ? 0 : (this.#markPositions[mark] ?? 0);
  }

  #markWithin(start: number, maxBytes: number, upperBound: number): number {
    const bySize = findLastAtMost(this.#markPositions, start + maxBytes);
    const mark = Math.min(bySize, findLastAtMost(this.#markOffsets, upperBound));
    return mark < 0 ? 0 : (this.#markPositions[mark] ?? 0);
  }
}

function findLastAtMost(ascending: readonly number[], limit: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ascending[middle] ?? 0) <= limit) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}
