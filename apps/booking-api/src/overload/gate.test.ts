import { BookingProblem } from '@seatlog/booking';
import { CONFIGURATION } from '@seatlog/service/nest';
import { describe, expect, it, vi } from 'vitest';
import { CheckoutService } from '../checkout/checkout.service.ts';
import type { Configuration } from '../configuration.ts';
import { apiFixture, EVENT, get, reserve, seat, until } from '../testing/api-fixture.ts';
import { Gate } from './gate.ts';
import { BacklogEstimator } from './backlog-estimator.ts';

describe('admission gate', () => {
  it('admits requests up to its limit, and further ones after some have left', () => {
    const gate = new Gate({ limit: 2 });
    expect([gate.tryEnter(), gate.tryEnter(), gate.tryEnter()?.code]).toEqual([null, null, 'OVERLOADED']);
    gate.leave();
    expect(gate.tryEnter()).toBeNull();
    expect(gate.inFlight).toBe(2);
  });

  it('rejects requests while the worker is too far behind, and leaves the delay to the schedule', () => {
    let drainMs: number | null = null;
    const gate = new Gate({ limit: 9, estimatedDrainMs: () => drainMs, maxDrainMs: 10_000 });
    expect(gate.tryEnter()).toBeNull();
    drainMs = 10_000;
    expect(gate.tryEnter()).toBeNull();
    drainMs = 14_500;
    expect(gate.tryEnter()).toMatchObject({ code: 'OVERLOADED', retryAfterSeconds: 1 });
    drainMs = 9_999_999;
    expect(gate.tryEnter()?.retryAfterSeconds).toBe(1);
  });
});

describe('the health check of the gate', () => {
  it('fails once the gate has been full for too long without a request leaving', () => {
    let now = 0;
    const gate = new Gate({ limit: 2, stuckAfterMs: 30_000, monotonic: () => now });
    gate.enter();
    now = 50_000;
    gate.enter();
    now = 80_000;
    expect(() => gate.assertNotStuck()).not.toThrow();
    now = 80_001;
    expect(() => gate.assertNotStuck()).toThrow('all 2 slots have been in use for 30 s');
    gate.leave();
    expect(() => gate.assertNotStuck()).not.toThrow();
    gate.enter();
    expect(() => gate.assertNotStuck()).not.toThrow();
  });
});

