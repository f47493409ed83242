/**
 * Finds the number of orders per second that the shop can take (L18). Pure.
 *
 * An admitted buyer orders a shopping time later. A pace that rose until the shop is slow would therefore be far too high
 * by then, and one that fell until the shop is quick would be far too low. So the pace is always derived from the work
 * that the shop is doing: a shop that serves 100 purchases per second at half of its capacity can serve nearly 200.
 */

/** Orders per second before the shop has shown what it can take. */
export const START_PACE = 80;
const MIN_PACE = 5;
/** Entering the shop is this share of the work of a purchase. It shows the effect of a new pace within seconds. */
const ENTRY_SHARE = 0.35;
/** The share of its capacity at which the API should work. */
const TARGET_LOAD = 0.85;
/**
 * Only orders show what the workers and the provider can take, so the pace is at most `factor` times the served orders.
 * Without them, it can be `pace`. It can be `whileFew` until `fewShoppers` are in the shop, because so many orders leave
 * only a short backlog.
 */
const UNPROVEN = { factor: 2, pace: 130, whileFew: 250, fewShoppers: 3000 };
/** In each second, the pace moves this share of the way to its target, so that a single measurement decides little. */
const APPROACH = 0.25;
/** The largest changes in one second while the shop is slow. */
const STEP = { up: 1.1, down: 0.85 };
/** A slow shop gets this share of what it serves, so that it catches up. */
const CATCH_UP_SHARE = 0.8;
/** For the 95th percentile of orders in the API, without the provider's time. A ticket then takes about 2 s. */
const MAX_LATENCY_MS = 1300;
/** The API counts as slow after so many slow seconds in a row. A shorter time is a stall. */
const SLOW_SECONDS = 3;
const MIN_PROBE_MS = 30_000;
/**
 * So many new visitors cost as much as a whole purchase. They take at most `maxShare` of the pace.
 * In a rush, `rushFactor` times the start pace arrive.
 */
const ARRIVALS = { perOrder: 6, maxShare: 0.8, rushFactor: 3, lastsMs: 4000 };

export interface ShopLoad {
  readonly now: number;
  /** Recent paid orders. */
  readonly ordersPerSecond: number;
  /** Admitted buyers who have recently entered the shop. */
  readonly entriesPerSecond: number;
  /** Admitted buyers who are expected to order. */
  readonly shoppers: number;
  /** How many visitors have taken a place so far. */
  readonly places?: number;
  /** The share of its time in which the API has worked, or waited for a core. */
  readonly utilization: number;
  /** null if there were too few orders. */
  readonly latencyMs: number | null;
  /** Whether requests wait for the API, or orders fail. */
  readonly isSlow: boolean;
  /** Whether orders wait for a rate limit that was not configured. */
  readonly isProviderSlow: boolean;
  /** Orders per second of workers that are behind; null while they keep up. */
  readonly confirmedPerSecond: number | null;
  readonly shoppingMs: number | null;
}

/** `growth` means that the shop has room, and the pace waits for more orders before it rises. */
export type PaceLimit = 'api' | 'workers' | 'provider' | 'growth';

export class Pace {
  /** The orders per second for which buyers should be admitted. */
  perSecond = START_PACE;
  limit: PaceLimit = 'growth';
  /** What the shop served when it was last slow. */
  #ceiling: { readonly perSecond: number; readonly at: number; readonly limit: PaceLimit } | null = null;
  #places = 0;
  #arrivals = 0;
  #rushEndsAt = -Infinity;
  #slowSeconds = 0;

  /** The pace, less what new visitors take of the shop. Their rush lasts seconds, and they see nothing until they have a place. */
  get besideArrivals(): number {
    // One arrival is part of each purchase.
    const extra = Math.max(0, this.#arrivals - this.perSecond);
    return this.perSecond - Math.min(extra / ARRIVALS.perOrder, ARRIVALS.maxShare * this.perSecond);
  }

  /** Call it once per second. */
  adjust(load: ShopLoad): void {
    const { places = 0 } = load;
    [this.#arrivals, this.#places] = [places - this.#places, places];
    const limit = slowPart(load);
    if (this.#arrivals > ARRIVALS.rushFactor * START_PACE) this.#rushEndsAt = load.now + ARRIVALS.lastsMs;
    this.#slowSeconds = limit === null ? 0 : this.#slowSeconds + 1;
    if (limit === null) return this.#approachCapacity(load);
    // A rush says nothing about what the shop can take afterwards.
    const isExcused = load.now < this.#rushEndsAt && this.perSecond <= START_PACE;
    if (isExcused || (limit === 'api' && this.#slowSeconds < SLOW_SECONDS)) return;
    const served = load.confirmedPerSecond ?? load.ordersPerSecond;
    const target = CATCH_UP_SHARE * served;
    this.perSecond = Math.max(MIN_PACE, STEP.down * this.perSecond, Math.min(STEP.up * this.perSecond, target));
    this.limit = limit;
    // While the pace still falls by whole steps, the cause may be a stall, which says nothing about what the shop can take.
    if (this.perSecond <= target) this.#ceiling = { perSecond: served, at: load.now, limit };
  }

  #approachCapacity(load: ShopLoad): void {
    const { now, ordersPerSecond, shoppingMs } = load;
    const unproven = load.shoppers < UNPROVEN.fewShoppers ? UNPROVEN.whileFew : UNPROVEN.pace;
    const [ofApi, proven] = [TARGET_LOAD * capacityOfApi(load), Math.max(unproven, UNPROVEN.factor * ordersPerSecond)];
    let target = Math.max(START_PACE, Math.min(ofApi, proven));
    this.limit = ofApi <= STEP.up * this.perSecond ? 'api' : 'growth';
    if (this.#ceiling !== null) {
      // The pace stays just below the ceiling for three shopping times. Then it rises ever faster, because the cause may be gone.
      const probes = (now - this.#ceiling.at) / Math.max(MIN_PROBE_MS, 3 * (shoppingMs ?? 0));
      const ceiling = Math.max(0.9 * ordersPerSecond, this.#ceiling.perSecond * (0.9 + 0.1 * probes ** 2));
      if (ceiling < target) [target, this.limit] = [ceiling, this.#ceiling.limit];
    }
    this.perSecond += APPROACH * (target - this.perSecond);
  }
}

/**
 * Estimates the purchases per second at which the API is saturated. A busy API gets more done in the same time, because its
 * batches grow and it is woken less often. The exponent is fitted to measured sales: at half of its capacity, the API
 * works for 63 % of the time.
 */
function capacityOfApi({ ordersPerSecond, entriesPerSecond, utilization }: ShopLoad): number {
  const purchasesPerSecond = ENTRY_SHARE * entriesPerSecond + (1 - ENTRY_SHARE) * ordersPerSecond;
  return purchasesPerSecond === 0 ? 0 : purchasesPerSecond / utilization ** 1.5;
}

function slowPart({ confirmedPerSecond, isProviderSlow, isSlow, latencyMs }: ShopLoad): PaceLimit | null {
  if (confirmedPerSecond !== null) return 'workers';
  if (isProviderSlow) return 'provider';
  return isSlow || (latencyMs ?? 0) > MAX_LATENCY_MS ? 'api' : null;
}
