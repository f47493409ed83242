import type { LogSegment } from './log-segment.ts';

/**
 * Limits the number of open inactive segments and the memory of their indexes by closing the least recently used ones.
 * Active segments are not counted.
 */
export class OpenSegmentCache {
  readonly #maxCount: () => number;
  readonly #maxIndexBytes: number;
  readonly #open = new Map<LogSegment, number>();
  #indexBytes = 0;

  constructor(maxCount: () => number, maxIndexBytes: number) {
    this.#maxCount = maxCount;
    this.#maxIndexBytes = maxIndexBytes;
  }

  /** Must be called after each use of an inactive segment. */
  touch(segment: LogSegment): void {
    this.remove(segment);
    const bytes = segment.memoryBytes;
    this.#open.set(segment, bytes);
    this.#indexBytes += bytes;
    if (this.#open.size > this.#maxCount() || this.#indexBytes > this.#maxIndexBytes) this.#evict(segment);
  }

  remove(segment: LogSegment): void {
    const bytes = this.#open.get(segment);
    if (bytes === undefined) return;
    this.#open.delete(segment);
    this.#indexBytes -= bytes;
  }

  #evict(inUse: LogSegment): void {
    for (const segment of this.#open.keys()) {
      if (this.#open.size <= this.#maxCount() && this.#indexBytes <= this.#maxIndexBytes) return;
      if (segment !== inUse && segment.closeIfUnused()) this.remove(segment);
    }
  }
}
