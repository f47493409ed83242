/** The calls of a user's own service, which pays with payment methods, and the books that its audit reads. */
import { expect, it, onTestFinished } from 'vitest';
import { DEFAULT_SIMULATOR_SECRET } from '../payment-fields.ts';
import { createStripeClient } from '../stripe/stripe-client.ts';
import { readBooks } from './control.ts';
import { startSimulator } from './start-simulator.ts';

async function start() {
  const simulator = await startSimulator({ settings: { searchLagMs: 0 } });
  onTestFinished(() => simulator.close());
  const stripe = createStripeClient({ url: simulator.url, apiKey: DEFAULT_SIMULATOR_SECRET });
  const authorize = (card: string, more = {}, options = {}) =>
    stripe.paymentIntents.create(
      {
        ...{ amount: 2500, currency: 'EUR', payment_method: card, confirm: true, capture_method: 'manual' },
        automatic_payment_methods: { enabled: true, allow_redirects: 'never' },
        ...more,
      },
      options,
    );
  return { simulator, stripe, authorize };
}

it('books every payment with its card, and shows the books during an outage', async () => {
  const { simulator, stripe, authorize } = await start();
  const { id } = await authorize('pm_ok_1');
  await stripe.paymentIntents.capture(id);
  await expect(stripe.paymentIntents.capture(id)).rejects.toMatchObject({ code: 'payment_intent_unexpected_state' });
  await stripe.refunds.create({ payment_intent: id, amount: 500 });
  await authorize('pm_ok_1');
  await expect(authorize('pm_declined_2')).rejects.toMatchObject({ type: 'StripeCardError', code: 'card_declined' });
  const closed = await authorize('pm_capture_fails_3');
  await expect(stripe.paymentIntents.capture(closed.id)).rejects.toMatchObject({ type: 'StripeCardError' });
  simulator.configure({ outage: true });
  expect(await readBooks(simulator.url)).toMatchObject([
    { cardToken: 'pm_ok_1', status: 'captured', capturedAmount: 2500, refunds: [{ amount: 500 }] },
    { cardToken: 'pm_ok_1', status: 'authorized' },
    { cardToken: 'pm_declined_2', status: 'declined' },
    { cardToken: 'pm_capture_fails_3', status: 'cancelled' },
  ]);
});

it.each([
  ['payment_method', { payment_method: 'tok_ok' }],
  ['confirmation_token', { payment_method: undefined, confirmation_token: 'pm_ok' }],
  ['return_url', { automatic_payment_methods: undefined }],
  ['amout', { amout: 1 }],
])('refuses a payment because of %s, as Stripe does', async (param, more) => {
  const { authorize } = await start();
  await expect(authorize('pm_ok', more)).rejects.toMatchObject({ statusCode: 400, param });
});

it('replays a response for the same parameters in another order, and finds the payment by its metadata', async () => {
  const { stripe, authorize } = await start();
  const { id } = await authorize('pm_ok', { metadata: { order: '7', buyer: 'ann' } }, { idempotencyKey: 'a' });
  const again = await authorize('pm_ok', { metadata: { buyer: 'ann', order: '7' } }, { idempotencyKey: 'a' });
  const found = await stripe.paymentIntents.search({ query: "metadata['order']:'7'" });
  expect([again, ...found.data]).toMatchObject([{ id }, { id }]);
});
