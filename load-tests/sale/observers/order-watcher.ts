/**
 * Finds out from outside when orders are decided. The times are upper bounds.
 *
 * Polling every order of a shop would be a second load test. But a worker reads a partition in order: once a seat has a
 * decision, so have all earlier seats of its partition. A binary search in each such line of seats finds that point with a
 * few requests. Nothing is known about the order in which a user's own service decides, so each of its orders is a line.
 */
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import type { DecisionSource } from './decision-source.ts';
import { decisionsOf, readInto, type ReadStatus, type SeenOrder } from './order-status.ts';

/**
 * Each new order adds `perOrder` requests to those of a second, and each decision adds `perDecision`. Without the latter,
 * a backlog that a service clears at once would seem to drain at `perSecond`. `rough` is for a caller that later reads
 * the database.
 */
const POLLING = {
  exact: { perSecond: 100, perOrder: 0, perDecision: 0, maxInFlight: 64, minPauseMs: 20, maxPauseMs: 500 },
  rough: { perSecond: 15, perOrder: 0, perDecision: 0, maxInFlight: 64, minPauseMs: 20, maxPauseMs: 500 },
  unordered: { perSecond: 150, perOrder: 2, perDecision: 1, maxInFlight: 256, minPauseMs: 50, maxPauseMs: 1000 },
};
/** The pause of a line is this share of the time since it last moved. */
const PAUSE_SHARE = 0.1;
const TURN_MS = 20;
/** Limits the burst after a quiet time. */
const MAX_SAVED_REQUESTS = 64;

interface Seat {
  readonly seatId: string;
  readonly order: SeenOrder;
  /** Shared by the seats of the order. */
  readonly open: Set<string>;
}

interface Line {
  /** Those without a decision, oldest first. */
  readonly seats: Seat[];
  movedAt: number;
  dueAt: number;
}

export class OrderWatcher implements DecisionSource, Disposable {
  readonly orders: SeenOrder[] = [];
  readonly #readStatus: ReadStatus;
  readonly #mode: keyof typeof POLLING;
  /** A line goes to the end after each search, so that all get their turn. Seats whose partition is unknown share one. */
  readonly #lines = new Map<unknown, Line>();
  readonly #timer = setInterval(() => this.#turn(), TURN_MS).unref();
  #decided = 0;
  #inFlight = 0;
  /** A search may use more requests than are left, which the next ones make up for. */
  #requestsLeft = 0;

  constructor(readStatus: ReadStatus, mode: keyof typeof POLLING = 'exact') {
    this.#readStatus = readStatus;
    this.#mode = mode;
  }

  /** Accepted orders without a decision. */
  get backlog(): number {
    return this.orders.length - this.#decided;
  }

  add(accepted: AcceptedOrder): void {
    const order: SeenOrder = { ...accepted, status: 'UNKNOWN', soldSeatIds: [] };
    const { seatIds, partitions, acceptedAt } = order;
    const open = new Set(seatIds);
    this.orders.push(order);
    this.#requestsLeft += POLLING[this.#mode].perOrder;
    for (const [index, seatId] of seatIds.entries()) {
      const key = this.#mode === 'unordered' ? order : partitions?.[index];
      const line = this.#lines.getOrInsert(key, { seats: [], movedAt: acceptedAt, dueAt: acceptedAt + TURN_MS });
      line.seats.push({ seatId, order, open });
    }
  }

  count(): number {
    return this.#decided;
  }

  read(): Decisions {
    return decisionsOf(this.orders);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #turn(): void {
    const now = steadyNow();
    const { perSecond, maxInFlight } = POLLING[this.#mode];
    this.#requestsLeft += (perSecond * TURN_MS) / 1000;
    for (const [key, line] of this.#lines) {
      if (this.#requestsLeft < 1 || this.#inFlight >= maxInFlight) break;
      if (line.dueAt <= now) void this.#poll(key, line);
    }
    this.#requestsLeft = Math.min(this.#requestsLeft, MAX_SAVED_REQUESTS);
  }

  async #poll(key: unknown, line: Line): Promise<void> {
    const { minPauseMs, maxPauseMs } = POLLING[this.#mode];
    line.dueAt = Infinity;
    this.#inFlight += 1;
    const decided = await this.#search(line.seats);
    this.#inFlight -= 1;
    const now = steadyNow();
    if (line.seats.splice(0, decided).length > 0) line.movedAt = now;
    line.dueAt = now + Math.min(maxPauseMs, Math.max(minPauseMs, PAUSE_SHARE * (now - line.movedAt)));
    this.#lines.delete(key);
    if (line.seats.length > 0) this.#lines.set(key, line);
  }

  /**
   * Returns how many of the seats are decided. Begins with the newest, so that a shop that keeps up needs one request, and
   * a lost order blocks nothing.
   */
  async #search(seats: readonly Seat[]): Promise<number> {
    let done = 0;
    for (let open = seats.length, index = open - 1; done < open; index = Math.floor((done + open) / 2)) {
      const { seatId, order } = seats[index] as Seat;
      this.#requestsLeft -= 1;
      const seen = await readInto(order, this.#readStatus);
      if (seen === null) break;
      if (!seen.some((seat) => seat.seatId === seatId && seat.status !== 'PENDING')) open = index;
      else for (; done <= index; done += 1) this.#pass(seats[done] as Seat);
    }
    return done;
  }

  #pass({ seatId, order, open }: Seat): void {
    open.delete(seatId);
    if (open.size > 0) return;
    order.decidedAt = steadyNow();
    this.#decided += 1;
    this.#requestsLeft += POLLING[this.#mode].perDecision;
  }
}
