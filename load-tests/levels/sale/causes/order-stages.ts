/** Divides the time of each order into its stages. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import { sum } from '../../../engine/statistics/sum.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { overlap } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { type Band, BANDS } from './thresholds.ts';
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

type Span = StageId | 'outside' | 'response' | 'wait' | 'total';

/**
 * Milliseconds. The stages add up to `total`, those before the partition to `response`, and the others to `wait`.
 * `outside` is the part of the response that neither the generator nor a step of the API explains.
 */
export type Way = Readonly<Record<Span, number>> & { readonly order: OrderTimes; readonly isDecided: boolean };

/**
 * Reads the header `Server-Timing`. Storing the response is the second visit to the seat lock. The part of `requestMs`
 * that the API has not measured was spent before it saw the request: in the network, in the queue of new connections, or
 * behind other work of its process. That also includes the way back. `bankMs` is the payment's time in earlier requests.
 */
export function parseSteps(header = '', requestMs?: number, bankMs?: number): NonNullable<OrderTimes['stepsMs']> {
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
  return steps;
}

/** Returns the name that an API gives itself in the header `Server-Timing`. */
export const parseApiName = (header = ''): string | undefined => /\bapi;desc="?([\w.:@-]{1,80})/.exec(header)?.[1];

/** During an outage of the brokers, an accepted order stays in its partition although its worker is idle. */
function outageEndFor({ decisions, outages = [] }: MeasuredSale, { orderId, acceptedAt }: OrderTimes): number {
  const decision = decisions.get(orderId);
  const wait = { from: acceptedAt, to: decision?.rowAt ?? decision?.at ?? acceptedAt };
  return Math.max(0, ...outages.filter((outage) => overlap(outage, wait)).map(({ to }) => Math.min(to, wait.to)));
}

export function waysOf(sale: MeasuredSale, workers: readonly Batch[][]): Way[] {
  const { orders, decisions, observedUntil } = sale;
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
    const leftPartitionAt = Math.max(readAt.get(order) ?? 0, outageEndFor(sale, order));
    const partition = Math.min(wait, Math.max(0, leftPartitionAt - acceptedAt));
    const totals = {
      outside: arrival + unknown,
      response: known + unknown,
      wait,
      total: known + unknown + wait,
      order,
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

/** The times of all orders of a sale. */
export class Times {
  readonly ways: readonly Way[];
  readonly #sorted = new Map<Span, readonly Way[]>();

  constructor(ways: readonly Way[]) {
    this.ways = ways;
  }

  /** Returns the mean of a span over the orders that are in a band when they are sorted by `by`. */
  mean(span: Span, band: Band, by = span): number {
    const sorted = this.#sorted.get(by) ?? this.ways.toSorted((a, b) => a[by] - b[by]);
    this.#sorted.set(by, sorted);
    const [from, to] = BANDS[band];
    const ways = sorted.slice(Math.floor(from * sorted.length), Math.ceil(to * sorted.length));
    return sum(ways.map((way) => way[span])) / Math.max(1, ways.length);
  }
}

/** Leaves out the stages that the shop does not show. Orders without a decision count only if there is no other. */
export function stagesOf(all: readonly Way[]): OrderStage[] {
  const times = new Times(all.some(({ isDecided }) => isDecided) ? all.filter(({ isDecided }) => isDecided) : all);
  const isShown = (id: StageId): boolean =>
    all.some(({ order: { stepsMs = {} } }) => id in stepsMs || ['unknown', 'partition', 'worker'].includes(id));
  const mean = (id: StageId, band: Band): number => Math.round(10 * times.mean(id, band, 'total')) / 10;
  return (Object.keys(STAGE_NAMES) as StageId[])
    .filter(isShown)
    .map((id) => ({ id, name: STAGE_NAMES[id], typicalMs: mean(id, 'typical'), slowMs: mean(id, 'slow') }));
}
