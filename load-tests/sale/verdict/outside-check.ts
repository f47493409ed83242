/** Checks a sale with nothing but the status of its orders, which the public API of a shop or a driver reports. */
import { eventIdOf } from '@seatlog/booking';
import { type Clock, systemClock, systemSleep } from '@seatlog/runtime';
import { type BookingApi, isTerminal, type ListedRow, seatIdsIn } from '@seatlog/shop-client';
import { plural } from '../../run/statistics/numbers.ts';
import { type Expectation, MAX_EXAMPLES, type Outcome } from '../../run/verdict.ts';
import { readInto, type ReadStatus, type SeenOrder } from '../observers/order-status.ts';
import { explain, reasonOf } from '../outcomes/failures.ts';
import type { Checked } from './sale-verdict.ts';

export const CHECK_CONNECTIONS = 32;
const POLL_INTERVAL_MS = 250;
const MAX_NAMED = 3;

/** Returns a clause that says what the test saw, if the order is lost. */
type LossOf = (order: SeenOrder) => string | false;

/** What the test knows about a user's own service, beside the status of its orders. */
interface Knowledge {
  readonly lossOf?: LossOf;
  /** An order without a decision is then known not to be lost. */
  readonly seesLog?: boolean;
  readonly expectedLoss?: Expectation;
  /** Replaces the sentence about the orders without a decision. */
  readonly stillOpen?: (orders: readonly SeenOrder[]) => string;
  /** Orders of the test itself, which count only for seats that are sold twice. */
  readonly rivals?: readonly SeenOrder[];
}

export const hasEnded = ({ status, isCancelled }: SeenOrder): boolean =>
  (isTerminal(status) || status === 'DECLINED') && !(isCancelled === true && status === 'CONFIRMED');
const isUnknown = ({ status }: SeenOrder): boolean => status === 'UNKNOWN';
const isRevoked = ({ wasConfirmed, status }: SeenOrder): boolean =>
  wasConfirmed === true && ['PENDING', 'REJECTED', 'DECLINED'].includes(status);
export const nameOf = ({ orderId, seatIds }: SeenOrder): string => `order ${orderId} for seat ${seatIds.join(' and ')}`;

/** Returns no sentence if nothing was found. */
export function sentence(found: readonly SeenOrder[], what: string, example: LossOf = nameOf): string[] {
  return found[0] ? [`${plural(found.length, 'order')} ${what}. For example: ${example(found[0])}.`] : [];
}

interface ReadLimits {
  readonly waitMs: number;
  readonly silenceMs: number;
  readonly signal: AbortSignal;
  /** Measures both times. */
  readonly clock?: Pick<Clock, 'monotonic'>;
}

/**
 * Reads the last status of every order. Polls them until all have ended, or none has for `waitMs`. Waits `silenceMs`
 * instead for a status that cannot be read.
 */
export async function readOrders(
  watched: readonly SeenOrder[],
  readStatus: ReadStatus,
  { waitMs, silenceMs, signal, clock = systemClock }: ReadLimits,
): Promise<SeenOrder[]> {
  // They are copies, so that the late response to an earlier poll changes nothing.
  const orders = watched.map((order): SeenOrder => ({ ...order, status: 'UNKNOWN', soldSeatIds: [] }));
  let progressAt = clock.monotonic();
  const quietMs = (): number => clock.monotonic() - progressAt;
  const poll = async (open: Iterable<SeenOrder>): Promise<void> => {
    for (const order of open) {
      if (signal.aborted || quietMs() > Math.max(waitMs, silenceMs)) return;
      const wasUnknown = isUnknown(order);
      if ((await readInto(order, readStatus)) === null) continue;
      order.decidedAt = order.status === 'PENDING' ? undefined : (order.decidedAt ?? order.checkedAt);
      if (wasUnknown || hasEnded(order)) progressAt = clock.monotonic();
    }
  };
  for (;;) {
    const open = orders.filter((order) => !hasEnded(order)).values();
    await Promise.all(Array.from({ length: CHECK_CONNECTIONS }, () => poll(open)));
    if (orders.every(hasEnded) || quietMs() >= (orders.some(isUnknown) ? silenceMs : waitMs)) return orders;
    await systemSleep(POLL_INTERVAL_MS, signal);
  }
}

