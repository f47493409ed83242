import { RateLimitedError } from '@seatlog/payments';
import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { Gate, MAX_WAIT_MS } from './gate.ts';
import { CrowdLane, MAX_DEFERRED, REQUESTS_PER_TURN } from './crowd-lane.ts';
import { ProviderPacer } from './provider-pacer.ts';
import { MAX_DELAY_MS, MAX_DELAYED, RejectionPacer } from './rejection-pacer.ts';

function gateOn(clock: ManualClock, limit = 256) {
  const turns = { defer: (action: () => void) => void clock.schedule(1, action) };
  return new Gate({ limit, monotonic: () => clock.monotonic(), timers: clock, turns });
}

/** A process that handles one order at a time in `workMs`, after which a store takes `storeMs`. */
function shop({ workMs = 5, storeMs = 0 }) {
  const clock = new ManualClock();
  const gate = gateOn(clock);
  let busyUntil = 0;
  const offer = (rate: number, seconds: number) => {
    const latencies: number[] = [];
    const refusals: number[] = [];
    for (let index = 0; index < rate * seconds; index += 1) {
      const arrivedAt = clock.monotonic();
      gate.request((rejection) => {
        const now = clock.monotonic();
        if (rejection !== null) return void refusals.push(now - arrivedAt);
        gate.enter();
        busyUntil = Math.max(busyUntil, now) + workMs;
        clock.schedule(busyUntil + storeMs - now, () => {
          gate.leave();
          latencies.push(clock.monotonic() - arrivedAt);
        });
      });
      clock.advance(1000 / rate);
    }
    const p99Ms = latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * 0.99)];
    return { acceptedPerSecond: latencies.length / seconds, p99Ms, refusals: [...refusals] };
  };
  const stall = (ms: number) => (busyUntil = clock.monotonic() + ms);
  return { gate, offer, stall };
}

describe('a gate in front of a process that handles 200 orders per second', () => {
  it.each([2, 10])('F70: keeps the rate and the latency at %i times that, and recovers', (factor) => {
    const { gate, offer } = shop({});
    offer(200 * factor, 4);
    const overloaded = offer(200 * factor, 20);
    expect(overloaded.acceptedPerSecond).toBeGreaterThan(190);
    // 256 orders in flight would take 1,280 ms.
    expect(overloaded.p99Ms).toBeLessThan(350);
    expect(Math.max(...overloaded.refusals)).toBeLessThanOrEqual(MAX_WAIT_MS + 1);
    // Each waiting request holds a connection.
    expect(gate.waiting).toBeLessThan(150);
    offer(80, 3);
    expect(offer(80, 10)).toMatchObject({ refusals: [], p99Ms: expect.closeTo(5) });
    expect(gate.limit).toBe(256);
  });

  it('F70: does not lower the rate for a store that is slow at any load', () => {
    const { offer } = shop({ storeMs: 600 });
    offer(150, 15);
    expect(offer(150, 20).refusals).toEqual([]);
  });

  it('F70: refuses none of a few requests on a machine that keeps stalling', () => {
    const { offer, stall } = shop({});
    for (let round = 0; round < 10; round += 1) {
      stall(2500);
      expect(offer(40, 3).refusals).toEqual([]);
    }
  });

  it('P11: has no slot in use while orders wait for the provider, and does not count that as latency', async () => {
    const clock = new ManualClock();
    const gate = gateOn(clock, 64);
    const provider = Promise.withResolvers<void>();
    const orders = Array.from({ length: 1000 }, async () => {
      gate.request((rejection) => expect(rejection).toBeNull());
      gate.enter();
      await gate.outside(() => provider.promise);
      gate.leave();
    });
    expect(gate.inFlight).toBe(0);
    clock.advance(2000);
    provider.resolve();
    await Promise.all(orders);
    expect([gate.inFlight, gate.limit]).toEqual([0, 64]);
  });
});

