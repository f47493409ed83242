/** The buyers of a user's own service. Each orders one seat through the driver, and retries while it has patience. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { backoffMs } from '@seatlog/runtime';
import type { Decision, Decisions, OrderTimes } from '../outcomes/confirmations.ts';
import { type DriverCalls, FailedCall, STATUS_TIMEOUT_MS } from './driver-calls.ts';
import { type DrivenOrder, StatusWatcher } from './status-watcher.ts';
import type { GaveUp, Tally } from './tally.ts';

const RETRY = { minMs: 250, maxMs: 1000 };
const TRIAL_POLL_MS = 100;
/** One of this many buyers competes for a seat, and another one repeats its request. */
const SPECIAL_EVERY = 10;

export interface DrivenVisit {
  readonly userId: string;
  readonly index: number;
  readonly seat: number;
  readonly orderedAt: number;
  readonly tally: Tally;
  readonly onAccepted: (order: OrderTimes & { readonly userId: string }) => void;
}

/**
 * Returns the index of the buyer whose seat this one wants. Competitors alternate between the previous buyer, with whom
 * they race, and an early one, whose seat has long been sold. No seed can leave the audit without either.
 */
export function seatOwnerOf(index: number): number {
  if (index % SPECIAL_EVERY !== SPECIAL_EVERY - 1) return index;
  const round = Math.floor(index / SPECIAL_EVERY);
  return round % 2 === 0 ? index - 1 : (SPECIAL_EVERY * (round - 1)) / 2;
}

export class DrivenBuyers {
  readonly #driver: DriverCalls;
  #watcher: StatusWatcher;
  readonly #patienceMs: number;
  readonly #now: () => number;
  /** A request without an answer may have bought them. */
  readonly #uncertainSeats = new Set<number>();
  #reportedDecisions = 0;

  constructor(driver: DriverCalls, patienceMs: number, now: () => number) {
    this.#driver = driver;
    this.#watcher = new StatusWatcher(driver, now);
    this.#patienceMs = patienceMs;
    this.#now = now;
  }

  get mistake(): Promise<never> {
    return this.#driver.mistake;
  }

  /** Buys one seat, and then asks for it again as another buyer. Throws an error that says what went wrong. */
  tryOrder(buyer: string, seat: number, withinMs: number): Promise<void> {
    return Promise.race([this.mistake, this.#tryOrder(buyer, seat, withinMs)]);
  }

  progress(): { accepted: number; decided: number } {
    return { accepted: this.#watcher.orders.length, decided: this.#watcher.decided };
  }

  lastStatuses(): Promise<readonly DrivenOrder[]> {
    return Promise.race([this.mistake, this.#watcher.finish()]);
  }

  async visit({ userId, index, seat, orderedAt, tally, onAccepted }: DrivenVisit): Promise<GaveUp | null> {
    const request = { buyer: userId, seat, key: randomUUID() };
    const sentAt = this.#now();
    const id = await this.#order(request, sentAt + this.#patienceMs, tally);
    const acceptedAt = this.#now();
    const times = [acceptedAt - orderedAt, acceptedAt - sentAt] as const;
    if (id instanceof FailedCall) {
      tally.responded({ type: 'unknown', reason: id.text }, ...times);
      return { why: id.text, lastFailure: id.response };
    }
    if (id === null) {
      tally.responded({ type: 'refused', status: 409, code: 'SEAT_TAKEN' }, ...times);
      return null;
    }
    tally.responded({ type: 'accepted', orderId: id, reservationIds: [] }, ...times);
    // A broken service may give two buyers the same id, so the figures know an order by its buyer.
    onAccepted({ orderId: userId, userId, orderedAt, acceptedAt });
    this.#watcher.add({ id, userId, seat, acceptedAt });
    if (index % SPECIAL_EVERY !== 2) return null;
    const again = await this.#order(request, acceptedAt, tally);
    if (typeof again === 'string' && again !== id)
      this.#watcher.add({ id: again, userId, seat, acceptedAt: this.#now(), isOfRepeat: true });
    return null;
  }

  /** Returns what has changed since the previous call. */
  endSecond(): { delivered: number; backlog: number } {
    const { decided, orders } = this.#watcher;
    const delivered = decided - this.#reportedDecisions;
    this.#reportedDecisions = decided;
    return { delivered, backlog: orders.length - decided };
  }

  forgetWarmUp(): void {
    this.#watcher.stop();
    this.#watcher = new StatusWatcher(this.#driver, this.#now);
  }

  /** By buyer. A service without a filter accepts every competitor, and turns the losers away later. */
  decisions(): Decisions {
    const orders = this.#watcher.orders.filter(({ isOfRepeat }) => !isOfRepeat);
    const taken = new Set(orders.flatMap(({ seat, decision }) => (decision?.status === 'REJECTED' ? [] : seat)));
    return new Map(
      orders.flatMap(({ userId, seat, decision }): [string, Decision][] => {
        const isRejected = decision?.status === 'REJECTED';
        const isSeatTaken = isRejected && (taken.has(seat) || this.#uncertainSeats.has(seat));
        return decision === undefined ? [] : [[userId, { at: decision.at, isRejected, isSeatTaken }]];
      }),
    );
  }

  async #tryOrder(buyer: string, seat: number, withinMs: number): Promise<void> {
    const place = async (name: string, what: string): Promise<string | null> => {
      const id = await this.#order({ buyer: name, seat, key: randomUUID() }, this.#now() + STATUS_TIMEOUT_MS);
      if (id instanceof FailedCall) throw new Error(`${what} failed, because the driver's ${id.text}.`);
      return id;
    };
    const id = await place(buyer, 'The trial order');
    if (id === null)
      throw new Error(`The driver's order() returned null for the trial order. Seat ${seat} must be free.`);
    const beganAt = this.#now();
    for (let readAt = beganAt; ; await sleep(TRIAL_POLL_MS)) {
      const status = await this.#driver.status(id);
      if (status === 'CONFIRMED') break;
      if (status === 'REJECTED') throw new Error(`The trial order ${id} was rejected. Seat ${seat} must be free.`);
      if (status === 'PENDING') readAt = this.#now();
      else if (this.#now() - readAt >= STATUS_TIMEOUT_MS)
        throw new Error(`The status of the trial order ${id} cannot be read, because the driver's ${status.text}.`);
      if (this.#now() - beganAt > withinMs)
        throw new Error(
          `The trial order ${id} is still pending after ${withinMs / 1000} s. Check that a worker reads the topic from its earliest offset.`,
        );
    }
    await place(`${buyer}-rival`, 'A second order for the sold seat, for which order() must return null or an id,');
  }

  /** Sends the request, and repeats it after each failure until `giveUpAt`. */
  async #order(
    request: Parameters<DriverCalls['order']>[0],
    giveUpAt: number,
    tally?: Tally,
  ): Promise<string | null | FailedCall> {
    for (let attempt = 0; ; attempt += 1) {
      const result = await this.#driver.order(request, Math.max(RETRY.maxMs, giveUpAt - this.#now()));
      if (!(result instanceof FailedCall)) {
        tally?.count('requests');
        return result;
      }
      tally?.request(result.response, false);
      this.#uncertainSeats.add(request.seat);
      const pauseMs = backoffMs(attempt, RETRY.minMs, RETRY.maxMs);
      if (this.#now() + pauseMs >= giveUpAt) return result;
      await sleep(pauseMs);
    }
  }
}
