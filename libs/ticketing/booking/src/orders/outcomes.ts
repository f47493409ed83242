/** What buyers were told before the database was restored. A replay takes this instead of deciding again (T19). */
import { type CancellationReason, type EndReason, rejectionReasons } from './reservation-state.ts';

/** The end of a reservation, as `refund-events` or `payment-events` has published it. */
export interface Ending {
  readonly reason: EndReason;
  readonly endedAt: number;
}

/** Only records are evidence. An order of which nothing was published is decided again. */
export interface Outcomes {
  /** The orders whose confirmation was published, or of which a ticket was used. */
  readonly confirmedOrderIds: ReadonlySet<string>;
  /** By seat id, the confirmed reservations that the database does not have yet. */
  readonly promised: ReadonlyMap<string, readonly string[]>;
  /** By reservation id. */
  readonly endings: ReadonlyMap<string, Ending>;
  /** By reservation id, when the latest admission of a ticket was undone. Infinity if it was not. */
  readonly usedUntil: ReadonlyMap<string, number>;
}

export function statusAfter(reason: EndReason): 'REJECTED' | 'CANCELLED' {
  return rejectionReasons.some((each) => each === reason) ? 'REJECTED' : 'CANCELLED';
}

export interface OrderEnding {
  readonly status: 'REJECTED' | 'CANCELLED';
  readonly reason: EndReason;
  /** For seats whose own ending had not left the outbox. */
  readonly reasonForOthers: CancellationReason;
}

/** Returns how an order has ended, given the reasons of its ended seats. Null if it has only lost returned seats. */
export function orderEndingOf(reasons: readonly EndReason[], seatCount: number): OrderEnding | null {
  const rejection =
    reasons.find((reason) => statusAfter(reason) === 'REJECTED') ??
    reasons.find((reason) => reason === 'ORDER_REJECTED');
  if (rejection !== undefined) return { status: 'REJECTED', reason: rejection, reasonForOthers: 'ORDER_REJECTED' };
  const byShop = reasons.find(
    (reason): reason is CancellationReason => !['BUYER', 'RETURNED', 'ORDER_CANCELLED'].includes(reason),
  );
  if (byShop !== undefined) return { status: 'CANCELLED', reason: byShop, reasonForOthers: byShop };
  if (reasons.length < seatCount && reasons.every((reason) => reason === 'RETURNED')) return null;
  return { status: 'CANCELLED', reason: 'BUYER', reasonForOthers: 'ORDER_CANCELLED' };
}
