import { getHeapStatistics } from 'node:v8';
import { BookingProblem } from '@seatlog/booking';
import { abortable } from '@seatlog/runtime';
import type { PackedHall } from '@seatlog/seating-plans/definitions';
import { LRUCache } from 'lru-cache';

/** The part of the heap that one cache can fill. */
const HEAP_SHARE = 0.2;
const KEEP_MS = 300_000;
const MAX_WAIT_MS = 5000;

type Key = Pick<PackedHall, 'size'>;

interface Sizes<Value> {
  /** The memory that a value needs while it is in use. */
  readonly bytesPerSeat: number;
  /** The memory that it needs afterwards. Default: the same. */
  readonly idleBytes?: (value: Value) => number;
  readonly maxBytes?: number;
}

/** Keeps a large value for each of the halls that were used last, within a limit for their memory (E24). */
export class HallCache<Value extends object> {
  readonly #bytesPerSeat: number;
  readonly #idle: LRUCache<Key, Value>;
  /** Dropping one of these would free no memory. `users` counts the calls of `use` that have not ended. */
  readonly #inUse = new Map<Key, { readonly value: Value; users: number }>();
  #released = Promise.withResolvers<void>();

  constructor({ bytesPerSeat, idleBytes, maxBytes = HEAP_SHARE * getHeapStatistics().heap_size_limit }: Sizes<Value>) {
    this.#bytesPerSeat = bytesPerSeat;
    this.#idle = new LRUCache({
      maxSize: Math.floor(maxBytes),
      sizeCalculation: (value, hall) => Math.max(1, Math.min(idleBytes?.(value) ?? Infinity, this.#bytesInUse(hall))),
      ttl: KEEP_MS,
      ttlAutopurge: true,
    });
  }

  /** For a look at the value that needs no further memory. */
  get(hall: Key): Value | undefined {
    return this.#inUse.get(hall)?.value ?? this.#idle.get(hall);
  }

  /** Calls `work` with the value of the hall. If values in use fill the cache, it waits, and finally throws `OVERLOADED`. */
  async use<Result>(hall: Key, create: () => Value, work: (value: Value) => Promise<Result>): Promise<Result> {
    let deadline: AbortSignal | undefined;
    while (this.#roomBeside(hall) < 0) {
      deadline ??= AbortSignal.timeout(MAX_WAIT_MS);
      await abortable(this.#released.promise, deadline).catch(() => Promise.reject(new BookingProblem('OVERLOADED')));
    }
    const kept = this.#idle.get(hall);
    this.#idle.delete(hall);
    while (this.#idle.calculatedSize > this.#roomBeside(hall)) this.#idle.pop();
    const used = this.#inUse.getOrInsertComputed(hall, () => ({ value: kept ?? create(), users: 0 }));
    used.users += 1;
    try {
      return await work(used.value);
    } finally {
      used.users -= 1;
      if (used.users === 0) this.#release(hall, used.value);
    }
  }

  #release(hall: Key, value: Value): void {
    this.#inUse.delete(hall);
    this.#idle.set(hall, value);
    this.#released.resolve();
    this.#released = Promise.withResolvers();
  }

  /** The bytes that are left for idle values while this hall is in use too. */
  #roomBeside(hall: Key): number {
    const halls = new Set(this.#inUse.keys()).add(hall);
    return halls.values().reduce((room, each) => room - this.#bytesInUse(each), this.#idle.maxSize);
  }

  /** Even the largest hall fits, and leaves room for small ones, which would otherwise displace it with every request. */
  #bytesInUse({ size }: Key): number {
    return Math.min(size * this.#bytesPerSeat, Math.floor(0.75 * this.#idle.maxSize));
  }
}
