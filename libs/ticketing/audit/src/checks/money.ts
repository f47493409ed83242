/**
 * Money adds up (P13): at the provider, captured minus refunded equals the price of the live seats, and no authorization
 * is left open. This is checked for each payment, so two errors of an event cannot cancel each other out.
 */
import { eventIdOf, isLive, simulatedPayments } from '@seatlog/booking';
import { type ProviderPayment, providerOf } from '@seatlog/payments';
import type { AuditFacts } from '../facts.ts';
import { type Violation, violation } from '../violation.ts';

/** The money of an event, in minor units. `captured` and `refunded` are the provider's figures. */
export interface MoneyFigures {
  readonly eventId: string;
  readonly currency: string;
  readonly captured: number;
  readonly refunded: number;
  /** Price of the live seats. */
  readonly sold: number;
}

interface Account {
  readonly reference: string;
  readonly orderId: string | null;
  readonly eventId: string;
  readonly sold: number;
  /** An order or our record names the payment. */
  readonly isKnown: boolean;
  /** Null if the provider does not have it. */
  readonly payment: ProviderPayment | null;
}

const OPEN: ReadonlySet<string> = new Set(['authorized', 'action-required', 'processing']);
/** The reconciliation leaves this much time for 3-D Secure. */
const CHALLENGE_MS = 15 * 60_000;

export function checkMoney(facts: AuditFacts): readonly Violation[] {
  const orphansBefore = facts.provider?.orphansBefore ?? 0;
  return accountsOf(facts).flatMap(({ reference, orderId, sold, isKnown, payment }) => {
    const ids = orderId === null ? [reference] : [reference, orderId];
    const subject = `Payment ${reference}${orderId === null ? '' : ` of order ${orderId}`}`;
    if (payment === null) {
      return sold === 0 ? [] : [violation('money-differs', `${subject} is unknown to the provider`, ids)];
    }
    const found: Violation[] = [];
    const { capturedAmount, status, createdAt } = payment;
    const refunded = refundedOf(payment);
    if (capturedAmount - refunded !== sold) {
      const message = `${subject}: ${capturedAmount} captured and ${refunded} refunded, but its live seats cost ${sold}`;
      found.push(violation('money-differs', message, ids));
    }
    const isOverdue = createdAt < orphansBefore - (status === 'authorized' ? 0 : CHALLENGE_MS);
    if (OPEN.has(status) && (isKnown || isOverdue)) {
      found.push(violation('authorization-open', `${subject} is still ${status}`, ids));
    }
    return found;
  });
}

export function moneyFigures(facts: AuditFacts): readonly MoneyFigures[] {
  return Array.from(
    Map.groupBy(accountsOf(facts), ({ eventId }) => eventId),
    ([eventId, accounts]) => {
      const payments = accounts.flatMap(({ payment }) => payment ?? []);
      return {
        eventId,
        currency: payments.find(({ currency }) => currency !== '')?.currency ?? '',
        captured: payments.reduce((sum, { capturedAmount }) => sum + capturedAmount, 0),
        refunded: payments.reduce((sum, payment) => sum + refundedOf(payment), 0),
        sold: accounts.reduce((sum, { sold }) => sum + sold, 0),
      };
    },
  );
}

/** A pending refund has left the account. */
function refundedOf({ refunds }: ProviderPayment): number {
  return refunds.reduce((sum, { status, amount }) => sum + (status === 'failed' ? 0 : amount), 0);
}

/** The payments of our orders and events that can be compared with a provider. */
function accountsOf({ database, log, provider }: AuditFacts): readonly Account[] {
  if (provider === undefined) return [];
  const recorded = new Set(database.payments?.map(({ reference }) => reference));
  const eventIds = new Set(database.seatIds.map(eventIdOf));
  const liveSeats = Map.groupBy(database.reservations.filter(isLive), ({ orderId }) => orderId);
  const atProvider = new Map(provider.payments.map((payment) => [payment.reference, payment]));
  const accounts = new Map<string, Account>();
  for (const payment of provider.payments) {
    const { reference, orderId, eventId } = payment;
    // A shared account also has the payments of other deployments.
    if (eventId === null || !eventIds.has(eventId)) continue;
    accounts.set(reference, { reference, orderId, eventId, sold: 0, isKnown: recorded.has(reference), payment });
  }
  for (const { orderId, seats, paymentReference: reference } of database.orders) {
    if (reference === null || !provider.asked.includes(providerOf(reference))) continue;
    const payment = atProvider.get(reference) ?? null;
    if (providerOf(reference) === 'in-process') {
      // Earlier releases did not capture. Their orders are valid before the reconciliation has caught up with them.
      const isUntouched = (payment?.eventId ?? null) === null && !recorded.has(reference);
      const mayBeDeleted = (payment?.orderId ?? null) === null && log.truncatedTopics.has(simulatedPayments.name);
      if (isUntouched || mayBeDeleted) continue;
    }
    const sold = (liveSeats.get(orderId) ?? []).reduce((sum, { price }) => sum + price.amount, 0);
    const eventId = eventIdOf(seats[0]?.seatId ?? '');
    accounts.set(reference, { reference, orderId, eventId, sold, isKnown: true, payment });
  }
  return [...accounts.values()];
}
