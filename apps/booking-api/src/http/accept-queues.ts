/**
 * Estimates how long connections wait in the kernel before they are accepted, which Node.js does not report. Pure.
 *
 * Node.js accepts one connection per listening socket and turn of the event loop. A turn without one therefore proves that
 * the queue of that socket is empty, and every later connection has arrived after that turn.
 */
import type { Clock, Turns } from '@seatlog/runtime';

/** How often `tick` is called. A process that is idle misses no tick, and one that has stalled does. */
export const TICK_MS = 1000;

export class AcceptQueues {
  readonly #clock: Pick<Clock, 'monotonic'>;
  readonly #turns: Turns;
  /** By listening socket, while its queue may have connections. */
  readonly #queues = new Map<object, { readonly emptyAt: number; turn: number }>();
  #turn = 0;
  /** When the previous turn ended, while the turns are followed. */
  #turnEndedAt: number | null = null;
  #nextTickAt = Infinity;
  #isScheduled = false;

  constructor(clock: Pick<Clock, 'monotonic'>, turns: Turns) {
    this.#clock = clock;
    this.#turns = turns;
  }

  /** The longest time that a connection which is still in a queue can have waited. */
  get delayMs(): number {
    const now = this.#clock.monotonic();
    let oldest = now;
    for (const { emptyAt } of this.#queues.values()) oldest = Math.min(oldest, emptyAt);
    return now - oldest;
  }

  /** Notes that the socket has accepted a connection. Returns the longest time that this connection can have waited. */
  accept(listener: object): number {
    const now = this.#clock.monotonic();
    const queue = this.#queues.getOrInsertComputed(listener, () => ({
      emptyAt: this.#turnEndedAt ?? Math.min(now, this.#nextTickAt),
      turn: 0,
    }));
    queue.turn = this.#turn;
    this.#followTurn();
    return now - queue.emptyAt;
  }

  /** Takes effect at the end of the turn, because after a stall the timers run before the sockets are read. */
  tick(): void {
    this.#turns.defer(() => (this.#nextTickAt = this.#clock.monotonic() + TICK_MS));
  }

  #followTurn(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#turns.defer(this.#endTurn);
  }

  readonly #endTurn = (): void => {
    for (const [listener, { turn }] of this.#queues) if (turn < this.#turn) this.#queues.delete(listener);
    this.#turn += 1;
    this.#isScheduled = false;
    this.#turnEndedAt = this.#queues.size === 0 ? null : this.#clock.monotonic();
    if (this.#queues.size > 0) this.#followTurn();
  };
}
