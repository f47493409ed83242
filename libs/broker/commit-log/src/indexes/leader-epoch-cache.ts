import type { EpochEndOffset, LeaderEpochEntry } from '../partition-log.ts';

const UNDEFINED_EPOCH: EpochEndOffset = { epoch: -1, endOffset: -1 };

/**
 * Start offset of each leader epoch, ascending in both. Leaders and followers compare these to find where their logs
 * diverge.
 */
export class LeaderEpochCache {
  #entries: LeaderEpochEntry[] = [];
  #latestEpoch = -1;

  constructor(entries: readonly LeaderEpochEntry[] = []) {
    this.#replace([...entries]);
  }

  get entries(): readonly LeaderEpochEntry[] {
    return this.#entries;
  }

  /** -1 if there are no entries. */
  get latestEpoch(): number {
    return this.#latestEpoch;
  }

  /**
   * Adds the start of an epoch and removes the entries that conflict with it (the same or a later epoch, or the same
   * or a later start offset). Returns whether anything changed.
   */
  assign(epoch: number, startOffset: number): boolean {
    const last = this.#entries.at(-1);
    if (last !== undefined && last.epoch === epoch && startOffset >= last.startOffset) return false;
    const remaining = this.#entries.filter((entry) => entry.epoch < epoch && entry.startOffset < startOffset);
    this.#replace([...remaining, { epoch, startOffset }]);
    return true;
  }

  /** Returns the end offset of the largest epoch that is not greater than `epoch`. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch < 0 || epoch > this.latestEpoch) return UNDEFINED_EPOCH;
    if (epoch === this.latestEpoch) return { epoch, endOffset: logEndOffset };
    const higher = this.#entries.findIndex((entry) => entry.epoch > epoch);
    const endOffset = this.#entries[higher]?.startOffset ?? logEndOffset;
    return { epoch: this.#entries[higher - 1]?.epoch ?? epoch, endOffset };
  }

  /** Returns the epoch of the batch at `offset`; -1 before the first epoch. */
  epochAt(offset: number): number {
    return this.#entries.findLast((entry) => entry.startOffset <= offset)?.epoch ?? -1;
  }

  truncateFromEnd(offset: number): boolean {
    const remaining = this.#entries.filter((entry) => entry.startOffset < offset);
    const hasChanged = remaining.length !== this.#entries.length;
    this.#replace(remaining);
    return hasChanged;
  }

  /**
   * Removes the epochs that end at or before `offset`. The epoch that contains `offset` starts there from now on.
   * Returns whether anything changed.
   */
  truncateFromStart(offset: number): boolean {
    const current = this.#entries.findLast((entry) => entry.startOffset <= offset);
    if (current === undefined || (current === this.#entries[0] && current.startOffset === offset)) return false;
    const later = this.#entries.filter((entry) => entry.startOffset > offset);
    this.#replace([{ epoch: current.epoch, startOffset: offset }, ...later]);
    return true;
  }

  clear(): void {
    this.#replace([]);
  }

  #replace(entries: LeaderEpochEntry[]): void {
    this.#entries = entries;
    this.#latestEpoch = entries.at(-1)?.epoch ?? -1;
  }
}
