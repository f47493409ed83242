import { getHeapStatistics } from 'node:v8';
import { BookingProblem } from '@seatlog/booking';
import { abortable } from '@seatlog/runtime';
import type { PackedHall } from '@seatlog/seating-plans/definitions';

/** The part of the heap that one cache can fill. */
const HEAP_SHARE = 0.2;
const KEEP_MS = 300_000;
const MAX_WAIT_MS = 5000;

type Key = Pick<PackedHall, 'size'>;

interface Cached<Value> {
  readonly value: Value;
  readonly expiry: NodeJS.Timeout;
  /** The calls of `use` that have not ended. */
  users: number;
}

/** Keeps a large value for each of the halls that were used last, within a limit for all their seats (E24). */
export class HallCache<Value> {
  readonly #maxSeats: number;
  /** The hall that was used last is at the end. */
  readonly #halls = new Map<Key, Cached<Value>>();
  #seats = 0;
  #released = Promise.withResolvers<void>();

  constructor(bytesPerSeat: number, maxBytes = HEAP_SHARE * getHeapStatistics().heap_size_limit) {
    this.#maxSeats = maxBytes / bytesPerSeat;
  }

  /**
   * Calls `work` with the value of the hall. Dropping a value that is in use would free no memory. So if such values fill
   * the cache, the call waits, and finally throws `OVERLOADED`.
   */
  async use<Result>(hall: Key, create: () => Value, work: (value: Value) => Promise<Result>): Promise<Result> {
    let deadline: AbortSignal | undefined;
    while (!this.#halls.has(hall) && !this.#makeRoom(hall)) {
      deadline ??= AbortSignal.timeout(MAX_WAIT_MS);
      await abortable(this.#released.promise, deadline).catch(() => Promise.reject(new BookingProblem('OVERLOADED')));
    }
    const cached = this.#halls.get(hall) ?? this.#create(hall, create());
    this.#halls.delete(hall);
    this.#halls.set(hall, cached);
    cached.users += 1;
    try {
      return await work(cached.value);
    } finally {
      cached.users -= 1;
      cached.expiry.refresh();
      this.#released.resolve();
      this.#released = Promise.withResolvers();
    }
  }

  #create(hall: Key, value: Value): Cached<Value> {
    this.#seats += this.#weightOf(hall);
    return { value, users: 0, expiry: setTimeout(() => this.#dropIfUnused(hall), KEEP_MS).unref() };
  }

  /** Returns whether the hall fits. */
  #makeRoom(hall: Key): boolean {
    const fits = (): boolean => this.#seats + this.#weightOf(hall) <= this.#maxSeats;
    for (const other of this.#halls.keys()) if (!fits()) this.#dropIfUnused(other);
    return fits();
  }

  /** Even the largest hall fits, and leaves room for small ones, which would otherwise displace it with every request. */
  #weightOf({ size }: Key): number {
    return Math.min(size, Math.floor(0.75 * this.#maxSeats));
  }

  #dropIfUnused(hall: Key): void {
    const cached = this.#halls.get(hall);
    if (cached?.users !== 0) return;
    clearTimeout(cached.expiry);
    this.#halls.delete(hall);
    this.#seats -= this.#weightOf(hall);
  }
}
