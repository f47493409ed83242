import type { KafkaClient } from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/local-stack';
import { createPaymentGateway, paymentFields, type ProviderName, providerOf } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import { readConfiguration } from '@seatlog/service';
import { z } from 'zod';
import type { DatabaseFacts, ProviderFacts } from '../facts.ts';

/** Twice the time after which the reconciliation cancels an authorization without an order. */
const ORPHAN_GRACE_MS = 3_600_000;

export interface ProviderOptions {
  /** Default: `PAYMENT_SIMULATOR_URL`. */
  readonly paymentSimulatorUrl?: string | null | undefined;
  /** How long an authorization without an order may be open. */
  readonly orphanGraceMs?: number | undefined;
}

/** Lists all payments of the providers. Stripe is asked only if it holds a payment of an order. */
export async function collectProvider(
  kafka: KafkaClient,
  { orders }: DatabaseFacts,
  { paymentSimulatorUrl, orphanGraceMs = ORPHAN_GRACE_MS }: ProviderOptions,
): Promise<ProviderFacts> {
  const used = new Set(
    orders.flatMap(({ paymentReference }) => (paymentReference === null ? [] : providerOf(paymentReference))),
  );
  const variables = readConfiguration(z.object(paymentFields), process.env);
  const configuration = {
    ...variables,
    STRIPE_SECRET_KEY: used.has('stripe') ? variables.STRIPE_SECRET_KEY : undefined,
    PAYMENT_SIMULATOR_URL: paymentSimulatorUrl ?? variables.PAYMENT_SIMULATOR_URL,
  };
  const asked: ProviderName[] = ['in-process'];
  if (configuration.PAYMENT_SIMULATOR_URL !== undefined) asked.push('simulator');
  if (configuration.STRIPE_SECRET_KEY !== undefined) asked.push('stripe');
  const orphansBefore = Date.now() - orphanGraceMs;
  const gateway = await createPaymentGateway(configuration, { kafka, logger: console });
  const payments = await Array.fromAsync(gateway.list()).catch((error: unknown) => {
    throw new CommandError(`Cannot list the payments of the provider: ${errorMessage(error)}`);
  });
  return { asked, notAsked: [...used].filter((name) => !asked.includes(name)), payments, orphansBefore };
}
