/** The adapter for Stripe, and for the simulated provider, which has the same API. */
import { abortable, errorMessage } from '@seatlog/runtime';
import { Stripe } from 'stripe';
import {
  type CancelRequest,
  type CancelResult,
  type CaptureRequest,
  type CaptureResult,
  type Failure,
  InvalidWebhookError,
  matchesFilter,
  type PaymentFilter,
  PaymentGateway,
  type PaymentLookup,
  type PaymentNotification,
  type PaymentRequest,
  type PaymentResult,
  type ProviderPayment,
  type ProviderRefund,
  type RefundRequest,
  type RefundResult,
} from '../payment-gateway.ts';
import { toStripeAmount } from './amounts.ts';
import {
  createStripeClient,
  isRefusal,
  listAll,
  type Refusal,
  send,
  sendOrRefusal,
  type StripeConnection,
} from './stripe-client.ts';
import {
  declineReasonOf,
  isOurs,
  referenceOf,
  toNotification,
  toPayment,
  toPaymentResult,
  toRefund,
} from './stripe-objects.ts';

export interface StripeOptions extends StripeConnection {
  /** Without it, every webhook is refused. */
  readonly webhookSecret: string | undefined;
}

const WITH_CARD = { expand: ['payment_method'] };
const UNEXPECTED_STATE = 'payment_intent_unexpected_state';
const INVALID_AMOUNT = 'invalid_amount';
const FAILURE_REASONS: Readonly<Record<string, string>> = {
  resource_missing: 'not_found',
  charge_expired_for_capture: 'expired',
};

export class StripeGateway extends PaymentGateway {
  readonly #stripe: Stripe;
  readonly #webhookSecret: string | undefined;
  /** Authorizations in flight, by attempt. They outlive a caller that gives up, until the timeout of the request. */
  readonly #inFlight = new Map<string, Promise<PaymentResult>>();

  constructor(options: StripeOptions) {
    super();
    this.#stripe = createStripeClient(options);
    this.#webhookSecret = options.webhookSecret;
  }

  authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult> {
    const result = this.#authorize(request).finally(() => this.#inFlight.delete(request.attemptId));
    this.#inFlight.set(request.attemptId, result);
    return abortable(result, signal);
  }

  async capture({ reference, currency, idempotencyKey, ...request }: CaptureRequest): Promise<CaptureResult> {
    const amount = toStripeAmount(request.amount, currency);
    if (amount === null) return { type: 'failed', reason: INVALID_AMOUNT };
    const call = this.#stripe.paymentIntents.capture(reference, { amount_to_capture: amount }, { idempotencyKey });
    const outcome = await this.#change(reference, call);
    if ('type' in outcome) return outcome;
    if (outcome.status === 'captured') return { type: 'captured' };
    if (outcome.reason !== null) return { type: 'failed', reason: outcome.reason };
    throw new Error(`Payment ${reference} is ${outcome.status} after its capture`);
  }

