/**
 * The verdict on the speed of a sale, for load tests, the lab and the control room: where orders waited, and why. Pure.
 *
 * `facts.ts` computes named facts with the limits in `thresholds.ts`, `rules.ts` decides which findings they support,
 * and `sentences.ts` puts those into words.
 */
import type { OrderStage } from '@seatlog/contracts';
import type { Bottleneck, Cause } from '../../../engine/run-folder/attempt.ts';
import { factsOf } from './facts.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { stagesOf, Times, waysOf } from './order-stages.ts';
import { findingsOf } from './rules.ts';
import { describeFinding, describeRoom } from './sentences.ts';
import { batchesByWorker } from './worker-batches.ts';

export function judgeSale(sale: MeasuredSale): {
  readonly bottleneck: Bottleneck;
  readonly stages: OrderStage[];
  readonly wasCpuFull: boolean;
} {
  const batches = batchesByWorker(sale);
  const ways = waysOf(sale, batches);
  const facts = factsOf(sale, new Times(ways), batches);
  const causes = findingsOf(facts).map((finding) => describeFinding(finding, facts));
  const [first = describeRoom(facts), ...others] = causes.filter(
    (cause, index) => index === causes.findIndex((earlier) => isSamePart(earlier, cause)),
  );
  const isBehind = facts.backlog.isBehind && first.cause !== 'standstill';
  return {
    bottleneck: { ...first, ...(isBehind && { isBehind }), others },
    stages: stagesOf(ways).map((stage) =>
      sale.isWithoutLog && stage.id === 'publish' ? { ...stage, name: 'insert during the request' } : stage,
    ),
    wasCpuFull: facts.cpu.isFull,
  };
}

/** Several findings can be about one part, such as a provider that is at its limit and therefore slow. */
const isSamePart = (a: Cause, b: Cause): boolean =>
  a.cause === b.cause || (a.type === 'provider' && b.type === 'provider');
