import { Injectable, Logger } from '@nestjs/common';
import { Stripe } from 'stripe';
import { config } from './config.js';

const CURRENCY = 'eur';
const { StripeAPIError, StripeCardError, StripeInvalidRequestError } = Stripe.errors;

/** Whether Stripe has refused the request. After any other error, the request may or may not have had its effect. */
export const isRefusedByStripe = (error: unknown): boolean =>
  error instanceof StripeCardError || error instanceof StripeInvalidRequestError;

/** Stripe stores an internal error for the idempotency key, and repeats it for every retry. */
const isStoredError = (error: unknown): boolean =>
  error instanceof StripeAPIError && error.headers?.['idempotent-replayed'] === 'true';

/** The calls to Stripe. Each can be repeated safely, because its response may be lost. */
@Injectable()
export class PaymentProvider {
  private readonly stripe = connect();

  /** Holds the amount on the card. Returns the id of the payment, or null if this order cannot be paid. */
  async authorize(orderId: string, card: string, cents: number): Promise<string | null> {
    const request: Stripe.PaymentIntentCreateParams = {
      amount: cents,
      currency: CURRENCY,
      payment_method: card,
      confirm: true,
      capture_method: 'manual',
      automatic_payment_methods: { enabled: true, allow_redirects: 'never' },
      metadata: { sale: config.SALE, order: orderId },
    };
    try {
      const payment = await this.stripe.paymentIntents.create(request, { idempotencyKey: `${config.SALE}:${orderId}` });
      // A card that needs 3-D Secure has another status.
      return payment.status === 'requires_capture' ? payment.id : null;
    } catch (error) {
      if (!isRefusedByStripe(error) && !isStoredError(error)) throw error;
      if (!(error instanceof StripeCardError)) Logger.warn(String(error), 'Stripe');
      return null;
    }
  }

  /** Takes the money. Returns false if it cannot be taken, for example because the card was closed. */
  async capture(id: string): Promise<boolean> {
    return (await this.statusAfter(id, this.stripe.paymentIntents.capture(id))) === 'succeeded';
  }

  /** Releases the hold. Returns false if it is too late for that, because the money was captured. */
  async release(id: string): Promise<boolean> {
    return (await this.statusAfter(id, this.stripe.paymentIntents.cancel(id))) !== 'succeeded';
  }

  async refund(id: string): Promise<void> {
    await this.stripe.refunds.create({ payment_intent: id }).catch((error: unknown) => {
      if (!(error instanceof StripeInvalidRequestError && error.code === 'charge_already_refunded')) throw error;
    });
  }

  /** Lists the open holds of this sale that were created between two times, in milliseconds. */
  async *holds(from: number, to: number): AsyncIterable<{ id: string; orderId: string }> {
    const created = { gte: Math.floor(from / 1000), lte: Math.floor(to / 1000) };
    for await (const { id, status, metadata } of this.stripe.paymentIntents.list({ created, limit: 100 })) {
      const { sale, order = '' } = metadata;
      if (sale === config.SALE && status === 'requires_capture') yield { id, orderId: order };
    }
  }

  /** Stripe also refuses a change that an earlier attempt has made. So after a refusal, the payment says what is true. */
  private async statusAfter(id: string, change: Promise<Stripe.PaymentIntent>): Promise<Stripe.PaymentIntent.Status> {
    try {
      return (await change).status;
    } catch (error) {
      if (!isRefusedByStripe(error)) throw error;
      return (await this.stripe.paymentIntents.retrieve(id)).status;
    }
  }
}

function connect(): Stripe {
  if (!config.STRIPE_SECRET_KEY) throw new Error('Set STRIPE_SECRET_KEY, or use the simulated provider: npm run dev');
  const url = new URL(config.STRIPE_API_BASE);
  const protocol = url.protocol === 'http:' ? 'http' : 'https';
  const port = url.port || (protocol === 'http' ? 80 : 443);
  return new Stripe(config.STRIPE_SECRET_KEY, {
    protocol,
    host: url.hostname,
    port,
    timeout: 10_000,
    telemetry: false,
  });
}
