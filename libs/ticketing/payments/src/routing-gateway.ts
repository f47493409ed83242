import type { RefundAtProvider } from '@seatlog/booking';
import { type PaymentConfiguration, providerFor } from './payment-fields.ts';
import {
  type CancelRequest,
  type CancelResult,
  type CaptureRequest,
  type CaptureResult,
  InvalidWebhookError,
  type PaymentFilter,
  PaymentGateway,
  type PaymentLookup,
  type PaymentNotification,
  type PaymentRequest,
  type PaymentResult,
  type ProviderChange,
  type ProviderName,
  type ProviderPayment,
  type RefundRequest,
  type RefundResult,
} from './payment-gateway.ts';
import { providerOf } from './references.ts';

/** Sends a new payment to the provider of its event, and every later call to the provider that holds the payment. */
export class RoutingGateway extends PaymentGateway {
  readonly #configuration: PaymentConfiguration;
  readonly #gateways: ReadonlyMap<ProviderName, PaymentGateway>;

  constructor(configuration: PaymentConfiguration, gateways: ReadonlyMap<ProviderName, PaymentGateway>) {
    super();
    this.#configuration = configuration;
    this.#gateways = gateways;
  }

  async authorize(request: PaymentRequest, signal: AbortSignal): Promise<PaymentResult> {
    return this.#gatewayOf(request).authorize(request, signal);
  }

  async capture(request: CaptureRequest): Promise<CaptureResult> {
    return this.#gatewayOf(request).capture(request);
  }

  async cancel(request: CancelRequest): Promise<CancelResult> {
    return this.#gatewayOf(request).cancel(request);
  }

  async refund(request: RefundRequest): Promise<RefundResult> {
    return this.#gatewayOf(request).refund(request);
  }

  async find(lookup: PaymentLookup): Promise<ProviderPayment | null> {
    return this.#gatewayOf(lookup).find(lookup);
  }

  override async refundsOf(reference: string): Promise<readonly RefundAtProvider[]> {
    return this.#gatewayOf({ reference }).refundsOf(reference);
  }

  async *list(filter?: PaymentFilter): AsyncIterable<ProviderPayment> {
    for (const gateway of this.#gateways.values()) yield* gateway.list(filter);
  }

  override async *listChanges(from: number): AsyncIterable<ProviderChange | null> {
    for (const gateway of this.#gateways.values()) yield* gateway.listChanges(from);
  }

  verifyWebhook(rawBody: Uint8Array, signature: string | undefined): PaymentNotification | null {
    let refusal: unknown;
    for (const [name, gateway] of this.#gateways) {
      try {
        const notification = gateway.verifyWebhook(rawBody, signature);
        // The simulator's secret has a default, so it must not vouch for a payment at Stripe.
        return notification !== null && providerOf(notification.reference) === name ? notification : null;
      } catch (error) {
        if (!(error instanceof InvalidWebhookError)) throw error;
        refusal = error;
      }
    }
    throw refusal;
  }

  #gatewayOf(lookup: PaymentLookup): PaymentGateway {
    const name =
      'reference' in lookup ? providerOf(lookup.reference) : providerFor(this.#configuration, lookup.isTestEvent);
    const gateway = this.#gateways.get(name);
    if (gateway !== undefined) return gateway;
    const variable = name === 'stripe' ? 'STRIPE_SECRET_KEY' : 'PAYMENT_SIMULATOR_URL';
    throw new Error(`The provider that holds this payment is not configured. Set ${variable}.`);
  }
}
