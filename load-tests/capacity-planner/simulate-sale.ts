/**
 * Simulates a sale in steps of one second, with the admission rules of the real waiting room. Pure: the same arguments
 * result in the same timeline. It counts the buyers in each state, so a million of them take no longer than a thousand.
 *
 * The model leaves out pages, live seat maps and polls of an order's status. Nobody comes before the sale or leaves the
 * queue. An overloaded system keeps its highest throughput, although a real one spends time on rejections. Requests
 * above the capacity of a second fail, although a real system only delays them during a short peak.
 */
import {
  admissionCount,
  areOrdersFailing,
  CROWD_WINDOW_MS,
  isCrowd,
  isStrained,
  maxHoldMs,
  Pace,
  pollDelayMs,
  type SaleLoad,
  SHOPPING_MS,
} from '@seatlog/waiting-room';
import { SeededRandom } from '@seatlog/runtime/testing';
import { sum } from '../engine/statistics/sum.ts';
import type { Role } from './calibration.ts';
import type { LoadedSecond } from './latency.ts';
import { arrivedBy, LAB_SEATS_PER_ORDER, maxPaymentsPerSecond, type Sale } from './sale.ts';
import type { Demand, System } from './system.ts';

export const MAX_SALE_SECONDS = 86_400;
/** Defaults of the booking API. */
const BASKET_HOLD_SECONDS = 240;
const CROWD_THRESHOLD = 500;
const SLOW_BACKLOG_SECONDS = 1.5;
const RATE_WINDOW_SECONDS = 5;
/** Until the API has noticed a crowd and written the record that opens the queue. */
const OPENING_SECONDS = 0.1;
const NEXT_CARD_SECONDS = 20;
/** Mean time for which a buyer without seats repeats a failed request. */
const PATIENCE_SECONDS = 60;
const POLL_SAMPLES = 50;

/** One process is unavailable. */
export interface Outage {
  readonly role: Role;
  readonly fromSecond: number;
  readonly seconds: number;
}

export interface Second extends LoadedSecond {
  readonly demand: Demand;
  /** Buyers who got a place in the queue, or needed none. */
  readonly joined: number;
  readonly admitted: number;
  readonly waiting: number;
  readonly polls: number;
  /** Buyers who wanted to pay. */
  readonly payers: number;
  readonly failedRequests: number;
  readonly failedOrders: number;
  /** Buyers who left after a failed request, and because they found no free seat. */
  readonly gaveUp: number;
  readonly turnedAway: number;
  /** Time until the workers have stored the accepted orders. */
  readonly backlogSeconds: number;
}

/** Ends when every buyer has an outcome, or after `MAX_SALE_SECONDS`. */
export function simulateSale(sale: Sale, system: System, outage?: Outage): readonly Second[] {
  return new SaleSimulation(sale, system, outage).run();
}

/** All orders have the mean size, so seats are counted in orders. */
export function maxOrders({ seats, seatsPerOrder }: Sale): number {
  return Math.ceil(seats / seatsPerOrder);
}

/** Counts of buyers or baskets, by the second in which they are due. */
class Schedule {
  readonly #counts = new Map<number, number>();
  size = 0;

  add(second: number, count: number): void {
    this.#counts.set(second, (this.#counts.get(second) ?? 0) + count);
    this.size += count;
  }

  take(second: number): number {
    const count = this.#counts.get(second) ?? 0;
    this.#counts.delete(second);
    this.size -= count;
    return count;
  }
}

class SaleSimulation {
  readonly #sale: Sale;
  readonly #system: System;
  readonly #outage: Outage | undefined;
  readonly #random: SeededRandom;
  readonly #timeline: Second[] = [];
  readonly #joining = new Schedule();
  readonly #choosing = new Schedule();
  readonly #paying = new Schedule();
  readonly #abandonedBaskets = new Schedule();
  /** The waiting room expects their orders until their time is up. */
  readonly #absentShoppers = new Schedule();
  readonly #pace = new Pace();
  /** The share of the last second's orders that the workers could store. */
  #storedShare = 1;
  #queueOpenedAt = Infinity;
  #waiting = 0;
  #unsold: number;

  constructor(sale: Sale, system: System, outage: Outage | undefined) {
    this.#sale = sale;
    this.#system = system;
    this.#outage = outage;
    this.#random = new SeededRandom(sale.seed);
    this.#unsold = maxOrders(sale);
  }

