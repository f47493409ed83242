/** All payments of the simulated provider with their cards, for an audit. No limit, latency or fault applies to them. */
import type { Stripe } from 'stripe';
import type { ProviderPayment } from '../payment-gateway.ts';
import { toPayment, toRefund } from '../stripe/stripe-objects.ts';
import type { Account } from './account.ts';
import { toIntentObject, toRefundObject } from './objects.ts';

const PAGE_SIZE = 2000;

export interface BookedPayment extends ProviderPayment {
  readonly cardToken: string;
}

/** Newest first. The page after the last one is empty. */
export function pageOfBooks(account: Account, afterId: string | null): BookedPayment[] {
  const all = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, afterId: null, limit: PAGE_SIZE };
  return account.page('payments', { ...all, afterId }, null).map((payment) => {
    const refunds = account
      .page('refunds', all, payment.id)
      .map((row) => toRefund(toRefundObject(row) as Stripe.Refund));
    const intent = toIntentObject(payment, '') as Stripe.PaymentIntent;
    return { ...toPayment(intent, refunds.toReversed()), cardToken: payment.cardToken };
  });
}
