/**
 * Estimates how long a consumer group needs to reach the current end of its topic, from samples of its committed
 * offsets and the end offsets. While the group makes no progress, the estimate grows with the time since it stalled.
 *
 * The group is behind only if it has not reached the end of the previous sample. Otherwise its rate is that of the
 * buyers, and a few records that have just arrived in a quiet shop would seem to need seconds.
 */
export interface BacklogSample {
  /** Milliseconds of a monotonic clock. */
  readonly at: number;
  /** Sum of the group's committed offsets. */
  readonly committed: number;
  /** Sum of the end offsets of all partitions. */
  readonly end: number;
}

/** Weight of the latest sample in the moving average. */
const SMOOTHING = 0.3;

export class BacklogEstimator {
  #last: BacklogSample | null = null;
  /** Records per millisecond. */
  #rate: number | null = null;
  #stalledSince: number | null = null;
  #isBehind = false;

  add(sample: BacklogSample): void {
    const last = this.#last;
    this.#last = sample;
    this.#isBehind = last !== null && sample.committed < Math.min(last.end, sample.end);
    if (last === null || !this.#isBehind) {
      this.#stalledSince = null;
      return;
    }
    const progress = sample.committed - last.committed;
    if (progress <= 0) {
      this.#stalledSince ??= last.at;
      return;
    }
    this.#stalledSince = null;
    const elapsed = Math.max(1, sample.at - last.at);
    const rate = progress / elapsed;
    this.#rate = this.#rate === null ? rate : this.#rate + SMOOTHING * (rate - this.#rate);
  }

  get lag(): number | null {
    return this.#last === null ? null : Math.max(0, this.#last.end - this.#last.committed);
  }

  /** Returns null before the first sample. */
  drainMs(now: number): number | null {
    const lag = this.lag;
    if (lag === null) return null;
    if (!this.#isBehind) return 0;
    const stalledMs = this.#stalledSince === null ? 0 : now - this.#stalledSince;
    return stalledMs + (this.#rate === null ? 0 : lag / this.#rate);
  }
}
