/** Lowers the pace while requests really wait, and keeps it below the rate at which that happened (L18). Pure. */
import type { PaceLimit } from '@seatlog/booking';
import { RATE_WINDOW_MS } from './shoppers.ts';

/** In its first slow second, the shop gets this share of what it serves. Each further one applies it again. */
const CATCH_UP_SHARE = 0.8;
/** So many slow seconds are an overload. A shorter time is a stall, which says nothing about the capacity. */
const OVERLOAD_SECONDS = 5;
/** After an overload, the pace starts at `share` of the rate that was served. It is back there after `shoppingTimes`. */
const RECOVERY = { share: 0.85, shoppingTimes: 2, minMs: 30_000 };
/** An overloaded shop can look quick for a moment. So in each quick second, the brake lets go only by this factor. */
const RELEASE_FACTOR = 2;
/** An overloaded API reports late. One report counts for at most so many seconds, because a gap can also be an idle time. */
const MAX_SECONDS_PER_REPORT = 2;
const RELEASED: Cap = { perSecond: Infinity, limit: 'api' };

interface Cap {
  readonly perSecond: number;
  readonly limit: PaceLimit;
}

interface Second {
  readonly now: number;
  /** Since the previous call. */
  readonly seconds: number;
  /** Purchases per second. */
  readonly served: number;
  readonly slowPart: PaceLimit | null;
  readonly shoppingMs: number | null;
}

export class Brake {
  /** The highest pace in this second. */
  current = RELEASED;
  /** The highest pace for a shop that is quick again. */
  ceiling = RELEASED;
  #slowSeconds = 0;
  /** The most that the shop has served in those seconds. It serves less once the brake has acted. */
  #peak = 0;
  #overload: (Cap & { readonly at: number }) | null = null;

  adjust({ now, seconds, served, slowPart, shoppingMs }: Second): void {
    if (slowPart === null) this.#slowSeconds /= RELEASE_FACTOR;
    else this.#slowSeconds += Math.min(seconds, MAX_SECONDS_PER_REPORT);
    this.#peak = this.#slowSeconds < 1 ? 0 : Math.max(this.#peak, served);
    // The served rate is an average, so it shows the end of an overload or an outage only a few seconds later.
    const recent = this.#overload !== null && now - this.#overload.at <= RATE_WINDOW_MS ? this.#overload : null;
    const peak = Math.max(1, served, this.#peak, recent?.perSecond ?? 0);
    if (slowPart !== null && this.#slowSeconds >= OVERLOAD_SECONDS)
      this.#overload = { perSecond: peak, limit: slowPart, at: now };
    else if (recent !== null) this.#overload = { ...recent, perSecond: peak };
    if (this.#overload !== null) {
      const { perSecond, limit, at } = this.#overload;
      // The ceiling rises ever faster, because the cause may be gone.
      const progress = (now - at) / Math.max(RECOVERY.minMs, RECOVERY.shoppingTimes * (shoppingMs ?? 0));
      this.ceiling = { perSecond: perSecond * RECOVERY.share ** (1 - progress ** 2), limit };
    }
    const cap =
      slowPart === null
        ? { ...this.current, perSecond: RELEASE_FACTOR * Math.max(1, served, this.current.perSecond) }
        : { perSecond: served * CATCH_UP_SHARE ** this.#slowSeconds, limit: slowPart };
    this.current = cap.perSecond < this.ceiling.perSecond ? cap : this.ceiling;
  }

  /** The brake still acts for as long as requests wait. */
  forgetOverload(): void {
    [this.#overload, this.ceiling] = [null, RELEASED];
  }
}
