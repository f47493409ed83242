import { systemSleep } from '@seatlog/runtime';
import type { Decisions, OrderTimes } from '../outcomes/confirmations.ts';

const SETTLE_INTERVAL_MS = 200;

/** Knows when the accepted orders were decided. */
export interface DecisionSource {
  count(): number | Promise<number>;
  /** May leave out other orders than these. */
  read(orders: readonly OrderTimes[]): Decisions | Promise<Decisions>;
}

/** Resolves when `accepted` orders are decided, or none has been for `quietMs`. Returns whether they all are. */
export async function settle(
  source: Pick<DecisionSource, 'count'>,
  accepted: number,
  quietMs: number,
  signal: AbortSignal,
  intervalMs = SETTLE_INTERVAL_MS,
): Promise<boolean> {
  let decided = -1;
  let progressAt = performance.now();
  while (performance.now() - progressAt < quietMs) {
    const current = await source.count();
    if (current >= accepted) return true;
    if (current > decided) {
      decided = current;
      progressAt = performance.now();
    }
    await systemSleep(intervalMs, signal);
  }
  return false;
}
