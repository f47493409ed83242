// @module-tag long
// Validates the adapter's requests against Stripe's OpenAPI. stripe-mock is on the PATH, or in STRIPE_MOCK.
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { createInterface } from 'node:readline';
import type { DiagnosticsChannel } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import { createStripeClient } from './stripe-client.ts';
import { StripeGateway } from './stripe-gateway.ts';

const program = process.env['STRIPE_MOCK'] || 'stripe-mock';

async function startMock(): Promise<string> {
  const args = ['-http-addr', '127.0.0.1:0', '-https-addr', '127.0.0.1:0'];
  const mock = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void mock.kill());
  for await (const line of createInterface(mock.stdout)) {
    const [, address] = /Listening for HTTP at address: (\S+)/.exec(line) ?? [];
    if (address !== undefined) return `http://${address}`;
  }
  throw new Error('stripe-mock did not start');
}

it('stripe-mock accepts every request of the adapter', { tags: 'stripe-mock' }, async () => {
  const connection = { url: await startMock(), apiKey: 'sk_test_123' };
  const responses = new Set<string>();
  const record = (message: unknown) => {
    const { request, response } = message as DiagnosticsChannel.RequestHeadersMessage;
    responses.add(
      `${response.statusCode} ${request.method} ${request.path.replace(/\?.*/, '').replace(/pi_\w+/, ':id')}`,
    );
  };
  subscribe('undici:request:headers', record);
  onTestFinished(() => void unsubscribe('undici:request:headers', record));

  const gateway = new StripeGateway({ ...connection, webhookSecret: undefined });
  const call = {
    attemptId: randomUUID(),
    orderId: randomUUID(),
    eventId: 'gala',
    isTestEvent: false,
    amount: 9000,
    currency: 'EUR',
    cardToken: 'ctoken_1',
    returnUrl: 'https://shop.example/return',
    refundId: randomUUID(),
    idempotencyKey: randomUUID(),
  };
  const reference = 'pi_1';
  // The mock responds with fixtures, whose states do not fit the calls. Only the HTTP statuses have a meaning.
  await Promise.allSettled([
    gateway.authorize(call, new AbortController().signal),
    gateway.capture({ ...call, reference }),
    gateway.cancel({ ...call, reference }),
    gateway.refund({ ...call, reference }),
    gateway.find(call),
    gateway.find({ reference }),
    Array.fromAsync(gateway.list({ from: 1000, to: Date.now() })),
  ]);
  // No fixture is captured or has a second page, so the adapter does not send these.
  const stripe = createStripeClient(connection);
  await stripe.refunds.list({ limit: 100, starting_after: 're_1', payment_intent: reference });
  await stripe.disputes.list({ limit: 100, payment_intent: reference });
  await stripe.paymentIntents.list({ limit: 100, starting_after: reference });
  expect([...responses].toSorted()).toEqual([
    '200 GET /v1/disputes',
    '200 GET /v1/payment_intents',
    '200 GET /v1/payment_intents/:id',
    '200 GET /v1/payment_intents/search',
    '200 GET /v1/refunds',
    '200 POST /v1/payment_intents',
    '200 POST /v1/payment_intents/:id/cancel',
    '200 POST /v1/payment_intents/:id/capture',
    '200 POST /v1/refunds',
  ]);
  await expect(stripe.rawRequest('POST', '/v1/refunds', { misspelled: 1 })).rejects.toThrow('validation');
});
