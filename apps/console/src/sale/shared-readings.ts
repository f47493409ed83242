/** A query that takes this long is slow. */
export const SLOW_MS = 1000;
/** An open page keeps the database busy with a slow query for at most a fifth of the time. */
const PAUSE_FACTOR = 4;

/** Returns for how long the result of a query is used again, before the query is repeated. */
export function pauseAfter(tookMs: number): number {
  return tookMs < SLOW_MS ? 0 : PAUSE_FACTOR * tookMs;
}

/** Gives all viewers the same reading while it runs, and for some time afterwards, so that slow queries never pile up. */
export class SharedReadings<T> {
  readonly #readings = new Map<string, Promise<T>>();

  /** `keepMs` gets null for a reading that has failed. */
  get(key: string, read: () => Promise<T>, keepMs: (tookMs: number, value: T | null) => number): Promise<T> {
    const shared = this.#readings.get(key);
    if (shared !== undefined) return shared;
    const startedAt = performance.now();
    const expire = (value: T | null): void => {
      const ms = keepMs(performance.now() - startedAt, value);
      if (ms === 0) this.#readings.delete(key);
      else setTimeout(() => this.#readings.delete(key), ms).unref();
    };
    const reading = read();
    this.#readings.set(key, reading);
    reading.then(expire, () => expire(null));
    return reading;
  }
}
