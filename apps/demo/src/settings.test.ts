import { expect, it } from 'vitest';
import { demoSettings } from './settings.ts';

const STRIPE = {
  STRIPE_SECRET_KEY: 'sk_test_a',
  STRIPE_PUBLISHABLE_KEY: 'pk_test_a',
  STRIPE_WEBHOOK_SECRET: 'whsec_a',
};

it('passes on the settings of the services, but no empty or foreign variable', () => {
  const settings = { REQUIRE_SESSION: 'true', MAX_SEATS_PER_CARD: '4', SEND_MAIL: 'false' };
  const environment = { ...settings, WAITING_ROOM: '""', HTTP_PORT: ' ', NODE_OPTIONS: '--inspect' };
  expect(demoSettings({}, environment)).toEqual({ settings, warnings: [] });
});

it('names the variables that it ignores', () => {
  expect(demoSettings({}, { HTTP_PORT: '80', KAFKA_LOG_DIRS: '/data' })).toEqual({
    settings: {},
    warnings: [expect.stringMatching(/^Ignoring HTTP_PORT, KAFKA_LOG_DIRS: /)],
  });
});

it('prefers a flag to its variable, and says so', () => {
  expect(demoSettings({ acks: '1', providerLimit: 0, eventIds: [] }, { PRODUCER_ACKS: '0' })).toEqual({
    settings: { PRODUCER_ACKS: '1', PAYMENT_RATE_LIMIT: '0' },
    warnings: ['Ignoring PRODUCER_ACKS: --acks takes precedence.'],
  });
});

it("passes on Stripe's keys only with --stripe, which needs all of them", () => {
  expect(demoSettings({}, STRIPE)).toEqual({ settings: {}, warnings: [expect.stringContaining('without --stripe')] });
  expect(demoSettings({ stripe: true }, STRIPE)).toEqual({ settings: STRIPE, warnings: [] });
  expect(() => demoSettings({ stripe: true }, { ...STRIPE, STRIPE_WEBHOOK_SECRET: '' })).toThrow(
    'needs these variables: STRIPE_WEBHOOK_SECRET',
  );
});

it('reads a quoted secret as the services do, because the demo prints it in its links', () => {
  expect(demoSettings({}, { DOOR_SECRET: ' "a-secret" ' }).settings).toEqual({ DOOR_SECRET: 'a-secret' });
});

it('--pace sets the pace of the shop', () => {
  expect(demoSettings({ pace: 120 }, {}).settings).toEqual({ WAITING_ROOM_SHOP_PACE: '120' });
});
