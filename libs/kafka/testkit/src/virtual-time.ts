/**
 * Time that passes only during `advance` and `waitFor`. Deferred actions without a delay run in the event loop of the
 * process, in order.
 *
 * Time advances only when all work without a delay is done: deferred actions, received bytes, promises. Work of the
 * caller that depends on the outside world (real timers, files, sockets) is not awaited.
 */
import type { Turns } from '@seatlog/runtime';
import { setImmediate } from '@seatlog/runtime/real-time';
import { ManualClock } from '@seatlog/runtime/testing';

/**
 * Number of idle turns of the event loop before time may advance, because callers may defer a step or two themselves.
 */
const MIN_IDLE_TURNS = 3;

export class VirtualTime {
  readonly clock = new ManualClock();
  readonly turns: Turns;
  #deferred = 0;

  constructor() {
    this.turns = {
      defer: (action) => {
        this.#deferred += 1;
        setImmediate(() => {
          this.#deferred -= 1;
          action();
        });
      },
    };
  }

  async advance(milliseconds: number): Promise<void> {
    const end = this.clock.monotonic() + milliseconds;
    await this.#settle();
    while (this.#step(end)) await this.#settle();
    this.clock.advance(end - this.clock.monotonic());
  }

  async waitFor<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
    const end = this.clock.monotonic() + timeoutMs;
    const state = { onSettled: false };
    const onSettled = (): void => {
      state.onSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.#settle();
    while (!state.onSettled) {
      if (!this.#step(end)) throw new Error(`the promise did not settle within ${timeoutMs} ms of virtual time`);
      await this.#settle();
    }
    return promise;
  }

  #step(end: number): boolean {
    const { untilNext } = this.clock;
    if (untilNext === null || this.clock.monotonic() + untilNext > end) return false;
    this.clock.advance(untilNext);
    return true;
  }

  async #settle(): Promise<void> {
    for (let idleTurns = 0; idleTurns < MIN_IDLE_TURNS; ) {
      await nextEventLoopTurn();
      idleTurns = this.#deferred === 0 ? idleTurns + 1 : 0;
    }
  }
}

function nextEventLoopTurn(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve);
  });
}
