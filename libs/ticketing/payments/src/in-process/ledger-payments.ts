/** Derives payments from the entries of the ledger. A repeated entry changes nothing. */
import type { ProviderPayment } from '../payment-gateway.ts';
import { IN_PROCESS_PREFIX } from '../references.ts';
import type { DatedEntry } from './ledger.ts';

/** The simulator has granted every reference that exists, even if a crash has lost its entry. */
export function unrecordedPayment(attemptId: string, createdAt: number): ProviderPayment {
  return {
    reference: `${IN_PROCESS_PREFIX}${attemptId}`,
    attemptId,
    orderId: null,
    eventId: null,
    status: 'authorized',
    reason: null,
    amount: 0,
    currency: '',
    capturedAmount: 0,
    refunds: [],
    challengeUrl: null,
    cardFingerprint: null,
    createdAt,
  };
}

/** The entry of an authorization is written with a delay, so it can follow the others. */
export function applyEntry(before: ProviderPayment | undefined, { entry, at }: DatedEntry): ProviderPayment {
  const payment = before ?? unrecordedPayment(entry.attemptId, at);
  switch (entry.type) {
    case 'authorized':
      return { ...payment, ...entry.total, orderId: entry.orderId, eventId: entry.eventId ?? null };
    case 'voided':
      return payment.status === 'captured' ? payment : { ...payment, status: 'cancelled' };
    case 'captured': {
      if (payment.status !== 'authorized') return payment;
      const total = payment.orderId === null ? entry.total : {};
      return { ...payment, ...total, status: 'captured', capturedAmount: entry.total.amount };
    }
    case 'refunded': {
      const { refundId, total } = entry;
      if (payment.refunds.some((refund) => refund.refundId === refundId)) return payment;
      const refund = { refundId, amount: total.amount, status: 'succeeded', failureReason: null } as const;
      return { ...payment, refunds: [...payment.refunds, refund] };
    }
  }
}