describe('backlog estimate', () => {
  it('is unknown without a sample, and 0 without a backlog', () => {
    const estimator = new BacklogEstimator();
    expect(estimator.drainMs(0)).toBeNull();
    estimator.add({ at: 0, committed: 5, end: 5 });
    expect([estimator.lag, estimator.drainMs(1000)]).toEqual([0, 0]);
  });

  it('is the backlog divided by the rate', () => {
    const estimator = new BacklogEstimator();
    estimator.add({ at: 0, committed: 0, end: 10_000 });
    estimator.add({ at: 1000, committed: 2000, end: 10_000 });
    estimator.add({ at: 2000, committed: 4000, end: 10_000 });
    // 2 records per millisecond, 6000 remaining.
    expect(estimator.drainMs(2000)).toBeCloseTo(3000);
    expect([estimator.perSecond(2000), estimator.perSecond(9000)]).toEqual([2000, null]);
  });

  it('T16: has the true rate of a worker that commits only every few seconds', () => {
    const estimator = new BacklogEstimator();
    for (let second = 0; second <= 20; second += 1) {
      estimator.add({ at: second * 1000, committed: Math.floor(second / 5) * 50, end: 1200 });
    }
    // 10 records per second, 1000 remaining.
    expect(estimator.drainMs(20_000)).toBeCloseTo(100_000);
  });

  it('T16: does not take the last commit before a stall for the rate of the worker', () => {
    const estimator = new BacklogEstimator();
    estimator.add({ at: 0, committed: 0, end: 5 });
    for (let second = 1; second <= 30; second += 1) estimator.add({ at: second * 1000, committed: 1, end: 5 * second });
    expect(estimator.drainMs(30_000)).toBe(29_000);
  });

  it.each([
    ['one order', 1],
    ['the start of a spike', 200],
  ])('L16: does not take %s in a quiet shop for a slow worker', (_, records) => {
    const estimator = new BacklogEstimator();
    estimator.add({ at: 0, committed: 0, end: 0 });
    estimator.add({ at: 1000, committed: 1, end: 2 });
    estimator.add({ at: 2000, committed: 2, end: 2 });
    estimator.add({ at: 3000, committed: 2, end: 2 + records });
    expect([estimator.lag, estimator.drainMs(3900)]).toEqual([records, 0]);
  });

  it('measures the rate of the worker only while it has work', () => {
    const estimator = new BacklogEstimator();
    estimator.add({ at: 0, committed: 0, end: 0 });
    estimator.add({ at: 1000, committed: 1, end: 5001 });
    estimator.add({ at: 2000, committed: 1001, end: 5001 });
    estimator.add({ at: 3000, committed: 2001, end: 5001 });
    expect(estimator.drainMs(3000)).toBeCloseTo(3000);
  });

  it.each([
    ['keeps up', 0, 0],
    ['is behind too', 100, 1_000_000],
  ])('during a takeover, uses the rate of the other worker only if it has a backlog (it %s)', (_, backlog, drainMs) => {
    const estimator = new BacklogEstimator();
    for (let second = 0; second <= 15; second += 1) {
      const offset = Math.floor(second / 5);
      const [lost, other] = [
        { offset: 0, end: 100 },
        { offset, end: backlog + offset },
      ];
      estimator.add({ at: second * 1000, committed: offset, end: lost.end + other.end, partitions: [lost, other] });
    }
    expect(estimator.drainMs(15_000)).toBeCloseTo(drainMs);
  });

  it('grows while the worker is stalled, and recovers when it makes progress', () => {
    const estimator = new BacklogEstimator();
    estimator.add({ at: 0, committed: 0, end: 0 });
    estimator.add({ at: 1000, committed: 0, end: 100 });
    estimator.add({ at: 9000, committed: 0, end: 100 });
    expect(estimator.drainMs(60_000)).toBe(59_000);
    estimator.add({ at: 61_000, committed: 100, end: 100 });
    expect(estimator.drainMs(61_000)).toBe(0);
  });
});

