/**
 * The adapter for Stripe, and for the simulated provider, which has the same API.
 *
 * Stripe's search lags by up to a minute, or an hour during an outage, and is not available in India. It is used only if
 * the idempotency key cannot be repeated.
 */
import { type RefundAtProvider, orderNumberOf } from '@seatlog/booking';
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
  type ProviderChange,
  type ProviderDispute,
  type ProviderPayment,
  type RefundRequest,
  type RefundResult,
  UnknownPaymentError,
} from '../payment-gateway.ts';
import { refundUnitOf, toStripeAmount } from './amounts.ts';
import type { TakeTurn } from './provider-connections.ts';
import { RecentPayments } from './recent-payments.ts';
import {
  createStripeClient,
  isRefusal,
  listAll,
  portErrorOf,
  READ_OPTIONS,
  type Refusal,
  send,
  sendOrRefusal,
  type StripeConnection,
  withoutStackTrace,
} from './stripe-client.ts';
import {
  declineReasonOf,
  isOurs,
  referenceOf,
  toDispute,
  toNotification,
  toPayment,
  toPaymentResult,
  toRefund,
} from './stripe-objects.ts';

export interface StripeOptions extends StripeConnection {
  /** Without it, every webhook is refused. */
  readonly webhookSecret: string | undefined;
  /** Stored with each new payment, so that other shops on the same account leave it alone. */
  readonly shopId?: string;
}

interface Change {
  readonly payment: ProviderPayment;
  readonly refusal: Refusal | null;
}

/** By the reference of their payment, oldest first. */
type ByPayment<Item> = ReadonlyMap<string | null, readonly Item[]>;

const WITH_CARD = { expand: ['payment_method'] };
const INVALID_AMOUNT = 'invalid_amount';
const TOKEN_USED = 'token_used';
const FAILURE_REASONS: Readonly<Record<string, string>> = { charge_expired_for_capture: 'expired' };

export class StripeGateway extends PaymentGateway {
  readonly #stripe: Stripe;
  readonly #webhookSecret: string | undefined;
  readonly #shopId: string | undefined;
  readonly #takeTurn: TakeTurn;
  readonly #recent = new RecentPayments((since) => this.#listSince(since));

  constructor(options: StripeOptions) {
    super();
    this.#stripe = createStripeClient(options);
    this.#webhookSecret = options.webhookSecret;
    this.#shopId = options.shopId;
    this.#takeTurn = options.takeTurn ?? (async () => {});
  }

  authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult> {
    return abortable(this.#authorize(request), signal);
  }

  async capture({ reference, currency, idempotencyKey, ...request }: CaptureRequest): Promise<CaptureResult> {
    const amount = toStripeAmount(request.amount, currency);
    if (amount === null) return { type: 'failed', reason: INVALID_AMOUNT };
    const call = withoutStackTrace(() =>
      this.#stripe.paymentIntents.capture(reference, { amount_to_capture: amount }, { idempotencyKey }),
    );
    const { payment, refusal } = await this.#change(reference, call);
    if (payment.status === 'captured') return { type: 'captured' };
    // A failed capture cancels its order, so only the bank's refusal or the end of the payment counts as one.
    if (refusal instanceof Stripe.errors.StripeCardError) return failureOf(refusal);
    if (refusal?.code === 'charge_expired_for_capture') return failureOf(refusal);
    if (payment.reason !== null) return { type: 'failed', reason: payment.reason };
    throw refusal ?? new Error(`Payment ${reference} is ${payment.status} after its capture`);
  }

  async cancel(request: CancelRequest): Promise<CancelResult> {
    const { idempotencyKey } = request;
    const reference = 'reference' in request ? request.reference : (await this.#search(request.attemptId))?.id;
    if (reference === undefined) return { type: 'cancelled' };
    const call = this.#stripe.paymentIntents.cancel(reference, {}, { idempotencyKey });
    const { payment, refusal } = await this.#change(reference, call);
    if (payment.reason !== null) return { type: 'cancelled' };
    if (payment.status === 'captured') return { type: 'failed', reason: 'already_captured' };
    throw refusal ?? new Error(`Payment ${reference} is ${payment.status} after its cancellation`);
  }

  /** An amount that Stripe cannot refund is rounded up. The next refund of the payment finds the difference, and deducts it. */
  async refund(request: RefundRequest): Promise<RefundResult> {
    const { reference, refundId, currency, idempotencyKey } = request;
    const amount = toStripeAmount(request.amount, currency);
    const parameters = { payment_intent: reference, metadata: { seatlog_refund: refundId } };
    const outcome =
      amount === null
        ? null
        : await sendOrRefusal(this.#stripe.refunds.create({ ...parameters, amount }, { idempotencyKey })).catch(
            (error: unknown) => {
              throw portErrorOf(error);
            },
          );
    const unit = refundUnitOf(currency);
    const rounded = Math.ceil(request.amount / unit) * unit;
    if (outcome === null || (isRefusal(outcome) && outcome.param === 'amount' && rounded > request.amount)) {
      return this.refund({ ...request, amount: rounded, idempotencyKey: `${idempotencyKey}-rounded` });
    }
    if (isRefusal(outcome) && outcome.code === 'resource_missing') throw new UnknownPaymentError();
    if (isRefusal(outcome)) return failureOf(outcome);
    const { status, failureReason } = toRefund(outcome);
    if (failureReason !== null) return { type: 'failed', reason: failureReason };
    return { type: status === 'succeeded' ? 'refunded' : 'pending' };
  }

  /** Takes two more requests for the refunds and the disputes of a captured payment. */
  async find(lookup: PaymentLookup): Promise<ProviderPayment | null> {
    const intent =
      'reference' in lookup
        ? await this.#retrieve(lookup.reference)
        : await this.#search(lookup.attemptId, lookup.since);
    if (intent === null) return null;
    if (intent.status !== 'succeeded') return toPayment(intent);
    const [refunds, disputes] = await Promise.all([
      this.refundsOf(intent.id),
      this.#disputes({ payment_intent: intent.id }),
    ]);
    return toPayment(intent, refunds, disputes.get(intent.id));
  }

  override async refundsOf(reference: string): Promise<readonly RefundAtProvider[]> {
    return (await this.#refunds({ payment_intent: reference })).get(reference) ?? [];
  }

  async *list(filter: PaymentFilter = {}): AsyncIterable<ProviderPayment> {
    // Stripe's times are whole seconds.
    const gte = Math.floor((filter.from ?? 0) / 1000);
    const created = { gte, ...(filter.to === undefined ? {} : { lte: Math.floor(filter.to / 1000) }) };
    const refunds = filter.onlyOpen === true ? null : await this.#refunds({ created: { gte } });
    const disputes = filter.onlyOpen === true ? null : await this.#disputes({ created: { gte } });
    const intents = listAll((page) => this.#stripe.paymentIntents.list({ ...page, created }, READ_OPTIONS));
    for await (const intent of intents) {
      const payment = toPayment(intent, refunds?.get(intent.id), disputes?.get(intent.id));
      if (isOurs(intent) && matchesFilter(payment, { ...filter, from: gte * 1000 })) yield payment;
    }
  }

  override async *listChanges(from: number): AsyncIterable<ProviderChange | null> {
    const created = { gte: Math.floor(from / 1000) };
    for await (const refund of this.#listRefunds({ created })) {
      const reference = referenceOf(refund);
      const { refundId, status } = toRefund(refund);
      yield reference !== null && (refundId === null || status === 'failed')
        ? { reference, id: refund.id, status }
        : null;
    }
    for await (const dispute of this.#listDisputes({ created })) {
      const reference = referenceOf(dispute);
      yield reference === null ? null : { reference, id: dispute.id, status: toDispute(dispute).status };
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
      const parameters = toIntentParameters(request, amount, this.#shopId);
      const intent = await send(withoutStackTrace(() => this.#stripe.paymentIntents.create(parameters, options)));
      return toPaymentResult(toPayment(intent));
    } catch (error) {
      const reason = isRefusal(error) ? refusalReasonOf(error) : null;
      // The key cannot return the attempt's payment if that was made with another token, or if the key has expired.
      const mayExist = error instanceof Stripe.errors.StripeIdempotencyError || reason === TOKEN_USED;
      const first = mayExist ? await this.#search(request.attemptId) : null;
      if (first !== null) return toPaymentResult(toPayment(first));
      if (reason !== null) return { type: 'declined', reason };
      throw portErrorOf(error);
    }
  }

  /**
   * Returns the payment after a call. An earlier call may have made the same change, so
   * after a refusal the state of the payment decides, and not the wording of the error.
   */
  async #change(reference: string, call: Promise<Stripe.PaymentIntent>): Promise<Change> {
    const outcome = await sendOrRefusal(call);
    if (!isRefusal(outcome)) return { payment: toPayment(outcome), refusal: null };
    const intent = await this.#retrieve(reference);
    if (intent === null) throw new UnknownPaymentError();
    return { payment: toPayment(intent), refusal: outcome };
  }

  async #retrieve(reference: string): Promise<Stripe.PaymentIntent | null> {
    const outcome = await sendOrRefusal(this.#stripe.paymentIntents.retrieve(reference, WITH_CARD, READ_OPTIONS));
    if (!isRefusal(outcome)) return outcome;
    if (outcome.code === 'resource_missing') return null;
    throw outcome;
  }

  /** The index of the search lags, so the state is read separately. */
  async #search(attemptId: string, since?: number): Promise<Stripe.PaymentIntent | null> {
    const reference =
      since === undefined ? await this.#searchIndex(attemptId) : await this.#recent.referenceOf(attemptId, since);
    if (reference === undefined) return null;
    await this.#takeTurn();
    return this.#retrieve(reference);
  }

  async #searchIndex(attemptId: string): Promise<string | undefined> {
    const query = `metadata["seatlog_attempt"]:${JSON.stringify(attemptId)}`;
    await this.#takeTurn();
    return (await send(this.#stripe.paymentIntents.search({ query, limit: 1 }, READ_OPTIONS))).data[0]?.id;
  }

  #listSince(since: number): AsyncIterable<Stripe.PaymentIntent> {
    const created = { gte: Math.floor(since / 1000) };
    return listAll(async (page) => {
      await this.#takeTurn();
      return this.#stripe.paymentIntents.list({ ...page, created }, READ_OPTIONS);
    });
  }

  #refunds(filter: Stripe.RefundListParams): Promise<ByPayment<RefundAtProvider>> {
    return groupByPayment(this.#listRefunds(filter), toRefund);
  }

  /** A restricted key may lack the permission for disputes. That must not stop refunds, and `listChanges` reports it. */
  #disputes(filter: Stripe.DisputeListParams): Promise<ByPayment<ProviderDispute>> {
    return groupByPayment(this.#listDisputes(filter), toDispute).catch((error: unknown) => {
      if (error instanceof Stripe.errors.StripePermissionError) return new Map();
      throw error;
    });
  }

  #listRefunds(filter: Stripe.RefundListParams): AsyncIterable<Stripe.Refund> {
    return listAll((page) => this.#stripe.refunds.list({ ...page, ...filter }, READ_OPTIONS));
  }

  #listDisputes(filter: Stripe.DisputeListParams): AsyncIterable<Stripe.Dispute> {
    return listAll((page) => this.#stripe.disputes.list({ ...page, ...filter }, READ_OPTIONS));
  }
}

async function groupByPayment<Found extends Stripe.Refund | Stripe.Dispute, Item>(
  newestFirst: AsyncIterable<Found>,
  convert: (found: Found) => Item,
): Promise<ByPayment<Item>> {
  const items = new Map<string | null, readonly Item[]>();
  for await (const found of newestFirst) {
    const reference = referenceOf(found);
    items.set(reference, [convert(found), ...(items.get(reference) ?? [])]);
  }
  return items;
}

function toIntentParameters(
  request: PaymentRequest,
  amount: number,
  shopId?: string,
): Stripe.PaymentIntentCreateParams {
  const { attemptId, orderId, eventId, returnUrl } = request;
  return {
    amount,
    currency: request.currency.toLowerCase(),
    capture_method: 'manual',
    confirm: true,
    // Other methods cannot be captured later, or need a step that is not a redirect. Apple Pay and Google Pay are cards.
    allowed_payment_method_types: ['card'],
    // A repetition must send the same text, so it has the id of the event and not its name, which can change.
    description: `Tickets for ${eventId}, order ${orderNumberOf(orderId)}`,
    confirmation_token: request.cardToken,
    // 3-D Secure is then a redirect, which needs no script of Stripe.
    use_stripe_sdk: false,
    ...(returnUrl === undefined ? {} : { return_url: returnUrl }),
    metadata: {
      seatlog_attempt: attemptId,
      seatlog_order: orderId,
      seatlog_event: eventId,
      ...(shopId !== undefined && { seatlog_shop: shopId }),
    },
    ...WITH_CARD,
  };
}

/** Returns null for a refusal that is not about the buyer's card or total, but a fault of the shop. */
function refusalReasonOf(refusal: Refusal): string | null {
  const { code = '', param } = refusal;
  if (refusal instanceof Stripe.errors.StripeCardError) return declineReasonOf(refusal);
  if (code === 'amount_too_small' || code === 'amount_too_large') return code;
  if (param === 'amount') return INVALID_AMOUNT;
  if (param !== 'confirmation_token' && !code.includes('confirmation_token')) return null;
  // A token that exists is refused because it was used or has expired. That says nothing about the card.
  return code === 'resource_missing' ? 'invalid_card' : TOKEN_USED;
}

function failureOf({ code = 'refused', decline_code: declineCode }: Refusal): Failure {
  return { type: 'failed', reason: declineCode || (FAILURE_REASONS[code] ?? code) };
}
