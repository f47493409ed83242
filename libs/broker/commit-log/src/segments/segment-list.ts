import type { LogSegment } from './log-segment.ts';

/** Segments of a log in offset order. There is always at least one, and the last one is active. */
export class SegmentList {
  #segments: LogSegment[];

  constructor(segments: readonly [LogSegment, ...LogSegment[]]) {
    this.#segments = [...segments];
  }

  get active(): LogSegment {
    const last = this.#segments.at(-1);
    if (last === undefined) throw new Error('a log has at least one segment');
    return last;
  }

  get first(): LogSegment {
    return this.#segments[0] ?? this.active;
  }

  get all(): readonly LogSegment[] {
    return this.#segments;
  }

  get sizeBytes(): number {
    return this.#segments.reduce((total, segment) => total + segment.sizeBytes, 0);
  }

  isActive(segment: LogSegment): boolean {
    return segment === this.active;
  }

  /** Returns the index of the last segment that begins at or before the offset; 0 if all begin later. */
  indexOf(offset: number): number {
    const segments = this.#segments;
    let low = 0;
    let high = segments.length - 1;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      if ((segments[middle]?.baseOffset ?? 0) <= offset) low = middle + 1;
      else high = middle - 1;
    }
    return Math.max(0, high);
  }

  push(segment: LogSegment): void {
    this.#segments.push(segment);
  }

  /** Replaces `count` segments, of which the first has the base offset of the new one. */
  replace(count: number, segment: LogSegment): void {
    this.#segments.splice(this.indexOf(segment.baseOffset), count, segment);
  }

  removeFirst(count: number): LogSegment[] {
    return this.#segments.splice(0, count);
  }

  removeFrom(offset: number): LogSegment[] {
    const index = this.#segments.findIndex((segment) => segment.baseOffset >= offset);
    return index < 0 ? [] : this.#segments.splice(index);
  }
}
