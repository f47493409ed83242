/** Logs at most one warning per interval, with the number of warnings suppressed since the last one. */
import type { Clock } from '@seatlog/runtime';
import type { LogFields, Logger } from '../logger.ts';

const INTERVAL_MS = 10_000;

export class RateLimitedLog {
  readonly #clock: Clock;
  readonly #log: Logger;
  #suppressUntil = Number.NEGATIVE_INFINITY;
  #suppressed = 0;

  constructor(clock: Clock, log: Logger) {
    this.#clock = clock;
    this.#log = log;
  }

  warn(message: string, fields: LogFields): void {
    const now = this.#clock.monotonic();
    if (now < this.#suppressUntil) {
      this.#suppressed += 1;
      return;
    }
    this.#log.warn(message, this.#suppressed === 0 ? fields : { ...fields, suppressed: this.#suppressed });
    this.#suppressed = 0;
    this.#suppressUntil = now + INTERVAL_MS;
  }
}
