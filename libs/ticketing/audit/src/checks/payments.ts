/**
 * Compares the ledger of the in-process simulator with the orders: the price of the sold seats plus the refunds must equal
 * the authorized amount. An authorization that no record refers to expires at the provider, so it is only a violation if
 * the buyer's request was rejected, which must void it. This also covers releases that did not capture; `money.ts`
 * checks the captures and refunds.
 */
import { isLive, orderIdOf } from '@seatlog/booking';
import type { AuditFacts } from '../facts.ts';
import type { JournalEntry } from '../journal.ts';
import { type Violation, violation } from '../violation.ts';

export function checkPayments({ journal, database, log }: AuditFacts): readonly Violation[] {
  const orders = new Map(database.orders.map((order) => [order.orderId, order] as const));
  const settled = new Map<string, number>();
  const add = (reference: string | null, amount: number): void => {
    if (reference !== null) settled.set(reference, (settled.get(reference) ?? 0) + amount);
  };
  const paidSeats = new Set<string>();
  for (const { orderId, price } of database.reservations.filter(isLive)) {
    const reference = orders.get(orderId)?.paymentReference ?? null;
    add(reference, price.amount);
    if (reference !== null) paidSeats.add(reference);
  }
  for (const { orderId, price, paymentReference } of database.refunds) {
    add(paymentReference ?? orders.get(orderId)?.paymentReference ?? null, price.amount);
  }
  const recorded = new Set(
    log.reservationEvents.flatMap(({ value }) => (value.type === 'ReservationCreated' ? [value.paymentReference] : [])),
  );
  const rejected = rejectedOrders(journal ?? []);
  const entries = log.payments.map(({ value }) => value);
  const voided = new Set(entries.flatMap((entry) => (entry.type === 'voided' ? [entry.attemptId] : [])));
  // Authorizing an attempt again returns the same reference.
  const payments = new Map(
    entries.flatMap((entry) => (entry.type === 'authorized' ? [[entry.reference, entry] as const] : [])),
  );
  return [...payments].flatMap(([reference, { attemptId, orderId, total }]) => {
    if (voided.has(attemptId)) {
      const message = `Payment ${reference} was voided, but order ${orderId} has its seats`;
      return paidSeats.has(reference) ? [violation('payment-voided', message, [reference, orderId])] : [];
    }
    const amount = settled.get(reference) ?? 0;
    const isUsed = recorded.has(reference) || amount > 0;
    if (isUsed ? amount === total.amount : !rejected.has(orderId)) return [];
    const message = `Payment ${reference} of order ${orderId}: ${total.amount} authorized, ${amount} sold or refunded`;
    return [violation('payment-unaccounted', message, [reference, orderId])];
  });
}

/** Orders of which every request was rejected. */
function rejectedOrders(journal: readonly JournalEntry[]): ReadonlySet<string> {
  const requests = journal.filter((entry) => entry.request === 'reserve');
  // This misses an order without a session, because only the API can derive its id.
  const byOrder = Map.groupBy(requests, (entry) => orderIdOf(entry));
  return new Set(
    [...byOrder]
      .filter(([, entries]) => entries.every(({ outcome }) => outcome.type === 'refused'))
      .map(([orderId]) => orderId),
  );
}
