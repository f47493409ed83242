/** Translates Stripe's objects into those of the port. */
import type { RefundAtProvider } from '@seatlog/booking';
import type { Stripe } from 'stripe';
import {
  type PaymentNotification,
  type PaymentResult,
  type PaymentStatus,
  type ProviderDispute,
  type ProviderPayment,
  ProviderUnavailableError,
  StillProcessingError,
} from '../payment-gateway.ts';
import { fromStripeAmount } from './amounts.ts';

const STATUSES: Readonly<Record<string, PaymentStatus>> = {
  requires_payment_method: 'declined',
  requires_action: 'action-required',
  requires_capture: 'authorized',
  succeeded: 'captured',
  canceled: 'cancelled',
};

/** Stripe asks shops not to tell buyers the other reasons, such as `stolen_card`. */
const DECLINE_REASONS: Readonly<Record<string, string>> = {
  insufficient_funds: 'insufficient_funds',
  expired_card: 'invalid_card',
  incorrect_cvc: 'invalid_card',
  incorrect_number: 'invalid_card',
  payment_intent_authentication_failure: 'authentication_failed',
};

/** All others, such as `needs_response` and `under_review`, are open. */
const DISPUTE_STATUSES: Readonly<Record<string, ProviderDispute['status']>> = {
  warning_needs_response: 'inquiry',
  warning_under_review: 'inquiry',
  warning_closed: 'won',
  // If a refund has prevented it, the payment shows that refund.
  prevented: 'won',
  won: 'won',
  lost: 'lost',
};

interface CardError {
  readonly code?: string | undefined;
  readonly decline_code?: string | undefined;
}

export function declineReasonOf(error: CardError): string {
  return DECLINE_REASONS[error.decline_code ?? ''] ?? DECLINE_REASONS[error.code ?? ''] ?? 'declined';
}

/** False for the other payments of the account. */
export function isOurs(intent: Stripe.PaymentIntent): boolean {
  return intent.metadata['seatlog_attempt'] !== undefined;
}

export function toPayment(
  intent: Stripe.PaymentIntent,
  refunds: readonly RefundAtProvider[] = [],
  disputes: readonly ProviderDispute[] = [],
): ProviderPayment {
  const { metadata, currency, payment_method: method } = intent;
  const status = STATUSES[intent.status] ?? 'processing';
  return {
    reference: intent.id,
    attemptId: metadata['seatlog_attempt'] ?? '',
    orderId: metadata['seatlog_order'] ?? null,
    eventId: metadata['seatlog_event'] ?? null,
    ...(metadata['seatlog_shop'] !== undefined && { shopId: metadata['seatlog_shop'] }),
    status,
    reason: reasonOf(intent, status),
    amount: fromStripeAmount(intent.amount, currency),
    currency: currency.toUpperCase(),
    capturedAmount: fromStripeAmount(intent.amount_received, currency),
    refunds,
    ...(disputes.length > 0 && { disputes }),
    challengeUrl: intent.next_action?.redirect_to_url?.url ?? null,
    cardFingerprint: typeof method === 'object' ? (method?.card?.fingerprint ?? null) : null,
    createdAt: intent.created * 1000,
  };
}

function reasonOf(intent: Stripe.PaymentIntent, status: PaymentStatus): string | null {
  const { cancellation_reason: reason, last_payment_error: error } = intent;
  // A server error can leave a payment that no bank has seen.
  if (status === 'declined') return error === null ? 'provider_error' : declineReasonOf(error);
  if (status !== 'cancelled') return null;
  return reason === 'automatic' || reason === 'expired' ? 'expired' : (error?.decline_code ?? 'cancelled');
}

/** Throws if the provider has not decided yet. */
export function toPaymentResult(payment: ProviderPayment): PaymentResult {
  const { status, reference, challengeUrl, cardFingerprint, reason } = payment;
  if (status === 'authorized' || status === 'captured') return { type: 'approved', reference, cardFingerprint };
  if (status === 'declined' || status === 'cancelled') return { type: 'declined', reason: reason ?? 'declined' };
  if (challengeUrl !== null) return { type: 'action-required', reference, challengeUrl, cardFingerprint };
  if (status === 'processing') throw new StillProcessingError(`Payment ${reference} is processing`, reference);
  const message = `Payment ${reference} is ${status}, without a page on which the buyer can complete it`;
  throw new ProviderUnavailableError(message, { isFinal: true });
}

export function toRefund(refund: Stripe.Refund): RefundAtProvider {
  const isFailed = refund.status === 'failed' || refund.status === 'canceled';
  return {
    id: refund.id,
    createdAt: refund.created * 1000,
    refundId: refund.metadata?.['seatlog_refund'] ?? null,
    amount: fromStripeAmount(refund.amount, refund.currency),
    status: isFailed ? 'failed' : refund.status === 'succeeded' ? 'succeeded' : 'pending',
    failureReason: isFailed ? (refund.failure_reason ?? 'unknown') : null,
  };
}

export function toDispute({ id, created, status, amount, currency, reason }: Stripe.Dispute): ProviderDispute {
  return {
    id,
    createdAt: created * 1000,
    status: DISPUTE_STATUSES[status] ?? 'open',
    amount: fromStripeAmount(amount, currency),
    reason,
  };
}

export function referenceOf({ payment_intent: intent }: Stripe.Refund | Stripe.Dispute): string | null {
  return typeof intent === 'string' ? intent : (intent?.id ?? null);
}

export function toNotification({ id, data }: Stripe.Event): PaymentNotification | null {
  const subject = data.object as Stripe.PaymentIntent | Stripe.Refund | Stripe.Dispute;
  if (subject.object === 'payment_intent' && isOurs(subject)) {
    const { reference, attemptId, orderId, eventId } = toPayment(subject);
    return { id, subject: 'payment', reference, attemptId, orderId, eventId };
  }
  if (subject.object !== 'refund' && subject.object !== 'dispute') return null;
  const reference = referenceOf(subject);
  return reference === null
    ? null
    : { id, subject: subject.object, reference, attemptId: null, orderId: null, eventId: null };
}
