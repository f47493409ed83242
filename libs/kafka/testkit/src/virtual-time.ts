/**
 * Time that passes only during `advance` and `waitFor`. Deferred actions and timers without a delay need no time, so
 * they run by themselves in the event loop of the process.
 *
 * Time advances only when all work without a delay is done: deferred actions, received bytes, promises. Work of the
 * caller that depends on the outside world (real timers, files, sockets) is not awaited.
 */
import type { Timers, Turns } from '@seatlog/runtime';
import { setImmediate } from '@seatlog/runtime/real-time';
import { ManualClock } from '@seatlog/runtime/testing';

/**
 * Number of idle turns of the event loop before time may advance, because callers may defer a step or two themselves.
 */
const MIN_IDLE_TURNS = 3;

export class VirtualTime {
  readonly clock = new ManualClock();
  readonly turns: Turns;
  readonly timers: Timers;
  #deferred = 0;
  /** The number of calls of `advance` and `waitFor` in progress. */
  #drivers = 0;

  constructor() {
    this.timers = {
      schedule: (delayMs, action) => {
        if (delayMs <= 0 && this.#drivers === 0) void this.#runDueTimers();
        return this.clock.schedule(delayMs, action);
      },
    };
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
    using _driver = this.#drive();
    const end = this.clock.monotonic() + milliseconds;
    await this.#settle();
    while (this.#step(end)) await this.#settle();
    this.clock.advance(end - this.clock.monotonic());
  }

  async waitFor<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
    using _driver = this.#drive();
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

  /** Leaves all timers to the caller until the result is disposed, so that their order is the same in every run. */
  #drive(): Disposable {
    this.#drivers += 1;
    return {
      [Symbol.dispose]: () => {
        this.#drivers -= 1;
        if (this.clock.untilNext === 0) void this.#runDueTimers();
      },
    };
  }

  async #runDueTimers(): Promise<void> {
    await this.#settle();
    if (this.#drivers === 0) this.clock.advance(0);
  }

  #step(end: number): boolean {
    const { untilNext } = this.clock;
    if (untilNext === null || this.clock.monotonic() + untilNext > end) return false;
    this.clock.advance(untilNext);
    return true;
  }

  async #settle(): Promise<void> {
    for (let idleTurns = 0; idleTurns < MIN_IDLE_TURNS;) {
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
