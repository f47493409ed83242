/** Asks for the status of an order. The public API of a shop and a driver are the two ways to do that. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReservationStatus } from '@seatlog/contracts';
import type { BookingApi } from '@seatlog/shop-client';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import type { Decision, Decisions } from '../outcomes/confirmations.ts';
import { explain, reasonOf } from '../outcomes/failures.ts';

/**
 * A request to an API on a lost machine hangs until its timeout, and every order would seem to wait that long. So a request
 * is repeated, but only if it takes far longer than the last one. Repeating all requests to a slow shop would delay them more.
 */
const REPEAT = { minDelayMs: 500, slowerFactor: 3, maxRequests: 6 };

interface Status {
  readonly status: string;
  readonly reason?: string | null;
  readonly seats: readonly { readonly seatId: string; readonly status: string }[];
}

/** `problem` is a clause that says why there is no status. */
export type ReadStatus = (order: SeenOrder) => Promise<Status | { readonly problem: string }>;

/** What the test has seen of an order. After the check, it is a line of `orders.jsonl`. */
export interface SeenOrder extends AcceptedOrder {
  /** The last one that was reported; `UNKNOWN` if there was none. */
  status: string;
  /** Why the shop has rejected or cancelled the order. */
  reason?: string | undefined;
  soldSeatIds: readonly string[];
  wasConfirmed?: true;
  /** When the test first saw that the order is decided, and when it read its status, in milliseconds since the epoch. */
  decidedAt?: number | undefined;
  checkedAt?: number;
  /** Why the last request got no status. */
  problem?: string | undefined;
}

/** Brings the order up to date. Returns its seats, or null if the status cannot be read. */
export async function readInto(order: SeenOrder, readStatus: ReadStatus): Promise<Status['seats'] | null> {
  const result = await readStatus(order);
  order.problem = 'problem' in result ? result.problem : undefined;
  if ('problem' in result) return null;
  const { status, reason, seats } = result;
  const soldSeatIds = seats.flatMap((seat) => (seat.status === 'CONFIRMED' ? seat.seatId : []));
  Object.assign(order, { status, reason: reason ?? undefined, soldSeatIds, checkedAt: steadyNow() });
  if (status === 'CONFIRMED') order.wasConfirmed = true;
  return seats;
}

/** Whether the order has ended without a ticket. The cancellations of the shop's buyers are their own wish. */
const isRefused = ({ status, statusUrl }: SeenOrder): boolean =>
  status === 'REJECTED' || status === 'DECLINED' || (status === 'CANCELLED' && statusUrl === '');

/** `isSeatTaken` says whether the service was right to turn an order away. */
export function decisionsOf(orders: readonly SeenOrder[], isSeatTaken?: (order: SeenOrder) => boolean): Decisions {
  const decisions = new Map<string, Decision>();
  for (const order of orders) {
    const { orderId, decidedAt: at } = order;
    const isRejected = isRefused(order);
    if (at !== undefined)
      decisions.set(orderId, { at, isRejected, isSeatTaken: isRejected && isSeatTaken?.(order) === true });
  }
  return decisions;
}

export function statusInShop(api: Pick<BookingApi, 'status'>): ReadStatus {
  let lastResponseMs = 0;
  const request = async (statusUrl: string) => {
    const sentAt = performance.now();
    return { response: await api.status(statusUrl), tookMs: performance.now() - sentAt };
  };
  return async ({ statusUrl }) => {
    const requests: ReturnType<typeof request>[] = [];
    let first = null;
    while (first === null && requests.length < REPEAT.maxRequests) {
      requests.push(request(statusUrl));
      const delayMs = Math.max(REPEAT.minDelayMs, REPEAT.slowerFactor * lastResponseMs);
      first = await Promise.race([...requests, sleep(delayMs, null, { ref: false })]);
    }
    const { response, tookMs } = first ?? (await Promise.race(requests));
    if (response.status !== 200 || !Array.isArray(response.body['seats']))
      return { problem: explain(reasonOf(response) ?? '', response) };
    lastResponseMs = tookMs;
    return response.body as unknown as ReservationStatus;
  };
}
