import { expect, it } from 'vitest';
import { checkShop, type OutsideCalls } from './shop-checks.ts';

// The address of Stripe is fixed, and a test must not call it.
const calls: OutsideCalls = {
  async tryProvider(_, { STRIPE_SECRET_KEY }) {
    if (STRIPE_SECRET_KEY === 'sk_live_revoked') throw new Error('Invalid API Key');
  },
  tryMailServer: async () => true,
};

const shop = {
  PUBLIC_SHOP: 'true',
  CLIENT_ADDRESS_HEADER: 'x-forwarded-for',
  STRIPE_SECRET_KEY: 'sk_live_1',
  STRIPE_PUBLISHABLE_KEY: 'pk_live_1',
  STRIPE_WEBHOOK_SECRET: 'whsec_1',
  SMTP_URL: 'smtp://127.0.0.1:1',
  MAIL_FROM: 'tickets@example.org',
};

it.each([
  [{}, []],
  [{ STRIPE_SECRET_KEY: 'sk_live_revoked' }, ['failed: the secret key of Stripe does not work']],
  [{ STRIPE_PUBLISHABLE_KEY: 'pk_test_1' }, ['failed: STRIPE_PUBLISHABLE_KEY does not fit']],
  [{ STRIPE_PUBLISHABLE_KEY: '' }, ['failed: STRIPE_PUBLISHABLE_KEY does not fit']],
  [{ STRIPE_WEBHOOK_SECRET: '' }, ['warning: STRIPE_WEBHOOK_SECRET is not set']],
  [{ SMTP_URL: '' }, ['warning: SMTP_URL is not set']],
  [{ MAIL_FROM: '' }, ['failed: MAIL_FROM is not set']],
])('E14: doctor with %o finds %o, and the missing stores', async (variables, problems) => {
  const findings = (await checkShop({ ...shop, ...variables }, calls)).filter(({ status }) => status !== 'ok');
  expect(findings.map(({ status, message }) => `${status}: ${message}`)).toEqual(
    ['failed: DATABASE_URL', 'failed: REDIS_URL', ...problems].map((text) => expect.stringContaining(text)),
  );
});
