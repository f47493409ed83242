/**
 * Estimates how long a consumer group needs to reach the current end of its topic, from samples of its committed
 * offsets and the end offsets. While the group makes no progress, the estimate grows with the time since it stalled.
 *
 * The group is behind only if it has not reached the end of the previous sample. Otherwise its rate is that of the
 * buyers, and a few records that have just arrived in a quiet shop would seem to need seconds.
 *
 * The rate is measured from one commit to a later one. A slow worker commits only every few seconds, so the samples in
 * between say nothing about it, and neither does the last commit before a stall. Nor do the commits of workers that keep up
 * while the partitions of a lost worker wait for their takeover, because that too is only the rate of the buyers.
 */
export interface BacklogSample {
  /** Milliseconds of a monotonic clock. */
  readonly at: number;
  /** Sum of the group's committed offsets. */
  readonly committed: number;
  /** Sum of the end offsets of all partitions. */
  readonly end: number;
  /** The terms of both sums, in the order of the partitions. Without them, the topic counts as one partition. */
  readonly partitions?: readonly { readonly offset: number; readonly end: number }[];
}

/** Number of commits over which the rate is measured. */
const RATE_SAMPLES = 6;
const STALLED_MS = 3000;

export class BacklogEstimator {
  #last: BacklogSample | null = null;
  /** Since the group fell behind: the latest samples that showed progress of a worker with a backlog. */
  #commits: readonly BacklogSample[] = [];
  /** Null unless the group is behind. */
  #progressAt: number | null = null;

  add(sample: BacklogSample): void {
    const last = this.#last;
    this.#last = sample;
    if (last === null || sample.committed >= Math.min(last.end, sample.end)) {
      this.#commits = [];
      this.#progressAt = null;
    } else if (sample.committed > last.committed) {
      if (hasBusyWorker(last, sample)) this.#commits = [...this.#commits, sample].slice(-RATE_SAMPLES);
      this.#progressAt = sample.at;
    } else this.#progressAt ??= last.at;
  }

  get lag(): number | null {
    return this.#last === null ? null : Math.max(0, this.#last.end - this.#last.committed);
  }

  /** Returns null before the first sample. */
  drainMs(now: number): number | null {
    const lag = this.lag;
    if (lag === null) return null;
    if (this.#progressAt === null) return 0;
    const stalledMs = this.#progressAt === this.#last?.at ? 0 : now - this.#progressAt;
    return stalledMs + lag / (this.#perMs ?? Infinity);
  }

  /** The records per second of a group that is behind; null if it keeps up or has stalled. */
  perSecond(now: number): number | null {
    return this.#perMs === null || now - (this.#progressAt ?? 0) > STALLED_MS ? null : 1000 * this.#perMs;
  }

  get #perMs(): number | null {
    const first = this.#commits[0];
    const latest = this.#commits.at(-1);
    if (first === undefined || latest === undefined || latest.committed <= first.committed) return null;
    return (latest.committed - first.committed) / (latest.at - first.at);
  }
}

/** Whether a partition has advanced, but not to the end that it had in the previous sample. */
function hasBusyWorker({ partitions: previous }: BacklogSample, { partitions }: BacklogSample): boolean {
  if (previous === undefined || partitions === undefined) return true;
  return previous.some((before, index) => {
    const offset = partitions[index]?.offset ?? 0;
    return before.offset < offset && offset < before.end;
  });
}
