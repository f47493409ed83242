/** The records of a partition that the workers have not read. */
export interface Unread {
  readonly partition: number;
  readonly offset: number;
  readonly end: number;
}

/** A partition that falls behind keeps at most one mark per interval. */
const MARK_INTERVAL_MS = 5000;
const MAX_MARKS = 1000;

/** Measures how long records have waited by when this process first saw them, because their timestamps can be wrong. Pure. */
export class UnreadAges {
  /** By partition: the end offsets that the workers have not reached, oldest first. */
  #marks = new Map<number, readonly { readonly end: number; readonly at: number }[]>();

  /** Takes all partitions with unread records, and a monotonic time. Returns a lower limit for the longest wait. */
  add(unread: readonly Unread[], at: number): number {
    let since = at;
    const previous = this.#marks;
    this.#marks = new Map();
    for (const { partition, offset, end } of unread) {
      // A mark beyond the end belongs to a log that the brokers have lost.
      const marks = (previous.get(partition) ?? []).filter((mark) => offset < mark.end && mark.end <= end);
      if (marks.length < MAX_MARKS && at - (marks.at(-1)?.at ?? -Infinity) >= MARK_INTERVAL_MS) marks.push({ end, at });
      this.#marks.set(partition, marks);
      since = Math.min(since, marks[0]?.at ?? at);
    }
    return at - since;
  }
}
