/** The figures that answer the question of a spike. Pure. */
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Latency } from '../../run/run-folder/attempt.ts';
import type { Spike } from '../../run/run-folder/sale-facts.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { Decisions, OrderTimes } from './confirmations.ts';

/** What the generator knows about a spike. Its `unsoldSeats` have no accepted order. */
export interface SpikeLoad extends Spike {
  /** From the arrival, of the buyers who were turned away without an order. */
  readonly toRefusal: Latency;
}

export function measureSpike(
  { toRefusal, seats, unsoldSeats, buyersByRequests }: SpikeLoad,
  orders: readonly OrderTimes[],
  decisions: Decisions,
  beganAt: number,
): { readonly spike: Spike; readonly figures: Record<string, number> } {
  const refusals = LatencyHistogram.empty();
  refusals.add(LatencyHistogram.decode(toRefusal.histogram ?? ''));
  const withoutTicket = new Set(orders.flatMap(({ seatIds = [] }) => seatIds));
  let lastTicketAt = beganAt;
  for (const { orderId, orderedAt, acceptedAt, seatIds = [] } of orders) {
    const decision = decisions.get(orderId);
    if (decision === undefined) continue;
    const toldAt = Math.max(acceptedAt, decision.at);
    if (decision.isSeatTaken) refusals.record(toldAt - orderedAt);
    if (decision.isRejected) continue;
    lastTicketAt = Math.max(lastTicketAt, toldAt);
    for (const seatId of seatIds) withoutTicket.delete(seatId);
  }
  const spike = { seats, unsoldSeats: unsoldSeats + withoutTicket.size, buyersByRequests };
  const counts = Object.entries(buyersByRequests).map(([requests, buyers]) => ({ requests: Number(requests), buyers }));
  const buyers = sum(counts.map((one) => one.buyers));
  const { count, p50, p99 } = refusals.figures();
  const figures = {
    ...(spike.unsoldSeats === 0 && { soldOutMs: lastTicketAt - beganAt }),
    ...(count > 0 && { turnedAwayP50Ms: p50, turnedAwayP99Ms: p99 }),
    ...(buyers > 0 && { requestsPerBuyer: sum(counts.map((one) => one.requests * one.buyers)) / buyers }),
  };
  return { spike, figures };
}
