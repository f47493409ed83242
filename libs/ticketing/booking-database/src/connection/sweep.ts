import { errorMessage } from '@seatlog/runtime';
import { isolateFailures } from '@seatlog/service';
import { DatabaseBatches } from './database-batches.ts';
import { isOutage } from './database-error.ts';

/** If this many items fail, the cause is not in the items. */
const MAX_FAILURES = 1000;

/** A sweep has done all its work, except for the items that the message names. */
export class FailedItemsError extends Error {
  override readonly name = 'FailedItemsError';
}

/**
 * One pass of a search that finds its items again in the next pass. An item that fails holds up no other (T21), because
 * the pass continues without it and fails only at its end. An outage ends the pass at once.
 */
export class Sweep {
  readonly #batches: DatabaseBatches;
  readonly #failures: string[] = [];

  constructor(maxBatchSize: number) {
    this.#batches = new DatabaseBatches(maxBatchSize);
  }

  /** Calls `work`, which must be idempotent, for parts of `items`. */
  forEach<T>(
    items: readonly T[],
    nameOf: (item: T) => string,
    work: (part: readonly T[]) => Promise<unknown>,
  ): Promise<void> {
    return this.#batches.forEach(items, async (part) => {
      for (const [item, error] of await isolateFailures(part, work, isOutage)) {
        this.#failures.push(`${nameOf(item)} fails: ${errorMessage(error)}`);
      }
      if (this.#failures.length >= MAX_FAILURES) this.finish();
    });
  }

  /** Returns the result of another sweep, or null if items of it have failed. They then count as those of this one. */
  include<T>(other: Promise<T>): Promise<T | null> {
    return other.catch((error: unknown) => {
      if (!(error instanceof FailedItemsError)) throw error;
      this.#failures.push(error.message);
      return null;
    });
  }

  /** Throws if an item has failed. */
  finish(): void {
    const [first, ...others] = this.#failures;
    if (first === undefined) return;
    throw new FailedItemsError(others.length === 0 ? first : `${first} (and ${others.length} more)`);
  }
}