  get #now(): number {
    return this.#timeline.length;
  }

  get #free(): number {
    return this.#unsold - this.#paying.size - this.#abandonedBaskets.size;
  }

  get #shoppers(): number {
    return this.#choosing.size + this.#paying.size + this.#absentShoppers.size;
  }

  /** The time within which all buyers pay. The waiting room knows it after one and a half times as long. */
  get #shoppingMs(): number | null {
    const seconds = 1.5 * this.#sale.shoppingSeconds;
    return this.#now - this.#queueOpenedAt >= 1.5 * seconds ? 1000 * seconds : null;
  }

  run(): readonly Second[] {
    const hasBuyers = () => this.#joining.size + this.#waiting + this.#choosing.size + this.#paying.size > 0;
    while (this.#now < MAX_SALE_SECONDS && (this.#now < this.#sale.seconds || hasBuyers())) {
      this.#timeline.push(this.#step());
    }
    return this.#timeline;
  }

  #step(): Second {
    const sale = this.#sale;
    const now = this.#now;
    this.#abandonedBaskets.take(now);
    this.#absentShoppers.take(now);
    const arrived = arrivedBy(sale, now + 1) - arrivedBy(sale, now);
    const direct = this.#passWithoutQueue(arrived);
    const admitted = this.#admit();
    const free = this.#free;
    const joining = this.#joining.take(now) + arrived - direct;
    const wanting = this.#choosing.take(now) + direct + this.#noticeTurn(admitted);
    const { choosing, paying, payers, delayed } = this.#limitPayments(wanting, this.#paying.take(now), free);

    const polls = this.#polls();
    const withoutBasket = sale.shoppingSeconds === 0 ? Math.min(choosing, free) : 0;
    const payments = paying + withoutBasket;
    const demand = {
      orders: payments * (1 - sale.declined) * Math.max(1, sale.seatsPerOrder / LAB_SEATS_PER_ORDER),
      locks: choosing - withoutBasket + payments * sale.declined,
      places: joining + admitted,
      sessions: sale.waitingRoom ? arrived : 0,
      polls: sale.cache ? 0 : polls,
    };
    const { shares, ...load } = this.#serve(demand);

    const joined = this.#portion(joining, shares.places);
    const chosen = this.#portion(choosing, sale.shoppingSeconds === 0 ? shares.orders : shares.locks);
    const paid = this.#portion(paying, shares.orders);
    const holders = Math.min(chosen, free);
    if (sale.shoppingSeconds > 0) this.#fillBaskets(holders);
    const accepted = this.#pay(sale.shoppingSeconds > 0 ? paid : paid + holders);
    this.#paying.add(now + 1, paying - paid);
    const dismissed = this.#unsold === 0 ? this.#waiting + joined : 0;
    this.#waiting += joined - dismissed;
    return {
      ...load,
      demand,
      accepted,
      polls,
      payers,
      hasQueue: now >= this.#queueOpenedAt,
      joined: joined + direct,
      admitted: admitted + direct,
      waiting: this.#waiting,
      failedRequests: joining - joined + (choosing - chosen) + (paying - paid) + (sale.waitingRoom ? 0 : delayed),
      failedOrders: payments * (1 - shares.orders),
      gaveUp: this.#retry(this.#joining, joining - joined) + this.#retry(this.#choosing, choosing - chosen),
      turnedAway: chosen - holders + dismissed,
    };
  }

  /** Buyers above the limit of the payment provider try again in the next second. */
  #limitPayments(choosing: number, paying: number, free: number) {
    const payers = paying + (this.#sale.shoppingSeconds === 0 ? Math.min(choosing, free) : 0);
    const excess = payers - maxPaymentsPerSecond(this.#sale);
    if (excess <= 0) return { choosing, paying, payers, delayed: 0 };
    const delayed = this.#portion(payers, excess / payers);
    const withBasket = Math.min(paying, delayed);
    const stillChoosing = delayed > withBasket ? payers - paying - (delayed - withBasket) : choosing;
    this.#paying.add(this.#now + 1, withBasket);
    this.#choosing.add(this.#now + 1, choosing - stillChoosing);
    return { choosing: stillChoosing, paying: paying - withBasket, payers, delayed };
  }

  /** Opens the queue when the arrivals become a crowd. Returns how many of them came before that. */
  #passWithoutQueue(arrived: number): number {
    if (this.#now >= this.#queueOpenedAt) return 0;
    const windowStart = this.#now - (this.#now % (CROWD_WINDOW_MS / 1000));
    const earlier = arrivedBy(this.#sale, this.#now) - arrivedBy(this.#sale, windowStart);
    // Each process counts its own visitors.
    const threshold = CROWD_THRESHOLD * this.#system.processes['booking-api'];
    if (!this.#sale.waitingRoom || !isCrowd(earlier + arrived, threshold, isStrained(this.#load()))) return arrived;
    this.#queueOpenedAt = this.#now + 1;
    return Math.min(arrived, threshold - earlier + Math.floor(arrived * OPENING_SECONDS));
  }

  #admit(): number {
    if (this.#now < this.#queueOpenedAt) return 0;
    this.#adjustPace();
    if (areOrdersFailing(this.#load()) || this.#pace.workers.isStalled) return 0;
    const { abandoned, declined } = this.#sale;
    // The turn of a buyer who does not order goes to the next one.
    const ordersPerSecond = Math.min(this.#pace.lasting(null), maxPaymentsPerSecond(this.#sale) * (1 - declined));
    const count = admissionCount({
      waiting: this.#waiting,
      shoppers: this.#shoppers,
      maxShoppers: this.#sale.maxShoppers,
      vacancies: this.#free - this.#choosing.size,
      allowance: Math.ceil(ordersPerSecond / (1 - abandoned)),
    });
    this.#waiting -= count;
    return count;
  }

  #adjustPace(): void {
    const { utilization = 0, backlogSeconds = 0 } = this.#timeline.at(-1) ?? {};
    const ordersPerSecond = this.#recentRate('accepted');
    this.#pace.adjust({
      now: 1000 * this.#now,
      ordersPerSecond,
      entriesPerSecond: this.#recentRate('admitted'),
      strength: 1,
      paceSetting: null,
      slowPart: utilization > 1 || isStrained(this.#load()) ? 'api' : null,
      // The model has neither the reports of the workers, nor the cautious start before them.
      ...{ workersPerSecond: null, backlog: 0, places: 0, newcomers: 0 },
      confirmedPerSecond: backlogSeconds > SLOW_BACKLOG_SECONDS ? ordersPerSecond * this.#storedShare : null,
      shoppingMs: this.#shoppingMs,
    });
  }

  /** Buyers at the front poll once a second, so half of them notice their turn in the next step. Returns the others. */
  #noticeTurn(admitted: number): number {
    const late = this.#portion(admitted, 0.5);
    this.#choosing.add(this.#now + 1, late);
    return admitted - late;
  }

  #load(): SaleLoad {
    const { backlogSeconds = 0, accepted = 0, failedOrders = 0 } = this.#timeline.at(-1) ?? {};
    return { drainMs: backlogSeconds * 1000, accepted, failed: failedOrders };
  }

  /** The queue knows nothing about the time before it opened. */
  #recentRate(name: 'accepted' | 'admitted'): number {
    const from = Math.max(this.#queueOpenedAt, this.#now - RATE_WINDOW_SECONDS);
    return sum(this.#timeline.slice(from).map((second) => second[name])) / RATE_WINDOW_SECONDS;
  }

  #polls(): number {
    const size = this.#waiting / POLL_SAMPLES;
    const rate = this.#recentRate('admitted');
    let polls = 0;
    for (let ahead = size / 2; ahead < this.#waiting; ahead += size)
      polls += (size * 1000) / pollDelayMs(ahead, rate, this.#waiting);
    return polls;
  }

  /** Requests above the capacity of API, Redis or brokers fail. Orders above that of the database wait in the log. */
  #serve(demand: Demand) {
    const { role, fromSecond = 0, seconds = 0 } = this.#outage ?? {};
    const down = this.#now >= fromSecond && this.#now < fromSecond + seconds ? role : undefined;
    const remaining = (each: Role): number => (each === down ? 1 - 1 / this.#system.processes[each] : 1);
    const load = this.#system.utilization(demand);
    const apis = remaining('booking-api');
    const utilization = Math.max(apis === 0 ? Infinity : load['booking-api'] / apis, load.redis, load.broker);
    const served = Math.min(1, 1 / utilization);
    const locks = served * remaining('redis');
    // The worst case: the failed broker is also the leader of the queue's partition.
    const shares = {
      locks,
      places: down === 'broker' ? 0 : served,
      orders: locks * remaining('broker') ** this.#sale.seatsPerOrder,
    };
    const isStoring = down !== 'postgres' && down !== 'reservation-worker';
    const growth = isStoring ? shares.orders * Math.max(load['reservation-worker'], load.postgres) - 1 : 1;
    this.#storedShare = isStoring ? Math.min(1, 1 / (1 + growth)) : 0;
    return { shares, utilization, backlogSeconds: Math.max(0, (this.#timeline.at(-1)?.backlogSeconds ?? 0) + growth) };
  }

  /** Buyers take between half and one and a half times the mean time to pay. */
  #fillBaskets(buyers: number): void {
    const { abandoned, shoppingSeconds } = this.#sale;
    const leaving = this.#portion(buyers, abandoned);
    const holdMs = maxHoldMs(this.#waiting, Math.max(0, this.#free - this.#choosing.size));
    this.#abandonedBaskets.add(this.#now + Math.min(BASKET_HOLD_SECONDS, Math.ceil(holdMs / 1000)), leaving);
    this.#absentShoppers.add(this.#now + SHOPPING_MS / 1000, leaving);
    for (let buyer = leaving; buyer < buyers; buyer += 1) {
      this.#paying.add(this.#now + Math.ceil(shoppingSeconds * (0.5 + this.#random.fraction())), 1);
    }
  }

  /** Returns the number of accepted orders. */
  #pay(buyers: number): number {
    const declined = this.#portion(buyers, this.#sale.declined);
    this.#paying.add(this.#now + NEXT_CARD_SECONDS, declined);
    this.#unsold -= buyers - declined;
    return buyers - declined;
  }

  /** Returns how many of the buyers leave instead. */
  #retry(schedule: Schedule, buyers: number): number {
    const leaving = this.#sale.retries ? this.#portion(buyers, 1 / PATIENCE_SECONDS) : buyers;
    schedule.add(this.#now + 1, buyers - leaving);
    return leaving;
  }

  /** Rounds at random, so that the mean is right for small counts too. */
  #portion(count: number, share: number): number {
    return Math.min(count, Math.floor(count * share + this.#random.fraction()));
  }
}
