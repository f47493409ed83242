/**
 * How many buyers per second a queue admits (L18). Pure.
 *
 * An admitted buyer orders a shopping time later, so no controller can find the shop's capacity both quickly and safely.
 * The operator therefore sets the pace, after a rehearsal. Without a setting, the pace starts low and stays a little above
 * what the shop is serving. Either pace is lowered by the speed of the workers, by the brake, and by a rush of arrivals.
 */
import { Brake } from './brake.ts';
import type { PaceLimit } from '@seatlog/booking';
import { RATE_WINDOW_MS } from './shoppers.ts';

/** The automatic pace of APIs with a whole fast core, before they have shown that they can take more. */
const START_PACE = 160;
/** The strength of APIs that have not measured their core. */
export const UNKNOWN_STRENGTH = 0.5;
/** The automatic pace is this multiple of the purchases that the shop is serving. */
const GROWTH = 1.2;
/** Entering the shop is this share of the work of a purchase. It shows the effect of a new pace within seconds. */
const ENTRY_SHARE = 0.35;
/** The brake leaves this share of the start pace, so that the shop can show that it has recovered. */
const MIN_SHARE_OF_START = 0.05;
/** The workers get `load` of their speed. They clear a backlog within a shopping time, but have at least `minDrainMs`. */
const WORKERS = { load: 0.9, minDrainMs: 20_000, minPerSecond: 0.1 };
/** Until the workers have shown their speed, only so many buyers are let in, and `perSecond` more in case those do not order. */
const FIRST_BUYERS = { count: 60, perSecond: 1 };
/** Workers that have reported nothing after so many seconds of a busy sale are of a release that does not report. */
const MAX_UNREPORTED_SECONDS = 15;
/** So many new visitors cost the API as much as a whole purchase. They take at most `maxShare` of the pace. */
const ARRIVALS = { perPurchase: 6, maxShare: 0.8 };
/** Waiting pages are ready for this multiple of the pace, because it can rise while they sleep. */
const POSSIBLE_RISE = 1.25;

export interface ShopLoad {
  readonly now: number;
  /** How much of a fast core the APIs have together, up to 1. */
  readonly strength: number;
  /** What requests are waiting for, if anything. */
  readonly slowPart: 'api' | 'provider' | null;
  /** The orders per second that the workers report they can confirm; null without a report. */
  readonly workersPerSecond: number | null;
  /** The orders per second of workers that are behind; null while they keep up. */
  readonly confirmedPerSecond: number | null;
  /** Orders that wait for the workers. */
  readonly backlog: number;
  /** Recent paid orders, and recent entries of admitted buyers into the shop. */
  readonly ordersPerSecond: number;
  readonly entriesPerSecond: number;
  /** How many places the queue has had so far. */
  readonly places: number;
  /** New visitors whose requests wait for the APIs, and who therefore have no place yet. */
  readonly newcomers: number;
  readonly shoppingMs: number | null;
}

/** A pace, and what keeps it from being higher. */
export interface LimitedPace {
  readonly perSecond: number;
  readonly limit: PaceLimit;
}

/** In all methods, `setting` is the operator's pace, or null for the automatic one. */
export class Pace {
  strength = UNKNOWN_STRENGTH;
  readonly #brake = new Brake();
  /** Purchases per second. */
  #served = 0;
  /** null until the first orders have shown it. */
  #ofWorkers: number | null = null;
  #unreportedSeconds = 0;
  #arrivalsPerSecond = 0;
  /** Its moving average. A busy API gives places in bursts, which the brake must not mistake for its capacity. */
  #meanArrivals = 0;
  #previous: ShopLoad | null = null;