/** Only compares the seats of these orders, because other buyers may have bought any other. Returns the violations. */
export async function checkSeatMaps(
  orders: readonly SeenOrder[],
  api: BookingApi,
  settleMs: number,
  signal: AbortSignal,
): Promise<string[]> {
  for (const [eventId, seatIds] of Map.groupBy(new Set(orders.flatMap(({ soldSeatIds }) => soldSeatIds)), eventIdOf)) {
    for (const deadline = performance.now() + settleMs; ; await systemSleep(POLL_INTERVAL_MS, signal)) {
      const response = await api.seats(eventId);
      const sold = new Set(seatIdsIn(eventId, (response.body['rows'] ?? []) as readonly ListedRow[], 's'));
      const missing = seatIds.filter((seatId) => !sold.has(seatId));
      if (missing.length === 0) break;
      if (performance.now() <= deadline) continue;
      if (response.status !== 200)
        return [`The seat map cannot be read: ${explain(reasonOf(response) ?? '', response)}.`];
      const examples = missing.slice(0, MAX_NAMED).join(', ');
      return [`The seat map does not show ${missing.length} of the confirmed seats as sold, such as ${examples}.`];
    }
  }
  return [];
}

/** Pure. From outside, a lost order of a shop looks like one that waits in the log, until the shop rejects it as incomplete. */
export function outsideVerdict(
  orders: readonly SeenOrder[],
  otherViolations: readonly string[],
  known: Knowledge = {},
): Checked {
  const { seesLog = false, expectedLoss = 'none', stillOpen = notConfirmedSentence, rivals = [] } = known;
  const lossOf = (order: SeenOrder): string | false => {
    if (order.reason === 'INCOMPLETE') return `${nameOf(order)} was accepted, and rejected because the log lost it`;
    if (isRevoked(order)) return `${nameOf(order)} was confirmed, and ${order.status.toLowerCase()} at the end`;
    return known.lossOf?.(order) ?? false;
  };
  const outcome = (examples: readonly string[], expected: Expectation): Outcome => ({
    found: examples.length,
    examined: orders.length,
    expected,
    examples: examples.slice(0, MAX_EXAMPLES),
  });
  const ofBuyers = orders.filter(({ isOfRepeat }) => !isOfRepeat);
  const lost = ofBuyers.filter(lossOf);
  const unknown = orders.filter(isUnknown);
  const open = orders.filter((order) => !hasEnded(order) && !isUnknown(order) && !lossOf(order));
  const problem = unknown.find((order) => order.problem !== undefined)?.problem ?? 'there was no response';
  const losses = outcome(lost.map(lossOf).map(String), expectedLoss);
  return {
    check: 'outside',
    lostOrderIds: new Set(lost.map(({ orderId }) => orderId)),
    unfinished: { waiting: null, notConfirmed: open.length },
    figures: {
      seatsSold: new Set(orders.flatMap(({ soldSeatIds }) => soldSeatIds)).size,
      lateRejections: orders.filter(({ status }) => status === 'REJECTED').length,
    },
    verdict: {
      lost: !seesLog && lost.length === 0 && open.length + unknown.length > 0 ? { ...losses, found: null } : losses,
      oversold: outcome(doubleSales([...ofBuyers, ...rivals]), 'none'),
    },
    violations: [
      ...(open.length === 0 ? [] : [stillOpen(open)]),
      ...sentence(unknown, `had no status at the end, because ${problem}`),
      ...sentence(orders.filter(isRevoked), 'did not stay confirmed', lossOf),
      ...otherViolations,
    ],
  };
}

/** A seat also counts for an order whose confirmation did not last. */
function doubleSales(orders: readonly SeenOrder[]): string[] {
  const sales = orders.flatMap((order) =>
    (isRevoked(order) ? order.seatIds : order.soldSeatIds).map((seatId) => ({ seatId, orderId: order.orderId })),
  );
  return [...Map.groupBy(sales, ({ seatId }) => seatId)].flatMap(([seatId, same]) => {
    const ids = same.slice(0, MAX_NAMED).map(({ orderId }) => orderId);
    return same.length > 1 ? `seat ${seatId} is in ${same.length} confirmed orders, such as ${ids.join(', ')}` : [];
  });
}

/** Names the shortest wait, which is true for all of the orders. */
function notConfirmedSentence(open: readonly SeenOrder[]): string {
  const waitedMs = open.reduce(
    (min, { acceptedAt, checkedAt = acceptedAt }) => Math.min(min, checkedAt - acceptedAt),
    Infinity,
  );
  const noun = open.every(({ isCancelled }) => isCancelled) ? 'cancellation' : 'order';
  return `${open.length} ${noun}${open.length === 1 ? ' was' : 's were'} not confirmed after ${Math.floor(waitedMs / 1000)} s.`;
}
