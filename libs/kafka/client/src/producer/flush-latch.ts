/** Resolves when all records that were buffered at its creation have been written or have failed. */
import type { Delivery } from './deliveries.ts';

export class FlushLatch {
  readonly #settled = Promise.withResolvers<void>();
  readonly resolved: Promise<void> = this.#settled.promise;
  #pendingRecords = 0;

  /** Returns a delivery for all records of a batch. */
  watch(recordCount: number): Delivery {
    this.#pendingRecords += recordCount;
    return this.#delivery(0, recordCount);
  }

  /** Resolves immediately if there are no records. */
  arm(): void {
    if (this.#pendingRecords === 0) this.#settled.resolve();
  }

  #delivery(batchIndex: number, count: number): Delivery {
    const settle = (): void => {
      this.#pendingRecords -= count;
      if (this.#pendingRecords === 0) this.#settled.resolve();
    };
    return {
      batchIndex,
      count,
      complete: settle,
      fail: settle,
      slice: (from, to) => this.#delivery(0, Math.min(to, batchIndex + count) - Math.max(from, batchIndex)),
    };
  }
}
