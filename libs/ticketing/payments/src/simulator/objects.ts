/** The rows of the simulated provider, and their form in Stripe's API. */
import { hash, randomUUID } from 'node:crypto';
import { isPaymentMethod } from '../test-cards.ts';

export interface Payment {
  readonly id: string;
  readonly createdAt: number;
  readonly attemptId: string | null;
  readonly status: 'requires_payment_method' | 'requires_action' | 'requires_capture' | 'succeeded' | 'canceled';
  readonly cardToken: string;
  readonly amount: number;
  readonly currency: string;
  readonly captured: number;
  /** A decline code, `AUTHENTICATION_FAILED` or `EXPIRED`. */
  readonly reason: string | null;
  readonly returnUrl: string | null;
  readonly description: string | null;
  /** JSON. */
  readonly metadata: string;
}

export interface Refund {
  readonly id: string;
  readonly createdAt: number;
  readonly paymentId: string;
  readonly status: 'pending' | 'succeeded' | 'failed';
  /** The status that follows `pending`. */
  readonly outcome: 'succeeded' | 'failed' | 'pending';
  readonly amount: number;
  readonly currency: string;
  readonly metadata: string;
}

/** The buyer has asked the bank to take the money back. */
export interface Dispute {
  readonly id: string;
  readonly createdAt: number;
  readonly paymentId: string;
  readonly status: 'needs_response' | 'won' | 'lost';
  readonly amount: number;
  readonly currency: string;
}

export const AUTHENTICATION_FAILED = 'payment_intent_authentication_failure';
export const EXPIRED = 'automatic';

/** Ids begin with the time, so that an index grows at its end. The rest is random, because it guards the challenge. */
export function newId(prefix: string): string {
  return `${prefix}${Date.now().toString(36)}${randomUUID().replaceAll('-', '').slice(12)}`;
}

export function cardErrorOf(reason: string): object {
  const codes = reason === AUTHENTICATION_FAILED ? { code: reason } : { code: 'card_declined', decline_code: reason };
  return { type: 'card_error', message: 'The card was declined.', ...codes };
}

/** `publicUrl` is the address of the provider for browsers. */
export function toIntentObject(payment: Payment, publicUrl: string): object {
  const { id, status, amount, reason, cardToken } = payment;
  const redirect = { url: `${publicUrl}/challenge/${id}`, return_url: payment.returnUrl };
  return {
    id,
    object: 'payment_intent',
    status,
    amount,
    amount_capturable: status === 'requires_capture' ? amount : 0,
    amount_received: payment.captured,
    currency: payment.currency,
    description: payment.description,
    created: Math.floor(payment.createdAt / 1000),
    cancellation_reason: reason === EXPIRED ? reason : null,
    last_payment_error: reason === null || reason === EXPIRED ? null : cardErrorOf(reason),
    next_action: status === 'requires_action' ? { type: 'redirect_to_url', redirect_to_url: redirect } : null,
    payment_method: isPaymentMethod(cardToken)
      ? cardToken
      : { card: { fingerprint: hash('sha256', cardToken, 'base64url').slice(0, 16) } },
    metadata: JSON.parse(payment.metadata) as unknown,
  };
}

export function toRefundObject(refund: Refund): object {
  const { id, status, amount, currency } = refund;
  return {
    id,
    object: 'refund',
    status,
    amount,
    currency,
    created: Math.floor(refund.createdAt / 1000),
    payment_intent: refund.paymentId,
    ...(status === 'failed' ? { failure_reason: 'insufficient_funds' } : {}),
    metadata: JSON.parse(refund.metadata) as unknown,
  };
}

export function toDisputeObject({ id, status, amount, currency, createdAt, paymentId }: Dispute): object {
  const created = Math.floor(createdAt / 1000);
  return { id, object: 'dispute', status, reason: 'fraudulent', amount, currency, created, payment_intent: paymentId };
}

/** A response with an error. What the request has stored until then stays. */
export class StripeApiError extends Error {
  readonly status: number;
  readonly body: object;

  constructor(status: number, message: string, fields: object = {}) {
    super(message);
    this.status = status;
    const type = status >= 500 ? 'api_error' : 'invalid_request_error';
    this.body = { error: { type, message, ...fields } };
  }
}