describe('admission over HTTP', () => {
  it('F70: responds 503 above the limit without locking seats, and recovers below it', async () => {
    await using fixture = await apiFixture({ maxReservations: 2 });
    let proceed = () => {};
    fixture.publisher.hold = new Promise((resolve) => (proceed = resolve));
    const served = [1, 2].map((number) => reserve(fixture.app, { seats: [seat(number)], key: `k${number}` }));
    await until(() => fixture.publisher.calls === 2);
    const rejected = await reserve(fixture.app, { seats: [seat(3)], key: 'k3' });
    expect(rejected).toMatchObject({
      status: 503,
      body: { code: 'OVERLOADED' },
      headers: { 'retry-after': '1', 'x-seatlog-failover': 'no' },
    });
    expect((await fixture.seatLock.readSeats([seat(3)]))[0]?.state).toBe('FREE');
    // Reads have their own limit.
    expect((await get(fixture.app, `/events/${EVENT}/seats`)).status).toBe(200);
    proceed();
    expect((await Promise.all(served)).map((response) => response.status)).toEqual([202, 202]);
    await until(() => fixture.gates.reservations.inFlight === 0);
    expect((await reserve(fixture.app, { seats: [seat(3)], key: 'k3' })).status).toBe(202);
    const metrics = (await fixture.app.inject({ method: 'GET', url: '/metrics' })).body;
    expect(metrics).toContain('booking_reservation_requests_total{outcome="OVERLOADED",service="booking-api"} 1');
    expect(metrics).toContain('booking_reservation_requests_total{outcome="accepted",service="booking-api"} 3');
    expect(metrics).toContain('booking_reservations_in_flight{service="booking-api"} 0');
    expect(metrics).toContain('booking_reads_in_flight{service="booking-api"} 0');
  });

  it('F70: rejects reservations while the worker is too far behind', async () => {
    await using fixture = await apiFixture({ estimatedDrainMs: () => 60_000 });
    expect(await reserve(fixture.app)).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
  });

  it('F75: spreads the retries of orders that a route or the line refuses, apart from those of browsers', async () => {
    let drainMs = 0;
    await using api = await apiFixture({ estimatedDrainMs: () => drainMs });
    const now = performance.now();
    using _clock = vi.spyOn(performance, 'now').mockReturnValue(now);
    const retryAfter = async (headers: Record<string, string>) => {
      const url = `/events/${EVENT}/reservations`;
      const payload = { userId: 'u', seats: [seat(1)], payment: { method: 'card', cardToken: 'tok_ok' } };
      return (await api.app.inject({ method: 'POST', url, headers, payload })).headers['retry-after'];
    };
    const placeOrder = vi.spyOn(api.app.get(CheckoutService), 'placeOrder');
    placeOrder.mockRejectedValue(new BookingProblem('PAYMENT_RATE_LIMITED'));
    const waits = [];
    for (let count = 0; count <= 700; count += 1) waits.push(await retryAfter({ 'idempotency-key': `k${count}` }));
    expect(waits).toEqual([...Array(700).fill('1'), '2']);
    placeOrder.mockRejectedValue(new BookingProblem('RESERVATION_UNKNOWN', undefined, { retryAfterSeconds: 1 }));
    expect(await retryAfter({ 'idempotency-key': 'paid' })).toBe('1');
    drainMs = api.app.get<Configuration>(CONFIGURATION).SEAT_LOCK_TTL_MS / 2 + 1;
    expect(await retryAfter({ 'idempotency-key': 'late' })).toBe('2');
    expect(await retryAfter({ 'idempotency-key': 'k0' })).toBe('1');
    expect(await retryAfter({ 'idempotency-key': 'page', cookie: 'a=b' })).toBe('1');
  });

  it('F71: while draining, is not ready and rejects reservations, but completes those in flight', async () => {
    await using fixture = await apiFixture();
    let proceed = () => {};
    fixture.publisher.hold = new Promise((resolve) => (proceed = resolve));
    const inFlight = reserve(fixture.app);
    await until(() => fixture.publisher.calls === 1);
    expect((await get(fixture.app, '/health/ready')).status).toBe(200);
    fixture.health.startDraining();
    expect(await get(fixture.app, '/health/ready')).toMatchObject({
      status: 503,
      body: { status: 'draining' },
    });
    expect((await get(fixture.app, '/health/live')).status).toBe(200);
    expect(await reserve(fixture.app, { key: 'k2' })).toMatchObject({
      status: 503,
      body: { code: 'SHUTTING_DOWN' },
      headers: { connection: 'close' },
    });
    proceed();
    expect(await inFlight).toMatchObject({ status: 202, headers: { connection: 'close' } });
  });
});

it('F70: compares the seats less often in a crowd, unless Redis has lost them', async () => {
  await using api = await apiFixture();
  const { gates, catalogue, redis, seatLock } = api;
  const now = performance.now.bind(performance);
  let aheadMs = 0;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + aheadMs);
  const isUnderPressure = vi.spyOn(gates, 'isUnderPressure', 'get');
  const reconcile = vi.spyOn(seatLock, 'reconcile');
  const comparesAfter = async (minutes: number) => {
    reconcile.mockClear();
    aheadMs += minutes * 60_000;
    await catalogue.refresh();
    return reconcile.mock.calls.length > 0;
  };
  expect(await comparesAfter(1)).toBe(true);
  isUnderPressure.mockReturnValue(true);
  expect([await comparesAfter(2), await comparesAfter(2)]).toEqual([false, true]);
  await redis.flushdb();
  expect(await comparesAfter(0)).toBe(true);
});