  /** The pace of the next round, while so many shop. */
  current(setting: number | null, shoppers: number): LimitedPace {
    const ofApis = this.#ofApis(setting, this.#brake.current);
    // New visitors see nothing until they have a place, so they go first. One arrival is a part of each purchase.
    const arrivals = this.#arrivalsPerSecond + (this.#previous?.newcomers ?? 0);
    const extra = Math.max(0, arrivals - ofApis.perSecond) / ARRIVALS.perPurchase;
    const besideArrivals = ofApis.perSecond - Math.min(extra, ARRIVALS.maxShare * ofApis.perSecond);
    const unconfirmed = shoppers + (this.#previous?.backlog ?? 0);
    return lowest(
      ofApis,
      { perSecond: besideArrivals, limit: 'arrivals' },
      this.#ofWorkers === null
        ? { perSecond: Math.max(FIRST_BUYERS.perSecond, FIRST_BUYERS.count - unconfirmed), limit: 'first-orders' }
        : { perSecond: this.#ofWorkers, limit: 'workers' },
    );
  }

  /** The pace without the limits that pass within seconds. The expected waits are based on it. */
  lasting(setting: number | null): number {
    return Math.min(this.#ofApis(setting, this.#brake.ceiling).perSecond, this.#ofWorkers ?? Infinity);
  }

  /** The pace that waiting pages must be ready for, or they could sleep through their turn. Workers can be added at any time. */
  possible(setting: number | null): number {
    return POSSIBLE_RISE * this.#ofApis(setting, this.#brake.ceiling).perSecond;
  }

  /** An operator who sets a pace may have removed the cause of an overload, and expects to see the new pace. */
  forgetOverload(): void {
    this.#brake.forgetOverload();
  }

  /** Has an effect at most once per second. */
  adjust(load: ShopLoad): void {
    const { now, places, shoppingMs } = load;
    const previous = this.#previous ?? { now: now - 1000, places: 0 };
    const seconds = (now - previous.now) / 1000;
    if (seconds < 1) return;
    this.#previous = load;
    this.strength = load.strength;
    this.#arrivalsPerSecond = (places - previous.places) / seconds;
    this.#meanArrivals +=
      (this.#arrivalsPerSecond - this.#meanArrivals) * Math.min(1, (1000 * seconds) / RATE_WINDOW_MS);
    this.#served = ENTRY_SHARE * load.entriesPerSecond + (1 - ENTRY_SHARE) * load.ordersPerSecond;
    const isUnreported = load.workersPerSecond === null && seconds < MAX_UNREPORTED_SECONDS;
    this.#unreportedSeconds = isUnreported ? this.#unreportedSeconds + Math.min(1, load.ordersPerSecond) : 0;
    this.#ofWorkers = this.#unreportedSeconds > MAX_UNREPORTED_SECONDS ? Infinity : paceOfWorkers(load);
    // The arrivals of a rush are work too. Without them, a slow API would seem far weaker than it is afterwards.
    const served = this.#served + Math.max(0, this.#meanArrivals - this.#served) / ARRIVALS.perPurchase;
    // Workers that do not report show their speed only by falling behind.
    if (load.workersPerSecond === null && load.confirmedPerSecond)
      this.#brake.adjust({ now, seconds, shoppingMs, served: load.confirmedPerSecond, slowPart: 'workers' });
    else this.#brake.adjust({ now, seconds, shoppingMs, served, slowPart: load.slowPart });
  }

  #ofApis(setting: number | null, braked: LimitedPace): LimitedPace {
    const start = START_PACE * this.strength;
    return lowest(
      setting === null
        ? { perSecond: Math.max(start, GROWTH * this.#served), limit: 'growth' }
        : { perSecond: setting, limit: 'setting' },
      { ...braked, perSecond: Math.max(MIN_SHARE_OF_START * start, braked.perSecond) },
    );
  }
}

/** Of equal paces, returns the first. */
export function lowest(first: LimitedPace, ...others: readonly LimitedPace[]): LimitedPace {
  return others.reduce((min, other) => (other.perSecond < min.perSecond ? other : min), first);
}

function paceOfWorkers({ workersPerSecond, confirmedPerSecond, backlog, shoppingMs }: ShopLoad): number | null {
  if (workersPerSecond === null) return null;
  // Workers that are behind show their real speed, unless they have stalled, which pauses the queue.
  const speed = Math.min(workersPerSecond, confirmedPerSecond || Infinity);
  const backlogMs = (1000 * backlog) / speed;
  const drainMs = Math.max(WORKERS.minDrainMs, shoppingMs ?? 0);
  return Math.max(WORKERS.minPerSecond, (WORKERS.load * speed) / (1 + backlogMs / drainMs));
}
