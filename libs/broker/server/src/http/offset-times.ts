const MAX_CHANGES = 4096;

/** Remembers when an offset such as the high watermark had its latest values. */
export class OffsetTimes {
  /** Ascending. The first entry only marks where the known times begin. */
  readonly #changes: { readonly offset: number; readonly at: number; readonly isLeader: boolean }[] = [];

  get latest(): number {
    return this.#changes.at(-1)?.offset ?? -1;
  }

  add(offset: number, at: number, isLeader: boolean): void {
    // After a truncation, the same offsets belong to other records.
    if (offset < this.latest) this.#changes.length = 0;
    if (this.#changes.length >= MAX_CHANGES) this.#changes.splice(0, MAX_CHANGES / 4);
    this.#changes.push({ offset, at, isLeader });
  }

  /** Returns the change that passed the record at this offset, if it is known. */
  passing(offset: number): { readonly at: number; readonly isLeader: boolean } | undefined {
    const index = this.#changes.findIndex((change) => change.offset > offset);
    return index > 0 ? this.#changes[index] : undefined;
  }
}
