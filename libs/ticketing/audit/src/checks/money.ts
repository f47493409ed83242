/**
 * Money adds up (P13): at the provider, captured minus refunded equals the price of the live seats, and no authorization
 * is left open. This is checked for each payment, so two errors of an event cannot cancel each other out.
 *
 * A lost dispute counts as a refund. Three differences are right if our record shows their cause, and they are warnings:
 * a refund made elsewhere, a refund that waits for an open dispute, and one that was repaid another way (P18).
 */
import { eventIdOf, formatMoney, isLive, issueKindOf, repaidAmount, simulatedPayments } from '@seatlog/booking';
import { type ProviderPayment, providerOf, refundUnitOf } from '@seatlog/payments';
import type { AuditFacts, PaymentFact, ReservationFact } from '../facts.ts';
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
  readonly record: PaymentFact | undefined;
}

const OPEN: ReadonlySet<string> = new Set(['authorized', 'action-required', 'processing']);
/** The reconciliation leaves this much time for 3-D Secure. */
const CHALLENGE_MS = 15 * 60_000;

export function checkMoney(facts: AuditFacts): readonly Violation[] {
  const orphansBefore = facts.provider?.orphansBefore ?? 0;
  return accountsOf(facts).flatMap((account) => {
    const { reference, orderId, sold, isKnown, payment, record } = account;
    const ids = orderId === null ? [reference] : [reference, orderId];
    const subject = subjectOf(account);
    if (payment === null) {
      return sold === 0 ? [] : [violation('money-differs', `${subject} is unknown to the provider`, ids)];
    }
    const found: Violation[] = [];
    const { capturedAmount, status, createdAt } = payment;
    const { refunded, isBalanced, isOpen } = judgePayment(payment, sold, record);
    if (!isBalanced) {
      const message = `${subject}: ${capturedAmount} captured and ${refunded} refunded, but its live seats cost ${sold}`;
      found.push(violation('money-differs', message, ids));
    }
    for (const dispute of payment.disputes ?? []) {
      if (record?.disputes?.some(({ id, status: known }) => id === dispute.id && known === dispute.status)) continue;
      found.push(violation('dispute-unnoticed', `${subject} has the dispute ${dispute.id} (${dispute.status})`, ids));
    }
    const isOverdue = createdAt < orphansBefore - (status === 'authorized' ? 0 : CHALLENGE_MS);
    if (isOpen && (isKnown || isOverdue)) {
      found.push(violation('authorization-open', `${subject} is still ${status}`, ids));
    }
    return found;
  });
}

export interface JudgedPayment {
  readonly refunded: number;
  /** Whether the provider has kept the price of the seats, and no more. */
  readonly isBalanced: boolean;
  /** Whether it still holds money on the card, or can. */
  readonly isOpen: boolean;
}

/** The rules for one payment, whose seats cost `sold`. The audit of a user's own service applies them too. */
export function judgePayment(payment: ProviderPayment, sold: number, record?: PaymentFact): JudgedPayment {
  return { refunded: refundedOf(payment), isBalanced: addsUp(payment, record, sold), isOpen: OPEN.has(payment.status) };
}

export function moneyWarnings(facts: AuditFacts): readonly string[] {
  return accountsOf(facts).flatMap((account) => {
    const { payment, record } = account;
    if (payment === null) return [];
    const amounts = [
      [refundedElsewhere(payment, record), 'refunded at the provider, and not by the shop'],
      [repaidOf(record), 'repaid without the provider'],
      [disputedOf(payment, 'inquiry', 'open'), 'disputed'],
      [disputedOf(payment, 'lost'), 'lost in a dispute'],
    ] as const;
    return amounts
      .filter(([amount]) => amount > 0)
      .map(
        ([amount, what]) => `${subjectOf(account)}: ${formatMoney({ amount, currency: payment.currency })} ${what}.`,
      );
  });
}

function addsUp(payment: ProviderPayment, record: PaymentFact | undefined, sold: number): boolean {
  const kept = payment.capturedAmount - refundedOf(payment) - repaidOf(record);
  if (sold > 0 && (kept <= 0 || disputedOf(payment, 'lost') > 0)) return false;
  if (kept > sold)
    return disputedOf(payment, 'open') > 0 && (record?.refunds ?? []).some(({ status }) => status === 'REQUESTED');
  const rounding = payment.refunds.length > 0 ? refundUnitOf(payment.currency) - 1 : 0;
  // A dispute can also take money that was repaid before.
  const paidTwice = disputedOf(payment, 'lost') > 0 ? repaidOf(record) : 0;
  return sold - kept <= refundedElsewhere(payment, record) + rounding + paidTwice;
}

