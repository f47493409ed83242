import type { KafkaClient } from '@seatlog/kafka-client';
import type { Logger } from '@seatlog/service';
import { InProcessGateway } from './in-process/in-process-gateway.ts';
import type { Ledger } from './in-process/ledger.ts';
import { TopicLedger } from './in-process/topic-ledger.ts';
import { DEFAULT_SIMULATOR_SECRET, type PaymentConfiguration } from './payment-fields.ts';
import type { PaymentGateway, ProviderName } from './payment-gateway.ts';
import { RoutingGateway } from './routing-gateway.ts';
import type { StripeOptions } from './stripe/stripe-gateway.ts';

const STRIPE_URL = 'https://api.stripe.com';

export interface GatewayOptions extends Pick<StripeOptions, 'shopId' | 'takeTurn'> {
  readonly kafka: KafkaClient;
  readonly logger: Pick<Logger, 'warn'>;
  /** How long a request to a provider may take. Default 80 s. */
  readonly timeoutMs?: number;
  /** Of the in-process simulator. Default: its topic. */
  readonly ledger?: Ledger;
}

/** Returns one gateway for all providers that the variables of `paymentFields` name. */
export async function createPaymentGateway(
  configuration: PaymentConfiguration,
  { kafka, logger, ledger = new TopicLedger(kafka, logger), ...options }: GatewayOptions,
): Promise<PaymentGateway> {
  const gateways = new Map<ProviderName, PaymentGateway>();
  gateways.set('in-process', new InProcessGateway(ledger));
  const { PAYMENT_SIMULATOR_URL: url, PAYMENT_SIMULATOR_SECRET: secret = DEFAULT_SIMULATOR_SECRET } = configuration;
  if (url !== undefined) {
    gateways.set('simulator', await createStripeGateway({ url, apiKey: secret, webhookSecret: secret, ...options }));
  }
  const { STRIPE_SECRET_KEY: apiKey, STRIPE_WEBHOOK_SECRET: webhookSecret } = configuration;
  if (apiKey !== undefined) {
    gateways.set('stripe', await createStripeGateway({ url: STRIPE_URL, apiKey, webhookSecret, ...options }));
  }
  return new RoutingGateway(configuration, gateways);
}

/** Loads the SDK on demand, because it is large. */
export async function createStripeGateway(options: StripeOptions): Promise<PaymentGateway> {
  const { StripeGateway } = await import('./stripe/stripe-gateway.ts');
  return new StripeGateway(options);
}

/** Rejects unless the provider responds and accepts its secret key. Changes nothing there. */
export async function tryProvider(
  provider: 'stripe' | 'simulator',
  configuration: PaymentConfiguration,
  timeoutMs: number,
): Promise<void> {
  const {
    STRIPE_SECRET_KEY = '',
    PAYMENT_SIMULATOR_URL = '',
    PAYMENT_SIMULATOR_SECRET = DEFAULT_SIMULATOR_SECRET,
  } = configuration;
  const [url, apiKey] =
    provider === 'stripe' ? [STRIPE_URL, STRIPE_SECRET_KEY] : [PAYMENT_SIMULATOR_URL, PAYMENT_SIMULATOR_SECRET];
  const { createStripeClient } = await import('./stripe/stripe-client.ts');
  await createStripeClient({ url, apiKey, timeoutMs }).paymentIntents.list({ limit: 1 });
}
