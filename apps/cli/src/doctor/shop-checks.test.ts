import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { DEMO_EVENT_IDS, eventFaults } from '@seatlog/booking/public-shop';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { readDemoEvents } from '@seatlog/event-files';
import { startSimulator } from '@seatlog/payments/simulator';
import { applyEventDefinitions } from '@seatlog/provisioning';
import { testRedis } from '@seatlog/test-services';
import { SMTPServer } from 'smtp-server';
import { expect, it } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';
import { checkShop } from './shop-checks.ts';

async function startMailServer(resources: AsyncDisposableStack): Promise<number> {
  const server = new SMTPServer({
    disabledCommands: ['STARTTLS'],
    allowInsecureAuth: true,
    disableReverseLookup: true,
    closeTimeout: 1,
    onAuth: ({ password }, _, done) => (password === 'right' ? done(null, { user: 'shop' }) : done(new Error('no'))),
  });
  const socket = server.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  resources.defer(() => new Promise((resolve) => server.close(resolve)));
  return (socket.address() as AddressInfo).port;
}

it('E14: doctor prints the checks of a public shop, and tries the stores, the provider and the mail server', async () => {
  await using resources = new AsyncDisposableStack();
  const { cluster, run } = await withBroker();
  const stored = resources.use(await databaseFixture());
  const { redisUrl } = resources.adopt(await testRedis(), (services) => services.stop());
  const simulator = resources.use(await startSimulator());
  const port = await startMailServer(resources);
  const shop = {
    BROKERS: cluster.bootstrapServers,
    PUBLIC_SHOP: 'true',
    CLIENT_ADDRESS_HEADER: 'x-forwarded-for',
    DATABASE_URL: `${stored.url}?sslmode=disable`,
    REDIS_URL: redisUrl,
    PAYMENT_SIMULATOR_URL: simulator.url,
    SMTP_URL: `smtp://shop:right@127.0.0.1:${port}?requireTLS=false`,
    MAIL_FROM: 'tickets@example.org',
  };
  const doctor = (variables = {}) => run('doctor', { env: { ...shop, ...variables } });
  const good = await doctor();
  expect(good.code, good.stdout).toBe(0);
  for (const part of ['PostgreSQL', 'Redis', 'the key of the simulated provider', 'the mail server'])
    expect(good.stdout).toContain(`✓ ${part} works`);

  await applyEventDefinitions(
    stored.database,
    readDemoEvents().filter(({ details }) => details.eventId === 'string-quartets'),
  );
  const later = new Date('2300-01-01');
  await stored.database.updateTable('events').set({ test: false, starts_at: later }).where('id', '=', 'gala').execute();
  const wrong = {
    MAX_SEATS_PER_SESSION: '0',
    PROTECT_CONSOLE: 'no',
    REDIS_URL: '',
    PAYMENT_SIMULATOR_SECRET: 'sk_test_other',
    SMTP_URL: `smtp://shop:hunter2@127.0.0.1:${port}?requireTLS=false`,
  };
  const bad = await doctor(wrong);
  expect(bad.code).toBe(1);
  expect(bad.stdout).not.toContain('hunter2');
  expect(bad.stdout.match(/^✗ \S+ \S+(?=.*\n {2}hint: )/gm)).toEqual([
    '✗ MAX_SEATS_PER_SESSION is',
    '✗ PROTECT_CONSOLE is',
    '✗ event gala',
    '✗ event string-quartets',
    '✗ REDIS_URL is',
    '✗ the key',
    '✗ the mail',
  ]);
  const withoutSwitch = await doctor({ ...wrong, PUBLIC_SHOP: '' });
  expect([withoutSwitch.code, withoutSwitch.stdout]).toEqual([0, expect.stringContaining('! event gala')]);
});

it('E14: doctor connects as fulfilment does, so it sends no password in plain text', async () => {
  await using resources = new AsyncDisposableStack();
  const SMTP_URL = `smtp://shop:right@127.0.0.1:${await startMailServer(resources)}`;
  expect(await checkShop({ PUBLIC_SHOP: 'true', SMTP_URL, MAIL_FROM: 'tickets@example.org' })).toContainEqual(
    expect.objectContaining({ status: 'failed', message: expect.stringMatching(/^the mail server .*STARTTLS/) }),
  );
});

it("the checks know all of the demo's events", () => {
  expect(
    readDemoEvents()
      .map(({ details }) => details.eventId)
      .toSorted(),
  ).toEqual(DEMO_EVENT_IDS);
});

it.each([
  ['sk_test_1', 1],
  ['rk_test_1', 1],
  ['sk_live_1', 0],
  ['rk_live_1', 0],
])("Stripe's test mode counts as simulated: %s has %i faults", (STRIPE_SECRET_KEY, faults) => {
  expect(eventFaults({ eventId: 'gala', test: false, isFree: false }, { STRIPE_SECRET_KEY })).toHaveLength(faults);
});
