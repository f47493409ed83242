import type { KafkaClient } from '@seatlog/kafka-client';
import {
  createPaymentGateway,
  InProcessGateway,
  MemoryLedger,
  paymentFields,
  type ProviderName,
  providerOf,
} from '@seatlog/payments';
import { CommandError, errorMessage } from '@seatlog/runtime';
import { readConfiguration } from '@seatlog/service';
import { z } from 'zod';
import type { AuditFacts, ProviderFacts } from '../facts.ts';
import type { Scope } from './scopes.ts';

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
  { database: { orders }, log }: Pick<AuditFacts, 'database' | 'log'>,
  { paymentSimulatorUrl, orphanGraceMs = ORPHAN_GRACE_MS }: ProviderOptions,
  scope?: Scope,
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
  // The in-process simulator has only its ledger, which is among the facts of the log.
  const ledger = new MemoryLedger();
  for (const { value, timestamp = 0 } of log.payments) ledger.entries.push({ entry: value, at: timestamp });
  const payments = await Array.fromAsync(new InProcessGateway(ledger).list());
  const others = await createPaymentGateway(configuration, { kafka, logger: console, ledger: new MemoryLedger() });
  const eventIds = scope && new Set(scope.eventIds);
  try {
    for await (const payment of others.list({ from: scope?.since ?? 0 })) {
      if (eventIds?.has(payment.eventId ?? '') ?? true) payments.push(payment);
    }
  } catch (error) {
    if (asked.includes('stripe'))
      throw new CommandError(`Cannot list the payments of the provider: ${errorMessage(error)}`);
    // The simulated provider is called through Stripe's SDK, whose messages name Stripe. `detail` is the socket's error.
    const reason = errorMessage((error as { detail?: unknown }).detail ?? error);
    throw new CommandError(
      `Cannot list the payments of the simulated provider: ${reason.replace(/(the )?Stripe( API)?/g, 'the provider')}`,
    );
  }
  return { asked, notAsked: [...used].filter((name) => !asked.includes(name)), payments, orphansBefore };
}
