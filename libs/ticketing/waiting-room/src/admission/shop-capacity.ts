/**
 * The shop's capacity, which all queues share: its load, its pace, its brake and its budget of polls (Q14). Pure.
 *
 * It follows the records of the log, so it is the same in all processes. It only shapes the records that they propose.
 * A queue's places never depend on it, because the records of other events can be deleted first.
 */
import type { ApiLoad, QueueRecord } from '@seatlog/booking';
import { ApiLoads } from '../pace/api-loads.ts';
import { LogClock } from '../log-clock.ts';
import { Pace } from '../pace/pace.ts';
import { PaceHistory } from '../pace/pace-history.ts';
import { maxPollMs } from '../queue/presence.ts';
import { Purchases } from '../pace/purchases.ts';
import { OLD_QUEUE_MS, type Queue } from '../queue/queue.ts';
import { Setting } from '../pace/setting.ts';
import { averagePart, sumOf } from './shares.ts';

const LARGE_CROWD = 300;
/** Fewer shoppers cause no reports of the load, which would fill the log while a setting keeps a quiet queue open. */
const FEW_SHOPPERS = 10;

/** The settings from the configuration, which those from the console replace. Each is null if it is not set. */
export interface PaceDefaults {
  readonly shopPace: number | null;
  /** The pace and the limit of each queue. */
  readonly pace: number | null;
  readonly maxPace: number | null;
}

/** Sums over all queues. Every request needs them, so they are kept until the next record. */
interface Census {
  readonly waiting: number;
  readonly shoppers: number;
  /** Those who wait in a queue that is not sold out. */
  readonly hopeful: number;
  /** The queues in which somebody waits, and those of them that admit buyers. */
  readonly occupied: readonly Queue[];
  readonly busy: readonly Queue[];
}

export class ShopCapacity {
  /** The open queues, by event id. */
  readonly queues = new Map<string, Queue>();
  readonly setting = new Setting();
  readonly clock = new LogClock();
  readonly purchases = new Purchases(this.clock);
  readonly history = new PaceHistory();
  pace = new Pace();
  /** When the latest round of any queue took place. */
  roundAt: number | null = null;
  #loads = new ApiLoads();
  /** They include the queues that have closed. */
  readonly #totals = { places: 0, turns: 0, orders: 0 };
  #cachedCensus: Census | null = null;

  /** The waiting buyers of all queues who are present. */
  get waiting(): number {
    return this.#census.waiting;
  }

  /** Whether so many wait or shop that the shop should save CPU time rather than milliseconds. */
  get hasLargeCrowd(): boolean {
    return this.#census.hopeful + this.#census.shoppers >= LARGE_CROWD;
  }

  /** Whether the pace matters, so that the processes must report their load. */
  get isSelling(): boolean {
    const { occupied, shoppers } = this.#census;
    return shoppers >= FEW_SHOPPERS || occupied.some(({ state }) => state === 'selling');
  }

  /** The queues that admit buyers, and in which somebody waits. */
  get busyQueues(): readonly Queue[] {
    return this.#census.busy;
  }

  /** Whether buyers wait for the shop's pace, and not only for the seats or the setting of their event. */
  get isFull(): boolean {
    return this.busyQueues.some(({ lastRound }) => lastRound?.isShopFull === true);
  }

  /** The shop's pace in the latest round of its open queues. */
  get lastPace(): NonNullable<Queue['lastRound']>['shopPace'] {
    const rounds = [...this.queues.values()].flatMap(({ lastRound }) => lastRound ?? []);
    return rounds.toSorted((a, b) => b.at - a.at)[0]?.shopPace;
  }

