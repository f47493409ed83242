import type { PaceLimit } from '@seatlog/booking';

/** A pace, and what keeps it from being higher. */
export interface LimitedPace {
  readonly perSecond: number;
  readonly limit: PaceLimit;
}

/** Of equal paces, returns the first. */
export function lowest(first: LimitedPace, ...others: readonly LimitedPace[]): LimitedPace {
  return others.reduce((min, other) => (other.perSecond < min.perSecond ? other : min), first);
}