function subjectOf({ reference, orderId }: Account): string {
  return `Payment ${reference}${orderId === null ? '' : ` of order ${orderId}`}`;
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
function refundedOf(payment: ProviderPayment): number {
  const refunded = sumOf(payment.refunds.filter(({ status }) => status !== 'failed'));
  // A dispute can name the whole amount, although a part was refunded.
  return Math.max(refunded, Math.min(payment.capturedAmount, refunded + disputedOf(payment, 'lost')));
}

/** Counts only the refunds that our record has too. */
function refundedElsewhere({ refunds }: ProviderPayment, record: PaymentFact | undefined): number {
  const known = new Set(record?.providerRefunds?.map(({ id }) => id));
  return sumOf(refunds.filter(({ id, refundId, status }) => refundId === null && status !== 'failed' && known.has(id)));
}

function repaidOf(record: PaymentFact | undefined): number {
  return repaidAmount({ refunds: record?.refunds ?? [] });
}

function disputedOf({ disputes = [] }: ProviderPayment, ...statuses: readonly string[]): number {
  return sumOf(disputes.filter(({ status }) => statuses.includes(status)));
}

function sumOf(items: readonly { readonly amount: number }[]): number {
  return items.reduce((sum, { amount }) => sum + amount, 0);
}

/** The payments of our orders and events that can be compared with a provider. */
function accountsOf({ database, log, provider }: AuditFacts): readonly Account[] {
  if (provider === undefined) return [];
  const recorded = new Map(database.payments?.map((record) => [record.reference, record]));
  const eventIds = new Set(database.seatIds.map(eventIdOf));
  const liveSeats = Map.groupBy(database.reservations.filter(isLive), ({ orderId }) => orderId);
  const atProvider = new Map(provider.payments.map((payment) => [payment.reference, payment]));
  const isOwn = (payment: ProviderPayment): boolean =>
    recorded.has(payment.reference) || !isOfOtherShop(payment, database.shopIds);
  const accounts = new Map<string, Account>();
  for (const payment of provider.payments.filter(isOwn)) {
    const { reference, orderId, eventId } = payment;
    // A shared account also has the payments of other deployments.
    if (eventId === null || !eventIds.has(eventId)) continue;
    const record = recorded.get(reference);
    accounts.set(reference, { reference, orderId, eventId, sold: 0, isKnown: record !== undefined, payment, record });
  }
  for (const { orderId, seats, paymentReference: reference } of database.orders) {
    if (reference === null || issueKindOf(reference) !== null || !provider.asked.includes(providerOf(reference)))
      continue;
    const payment = atProvider.get(reference) ?? null;
    if (providerOf(reference) === 'in-process') {
      // Earlier releases did not capture. Their orders are valid before the reconciliation has caught up with them.
      const isUntouched = (payment?.eventId ?? null) === null && !recorded.has(reference);
      const mayBeDeleted = (payment?.orderId ?? null) === null && log.truncatedTopics.has(simulatedPayments.name);
      if (isUntouched || mayBeDeleted) continue;
    }
    const live = liveSeats.get(orderId) ?? [];
    if (isLostWithLog(reference, payment, live)) continue;
    const sold = live.reduce((sum, { price }) => sum + price.amount, 0);
    const eventId = eventIdOf(seats[0]?.seatId ?? '');
    accounts.set(reference, {
      reference,
      orderId,
      eventId,
      sold,
      isKnown: true,
      payment,
      record: recorded.get(reference),
    });
  }
  return [...accounts.values()];
}

function isOfOtherShop({ shopId }: ProviderPayment, ownIds: readonly string[] = []): boolean {
  return shopId !== undefined && ownIds.length > 0 && !ownIds.includes(shopId);
}

/** The simulator keeps its payments on the machine of the shop, so it can have lost them together with the log. */
function isLostWithLog(reference: string, payment: ProviderPayment | null, seats: readonly ReservationFact[]): boolean {
  return payment === null && providerOf(reference) === 'simulator' && seats[0]?.isOlderThanLog === true;
}
