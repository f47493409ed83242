/** Checks a sale with nothing but the public API of the shop. */
import type { JournalEntry } from '@seatlog/audit';
import { eventIdOf } from '@seatlog/booking';
import type { ReservationStatus } from '@seatlog/contracts';
import { systemSleep } from '@seatlog/runtime';
import { type BookingApi, isTerminal, type ListedRow, seatIdsIn } from '@seatlog/shop-client';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import { MAX_EXAMPLES, type Outcome } from '../../../engine/verdict.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { explain, reasonOf } from '../outcomes/failures.ts';
import type { AcceptedOrder } from '../buyers/generator.ts';
import { lateOrdersInSeatMap } from '../outcomes/late-orders.ts';
import type { Checked } from './sale-verdict.ts';

export const CHECK_CONNECTIONS = 32;
const POLL_INTERVAL_MS = 250;
const MAX_NAMED_SEATS = 3;

interface WatchedOrder extends AcceptedOrder {
  /** When the test saw that the order is decided, in milliseconds since the epoch. */
  readonly decidedAt?: number | undefined;
}

/** A line of `orders.jsonl` after the check. */
export interface CheckedOrder extends WatchedOrder {
  /** The last one that the shop reported; `UNKNOWN` if it reported none. */
  readonly status: string;
  /** Why the shop has rejected or cancelled the order. */
  readonly reason?: string | undefined;
  readonly soldSeatIds: readonly string[];
  /** When the shop reported that status, in milliseconds since the epoch. */
  readonly checkedAt?: number;
  /** Why the status is `UNKNOWN`. */
  readonly problem?: string;
}

export interface CheckOptions {
  readonly api: BookingApi;
  readonly settleMs: number;
  readonly signal: AbortSignal;
}

const hasEnded = ({ status, isCancelled }: CheckedOrder): boolean =>
  isTerminal(status) && !(isCancelled === true && status === 'CONFIRMED');

/** Polls the orders until all have ended, or none has for `waitMs`. Gives up if the shop is silent for `settleMs`. */
export async function readOrders(
  accepted: readonly WatchedOrder[],
  options: CheckOptions & { readonly waitMs: number },
): Promise<CheckedOrder[]> {
  const { api, settleMs, waitMs, signal } = options;
  const orders = accepted.map((order): CheckedOrder => ({ ...order, status: 'UNKNOWN', soldSeatIds: [] }));
  let endedAt = performance.now();
  let respondedAt = performance.now();
  const poll = async (open: Iterable<readonly [number, CheckedOrder]>): Promise<void> => {
    for (const [index, { problem: _, ...order }] of open) {
      if (signal.aborted || performance.now() - respondedAt > settleMs) return;
      const response = await api.status(order.statusUrl);
      const { status, reason, seats } = response.body as Partial<ReservationStatus>;
      if (response.status !== 200 || !Array.isArray(seats)) {
        if (order.status === 'UNKNOWN')
          orders[index] = { ...order, problem: explain(reasonOf(response) ?? '', response) };
        continue;
      }
      const soldSeatIds = seats.flatMap((seat) => (seat.status === 'CONFIRMED' ? seat.seatId : []));
      const checkedAt = steadyNow();
      const decidedAt = status === 'PENDING' ? undefined : (order.decidedAt ?? checkedAt);
      const state = { status: String(status), reason: reason ?? undefined, soldSeatIds };
      const checked = (orders[index] = { ...order, ...state, checkedAt, decidedAt });
      respondedAt = performance.now();
      if (hasEnded(checked)) endedAt = respondedAt;
    }
  };
  for (;;) {
    const open = [...orders.entries()].filter(([, order]) => !hasEnded(order)).values();
    await Promise.all(Array.from({ length: CHECK_CONNECTIONS }, () => poll(open)));
    if (orders.every(hasEnded) || performance.now() - endedAt >= waitMs) return orders;
    await systemSleep(POLL_INTERVAL_MS, signal);
  }
}

export function decisionsOf(orders: readonly CheckedOrder[]): Decisions {
  return new Map(
    orders.flatMap(({ orderId, status, decidedAt: at }) =>
      at === undefined ? [] : [[orderId, { at, isRejected: status === 'REJECTED' }]],
    ),
  );
}

