/**
 * Finds the number of orders per second that the shop can take (L18). Pure.
 *
 * An admitted buyer orders a shopping time later. A pace that rose until the shop is slow would therefore be far too high
 * by then, and one that fell until the shop is quick would be far too low. So the pace is always derived from the orders
 * that the shop is serving: a shop that serves 100 per second in half of its time can serve nearly 200.
 */

/** Orders per second before the shop has shown what it can take. */
export const START_PACE = 130;
const MIN_PACE = 5;
/** The share of its time that the API should work. */
const TARGET_UTILIZATION = 0.85;
/** The pace is at most this multiple of the served orders, because the utilization shows only the limit of the API. */
const MAX_GROWTH = 2;
/** The usual changes in one second, so that a single measurement decides little. */
const STEP = { up: 1.1, down: 0.85 };
/** A slow shop gets this share of what it serves, so that it catches up. */
const CATCH_UP_SHARE = 0.8;
/** For the 95th percentile of orders in the API, without the provider's time. */
const MAX_LATENCY_MS = 700;
const MIN_PROBE_MS = 20_000;

export interface ShopLoad {
  readonly now: number;
  /** Recent paid orders. */
  readonly ordersPerSecond: number;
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

  /** Call it once per second. */
  adjust(load: ShopLoad): void {
    const limit = slowPart(load);
    if (limit === null) return this.#rise(load);
    const served = load.confirmedPerSecond ?? load.ordersPerSecond;
    const target = CATCH_UP_SHARE * served;
    this.perSecond = Math.max(MIN_PACE, STEP.down * this.perSecond, Math.min(STEP.up * this.perSecond, target));
    this.limit = limit;
    // While the pace still falls by whole steps, the cause may be a stall, which says nothing about what the shop can take.
    if (this.perSecond <= target) this.#ceiling = { perSecond: served, at: load.now, limit };
  }

  #rise({ now, ordersPerSecond, utilization, shoppingMs }: ShopLoad): void {
    const growth = Math.min(MAX_GROWTH, TARGET_UTILIZATION / utilization);
    let target = Math.max(START_PACE, ordersPerSecond * growth);
    this.limit = growth <= STEP.up ? 'api' : 'growth';
    if (this.#ceiling !== null) {
      // The pace stays just below the ceiling for two shopping times. Then it rises ever faster, because the cause may be gone.
      const probes = (now - this.#ceiling.at) / Math.max(MIN_PROBE_MS, 2 * (shoppingMs ?? 0));
      const ceiling = Math.max(0.9 * ordersPerSecond, this.#ceiling.perSecond * (0.9 + 0.1 * probes ** 2));
      if (ceiling < target) [target, this.limit] = [ceiling, this.#ceiling.limit];
    }
    // The step is larger far below the target, so that a sale is back within seconds after an outage.
    const next = Math.max(STEP.up * this.perSecond, this.perSecond + (target - this.perSecond) / 4);
    this.perSecond = Math.max(this.perSecond, Math.min(next, target));
  }
}

function slowPart({ confirmedPerSecond, isProviderSlow, isSlow, latencyMs }: ShopLoad): PaceLimit | null {
  if (confirmedPerSecond !== null) return 'workers';
  if (isProviderSlow) return 'provider';
  return isSlow || (latencyMs ?? 0) > MAX_LATENCY_MS ? 'api' : null;
}
