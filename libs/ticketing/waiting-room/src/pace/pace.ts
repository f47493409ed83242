/**
 * For how many orders per second the shop admits buyers, from all queues together (L18). Pure.
 *
 * An admitted buyer orders a shopping time later, so no controller can find the shop's capacity both quickly and safely.
 * The operator therefore sets the pace, after a rehearsal. Without a setting, the pace starts low and stays a little above
 * what the shop is serving. Either pace is lowered by the speed of the workers, by the brake, and by a rush of arrivals.
 */
import { Brake } from './brake.ts';
import { type LimitedPace, lowest } from './limited-pace.ts';
import { WorkerLimit, type WorkerLoad } from './worker-limit.ts';

/** The shop admits buyers in rounds of this length. */
export const ROUND_MS = 1000;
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
/** So many new visitors cost the API as much as a whole purchase. They take at most `maxShare` of the pace. */
const ARRIVALS = { perPurchase: 6, maxShare: 0.8 };

export interface ShopLoad extends WorkerLoad {
  readonly now: number;
  /** How much of a fast core the APIs have together, up to 1. */
  readonly strength: number;
  /** What requests are waiting for, if anything. */
  readonly slowPart: 'api' | 'provider' | null;
  /** The pace from the console or the configuration; null for the automatic one. */
  readonly paceSetting: number | null;
  /** Recent entries of admitted buyers into the shop. */
  readonly entriesPerSecond: number;
  /** How many places the queues have had so far. */
  readonly places: number;
  /** New visitors whose requests wait for the APIs, and who therefore have no place yet. */
  readonly newcomers: number;
}

/** In all methods, `setting` is the operator's pace, or null for the automatic one. */
export class Pace {
  strength = UNKNOWN_STRENGTH;
  readonly workers = new WorkerLimit();
  readonly #brake = new Brake();
  /** Purchases per second. */
  #served = 0;
  #arrivalsPerSecond = 0;
  #previous: ShopLoad | null = null;

  /** The pace without a setting, before anything lowers it. */
  get automatic(): number {
    return Math.max(START_PACE * this.strength, GROWTH * this.#served);
  }

  /** The pace of the next round, while so many shop. */
  current(setting: number | null, shoppers: number): LimitedPace {
    const ofApis = this.#ofApis(setting, this.#brake.current);
    // New visitors see nothing until they have a place, so they go first. One arrival is a part of each purchase.
    const arrivals = this.#arrivalsPerSecond + (this.#previous?.newcomers ?? 0);
    // A low setting leaves the APIs time for them anyway.
    const capacity = Math.max(ofApis.perSecond, this.#ofApis(null, this.#brake.current).perSecond);
    const extra = Math.max(0, arrivals - capacity) / ARRIVALS.perPurchase;
    const besideArrivals = capacity - Math.min(extra, ARRIVALS.maxShare * capacity);
    return lowest(ofApis, { perSecond: besideArrivals, limit: 'arrivals' }, this.workers.current(shoppers));
  }

  /** The pace without the limits that pass within seconds. The expected waits are based on it. */
  lasting(setting: number | null): number {
    return Math.min(this.#ofApis(setting, this.#brake.ceiling).perSecond, this.workers.perSecond);
  }

  /** The pace that waiting pages must be ready for, or they could sleep through their turn. Workers can be added at any time. */
  possible(setting: number | null): number {
    return this.#ofApis(setting, this.#brake.ceiling).perSecond;
  }

  /** An operator who sets a pace may have removed the cause of an overload, and expects to see the new pace. */
  forgetOverload(): void {
    this.#brake.forgetOverload();
  }

  /** Has an effect at most once per second. */
  adjust(load: ShopLoad): void {
    const { now, places, slowPart } = load;
    const previous = this.#previous ?? { now: now - 1000, places: 0 };
    const seconds = (now - previous.now) / 1000;
    if (seconds < 1) return;
    this.#previous = load;
    this.strength = load.strength;
    this.#arrivalsPerSecond = (places - previous.places) / seconds;
    this.#served = ENTRY_SHARE * load.entriesPerSecond + (1 - ENTRY_SHARE) * load.ordersPerSecond;
    this.workers.adjust(load);
    this.#brake.adjust({ seconds, slowPart, served: this.#served, wanted: this.#wanted(load.paceSetting).perSecond });
  }

  #wanted(setting: number | null): LimitedPace {
    if (setting !== null) return { perSecond: setting, limit: 'setting' };
    return { perSecond: this.automatic, limit: 'growth' };
  }

  #ofApis(setting: number | null, braked: LimitedPace): LimitedPace {
    const perSecond = Math.max(MIN_SHARE_OF_START * START_PACE * this.strength, braked.perSecond);
    return lowest(this.#wanted(setting), { ...braked, perSecond });
  }
}
