/**
 * Finds the number of orders per second that the shop can take (L18). Pure.
 *
 * An admitted buyer orders a shopping time later. A pace that rose until the shop is slow would therefore be far too high
 * by then, and one that fell until the shop is quick would be far too low. So the pace is always derived from the work
 * that the shop is doing: a shop that serves 100 purchases per second at half of its capacity can serve nearly 200.
 * That estimate is too low for a weak API. Below `START_PACE`, the pace therefore also rises as long as the shop is quick.
 */
import type { ApiLoad } from './queue-record.ts';

/** Orders per second before the shop has shown what it can take, if its APIs have at least one fast core. */
const START_PACE = 80;
const MIN_PACE = 5;
/** Entering the shop is this share of the work of a purchase. It shows the effect of a new pace within seconds. */
const ENTRY_SHARE = 0.35;
/** The share of its capacity at which the API should work. */
const TARGET_LOAD = 0.85;
/** Only orders show what the workers and the provider can take, so the pace is at most this multiple of them. */
const MAX_GROWTH = 2;
/** In each second, the pace moves this share of the way to its target, so that a single measurement decides little. */
const APPROACH = 0.25;
/** A slow shop gets this share of what it serves, so that it catches up. The pace keeps at least this share each second. */
const CATCH_UP_SHARE = 0.8;
/** The API counts as slow after so many slow seconds in a row. A shorter time is a stall. */
const SLOW_SECONDS = 3;
const MIN_PROBE_MS = 30_000;
/** So many new visitors cost as much as a whole purchase. They take at most `maxShare` of the pace. */
const ARRIVALS = { perOrder: 6, maxShare: 0.8 };

export interface ShopLoad extends Omit<ApiLoad, 'api' | 'machineUtilization' | 'coreShare' | 'coreSpeed'> {
  /** How much of a fast core the APIs have together, up to 1. */
  readonly strength: number;
  /** Whether the machine that the APIs share is busier than any of them. */
  readonly competeForCores?: boolean;
  readonly now: number;
  /** Recent paid orders. */
  readonly ordersPerSecond: number;
  /** Admitted buyers who have recently entered the shop. */
  readonly entriesPerSecond: number;
  /** How many visitors have taken a place so far. */
  readonly places?: number;
  readonly shoppingMs: number | null;
}

/** `growth` means that the shop has room, and the pace waits for more orders before it rises. */
export type PaceLimit = 'api' | 'workers' | 'provider' | 'growth';

export class Pace {
  /** The orders per second for which buyers should be admitted. */
  perSecond = START_PACE;
  limit: PaceLimit = 'growth';
  strength = 1;
  /** What the shop served when it was last slow. */
  #ceiling: { readonly perSecond: number; readonly at: number; readonly limit: PaceLimit } | null = null;
  #places = 0;
  #arrivals = 0;
  #adjustedAt: number | null = null;
  #slowSeconds = 0;

  /** The pace, less what new visitors take of the shop. Their rush lasts seconds, and they see nothing until they have a place. */
  get besideArrivals(): number {
    // One arrival is part of each purchase.
    const extra = Math.max(0, this.#arrivals - this.perSecond);
    return this.perSecond - Math.min(extra / ARRIVALS.perOrder, ARRIVALS.maxShare * this.perSecond);
  }

  /** Has an effect at most once per second. */
  adjust(load: ShopLoad): void {
    const { now, places = 0 } = load;
    const seconds = this.#adjustedAt === null ? 1 : (now - this.#adjustedAt) / 1000;
    if (seconds < 1) return;
    this.strength = load.strength;
    const start = START_PACE * load.strength;
    if (this.#adjustedAt === null) this.perSecond = start;
    [this.#arrivals, this.#places, this.#adjustedAt] = [(places - this.#places) / seconds, places, now];
    const limit = slowPart(load);
    // A rush of arrivals says nothing about what the shop can take afterwards.
    const isExcused = this.#arrivals > MAX_GROWTH * start && this.perSecond <= start;
    this.#slowSeconds = limit === null || isExcused ? 0 : this.#slowSeconds + 1;
    if (limit === null) this.#approachCapacity(load, start);
    else if (this.#slowSeconds >= (limit === 'api' ? SLOW_SECONDS : 1)) this.#catchUp(load, limit);
  }

  #catchUp(load: ShopLoad, limit: PaceLimit): void {
    const served = load.confirmedPerSecond ?? load.ordersPerSecond;
    const target = CATCH_UP_SHARE * served;
    const next = Math.min(target, this.perSecond + APPROACH * (target - this.perSecond));
    this.perSecond = Math.max(MIN_PACE * load.strength, CATCH_UP_SHARE * this.perSecond, next);
    this.limit = limit;
    // While the pace still falls by whole steps, the cause may be a stall, which says nothing about what the shop can take.
    // So may a short slow time of an API. An overload lasts longer, because the admitted buyers keep coming.
    const isLasting = limit !== 'api' || this.#slowSeconds >= 2 * SLOW_SECONDS;
    if (isLasting && this.perSecond <= target) this.#ceiling = { perSecond: served, at: load.now, limit };
  }

  #approachCapacity(load: ShopLoad, start: number): void {
    const { now, ordersPerSecond, shoppingMs } = load;
    const purchases = ENTRY_SHARE * load.entriesPerSecond + (1 - ENTRY_SHARE) * ordersPerSecond;
    const capacity = capacityOfApi(purchases, load.utilization);
    // With few orders, batches are so small that an API is busy at half of its capacity. It gets more as long as it is quick.
    const whileQuick = Math.max(start, Math.min(START_PACE, purchases / TARGET_LOAD));
    // On a saturated machine, each step of an order waits for a core. Even the start pace can then be too high.
    // A much lower one would gain little, because smaller batches keep the machine nearly as busy.
    const least = load.competeForCores && load.utilization > TARGET_LOAD ? CATCH_UP_SHARE * start : whileQuick;
    let target = Math.min(Math.max(least, TARGET_LOAD * capacity), MAX_GROWTH * Math.max(start, ordersPerSecond));
    this.limit = TARGET_LOAD * capacity <= this.perSecond / TARGET_LOAD ? 'api' : 'growth';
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
function capacityOfApi(purchasesPerSecond: number, utilization: number): number {
  return purchasesPerSecond === 0 ? 0 : purchasesPerSecond / utilization ** 1.5;
}

function slowPart({ confirmedPerSecond, isProviderSlow, isSlow }: ShopLoad): PaceLimit | null {
  if (confirmedPerSecond !== null) return 'workers';
  if (isProviderSlow) return 'provider';
  return isSlow ? 'api' : null;
}
