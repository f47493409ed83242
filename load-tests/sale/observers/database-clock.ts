/** Converts the times of PostgreSQL, whose wall clock can jump or be on another machine, to those of the test. Pure. */

/** Comparing two clocks on a busy machine is no more exact than this. Smaller differences are ignored. */
const TOLERANCE_MS = 250;

export class DatabaseClock {
  /** Each lasts at most until the next one has been seen. */
  readonly #periods = [{ seenAt: -Infinity, offsetMs: 0 }];

  /** The database had `databaseTime` at some moment between two times of the test. */
  record(databaseTime: number, from: number, to: number): void {
    if (to - from > TOLERANCE_MS) return;
    const offsetMs = databaseTime - (from + to) / 2;
    if (Math.abs(offsetMs - (this.#periods.at(-1)?.offsetMs ?? 0)) > TOLERANCE_MS)
      this.#periods.push({ seenAt: to, offsetMs });
  }

  /** After a jump back, a time of the database occurs twice. The result is then the first one after `notBefore`. */
  convert(databaseTime: number, notBefore: number): number {
    const times = this.#periods.map(({ offsetMs }) => databaseTime - offsetMs);
    const fits = (time: number, index: number): boolean =>
      time >= notBefore - TOLERANCE_MS && time <= (this.#periods[index + 1]?.seenAt ?? Infinity);
    return times.find(fits) ?? times.at(-1) ?? databaseTime;
  }
}
