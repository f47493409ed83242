/** Divides the time of each order into its stages. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import type { Times } from '../../run/run-folder/sale-facts.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import type { MeasuredSale } from './measured-sale.ts';
import type { Batches } from './worker-batches.ts';

type StageId = OrderStage['id'];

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
  capture: 'capture, after the ticket',
};

/** Milliseconds. The stages before the partition add up to `response`, and the next two to `wait`. */
export type Way = Readonly<Record<StageId | 'response' | 'wait', number>> & {
  readonly order: OrderTimes;
  readonly isDecided: boolean;
};

/**
 * Reads the header `Server-Timing`. Storing the response is the second visit to the seat lock. The part of `requestMs`
 * that the API has not measured was spent before it saw the request: in the network, in the queue of new connections, or
 * behind other work of its process. That also includes the way back. `bankMs` is the payment's time in earlier requests,
 * and `waitedMs` the time in the generator.
 */
export function parseSteps(
  header = '',
  requestMs?: number,
  bankMs?: number,
  waitedMs?: number,
): NonNullable<OrderTimes['stepsMs']> {
  const steps: Record<string, number> = {};
  let totalMs: number | undefined;
  for (const [, name = '', ms] of header.matchAll(/\b(gate|lock|store|payment|publish|total);dur=(\d+(?:\.\d+)?)/g)) {
    const step = name === 'store' ? 'lock' : name;
    if (step === 'total') totalMs = Number(ms);
    else steps[step] = (steps[step] ?? 0) + Number(ms);
  }
  if (requestMs !== undefined && totalMs !== undefined)
    steps['arrival'] = Math.max(0, Math.round(10 * (requestMs - totalMs - (steps['gate'] ?? 0))) / 10);
  if (bankMs !== undefined) steps['payment'] = (steps['payment'] ?? 0) + Math.round(bankMs);
  if (waitedMs !== undefined) steps['generator'] = Math.round(10 * waitedMs) / 10;
  return steps;
}

/** Returns the name that an API gives itself in the header `Server-Timing`. */
export const parseApiName = (header = ''): string | undefined => /\bapi;desc="?([\w.:@-]{1,80})/.exec(header)?.[1];

export function waysOf({ orders, decisions, observedUntil, captureMs }: MeasuredSale, workers: Batches): Way[] {
  const readAt = new Map<OrderTimes, number>();
  for (const { seats, from, isDecided } of [...workers.values()].flat())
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
    const stages = { generator, arrival, gate, lock, payment, publish, unknown, partition, worker: wait - partition };
    const capture = captureMs?.get(order.orderId) ?? 0;
    return { ...stages, capture, response: known + unknown, wait, order, isDecided: decidedAt !== undefined };
  });
}

/** `sorted` begins with the fastest. A mean over a group, unlike a quantile, can be divided among the stages. */
function meansOf(sorted: readonly number[]): Times {
  const meanOf = (from: number, to: number): number => {
    const group = sorted.slice(Math.floor(from * sorted.length), Math.ceil(to * sorted.length));
    return Math.round((10 * sum(group)) / group.length) / 10;
  };
  return { typicalMs: meanOf(0.4, 0.6), slowMs: meanOf(0.95, 1) };
}

export const timesOf = (samples: readonly number[]): Times | null =>
  samples.length === 0 ? null : meansOf(samples.toSorted((a, b) => a - b));

/** Leaves out the stages that the shop does not show. Orders without a decision count only if there is no other. */
export function stagesOf(all: readonly Way[]): OrderStage[] {
  const decided = all.filter(({ isDecided }) => isDecided);
  const sorted = (decided.length > 0 ? decided : all).toSorted((a, b) => a.response + a.wait - b.response - b.wait);
  const isShown = (id: StageId): boolean =>
    all.some(
      ({ order: { stepsMs = {} }, [id]: ms }) =>
        ms > 0 || id in stepsMs || ['unknown', 'partition', 'worker'].includes(id),
    );
  return (Object.keys(STAGE_NAMES) as StageId[])
    .filter(isShown)
    .map((id) => ({ id, name: STAGE_NAMES[id], ...meansOf(sorted.map((way) => way[id])) }));
}
