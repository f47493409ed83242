/** The pace of a queue or the shop over time, with the rates that followed from it, for the console's chart. Pure. */
import type { PacePoint } from '@seatlog/contracts';
import { RATE_WINDOW_MS } from './purchases.ts';

const MAX_AGE_MS = 10 * 60_000;

export class PaceHistory {
  /** Oldest first, and at most one per second. */
  #totals: PacePoint[] = [];

  /** Takes the totals so far. */
  add(totals: PacePoint): void {
    if (totals.at - (this.#totals.at(-1)?.at ?? -Infinity) < 1000) return;
    this.#totals.push(totals);
    while (totals.at - (this.#totals[0] ?? totals).at > MAX_AGE_MS) this.#totals.shift();
  }

  rewind(now: number): void {
    this.#totals = this.#totals.filter(({ at }) => at <= now);
  }

  /** The points have rates per second. */
  get points(): readonly PacePoint[] {
    let first = 0;
    return this.#totals.slice(1).map((to) => {
      while ((this.#totals[first + 1]?.at ?? Infinity) <= to.at - RATE_WINDOW_MS) first += 1;
      const from = this.#totals[first] ?? to;
      const rate = (name: 'admitted' | 'confirmed'): number =>
        Math.max(0, Math.round((10_000 * (to[name] - from[name])) / (to.at - from.at)) / 10);
      return { ...to, admitted: rate('admitted'), confirmed: rate('confirmed') };
    });
  }
}
