/**
 * The orders of the buyers who skip the page, in the shop or through a driver, during one period of load. A buyer of a
 * spike tries another seat after a taken one, until the hall is full or the patience ends.
 */
import type { Clock, Timers } from '@seatlog/runtime';
import type { Pause } from '@seatlog/shop-client';
import type { SpikeLoad } from '../outcomes/spike.ts';
import type { KnownSeats, SeatAnswer } from './known-seats.ts';

/** While the last seats are in the orders of others, a buyer looks this often and this long whether one comes back. */
const LAST_SEATS = { intervalMs: 250, waitMs: 3000 };

export interface SeatOrdersOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly seats: KnownSeats;
  /** From the arrival of a buyer. */
  readonly patienceMs: number;
  readonly triesOtherSeats: boolean;
  /** A service without a filter accepts an order for a sold seat, and rejects it later. */
  readonly mayRejectLater: boolean;
  readonly isCalledOff: () => boolean;
}

/** Sends an order, and repeats it after each `pause`. `round` counts from 1, and each one needs a key of its own. */
export type PlaceOrder = (seatIds: readonly string[], round: number, pause: Pause) => Promise<SeatAnswer>;

export class SeatOrders {
  readonly #options: SeatOrdersOptions;
  /** When each buyer who left without a seat heard for the last time that one is taken. */
  readonly #refusedAt: number[] = [];
  readonly #buyersByRequests: Record<string, number> = {};
  #retriesOfSecond = 0;

  constructor(options: SeatOrdersOptions) {
    this.#options = options;
  }

  /** The buyers who were refused by a full hall. */
  get soldOutBuyers(): number {
    const { fullAt } = this.#options.seats;
    return this.#refusedAt.filter((at) => at >= fullAt).length;
  }

  /** Returns false if the patience has ended while seats were free. */
  async place(arrivedAt: number, wanted: readonly string[], order: PlaceOrder): Promise<boolean> {
    const { clock, seats, patienceMs, triesOtherSeats, mayRejectLater } = this.#options;
    const giveUpAt = arrivedAt + patienceMs;
    let seatIds = wanted;
    let requests = 0;
    let sentAt = 0;
    const send = (): void => {
      seats.request(seatIds);
      sentAt = clock.monotonic();
      if (++requests > 1) this.#retriesOfSecond += 1;
    };
    // A buyer who waits holds no seat.
    const pause: Pause = async (ms) => {
      seats.answer(seatIds, 'free', sentAt);
      const goesOn = await this.#pause(ms, giveUpAt);
      if (goesOn) send();
      else seats.request(seatIds);
      return goesOn;
    };
    let isServed = true;
    for (let round = 1; ; round += 1) {
      send();
      const answer = await order(seatIds, round, pause);
      const isRejected = answer === 'sold' && mayRejectLater && seatIds.some((seatId) => seats.isSold(seatId));
      seats.answer(seatIds, answer, sentAt);
      if (isRejected) this.#refusedAt.push(clock.monotonic());
      if (answer !== 'taken') break;
      if (triesOtherSeats) await this.#waitForSeat(giveUpAt);
      const next = triesOtherSeats ? seats.freeSeat : undefined;
      if (next === undefined) this.#refusedAt.push(clock.monotonic());
      else isServed = clock.monotonic() < giveUpAt && !this.#options.isCalledOff();
      if (next === undefined || !isServed) break;
      seatIds = [next];
    }
    this.#buyersByRequests[requests] = (this.#buyersByRequests[requests] ?? 0) + 1;
    return isServed;
  }

  /** Returns the requests since the previous call that were not the first of their buyer. */
  endSecond(): number {
    const retries = this.#retriesOfSecond;
    this.#retriesOfSecond = 0;
    return retries;
  }

  result(): Omit<SpikeLoad, 'toRefusal'> {
    const { count, unsold } = this.#options.seats;
    return { seats: count, unsoldSeats: unsold, buyersByRequests: { ...this.#buyersByRequests } };
  }

  async #waitForSeat(giveUpAt: number): Promise<void> {
    const { clock, seats } = this.#options;
    const until = Math.min(giveUpAt, clock.monotonic() + LAST_SEATS.waitMs);
    while (seats.freeSeat === undefined && seats.isUndecided)
      if (!(await this.#pause(LAST_SEATS.intervalMs, until))) return;
  }

  async #pause(ms: number, until: number): Promise<boolean> {
    const { clock, timers, isCalledOff } = this.#options;
    if (clock.monotonic() + ms >= until || isCalledOff()) return false;
    await new Promise<void>((resolve) => timers.schedule(Math.ceil(ms), resolve));
    return !isCalledOff();
  }
}
