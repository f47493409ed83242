/** Tells a test whose CPU time went into refusals from one that shows the capacity of its shop. Pure. */
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { loadReaders } from '../engine/statistics/load-figures.ts';

/** The CPU time of a refusal, as a share of that of an order. Each needs a connection, a request and a response. */
const REFUSAL_COST = 0.2;

/** Estimates the orders per second of a shop that refuses nobody. Returns 0 unless refusals have cost most of that rate. */
function hiddenCapacity(attempt: Attempt): number {
  const { counts, bottleneck, wasCpuFull, rehearsal, steps, fault } = attempt;
  // If a slow service causes the refusals, fewer buyers would not raise the rate.
  const { type, cause } = bottleneck ?? {};
  const isCpuBound = type === 'cpu' || cause === 'gate' || (type === 'generator' && wasCpuFull);
  if (!isCpuBound || rehearsal || steps || fault || counts.acked === 0) return 0;
  const displaced = REFUSAL_COST * (counts.refused['OVERLOADED'] ?? 0);
  return displaced > counts.acked ? loadReaders.ratePerSecond(attempt) * (1 + displaced / counts.acked) : 0;
}

/** Empty unless refusals have cost one of these tests most of its rate. */
export function refusalCostSentence(attempts: readonly Attempt[]): string {
  const capacity = Math.max(0, ...attempts.map(hiddenCapacity));
  if (capacity === 0) return '';
  const where = attempts.length > 1 ? ' in a whole test' : '';
  return `Refusing so many buyers has cost most of the accepted rate${where}. To see the shop's capacity, use about \`--rate ${Number(capacity.toPrecision(2))}\`.`;
}
