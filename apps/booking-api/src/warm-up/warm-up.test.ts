// @module-tag long
import { type AddressInfo, connect } from 'node:net';
import { SeatLock } from '@seatlog/seat-lock';
import { expect, it, vi } from 'vitest';
import { type ApiFixture, apiFixture, get } from '../testing/api-fixture.ts';
import { WaitingRoomService } from '../waiting-room/waiting-room.service.ts';
import { coreSpeedOf } from './core-speed.ts';

const warmUpOf = async ({ app }: ApiFixture) =>
  ((await get(app, '/health/ready')).body['checks'] as Record<string, { status: string }>)['warm-up']?.status;

it('F73: is ready only after its dry run, which leaves no order, payment, key or count behind', async () => {
  const redis = Promise.withResolvers<void>();
  const acquire = Reflect.get(SeatLock.prototype, 'acquire');
  using locks = vi.spyOn(SeatLock.prototype, 'acquire').mockImplementation(async function (this: SeatLock, request) {
    await redis.promise;
    return acquire.call(this, request);
  });
  using visits = vi.spyOn(WaitingRoomService.prototype, 'join');
  await using api = await apiFixture({
    configuration: {
      WARM_UP_ORDERS: 20,
      PUBLISH_TIMEOUT_MS: 100,
      REQUIRE_SESSION: true,
      STRIPE_SECRET_KEY: 'sk_test_1',
      MAX_HELD_SEATS_PER_ADDRESS: 2,
      MAX_SEATS_PER_SESSION: 2,
    },
    // As on a machine that stalls.
    paymentTimeoutMs: 1,
  });
  const keys = async () => (await api.redis.keys('*')).toSorted();
  const before = await keys();
  const failure = () => api.log.find(({ msg }) => String(msg).startsWith('cannot warm up'));
  await expect.poll(() => failure() ?? locks.mock.calls.length).toBe(20);
  expect(await warmUpOf(api)).toBe('down');
  redis.resolve();
  await expect.poll(() => warmUpOf(api)).toBe('up');
  expect(api.log).toContainEqual(expect.objectContaining({ msg: 'warmed up', orders: 20 }));
  expect(visits.mock.settledResults.map(({ value }) => value.state)).toEqual(Array(10).fill('waiting'));
  expect([await keys(), api.publisher.calls, api.payments.authorized]).toEqual([before, 0, []]);
  const counts = (await api.app.inject('/metrics')).body.match(
    /^booking_reservation_(requests_total|step_seconds_count).*/gm,
  );
  expect(counts).toContain('booking_reservation_requests_total{outcome="accepted",service="booking-api"} 0');
  expect(counts?.filter((line) => !line.endsWith(' 0'))).toEqual([]);
});

it('F73: becomes ready although its dry run fails', async () => {
  using _locks = vi.spyOn(SeatLock.prototype, 'acquire').mockRejectedValue(new Error('no Redis'));
  await using api = await apiFixture({ configuration: { WARM_UP_ORDERS: 20, PUBLISH_TIMEOUT_MS: 100 } });
  await expect.poll(() => warmUpOf(api)).toBe('up');
});

it('F73: ends its dry run when real buyers come before it is ready', async () => {
  const redis = Promise.withResolvers<void>();
  const acquire = Reflect.get(SeatLock.prototype, 'acquire');
  using locks = vi.spyOn(SeatLock.prototype, 'acquire').mockImplementation(async function (this: SeatLock, request) {
    await redis.promise;
    return acquire.call(this, request);
  });
  await using api = await apiFixture({ configuration: { WARM_UP_ORDERS: 1500, PUBLISH_TIMEOUT_MS: 100 } });
  await expect.poll(() => locks.mock.calls.length).toBe(32);
  await api.app.listen(0, '127.0.0.1');
  const { port } = api.app.getHttpServer().address() as AddressInfo;
  using buyers = new DisposableStack();
  for (let count = 0; count < 20; count += 1) buyers.adopt(connect(port, '127.0.0.1'), (socket) => socket.destroy());
  await expect.poll(async () => (await api.app.inject('/metrics')).body).toMatch(/^booking_connections.* 20$/m);
  redis.resolve();
  await expect.poll(() => warmUpOf(api)).toBe('up');
  expect(api.log).toContainEqual(expect.objectContaining({ msg: 'warmed up', orders: 32 }));
});

it.each([
  ['a fast core', 1500, 2000, 1],
  ['a slow core', 1500, 8000, 0.5],
  ['a slow core whose time was up', 500, 4000, 0.5],
  ['any core after too few orders', 20, 8000, 0.5],
])('L18: shows the speed of %s', (_name, orders, cpuMs, speed) => {
  expect(coreSpeedOf(orders, cpuMs)).toBe(speed);
});
