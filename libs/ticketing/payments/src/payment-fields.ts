/** Environment variables of the processes that call the payment provider. */
import { field } from '@seatlog/service';
import { z } from 'zod';
import type { ProviderName } from './payment-gateway.ts';

export const DEFAULT_SIMULATOR_SECRET = 'sk_test_simulator';

export const paymentFields = {
  STRIPE_SECRET_KEY: field
    .key()
    .pipe(z.string().regex(/^[sr]k_\w+$/, 'must be a secret or restricted key, which begins with sk_ or rk_'))
    .optional()
    .describe('Secret key of the Stripe account that takes the payments of all events except test events.'),
  STRIPE_WEBHOOK_SECRET: field.key().optional().describe('Signing secret of the webhook endpoint at Stripe.'),
  PAYMENT_SIMULATOR_URL: field.baseUrl
    .optional()
    .describe('Address of the simulated payment provider, without which payments are simulated inside each process.'),
  PAYMENT_SIMULATOR_SECRET: field
    .key()
    .default(DEFAULT_SIMULATOR_SECRET)
    .describe('API key of the simulated payment provider, with which it also signs its webhooks.'),
  PAYMENT_RATE_LIMIT: field
    .integer({ min: 0, max: 1_000_000 })
    .default(0)
    .describe('Requests per second that the payment provider allows for all processes together, or 0 for no limit.'),
};

export interface PaymentConfiguration {
  readonly STRIPE_SECRET_KEY?: string | undefined;
  readonly STRIPE_WEBHOOK_SECRET?: string | undefined;
  readonly PAYMENT_SIMULATOR_URL?: string | undefined;
  readonly PAYMENT_SIMULATOR_SECRET?: string | undefined;
}

/** The provider of new payments. */
export function providerFor(configuration: PaymentConfiguration, isTestEvent: boolean): ProviderName {
  if (configuration.STRIPE_SECRET_KEY !== undefined && !isTestEvent) return 'stripe';
  return configuration.PAYMENT_SIMULATOR_URL === undefined ? 'in-process' : 'simulator';
}
