import { isolateFailures } from '@seatlog/service';
import { DatabaseBatches } from './database-batches.ts';
import { isOutage } from './database-error.ts';

interface Call<Item, Result> extends PromiseWithResolvers<Result> {
  readonly item: Item;
}

/**
 * Lets concurrent callers share their statements. One batch runs at a time, and the calls that arrive meanwhile form the
 * next one. An item that the database refuses fails alone (T21), and a slow database gets smaller batches (T16).
 */
export class SharedBatches<Item, Result> {
  readonly #batches: DatabaseBatches;
  readonly #work: (items: readonly Item[]) => Promise<readonly Result[]>;
  readonly #waiting: Call<Item, Result>[] = [];
  #latest = Promise.resolve();

  /** `work` returns one result for each item, in their order. It must be idempotent. */
  constructor(maxSize: number, work: (items: readonly Item[]) => Promise<readonly Result[]>) {
    this.#batches = new DatabaseBatches(maxSize);
    this.#work = work;
  }

  run(item: Item): Promise<Result> {
    const call = { item, ...Promise.withResolvers<Result>() };
    if (this.#waiting.push(call) === 1) this.#latest = this.#latest.then(() => this.#runWaiting());
    return call.promise;
  }

  async #runWaiting(): Promise<void> {
    const calls = this.#waiting.splice(0);
    try {
      await this.#batches.forEach(calls, async (batch) => {
        for (const [call, error] of await isolateFailures(batch, (part) => this.#serve(part), isOutage))
          call.reject(error);
      });
    } catch (error) {
      // This does not affect the calls that have their result.
      for (const call of calls) call.reject(error);
    }
  }

  async #serve(calls: readonly Call<Item, Result>[]): Promise<void> {
    const results = await this.#work(calls.map(({ item }) => item));
    for (const [index, call] of calls.entries()) call.resolve(results[index] as Result);
  }
}
