/**
 * Finds the number of orders per second that the shop can take (L18). Pure.
 *
 * An admitted buyer orders a shopping time later. A pace that rose until the shop is slow would therefore be far too high
 * by then, and one that fell until the shop is quick would be far too low. So the pace is always derived from the orders
 * that the shop is serving: a shop that serves 100 per second in half of its time can serve nearly 200.
 */

/** Orders per second before the shop has shown what it can take. */
export const START_PACE = 80;
/**
 * Entering the shop is about half of the work of a purchase. While the API is idle enough for the other half, the pace
 * rises this far without waiting for orders.
 */
const UNPROVEN = { maxPace: 130, utilization: 0.4 };
const MIN_PACE = 5;
/** The share of its time that the API should work. */
const TARGET_UTILIZATION = 0.85;
/** The pace is at most this multiple of the served orders, because the utilization shows only the limit of the API. */
const MAX_GROWTH = 2;
/** The usual changes in one second, so that a single measurement decides little. */
const STEP = { up: 1.1, back: 0.96, down: 0.85 };
/** A slow shop gets this share of what it serves, so that it catches up. */
const CATCH_UP_SHARE = 0.8;
/** For the 95th percentile of orders in the API, without the provider's time. At `maxMs`, a ticket takes about 2 s. */
const LATENCY = { quickMs: 850, maxMs: 1300 };
/** The API counts as slow after so many slow seconds in a row. A shorter time is a stall. */
const SLOW_SECONDS = 3;
/**
 * A busy API that is still quick can often take more, because its batches grow. The pace tries as much more as the API is
 * idle, plus `minShare`. It tries no more than would leave a backlog of `backlogMs` after a shopping time.
 */
const TRIAL = { minShare: 0.05, backlogMs: 4000 };
/** Weight of the latest second in the average of the orders. A trial follows that average, because orders come in waves. */
const SMOOTHING = 0.2;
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
  #meanOrders: number | null = null;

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
    const meanOrders = this.#meanOrders ?? load.ordersPerSecond;
    this.#meanOrders = meanOrders + SMOOTHING * (load.ordersPerSecond - meanOrders);
    const limit = slowPart(load);
    if (this.#arrivals > ARRIVALS.rushFactor * START_PACE) this.#rushEndsAt = load.now + ARRIVALS.lastsMs;
    this.#slowSeconds = limit === null ? 0 : this.#slowSeconds + 1;
    if (limit === null) return this.#rise(load, this.#meanOrders);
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

  #rise({ now, ordersPerSecond, utilization, latencyMs, shoppingMs }: ShopLoad, meanOrders: number): void {
    const growth = Math.min(MAX_GROWTH, TARGET_UTILIZATION / utilization);
    const isQuick = latencyMs !== null && latencyMs < LATENCY.quickMs;
    const trialShare = Math.min(1 - utilization + TRIAL.minShare, TRIAL.backlogMs / (shoppingMs ?? Infinity));
    const trial = isQuick ? meanOrders * (1 + trialShare) : 0;
    const unproven = Math.min(UNPROVEN.maxPace, (this.perSecond * UNPROVEN.utilization) / utilization);
    let target = Math.max(START_PACE, unproven, ordersPerSecond * growth, trial);
    this.limit = growth <= STEP.up ? 'api' : 'growth';
    if (this.#ceiling !== null) {
      // The pace stays just below the ceiling for three shopping times. Then it rises ever faster, because the cause may be gone.
      const probes = (now - this.#ceiling.at) / Math.max(MIN_PROBE_MS, 3 * (shoppingMs ?? 0));
      const ceiling = Math.max(0.9 * ordersPerSecond, this.#ceiling.perSecond * (0.9 + 0.1 * probes ** 2));
      if (ceiling < target) [target, this.limit] = [ceiling, this.#ceiling.limit];
    }
    // The step is larger far below the target, so that a sale is back within seconds after an outage.
    const next = Math.max(STEP.up * this.perSecond, this.perSecond + (target - this.perSecond) / 4);
    // A trial is taken back as soon as orders stop being quick, because a slow shop would be a shopping time too late.
    const floor = latencyMs === null || isQuick ? this.perSecond : STEP.back * this.perSecond;
    this.perSecond = Math.max(floor, Math.min(next, target));
  }
}

function slowPart({ confirmedPerSecond, isProviderSlow, isSlow, latencyMs }: ShopLoad): PaceLimit | null {
  if (confirmedPerSecond !== null) return 'workers';
  if (isProviderSlow) return 'provider';
  return isSlow || (latencyMs ?? 0) > LATENCY.maxMs ? 'api' : null;
}
