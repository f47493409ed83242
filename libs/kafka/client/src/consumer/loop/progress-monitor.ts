/**
 * Decides whether a consumer has work and makes no progress with it. Progress is a processed offset that the partition
 * has not reached before. A partition may return to an earlier offset and make progress from there, but not twice in
 * a row from the same offset: that is a consumer that repeats the same records.
 */
import type { Clock } from '../../ports.ts';

/** A consumer that loses its partitions this often within the timeout, without progress in between, is stalled. */
const MAX_LOSSES = 3;

interface PartitionProgress {
  /** Offset after the last processed record. */
  current: number;
  furthest: number;
  /** First offset of the last batch. */
  batchStart: number;
  /** Offset to which the partition has last returned. */
  repeatedFrom: number | null;
}

export class ProgressMonitor {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  /** Entries outlive assignments, because a consumer that was removed from its group gets the same partitions again. */
  readonly #partitions = new Map<string, PartitionProgress>();
  #waitingSince: number | null = null;
  /** Whether there was progress since the last batch began. */
  #hasProgressed = false;
  #callbackSince: number | null = null;
  #lossTimes: readonly number[] = [];

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  onBatch(key: string, firstOffset: number): void {
    const known = this.#partitions.get(key);
    const isRepeated = known !== undefined && (firstOffset < known.current || firstOffset === known.batchStart);
    const isRepeatedAgain = isRepeated && firstOffset === known.repeatedFrom;
    const isStillRepeating = !isRepeated && known !== undefined && firstOffset < known.furthest;
    this.#partitions.set(key, {
      current: firstOffset,
      furthest: isRepeatedAgain || isStillRepeating ? known.furthest : firstOffset,
      batchStart: firstOffset,
      repeatedFrom: isRepeated ? firstOffset : (known?.repeatedFrom ?? null),
    });
    // The time before new records was idle time.
    if (this.#hasProgressed || (!isRepeated && !isStillRepeating)) this.#waitingSince = null;
    this.#hasProgressed = false;
    this.#waitingSince ??= this.#clock.monotonic();
  }

  onProcessed(key: string, offset: number): void {
    const progress = this.#partitions.get(key);
    if (progress === undefined) return;
    progress.current = Math.max(progress.current, offset);
    if (offset <= progress.furthest) return;
    progress.furthest = offset;
    this.#hasProgressed = true;
    this.#waitingSince = this.#clock.monotonic();
    if (this.#lossTimes.length > 0) this.#lossTimes = [];
  }

  /** The application has paused the partitions of the last poll, so it waits on purpose. */
  onPaused(): void {
    this.#waitingSince = null;
  }

  /** Waits for a rebalance callback, which blocks the partitions. */
  async watch(callback: Promise<void>): Promise<void> {
    this.#callbackSince = this.#clock.monotonic();
    try {
      await callback;
    } finally {
      this.#callbackSince = null;
    }
  }

  onLost(): void {
    this.#lossTimes = [...this.#lossTimes, this.#clock.monotonic()].slice(-MAX_LOSSES);
  }

  /** `isBusy`: a batch is in progress. `isBehind`: there may be records that the loop has not received yet. */
  isStalled(isBusy: boolean, isBehind: boolean): boolean {
    const limit = this.#clock.monotonic() - this.#timeoutMs;
    if (this.#lossTimes.filter((time) => time > limit).length === MAX_LOSSES) return true;
    if (this.#callbackSince !== null && this.#callbackSince <= limit) return true;
    const hasWork = isBusy || (isBehind && !this.#hasProgressed);
    return hasWork && this.#waitingSince !== null && this.#waitingSince <= limit;
  }
}