/** Only compares the seats of these orders, because other buyers may have bought any other. */
export async function checkSeatMaps(orders: readonly CheckedOrder[], options: CheckOptions): Promise<string[]> {
  for (const [eventId, seatIds] of Map.groupBy(new Set(orders.flatMap(({ soldSeatIds }) => soldSeatIds)), eventIdOf)) {
    const violations = await checkSeatMap(eventId, seatIds, options);
    if (violations.length > 0) return violations;
  }
  return [];
}

async function checkSeatMap(eventId: string, seatIds: readonly string[], options: CheckOptions): Promise<string[]> {
  const { api, settleMs, signal } = options;
  const deadline = performance.now() + settleMs;
  for (;;) {
    const response = await api.seats(eventId);
    const sold = new Set(seatIdsIn(eventId, (response.body['rows'] ?? []) as readonly ListedRow[], 's'));
    const missing = seatIds.filter((seatId) => !sold.has(seatId));
    if (missing.length === 0) return [];
    if (performance.now() > deadline) {
      if (response.status !== 200)
        return [`The seat map cannot be read: ${explain(reasonOf(response) ?? '', response)}.`];
      const examples = missing.slice(0, MAX_NAMED_SEATS).join(', ');
      return [`The seat map does not show ${missing.length} of the confirmed seats as sold, such as ${examples}.`];
    }
    await systemSleep(POLL_INTERVAL_MS, signal);
  }
}

/** Counts the orders whose buyers got no response, but whose seats are sold. */
export async function countLateOrders(
  eventIds: readonly string[],
  orders: readonly CheckedOrder[],
  journal: readonly JournalEntry[],
  api: BookingApi,
): Promise<number> {
  const sold = await Array.fromAsync(eventIds, async (eventId) =>
    seatIdsIn(eventId, ((await api.seats(eventId)).body['rows'] ?? []) as readonly ListedRow[], 's'),
  );
  const known = new Set(orders.flatMap(({ soldSeatIds }) => soldSeatIds));
  return lateOrdersInSeatMap(journal, new Set(sold.flat()).difference(known));
}

/** Pure. From outside, a lost order looks like one that waits in the log, until the shop rejects it as incomplete. */
export function outsideVerdict(orders: readonly CheckedOrder[], seatMapViolations: readonly string[]): Checked {
  const outcome = (examples: readonly string[]): Outcome => ({
    found: examples.length,
    examined: orders.length,
    expected: 'none',
    examples: examples.slice(0, MAX_EXAMPLES),
  });
  const sales = orders.flatMap(({ orderId, soldSeatIds }) => soldSeatIds.map((seatId) => ({ seatId, orderId })));
  const oversold = [...Map.groupBy(sales, ({ seatId }) => seatId)]
    .filter(([, same]) => same.length > 1)
    .map(([seatId, same]) => `${seatId} is in ${same.length} confirmed orders`);
  const unknown = orders.filter(({ status }) => status === 'UNKNOWN');
  const open = orders.filter((order) => !hasEnded(order) && order.status !== 'UNKNOWN');
  const problem = unknown.find((order) => order.problem !== undefined)?.problem ?? 'the shop did not respond';
  const lostIds = orders.flatMap(({ orderId, reason }) => (reason === 'INCOMPLETE' ? orderId : []));
  const lost = outcome(lostIds.map((id) => `Order ${id} was accepted, and rejected because the log lost it`));
  return {
    check: 'outside',
    lostOrderIds: new Set(lostIds),
    unfinished: { waiting: null, notConfirmed: open.length },
    verdict: {
      lost: { ...lost, found: open.length + unknown.length > 0 ? null : lost.found },
      oversold: outcome(oversold),
    },
    violations: [
      ...(open.length === 0 ? [] : [notConfirmedSentence(open)]),
      ...(unknown.length === 0 ? [] : [`The status of ${unknown.length} orders cannot be read: ${problem}.`]),
      ...seatMapViolations,
    ],
  };
}

/** Names the shortest wait, which is true for all of the orders. */
function notConfirmedSentence(open: readonly CheckedOrder[]): string {
  const waitedMs = open.reduce(
    (min, { acceptedAt, checkedAt = acceptedAt }) => Math.min(min, checkedAt - acceptedAt),
    Infinity,
  );
  const noun = open.every(({ isCancelled }) => isCancelled) ? 'cancellation' : 'order';
  return `${open.length} ${noun}${open.length === 1 ? ' was' : 's were'} not confirmed after ${Math.floor(waitedMs / 1000)} s.`;
}
