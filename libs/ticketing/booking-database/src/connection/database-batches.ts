import { BatchSizer } from '@seatlog/runtime';
import { isDatabaseTimeout } from './database-error.ts';
import { Patience } from './patience.ts';

/** Far below the statement timeout, and short enough for a shutdown or a rebalance to wait for it. */
export const TARGET_BATCH_MS = 1000;

/**
 * Sizes the batches of a loop by the time that the database needs for them (T16). With a fixed size, a backlog on a slow
 * database would exceed the statement timeout in every attempt.
 */
export class DatabaseBatches {
  readonly #sizer: BatchSizer;
  readonly #patience = new Patience();

  constructor(maxSize: number) {
    this.#sizer = new BatchSizer(TARGET_BATCH_MS, maxSize);
  }

  /** The limit that the next batch gets. */
  get size(): number {
    return this.#sizer.size;
  }

  /** `work` handles at most `limit` items and returns their number. After a timeout, it is called with a lower limit. */
  async run(work: (limit: number) => Promise<number>): Promise<number> {
    for (;;) {
      const limit = this.size;
      const startedAt = performance.now();
      try {
        const count = await (limit === 1 ? this.#patience.run(() => work(1)) : work(limit));
        if (count > 0) this.#sizer.onFinished(count, performance.now() - startedAt);
        return count;
      } catch (error) {
        if (limit === 1 || !isDatabaseTimeout(error)) throw error;
        this.#sizer.onTimeout(limit, performance.now() - startedAt);
      }
    }
  }

  /** Calls `work` for consecutive parts of `items`. */
  async forEach<T>(items: readonly T[], work: (part: readonly T[]) => Promise<unknown>): Promise<void> {
    for (let from = 0; from < items.length;) {
      from += await this.run(async (limit) => {
        const part = items.slice(from, from + limit);
        await work(part);
        return part.length;
      });
    }
  }
}
