/**
 * Schedules the loading of a coordinator's partitions: one slice of one partition per turn of the event loop,
 * round-robin. After a failover, a broker is elected for many partitions simultaneously, and its other clients must
 * not wait for a slice of each.
 */
import type { Turns } from '@seatlog/runtime';

export class LoadScheduler implements Turns {
  readonly #turns: Turns;
  #waiting: (() => void)[] = [];
  #isDeferred = false;

  constructor(turns: Turns) {
    this.#turns = turns;
  }

  defer(action: () => void): void {
    this.#waiting.push(action);
    this.#deferNext();
  }

  #deferNext(): void {
    if (this.#isDeferred || this.#waiting.length === 0) return;
    this.#isDeferred = true;
    this.#turns.defer(() => {
      this.#isDeferred = false;
      const [next, ...rest] = this.#waiting;
      this.#waiting = rest;
      this.#deferNext();
      next?.();
    });
  }
}