  /** The longest pause between two requests of a buyer in this queue. The budget of polls is divided like the turns. */
  maxPollMs(queue: Queue): number {
    const rivals = this.#census.occupied.filter((rival) => rival !== queue).map(({ waiting }) => waiting);
    return maxPollMs(queue.uncalled / averagePart(queue.uncalled, rivals), this.#loads.cores);
  }

  /**
   * Returns the pace that the operator has set for the shop, or null for the automatic one. Without a setting of its
   * own, the shop wants the sum of the paces that are set for its busy queues, and for `also`.
   */
  paceSetting(defaults: PaceDefaults, also?: Queue): number | null {
    const own = this.setting.control.pace ?? defaults.shopPace;
    if (own !== null) return own;
    const busy = also === undefined || this.busyQueues.includes(also) ? this.busyQueues : [also, ...this.busyQueues];
    const queues = busy.length > 0 ? busy : [...this.queues.values()];
    const paceOf = ({ control }: Queue): number => control.pace ?? defaults.pace ?? 0;
    if (queues.every((queue) => paceOf(queue) > 0)) return sumOf(queues, paceOf) || null;
    // A queue with the automatic pace must not inherit a high pace that another one leaves unused.
    const used = sumOf(queues, (queue) => Math.min(paceOf(queue), allowedPaceOf(queue, defaults), likelyBuyers(queue)));
    return used > this.pace.automatic ? used : null;
  }

  /** Returns the part of a pace that a queue can expect, up to 1. */
  expectedPartOf(queue: Queue, perSecond: number, defaults: PaceDefaults): number {
    const isAdmitting = queue.phase === 'admitting';
    const buyersOf = (each: Queue): number => (isAdmitting ? likelyBuyers(each) : each.waiting);
    const buyers = Math.max(1, buyersOf(queue));
    // The queues that stand still may all move again at the same moment.
    const rivals = (isAdmitting ? this.busyQueues : this.#census.occupied).filter((rival) => rival !== queue);
    return averagePart(
      buyers,
      rivals.map((rival) => Math.min(buyersOf(rival), (allowedPaceOf(rival, defaults) * buyers) / perSecond)),
    );
  }

  /** Follows a record of an event. `applyToRoom` applies it there, and returns the event's open queue. */
  apply(record: QueueRecord, applyToRoom: () => Queue | undefined): void {
    const before = this.queues.get(record.eventId);
    const { places = 0, turns = 0, orders = 0, lastRound, awaitsFirstRound = false } = before ?? {};
    const queue = applyToRoom();
    this.#cachedCensus = null;
    if (queue === undefined) return void this.queues.delete(record.eventId);
    this.queues.set(record.eventId, queue);
    if (queue.awaitsFirstRound && !awaitsFirstRound) this.#beginSale(queue);
    if (queue !== before) return;
    this.#totals.places += queue.places - places;
    this.#totals.turns += queue.turns - turns;
    this.#totals.orders += queue.orders - orders;
    if (queue.lastRound !== lastRound && record.at !== this.roundAt) {
      this.roundAt = record.at;
      this.purchases.forgetBefore(this.clock.elapsedMs - OLD_QUEUE_MS);
      this.purchases.measure();
    }
    if (record.type === 'Present' && record.load !== undefined) this.#adjustPace(record.load, record.at);
  }

  /** Moves the times that a wrong clock has put into the future back to the present. */
  rewind(now: number): void {
    this.roundAt &&= Math.min(this.roundAt, now);
    this.history.rewind(now);
  }

  get #census(): Census {
    if (this.#cachedCensus !== null) return this.#cachedCensus;
    const occupied = [...this.queues.values()].filter(({ waiting }) => waiting > 0);
    return (this.#cachedCensus = {
      waiting: sumOf(occupied, ({ waiting }) => waiting),
      shoppers: sumOf(this.queues.values(), ({ shoppers }) => shoppers.size),
      hopeful: sumOf(occupied, ({ state, waiting }) => (state === 'sold-out' ? 0 : waiting)),
      occupied,
      busy: occupied.filter(({ phase }) => phase === 'admitting'),
    });
  }

  /** A sale in an idle shop starts cautiously, because the machines and the buyers may differ from those of the last one. */
  #beginSale(queue: Queue): void {
    const { shoppers, occupied } = this.#census;
    if (shoppers >= FEW_SHOPPERS || occupied.some((other) => other !== queue && other.state === 'selling')) return;
    this.pace = new Pace();
    this.#loads = new ApiLoads();
    this.#totals.places = queue.places;
    this.purchases.clear();
  }

  #adjustPace(load: ApiLoad, at: number): void {
    const now = this.clock.elapsedMs;
    const { ordersPerSecond, entriesPerSecond, shoppingMs } = this.purchases;
    const { places, turns, orders } = this.#totals;
    this.#loads.add(load, now);
    const { combined } = this.#loads;
    this.pace.adjust({ ...combined, ordersPerSecond, entriesPerSecond, shoppingMs, now, places });
    // The first round admits all who are already in the shop. As a rate, that would dwarf the rest of the chart.
    const charted = [...this.queues.values()].filter(({ state, lastRound }) => state === 'selling' && lastRound);
    if (charted.length === 0) return;
    const { backlog } = combined;
    this.history.add({ at, pace: this.lastPace?.perSecond ?? 0, admitted: turns, confirmed: orders - backlog });
    // The workers do not say whose orders wait, so each queue gets the same share of its own.
    const confirmedShare = 1 - backlog / (sumOf(charted, (queue) => queue.orders) || Infinity);
    for (const queue of charted) {
      const pace = queue.lastRound?.pace?.perSecond ?? 0;
      queue.history.add({ at, pace, admitted: queue.turns, confirmed: confirmedShare * queue.orders });
    }
  }
}

/** The highest pace that the settings of a queue's event allow. */
export function allowedPaceOf({ control }: Queue, defaults: PaceDefaults): number {
  return Math.min(control.pace ?? defaults.pace ?? Infinity, control.maxPace ?? defaults.maxPace ?? Infinity);
}

/** The waiting buyers who can expect a seat. */
function likelyBuyers({ waiting, lastRound }: Queue): number {
  return Math.min(waiting, lastRound?.outlook?.likelyTurns ?? waiting);
}
