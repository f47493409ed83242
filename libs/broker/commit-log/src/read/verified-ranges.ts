/** Enough for this many readers at different positions. A range that is dropped is only verified again. */
const MAX_RANGES = 64;

interface ByteRange {
  readonly start: number;
  readonly end: number;
}

/** The parts of a segment file whose checksums have been verified since it was last modified (Z3). */
export class VerifiedRanges {
  /** They neither overlap nor touch. The most recently extended one is the last. */
  #ranges: ByteRange[] = [];
  #modifiedAt: number | null = null;
  #sizeBytes = 0;

  /**
   * Forgets all ranges if the modification time of the file is unknown, or has changed although the log has appended
   * nothing. An append changes that time too, but none of the verified bytes.
   */
  expire(modifiedAt: number | null, sizeBytes: number): void {
    if (modifiedAt === null || (modifiedAt !== this.#modifiedAt && sizeBytes === this.#sizeBytes)) this.#ranges = [];
    this.#modifiedAt = modifiedAt;
    this.#sizeBytes = sizeBytes;
  }

  add(start: number, end: number): void {
    let merged = { start, end };
    const others: ByteRange[] = [];
    for (const range of this.#ranges) {
      if (range.end < start || range.start > end) others.push(range);
      else merged = { start: Math.min(merged.start, range.start), end: Math.max(merged.end, range.end) };
    }
    this.#ranges = [...others, merged].slice(-MAX_RANGES);
  }

  /** Returns the first position from `position` on that is not verified. */
  endFrom(position: number): number {
    return this.#ranges.find(({ start, end }) => start <= position && position < end)?.end ?? position;
  }
}
