/** Divides the time of each order into its stages. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import { sum } from '../../../engine/statistics/sum.ts';
import type { OrderTimes } from '../confirmations.ts';
import type { MeasuredSale } from './measured-sale.ts';
import type { Batch } from './worker-batches.ts';

export type StageId = OrderStage['id'];

const STAGE_NAMES: Readonly<Record<StageId, string>> = {
  generator: 'waiting in the generator',
  arrival: 'before the API sees it',
  gate: "waiting at the API's gate",
  lock: 'seat lock',
  payment: 'payment',
  publish: 'brokers acknowledge',
  unknown: 'unknown, such as retries',
  partition: 'waiting in the partition',
  worker: 'worker and database',
};

export type Span = StageId | 'outside' | 'response' | 'wait' | 'total';

/**
 * Milliseconds. The stages add up to `total`, those before the partition to `response`, and the others to `wait`.
 * `outside` is the part of the response that neither the generator nor a step of the API explains.
 */
export type Way = Readonly<Record<Span, number>> & { readonly isDecided: boolean };

/**
 * Reads the header `Server-Timing`. Storing the response is the second visit to the seat lock. The part of `requestMs`
 * that the API has not measured was spent before it saw the request: in the network, in the queue of new connections, or
 * behind other work of its process. That also includes the way back.
 */
export function parseSteps(header = '', requestMs?: number): NonNullable<OrderTimes['stepsMs']> {
  const steps: Record<string, number> = {};
  let totalMs: number | undefined;
  for (const [, name = '', ms] of header.matchAll(/\b(gate|lock|store|payment|publish|total);dur=(\d+(?:\.\d+)?)/g)) {
    const step = name === 'store' ? 'lock' : name;
    if (step === 'total') totalMs = Number(ms);
    else steps[step] = (steps[step] ?? 0) + Number(ms);
  }
  if (requestMs !== undefined && totalMs !== undefined)
    steps['arrival'] = Math.max(0, Math.round(10 * (requestMs - totalMs - (steps['gate'] ?? 0))) / 10);
  return steps;
}

export function waysOf({ orders, decisions, observedUntil }: MeasuredSale, workers: readonly Batch[][]): Way[] {
  const readAt = new Map<OrderTimes, number>();
  for (const { seats, from, isDecided } of workers.flat())
    for (const { order } of seats) readAt.set(order, Math.max(readAt.get(order) ?? 0, isDecided ? from : Infinity));
  return orders.map((order) => {
    const { orderedAt, acceptedAt, stepsMs = {} } = order;
    const { generator = 0, arrival = 0, gate = 0, lock = 0, payment = 0, publish = 0 } = stepsMs;
    const known = generator + arrival + gate + lock + payment + publish;
    const unknown = Math.max(0, acceptedAt - orderedAt - known);
    const decidedAt = decisions.get(order.orderId)?.at;
    // A fast worker can store an order before its buyer has the response.
    const wait = Math.max(0, (decidedAt ?? observedUntil) - acceptedAt);
    const partition = Math.min(wait, Math.max(0, (readAt.get(order) ?? 0) - acceptedAt));
    const totals = {
      outside: arrival + unknown,
      response: known + unknown,
      wait,
      total: known + unknown + wait,
      isDecided: decidedAt !== undefined,
    };
    return {
      generator,
      arrival,
      gate,
      lock,
      payment,
      publish,
      unknown,
      partition,
      worker: wait - partition,
      ...totals,
    };
  });
}

/** Returns the mean of a stage over the orders between two quantiles of `by`. Unlike quantiles, such means add up. */
export function meanBetween(ways: readonly Way[], by: Span, from: number, to: number) {
  const band = ways
    .toSorted((a, b) => a[by] - b[by])
    .slice(Math.floor(from * ways.length), Math.ceil(to * ways.length));
  return (stage = by): number => sum(band.map((way) => way[stage])) / Math.max(1, band.length);
}

/** Leaves out the stages that the shop does not show. Orders without a decision count only if there is no other. */
export function stagesOf({ orders }: MeasuredSale, all: readonly Way[]): OrderStage[] {
  const ways = all.some(({ isDecided }) => isDecided) ? all.filter(({ isDecided }) => isDecided) : all;
  const [typical, slow] = [meanBetween(ways, 'total', 0.4, 0.6), meanBetween(ways, 'total', 0.95, 1)];
  const isShown = (id: StageId): boolean =>
    orders.some(({ stepsMs = {} }) => id in stepsMs || ['unknown', 'partition', 'worker'].includes(id));
  const round = (ms: number): number => Math.round(10 * ms) / 10;
  return (Object.keys(STAGE_NAMES) as StageId[])
    .filter(isShown)
    .map((id) => ({ id, name: STAGE_NAMES[id], typicalMs: round(typical(id)), slowMs: round(slow(id)) }));
}
