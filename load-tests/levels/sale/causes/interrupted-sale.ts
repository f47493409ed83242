/**
 * Separates an outage of the brokers from the rest of a sale. During one, the workers, the provider and every other stage
 * seem slow, so other causes count only if they also show in a part of the sale without it. Pure.
 */
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { NOT_SENT } from '../outcomes/failures.ts';
import { type BrokerOutage, lengthOf, merged, overlap, type Span } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { silentBrokers } from './members.ts';
import { BANDS, NOTABLE_MS, OUTAGE, SERVICE } from './thresholds.ts';

/** Failures that an outage of the brokers causes too. The provider inside the apps keeps its ledger in a topic. */
const SYMPTOMS = new RegExp(
  `^(RESERVATION_|WAITING_ROOM_|PAYMENT_UN|HOLD_LIMIT_|OVERLOADED$|TIMEOUT$|HTTP_504$|${NOT_SENT}$)`,
);

const spanOf = ({ decisions, observedUntil }: MeasuredSale, { orderId, orderedAt, acceptedAt }: OrderTimes): Span => ({
  from: orderedAt,
  to: Math.max(acceptedAt, decisions.get(orderId)?.at ?? observedUntil),
});

/** The outages that buyers noticed, the longest first. */
export function noticedOutages(sale: MeasuredSale): BrokerOutage[] {
  const { outages = [], orders, failures } = sale;
  const isCrowded = failures.some(({ reason }) => reason === 'OVERLOADED');
  const hasSymptoms = failures.some(({ reason }) => SYMPTOMS.test(reason));
  const selling = { from: sale.beganAt - OUTAGE.maxFailureDelayMs, to: sale.beganAt + sale.sellingMs };
  const hasSlowBroker = silentBrokers(sale.brokers).names.length > 0;
  const isNoticed = (outage: BrokerOutage): boolean => {
    // A broker that keeps pausing also stops its followers, and the finding about it says more.
    const isPause = outage.type === 'no-leader' && lengthOf(outage) < OUTAGE.minLateAckMs && sale.replicas !== 1;
    if (hasSlowBroker && (isPause || outage.type === 'stuck-followers')) return false;
    if (isCrowded && outage.type !== 'failover' && lengthOf(outage) < OUTAGE.minInCrowdMs) return false;
    const delays = (span: Span): boolean => overlap(span, outage) && lengthOf(span) >= NOTABLE_MS;
    return (hasSymptoms && overlap(outage, selling)) || orders.some((order) => delays(spanOf(sale, order)));
  };
  const noticed = outages.filter(isNoticed);
  return (noticed.length > 0 || isCrowded ? noticed : lateAcks(sale)).sort((a, b) => lengthOf(b) - lengthOf(a));
}

/** The times in which orders waited for the brokers alone, and far longer than otherwise. */
function lateAcks({ orders, brokers, isWithoutLog }: MeasuredSale): BrokerOutage[] {
  if (isWithoutLog || silentBrokers(brokers).names.length > 0) return [];
  const all = orders.map(({ stepsMs }) => stepsMs?.publish ?? 0).sort((a, b) => a - b);
  const usualMs = all[Math.floor(BANDS.fastest[1] * all.length)] ?? 0;
  if (usualMs >= NOTABLE_MS) return [];
  const late = orders.flatMap(({ orderedAt: from, acceptedAt: to, stepsMs: { publish = 0, payment = 0 } = {} }) =>
    publish >= OUTAGE.minLateAckMs && publish + payment >= SERVICE.dominantShare * (to - from)
      ? ({ type: 'late-acks', from, to, brokers: [], didRespond: true } as const)
      : [],
  );
  return merged(late).map((outage) => ({ ...outage, hasEnded: true }));
}

/** Returns the longest part of the sale without an outage or its backlog. It has no orders if it is too short to judge. */
export function calmPartOf(sale: MeasuredSale, outages: readonly BrokerOutage[]): MeasuredSale {
  const calm = longestCalm(sale, outages);
  const inCalm = sale.orders.filter((order) => order.orderedAt >= calm.from && spanOf(sale, order).to <= calm.to);
  const isEnough = lengthOf(calm) >= OUTAGE.minCalm.ms && inCalm.length >= OUTAGE.minCalm.orders;
  const sellingMs = Math.min(calm.to, sale.beganAt + sale.sellingMs) - calm.from;
  const failures = sale.failures.filter(({ reason }) => !SYMPTOMS.test(reason));
  return {
    ...sale,
    ...(isEnough && sellingMs > 0
      ? { beganAt: calm.from, sellingMs, seconds: sellingMs / 1000, orders: inCalm }
      : { orders: [] }),
    failures,
    buyers: { ...sale.buyers, failed: failures.length > 0 ? sale.buyers.failed : 0, queued: 0 },
    brokers: sale.brokers?.map((broker) => ({ ...broker, slowResponseMs: 0, busyMs: 0, timesBehindAlone: 0 })),
    missed: undefined,
  };
}

function longestCalm(sale: MeasuredSale, outages: readonly BrokerOutage[]): Span {
  const spans = sale.orders.map((order) => spanOf(sale, order));
  const endedAt = spans.reduce((last, { to }) => Math.max(last, to), sale.beganAt + sale.sellingMs);
  const calms: Span[] = [];
  let from = sale.beganAt;
  for (const outage of outages.toSorted((a, b) => a.from - b.from)) {
    calms.push({ from, to: outage.from });
    // The backlog of an outage lasts until the last order that it has held up is decided.
    from = spans.reduce(
      (last, span) => (overlap(span, outage) ? Math.max(last, span.to) : last),
      Math.max(from, outage.to),
    );
  }
  return calms.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a), { from, to: endedAt });
}
