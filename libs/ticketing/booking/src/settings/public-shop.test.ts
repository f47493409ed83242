/** tests/sale/public-shop.test.ts starts each service with each setting that it must refuse. */
import { expect, it } from 'vitest';
import { eventFaults, type PublicSettings, settingFaults, withPublicChecks } from './public-shop.ts';

const parse = (variables: object) =>
  withPublicChecks('booking-api', {
    safeParse: (data) => ({ success: true, data: data as PublicSettings }),
  }).safeParse(variables);

it('E14: the switch sets the limits, requires sessions and protects the console, unless the operator has chosen a value', () => {
  const variables = { PUBLIC_SHOP: true, CLIENT_ADDRESS_HEADER: 'forwarded', MAX_SEATS_PER_SESSION: 4 };
  const defaults = {
    MAX_HELD_SEATS_PER_ADDRESS: '48',
    MAX_DRAWN_PLACES_PER_ADDRESS: '8',
    PROTECT_CONSOLE: 'true',
    REQUIRE_SESSION: 'true',
  };
  expect(parse(variables)).toEqual({ success: true, data: { ...defaults, ...variables } });
  expect(parse({ PUBLIC_SHOP: false })).toEqual({ success: true, data: { PUBLIC_SHOP: false } });
  expect(parse({ PUBLIC_SHOP: true, CLIENT_ADDRESS_HEADER: 'forwarded' })).toMatchObject({
    data: { MAX_SEATS_PER_SESSION: '12' },
  });
});

it.each([
  [{ PRODUCER_ACKS: '0' }, ['PRODUCER_ACKS']],
  [{ DATABASE_URL: 'postgres://shop:sslmode=a@db/shop' }, ['DATABASE_URL']],
  [{ DATABASE_URL: 'postgres://db/shop?sslmode=&application_name=shop' }, ['DATABASE_URL']],
  [{ DATABASE_URL: 'postgres://db/shop?application_name=shop&sslmode=verify-full' }, []],
  [{ DATABASE_URL: 'postgres://db/shop?sslmode=disable' }, []],
  [{ DATABASE_URL: 'postgres://db/shop?ssl=true' }, []],
  [{ DATABASE_URL: 'postgres://shop@/shop?host=/var/run/postgresql' }, []],
  [{ PARTITION_KEY: 'event' }, ['PARTITION_KEY']],
  [{ PRODUCER_ACKS: 'all', PARTITION_KEY: 'section', SEATLOG_LAB: false }, []],
])('E14: with %o, the booking API refuses %o', (settings, subjects) => {
  const faults = settingFaults('booking-api', { CLIENT_ADDRESS_HEADER: 'forwarded', ...settings });
  expect(faults.map(({ subject }) => subject)).toEqual(subjects);
});

it.each([
  ['a real event that is cancelled', { eventId: 'gala', cancelledAt: new Date(0) }, undefined],
  ["a real event with an id of the demo's", { eventId: 'spring-gala' }, 'sk_live_1'],
])('E14: accepts %s', (_, event, STRIPE_SECRET_KEY) => {
  expect(eventFaults({ test: false, isFree: false, ...event }, { STRIPE_SECRET_KEY })).toEqual([]);
});
