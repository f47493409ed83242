/**
 * Finds out through a driver when orders are decided. Nothing is known about the order in which a service decides, so
 * each order is polled. The older it is, the more rarely, and all polls together have a limit.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type DriverCalls, FailedCall, STATUS_TIMEOUT_MS } from './driver-calls.ts';
import type { OrderStatus } from './driver.d.mts';

const PAUSE = { minMs: 50, maxMs: 1000, shareOfAge: 0.1 };
const TURN_MS = 20;
/** Each turn has some polls for the backlog, and each new order brings some of its own. */
const POLLS = { perTurn: 3, perOrder: 2, maxInFlight: 64 };
const LAST_READS = { concurrency: 16, pauseMs: 500 };

export interface DrivenOrder {
  readonly id: string;
  readonly userId: string;
  readonly seat: number;
  readonly acceptedAt: number;
  /** A repeated request got this id, which is not that of its first response. */
  readonly isOfRepeat?: true;
  /** The first one that the test saw. */
  decision?: { readonly at: number; readonly status: Exclude<OrderStatus, 'PENDING'> };
  /** The status at the end of the test, or why it could not be read. */
  last?: OrderStatus | { readonly problem: string };
}

export class StatusWatcher {
  readonly orders: DrivenOrder[] = [];
  decided = 0;
  readonly #driver: DriverCalls;
  readonly #now: () => number;
  /** The time of the next poll. An order goes to the end after each one, so that all get their turn. */
  readonly #waiting = new Map<DrivenOrder, number>();
  #inFlight = 0;
  #extraPolls = 0;
  readonly #timer = setInterval(() => this.#turn(), TURN_MS).unref();

  constructor(driver: DriverCalls, now: () => number) {
    this.#driver = driver;
    this.#now = now;
  }

  add(order: DrivenOrder): void {
    this.orders.push(order);
    this.#waiting.set(order, order.acceptedAt + TURN_MS);
    this.#extraPolls += POLLS.perOrder;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Reads the last status of every order. Gives up when no call has succeeded for the time limit of one. */
  async finish(): Promise<readonly DrivenOrder[]> {
    this.stop();
    let readAt = this.#now();
    const isPatient = (): boolean => this.#now() - readAt < STATUS_TIMEOUT_MS;
    const read = async (orders: Iterable<DrivenOrder>): Promise<void> => {
      for (const order of orders) {
        if (!isPatient()) return;
        const status = await this.#read(order);
        order.last = status instanceof FailedCall ? { problem: status.text } : status;
        if (!(status instanceof FailedCall)) readAt = this.#now();
      }
    };
    for (let unread = this.orders; unread.length > 0 && isPatient();) {
      const shared = unread.values();
      await Promise.all(Array.from({ length: LAST_READS.concurrency }, () => read(shared)));
      unread = unread.filter(({ last }) => typeof last !== 'string');
      if (unread.length > 0) await sleep(LAST_READS.pauseMs);
    }
    return this.orders;
  }

  #turn(): void {
    const now = this.#now();
    let polls = POLLS.perTurn + this.#extraPolls;
    for (const [order, dueAt] of this.#waiting) {
      if (polls === 0 || this.#inFlight >= POLLS.maxInFlight) break;
      if (dueAt > now) continue;
      polls -= 1;
      void this.#poll(order);
    }
    this.#extraPolls = Math.min(polls, this.#extraPolls, POLLS.maxInFlight);
  }

  async #poll(order: DrivenOrder): Promise<void> {
    this.#waiting.delete(order);
    this.#inFlight += 1;
    await this.#read(order);
    this.#inFlight -= 1;
    const now = this.#now();
    const pauseMs = Math.min(PAUSE.maxMs, Math.max(PAUSE.minMs, PAUSE.shareOfAge * (now - order.acceptedAt)));
    if (order.decision === undefined) this.#waiting.set(order, now + pauseMs);
  }

  async #read(order: DrivenOrder): Promise<OrderStatus | FailedCall> {
    const status = await this.#driver.status(order.id);
    if (order.decision !== undefined || status === 'PENDING' || status instanceof FailedCall) return status;
    order.decision = { at: this.#now(), status };
    this.decided += 1;
    return status;
  }
}
