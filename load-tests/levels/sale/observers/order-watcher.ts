/**
 * Finds out when the orders of a running shop are decided, with nothing but its public API.
 *
 * Polling every order would be a second load test. But a worker reads a partition in order: once a seat has a decision,
 * so have all earlier seats of its partition. A binary search per partition finds that point with a few requests. The
 * times are upper bounds, and later than the decisions by at most one round of these searches.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StatusEntry } from '@seatlog/audit';
import { eventIdOf } from '@seatlog/booking';
import { systemSleep } from '@seatlog/runtime';
import { type ApiResponse, type BookingApi, isTerminal, type NoResponse } from '@seatlog/shop-client';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { Decision, Decisions } from '../outcomes/confirmations.ts';
import type { AcceptedOrder } from '../buyers/generator.ts';
import type { DecisionSource } from './decision-source.ts';

/** In requests per second. The `rough` rate is for a caller that later gets the exact times from the database. */
const MAX_RATES = { exact: 100, rough: 15 };
const PAUSE = { minMs: 25, maxMs: 500, shareOfSilence: 0.1 };
/**
 * A request to an API on a lost machine hangs until its timeout, and every order would seem to wait that long. So a request
 * is repeated, but only if it takes far longer than the last one. Repeating all requests to a slow shop would delay them more.
 */
const REPEAT = { minDelayMs: 500, slowerFactor: 3, maxRequests: 6 };

interface Seat {
  readonly seatId: string;
  readonly order: AcceptedOrder & { openSeats: number };
}

interface TimedResponse {
  readonly response: ApiResponse | NoResponse;
  readonly tookMs: number;
}

export class OrderWatcher implements DecisionSource, Disposable {
  orders = 0;
  readonly decisions = new Map<string, Decision>();
  /** The final status of each order that was polled, as its buyer would have seen it first. */
  readonly seen = new Map<string, StatusEntry & { readonly acceptedAt: number }>();
  readonly #api: Pick<BookingApi, 'status'>;
  /** The seats without a decision, oldest first. Those whose partition the shop did not name share one queue. */
  readonly #queues = new Map<number | undefined, Seat[]>();
  readonly #msPerRequest: number;
  readonly #stopping = new AbortController();
  #requests = 0;
  #lastResponseMs = 0;
  /** When the last order was decided, or when the backlog began. */
  #progressAt = 0;

  constructor(api: Pick<BookingApi, 'status'>, precision: keyof typeof MAX_RATES = 'exact') {
    this.#msPerRequest = 1000 / MAX_RATES[precision];
    this.#api = api;
    this.#watch().catch(() => undefined);
  }

  /** Accepted orders without a decision. */
  get backlog(): number {
    return this.orders - this.decisions.size;
  }

  add(accepted: AcceptedOrder): void {
    const { seatIds, partitions = [] } = accepted;
    if (this.backlog === 0) this.#progressAt = performance.now();
    this.orders += 1;
    const order = { ...accepted, openSeats: seatIds.length };
    for (const [index, seatId] of seatIds.entries()) {
      const queue = this.#queues.get(partitions[index]) ?? [];
      this.#queues.set(partitions[index], queue);
      queue.push({ seatId, order });
    }
  }

  count(): number {
    return this.decisions.size;
  }

  read(): Decisions {
    return this.decisions;
  }

  [Symbol.dispose](): void {
    this.#stopping.abort();
  }

  async #watch(): Promise<void> {
    for (;;) {
      const startedAt = performance.now();
      this.#requests = 0;
      await Promise.all(this.#queues.values().map((queue) => this.#advance(queue)));
      const now = performance.now();
      const silenceMs = this.backlog > 0 ? now - this.#progressAt : 0;
      const pauseMs = Math.max(
        PAUSE.minMs,
        startedAt + this.#requests * this.#msPerRequest - now,
        Math.min(PAUSE.maxMs, silenceMs * PAUSE.shareOfSilence),
      );
      await systemSleep(pauseMs, this.#stopping.signal);
    }
  }

  /** Begins with the newest seat, so that a shop that keeps up needs one request, and a lost order blocks nothing. */
  async #advance(queue: Seat[]): Promise<void> {
    let done = 0;
    let open = queue.length;
    for (let index = open - 1; done < open; index = Math.floor((done + open) / 2)) {
      const isDecided = await this.#isDecided(queue[index] as Seat);
      if (isDecided === null) break;
      if (!isDecided) open = index;
      else for (; done <= index; done += 1) this.#pass(queue[done] as Seat);
    }
    queue.splice(0, done);
  }

  /** Returns null if the shop does not say. */
  async #isDecided({ seatId, order }: Seat): Promise<boolean | null> {
    const { orderId, statusUrl, userId, idempotencyKey, acceptedAt } = order;
    const response = await this.#statusOf(statusUrl);
    const { status = '', seats } = response.body as { status?: string; seats?: { seatId: string; status: string }[] };
    if (response.status !== 200 || !Array.isArray(seats)) return null;
    if (isTerminal(status) && !this.seen.has(orderId))
      this.seen.set(orderId, {
        request: 'status',
        at: steadyNow(),
        eventId: eventIdOf(seatId),
        orderId,
        userId,
        idempotencyKey,
        status,
        acceptedAt,
      });
    return seats.some((seat) => seat.seatId === seatId && seat.status !== 'PENDING');
  }

  /** Repeats a request that is slow, and returns the first response. */
  async #statusOf(statusUrl: string): Promise<ApiResponse | NoResponse> {
    const requests: Promise<TimedResponse>[] = [];
    let first: TimedResponse | null = null;
    do {
      requests.push(this.#request(statusUrl));
      const delayMs = Math.max(REPEAT.minDelayMs, REPEAT.slowerFactor * this.#lastResponseMs);
      first = await Promise.race([...requests, sleep(delayMs, null, { ref: false })]);
    } while (first === null && requests.length < REPEAT.maxRequests && !this.#stopping.signal.aborted);
    const { response, tookMs } = first ?? (await Promise.race(requests));
    if (response.status === 200) this.#lastResponseMs = tookMs;
    return response;
  }

  async #request(statusUrl: string): Promise<TimedResponse> {
    this.#requests += 1;
    const sentAt = performance.now();
    const response = await this.#api.status(statusUrl);
    return { response, tookMs: performance.now() - sentAt };
  }

  #pass({ order }: Seat): void {
    this.#progressAt = performance.now();
    order.openSeats -= 1;
    if (order.openSeats === 0) this.decisions.set(order.orderId, { at: steadyNow(), isRejected: false });
  }
}
