/** What became of the buyers and the orders of a spike. Pure. */
import type { LostOrder } from '@seatlog/contracts';

export interface OrderCounts {
  readonly accepted: number;
  readonly lost: readonly Pick<LostOrder, 'acks'>[];
  /** In the log, and not decided. */
  readonly waiting: number;
  /** Not decided, and not compared with the log yet. */
  readonly unchecked: number;
}

const orders = (count: number, one: string, many: string): string =>
  `${count.toLocaleString('en')} ${count === 1 ? one : many}`;

export interface BuyerCounts {
  readonly arrived: number;
  readonly accepted: number;
  /** Before they had an order. Null if the spike was stopped, because some buyers were then still ordering. */
  readonly turnedAway: number | null;
}

/** Counts each buyer once. `describeOrders` goes on with those who have an accepted order. */
export function describeBuyers({ arrived, accepted, turnedAway }: BuyerCounts): string {
  const others = Math.max(0, arrived - accepted);
  const first = `Of ${orders(accepted + others, 'buyer', 'buyers')}, ${orders(accepted, 'has', 'have')} an accepted order`;
  if (turnedAway === null) return `${first}, and ${orders(others, 'has', 'have')} none.`;
  return `${first}, ${orders(turnedAway, 'was', 'were')} turned away, and ${orders(others - turnedAway, 'has', 'have')} failed.`;
}

/** The report of a spike describes one moment and cannot see the log. This sentence replaces its verdict (L13). */
export function describeOrders({ accepted, lost, waiting, unchecked }: OrderCounts): string {
  const acks = [...new Set(lost.flatMap((order) => order.acks ?? []))].map((value) => `acks=${value}`).join(' or ');
  const sentences = [
    lost.length > 0 &&
      `${orders(lost.length, 'order was', 'orders were')} accepted${acks && ` with ${acks}`} and then lost.`,
    waiting > 0 && `${orders(waiting, 'order is', 'orders are')} waiting in the log for a worker.`,
    unchecked > 0 && `${orders(unchecked, 'order is', 'orders are')} not confirmed yet.`,
    lost.length + unchecked === 0 && waiting > 0 && 'None is lost.',
  ].filter((sentence) => sentence !== false);
  if (sentences.length > 0) return sentences.join(' ');
  return `The workers have caught up: ${orders(accepted, 'accepted order is', 'accepted orders are')} decided, and none is lost.`;
}

/** From this busy share of the cores on, processes wait for a core. */
export const SATURATED_SHARE = 0.9;
export const SATURATION = 'The cores of this machine were saturated, which slows every process down.';

/** Adds that the cores were saturated, if they were in a quarter of the seconds. `busyShares` has one for each second. */
export function withSaturation(outcome: string | null, busyShares: readonly number[]): string | null {
  const saturated = busyShares.filter((share) => share >= SATURATED_SHARE).length;
  return outcome !== null && 4 * saturated > busyShares.length ? `${outcome} ${SATURATION}` : outcome;
}