  async cancel(request: CancelRequest): Promise<CancelResult> {
    const { idempotencyKey } = request;
    if (!('reference' in request)) return this.#cancelAttempt(request.attemptId, idempotencyKey);
    const { reference } = request;
    const outcome = await this.#change(
      reference,
      this.#stripe.paymentIntents.cancel(reference, {}, { idempotencyKey }),
    );
    if ('type' in outcome) return outcome.reason === 'not_found' ? { type: 'cancelled' } : outcome;
    if (outcome.status === 'cancelled') return { type: 'cancelled' };
    if (outcome.status === 'captured') return { type: 'failed', reason: 'already_captured' };
    throw new Error(`Payment ${reference} is ${outcome.status} after its cancellation`);
  }

  async refund({ reference, refundId, currency, idempotencyKey, ...request }: RefundRequest): Promise<RefundResult> {
    const amount = toStripeAmount(request.amount, currency);
    if (amount === null) return { type: 'failed', reason: INVALID_AMOUNT };
    const parameters = { payment_intent: reference, amount, metadata: { seatlog_refund: refundId } };
    const outcome = await sendOrRefusal(this.#stripe.refunds.create(parameters, { idempotencyKey }));
    if (isRefusal(outcome)) return failureOf(outcome);
    const { status, failureReason } = toRefund(outcome);
    if (failureReason !== null) return { type: 'failed', reason: failureReason };
    return { type: status === 'succeeded' ? 'refunded' : 'pending' };
  }

  /** Takes a second request for the refunds of a captured payment. */
  async find(lookup: PaymentLookup): Promise<ProviderPayment | null> {
    const intent =
      'reference' in lookup ? await this.#retrieve(lookup.reference) : await this.#search(lookup.attemptId);
    if (intent === null) return null;
    if (intent.status !== 'succeeded') return toPayment(intent);
    return toPayment(intent, (await this.#refunds({ payment_intent: intent.id })).get(intent.id));
  }

  async *list(filter: PaymentFilter = {}): AsyncIterable<ProviderPayment> {
    // Stripe's times are whole seconds.
    const gte = Math.floor((filter.from ?? 0) / 1000);
    const created = { gte, ...(filter.to === undefined ? {} : { lte: Math.floor(filter.to / 1000) }) };
    const refunds = filter.onlyOpen === true ? null : await this.#refunds({ created: { gte } });
    for await (const intent of listAll((page) => this.#stripe.paymentIntents.list({ ...page, created }))) {
      const payment = toPayment(intent, refunds?.get(intent.id));
      if (isOurs(intent) && matchesFilter(payment, { ...filter, from: gte * 1000 })) yield payment;
    }
  }

  verifyWebhook(rawBody: Uint8Array, signature: string | undefined): PaymentNotification | null {
    if (this.#webhookSecret === undefined) throw new InvalidWebhookError('STRIPE_WEBHOOK_SECRET is not set');
    try {
      return toNotification(this.#stripe.webhooks.constructEvent(rawBody, signature ?? '', this.#webhookSecret));
    } catch (cause) {
      const message =
        cause instanceof Stripe.errors.StripeSignatureVerificationError
          ? 'The header Stripe-Signature is missing, older than 5 minutes, or does not match the body and the secret'
          : `The body is not an event: ${errorMessage(cause)}`;
      throw new InvalidWebhookError(message, { cause });
    }
  }

  async #authorize(request: PaymentRequest): Promise<PaymentResult> {
    const amount = toStripeAmount(request.amount, request.currency);
    if (amount === null) return { type: 'declined', reason: INVALID_AMOUNT };
    const options = { idempotencyKey: `authorize-${request.attemptId}` };
    try {
      const intent = await send(this.#stripe.paymentIntents.create(toIntentParameters(request, amount), options));
      return toPaymentResult(toPayment(intent));
    } catch (error) {
      const reason = isRefusal(error) ? refusalReasonOf(error) : null;
      if (reason !== null) return { type: 'declined', reason };
      // The attempt was authorized with another token, and that payment counts.
      const first =
        error instanceof Stripe.errors.StripeIdempotencyError ? await this.#search(request.attemptId) : null;
      if (first === null) throw error;
      return toPaymentResult(toPayment(first));
    }
  }

  async #cancelAttempt(attemptId: string, idempotencyKey: string): Promise<CancelResult> {
    const inFlight = this.#inFlight.get(attemptId);
    if (inFlight !== undefined) {
      // The caller has given up on this request, and must not wait for it here. The reconciliation covers a failure.
      inFlight.then((late) => ('reference' in late ? this.cancel({ ...late, idempotencyKey }) : null)).catch(() => {});
      return { type: 'cancelled' };
    }
    const intent = await this.#search(attemptId);
    return intent === null ? { type: 'cancelled' } : this.cancel({ reference: intent.id, idempotencyKey });
  }

  /** Returns the payment after a call, also if an earlier call or the provider had already changed its state. */
  async #change(reference: string, call: Promise<Stripe.PaymentIntent>): Promise<ProviderPayment | Failure> {
    const outcome = await sendOrRefusal(call);
    if (!isRefusal(outcome)) return toPayment(outcome);
    if (outcome.code !== UNEXPECTED_STATE) return failureOf(outcome);
    return toPayment(outcome.payment_intent ?? (await send(this.#stripe.paymentIntents.retrieve(reference))));
  }

  async #retrieve(reference: string): Promise<Stripe.PaymentIntent | null> {
    const outcome = await sendOrRefusal(this.#stripe.paymentIntents.retrieve(reference, WITH_CARD));
    if (!isRefusal(outcome)) return outcome;
    if (outcome.code === 'resource_missing') return null;
    throw outcome;
  }

  /** The index of the search lags, so the state is read separately. */
  async #search(attemptId: string): Promise<Stripe.PaymentIntent | null> {
    const query = `metadata["seatlog_attempt"]:${JSON.stringify(attemptId)}`;
    const [found] = (await send(this.#stripe.paymentIntents.search({ query, limit: 1 }))).data;
    return found === undefined ? null : this.#retrieve(found.id);
  }

  /** By the reference of their payment. */
  async #refunds(filter: Stripe.RefundListParams): Promise<ReadonlyMap<string | null, readonly ProviderRefund[]>> {
    const refunds = new Map<string | null, readonly ProviderRefund[]>();
    for await (const refund of listAll((page) => this.#stripe.refunds.list({ ...page, ...filter }))) {
      const reference = referenceOf(refund);
      refunds.set(reference, [toRefund(refund), ...(refunds.get(reference) ?? [])]);
    }
    return refunds;
  }
}

function toIntentParameters(request: PaymentRequest, amount: number): Stripe.PaymentIntentCreateParams {
  const { attemptId, orderId, eventId, returnUrl } = request;
  return {
    amount,
    currency: request.currency.toLowerCase(),
    capture_method: 'manual',
    confirm: true,
    confirmation_token: request.cardToken,
    // 3-D Secure is then a redirect, which needs no script of Stripe.
    use_stripe_sdk: false,
    ...(returnUrl === undefined ? {} : { return_url: returnUrl }),
    metadata: { seatlog_attempt: attemptId, seatlog_order: orderId, seatlog_event: eventId },
    ...WITH_CARD,
  };
}

/** Returns null for a refusal that is not about the buyer's card or total, but a fault of the shop. */
function refusalReasonOf(refusal: Refusal): string | null {
  const { code = '', param } = refusal;
  if (refusal instanceof Stripe.errors.StripeCardError) return declineReasonOf(refusal);
  if (code === 'amount_too_small' || code === 'amount_too_large') return code;
  if (param === 'amount') return INVALID_AMOUNT;
  return param === 'confirmation_token' || code.includes('confirmation_token') ? 'invalid_card' : null;
}

function failureOf({ code = 'refused', decline_code: declineCode }: Refusal): Failure {
  return { type: 'failed', reason: declineCode || (FAILURE_REASONS[code] ?? code) };
}
