/**
 * The verdict on the speed of a sale, for load tests, the lab and the control room: where orders waited, and why. Pure.
 *
 * `facts.ts` computes named facts with the limits in `thresholds.ts`, `rules.ts` decides which findings they support,
 * and `sentences.ts` puts those into words. An outage of the brokers comes first, and `interrupted-sale.ts` separates it
 * from the rest of the sale.
 */
import type { OrderStage } from '@seatlog/contracts';
import type { Bottleneck, Cause } from '../../../engine/run-folder/attempt.ts';
import { type Facts, factsOf } from './facts.ts';
import { calmPartOf, noticedOutages } from './interrupted-sale.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { stagesOf, Times, waysOf } from './order-stages.ts';
import { describeOutages } from './outage-sentences.ts';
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
  const causes = causesOf(facts);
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

function causesOf(facts: Facts): Cause[] {
  const { sale } = facts;
  const findings = findingsOf(facts);
  const outages = findings.includes('standstill') ? [] : noticedOutages(sale);
  if (outages.length === 0) return findings.map((finding) => describeFinding(finding, facts));
  const calm = calmPartOf(sale, outages);
  const batches = batchesByWorker(calm);
  const ofCalm = factsOf(calm, new Times(waysOf(calm, batches)), batches);
  // A sale is sold out as a whole.
  const others = findingsOf(ofCalm).map((finding) => describeFinding(finding, finding === 'sold-out' ? facts : ofCalm));
  return [...describeOutages(outages, sale), ...others];
}

/** Several findings can be about one part, such as a provider that is at its limit and therefore slow. */
const isSamePart = (a: Cause, b: Cause): boolean =>
  a.cause === b.cause || (a.type === 'provider' && b.type === 'provider');