describe('rejections of an overloaded gate', () => {
  function delayed(count: number) {
    const clock = new ManualClock();
    const gate = { finished: 0, waiting: 50 };
    const pacer = new RejectionPacer(gate, clock, clock);
    let sent = 0;
    for (let index = 0; index < count; index += 1) pacer.add(() => (sent += 1));
    const sentAfter = (ms: number, finishedPerSecond = 0): number => {
      for (let passed = 0; passed < ms; passed += 100) {
        gate.finished += finishedPerSecond / 10;
        clock.advance(100);
      }
      return sent;
    };
    return { gate, sentAfter };
  }

  it('F70: are sent no faster than requests finish, and quickly when the overload ends', () => {
    const { gate, sentAfter } = delayed(4000);
    expect([sentAfter(900, 300), sentAfter(2000, 300)]).toEqual([0, 600]);
    gate.waiting = 0;
    expect(sentAfter(700)).toBe(4000);
  });

  it('are limited in number and in their delay, even if no request finishes', () => {
    const { sentAfter } = delayed(MAX_DELAYED + 7);
    expect([sentAfter(0), sentAfter(MAX_DELAY_MS)]).toEqual([7, MAX_DELAYED + 7]);
  });
});

it.each([
  [3, 3],
  [100, REQUESTS_PER_TURN],
  [MAX_DEFERRED + 50, 50],
])('L18: of %i requests of the crowd, %i start at once, and the others in later turns', (count, atOnce) => {
  const turns: (() => void)[] = [];
  const lane = new CrowdLane({ defer: (action) => void turns.push(action) });
  const numbers = Array.from({ length: count }, (_, number) => number);
  const started: number[] = [];
  for (const number of numbers) lane.add(() => started.push(number));
  expect(started).toHaveLength(atOnce);
  turns.shift()?.();
  expect(started).toHaveLength(Math.min(count, atOnce + REQUESTS_PER_TURN));
  while (turns.length > 0) turns.shift()?.();
  expect(started).toEqual(numbers);
});

describe('authorizations', () => {
  function pacerOf(perSecond: number) {
    const clock = new ManualClock();
    const pacer = new ProviderPacer({
      perSecond,
      maxDelayMs: 3000,
      clock,
      timers: clock,
      random: { fraction: () => 0 },
    });
    const pass = async (ms: number) => {
      for (let passed = 0; passed < ms; passed += 50) {
        await new Promise(setImmediate);
        clock.advance(50);
      }
    };
    return { clock, pacer, pass };
  }

  it('P12: are spread within the limit, and refused at once if their turn is too far away', async () => {
    const { clock, pacer, pass } = pacerOf(2);
    const results = Promise.allSettled(Array.from({ length: 9 }, () => pacer.run(async () => clock.monotonic())));
    await pass(1200);
    expect(pacer.delayMs).toBe(1200);
    await pass(2000);
    const outcomes = (await results).map((one) => (one.status === 'fulfilled' ? one.value : one.reason.code));
    expect(outcomes).toEqual([0, 0, 500, 1000, 1500, 2000, 2500, 3000, 'PAYMENT_RATE_LIMITED']);
    expect(pacer.delayMs).toBe(0);
  });

  it.each([
    [2, 'approved'],
    [9, 'PAYMENT_RATE_LIMITED'],
  ])('P12: are repeated after a 429 (%i of them: %s)', async (refusals, expected) => {
    const { pacer, pass } = pacerOf(Infinity);
    let calls = 0;
    const authorize = async () => (calls++ < refusals ? Promise.reject(new RateLimitedError(1000)) : 'approved');
    const result = pacer.run(authorize).catch((error) => error.code);
    await pass(3200);
    expect([await result, calls]).toEqual([expected, Math.min(refusals, 3) + 1]);
  });

  it('are not repeated after an unknown outcome', async () => {
    await expect(pacerOf(1).pacer.run(() => Promise.reject(new Error('reset')))).rejects.toThrow('reset');
  });
});
