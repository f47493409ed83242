import { BookingProblem } from '@seatlog/booking';
import { Registry } from '@seatlog/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CheckoutMetrics } from './checkout-metrics.ts';
import { RecentLatency } from './recent-latency.ts';
import { StepTimer } from './step-timer.ts';

it('counts orders by outcome, and times them by step and without the provider', async () => {
  vi.useFakeTimers({ toFake: ['performance'] }).advanceTimersByTime(5000);
  onTestFinished(() => void vi.useRealTimers());
  const registry = new Registry();
  const metrics = new CheckoutMetrics(registry);
  const slowBank = new BookingProblem('RESERVATION_UNKNOWN', '', { members: { reason: 'payment_processing' } });
  const errors = [slowBank, new BookingProblem('SEAT_TAKEN'), new BookingProblem('RESERVATION_UNKNOWN'), new Error('')];
  for (const outcome of [...errors, ...Array.from({ length: 6 }, (_, at) => ({ body: '', isReplayed: at > 3 }))]) {
    const timer = new StepTimer();
    for (const step of ['lock', 'payment', 'lock'] as const) {
      const work = Promise.resolve().then(() => vi.advanceTimersByTime(125));
      await timer.measure(step, work);
      vi.advanceTimersByTime(1);
    }
    const order = outcome instanceof Error ? Promise.reject(outcome) : Promise.resolve(outcome);
    expect(await metrics.observe(timer, order).catch((error) => error)).toBe(outcome);
    expect(timer.toHeader()).toBe('lock;dur=250.0, payment;dur=125.0, total;dur=378.0');
  }
  const text = await registry.metrics();
  const counts = Object.fromEntries(
    Array.from(text.matchAll(/outcome="(.+)"\} ([1-9]\d*)/g), ([, name, n]) => [name, Number(n)]),
  );
  expect(counts).toEqual({
    'payment-processing': 1,
    SEAT_TAKEN: 1,
    RESERVATION_UNKNOWN: 1,
    failed: 1,
    accepted: 4,
    replayed: 2,
  });
  expect(text).toContain('booking_reservation_requests_total{outcome="OVERLOADED"} 0\n');
  expect(text).toContain('booking_reservation_step_seconds_sum{step="lock"} 2.5\n');
  expect([metrics.totals, metrics.latency.p95(0)]).toEqual([{ accepted: 4, failed: 2 }, 253]);
});

it('gives the 95th percentile of the last 1,000 latencies of two seconds, if there are ten', () => {
  const latency = new RecentLatency();
  for (let ms = 1100; ms > 0; ms -= 1) latency.add(2000 - ms, ms);
  expect([2000, 3990, 3991].map((now) => latency.p95(now))).toEqual([950, 9, null]);
});
