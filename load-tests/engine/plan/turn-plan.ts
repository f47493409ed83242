/** Chooses the load of a list's short turns from the first test of each value. Pure. */
import type { Attempt } from '../run-folder/attempt.ts';
import { ackedPerSecond } from '../statistics/attempt-figures.ts';

/** A shop serves a smaller burst in so few batches that it shows no rate. */
const MIN_BURST = 300;
/** After this many rounds, the luck of the shops outweighs the noise of the turns, so fresh shops show more. */
export const ROUNDS_PER_SHOP = 10;

/** The same for all values, so that their turns are comparable. */
export interface TurnPlan {
  /** Whether no value has kept up in its test. */
  readonly isOverload: boolean;
  /**
   * If the CPU was the limit, a turn has only the buyers that the fastest shop accepted per second. Refusing further ones
   * would take a share of the CPU that grows whenever the machine is slow, and so magnify its noise.
   */
  readonly maxBuyers: number;
}

export function planTurns(attempts: readonly Attempt[]): TurnPlan {
  const isOverload = attempts.every(({ saturated }) => saturated);
  const isCpuBound = isOverload && attempts.every(({ wasCpuFull }) => wasCpuFull);
  const accepted = Math.ceil(Math.max(MIN_BURST, ...attempts.map(ackedPerSecond)));
  return { isOverload, maxBuyers: isCpuBound ? accepted : Infinity };
}
