import { RateLimitedError } from '@seatlog/payments';
import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { AcceptQueues } from '../http/accept-queues.ts';
import { Gate } from './gate.ts';
import { PROGRAM_PATIENCE } from './gates.ts';
import { FEW_REQUESTS, Line, MAX_WAITING } from './line.ts';
import { ProviderPacer } from './provider-pacer.ts';

/**
 * A process with the event loop of Node.js. In each turn it accepts up to 16 connections, for `acceptMs` each, and then
 * runs its deferred work. An order takes `workMs` of its time, and holds its slot for another `storeMs`.
 */
function shop({ workMs = 4, acceptMs = 0.2, storeMs = 0, limit = 256, hasLine = true }) {
  const clock = new ManualClock();
  const deferred: (() => void)[] = [];
  const turns = { defer: (action: () => void) => void deferred.push(action) };
  const endTurn = () => deferred.splice(0).map((action) => action());
  const gate = new Gate({ limit });
  const queues = new AcceptQueues(clock, turns);
  const options = { acceptDelayMs: () => queues.delayMs, clock, timers: clock, turns };
  const line = new Line({ orders: { ...PROGRAM_PATIENCE, gate } }, options);
  const listeners = Array.from({ length: 16 }, () => ({}));
  const offer = (arrivals: readonly number[], { patienceMs = Infinity, stallMs = 0 } = {}) => {
    const kernel = arrivals.map((ms) => clock.monotonic() + ms);
    const waits = { start: [] as number[], refuse: [] as number[], left: [] as number[] };
    queues.tick();
    endTurn();
    clock.advance(stallMs);
    for (let next = 0; next < kernel.length || line.length('orders') > 0; clock.advance(0.1)) {
      for (const listener of listeners) {
        const arrivedAt = kernel[next] ?? Infinity;
        if (arrivedAt > clock.monotonic()) break;
        next += 1;
        const since = clock.monotonic() - queues.accept(listener);
        clock.advance(acceptMs);
        const decide = (decision: keyof typeof waits) => {
          waits[decision].push(clock.monotonic() - arrivedAt);
          if (decision !== 'start') return;
          gate.enter();
          clock.schedule(workMs + storeMs, () => gate.leave());
          clock.advance(workMs);
        };
        const start = () => {
          const hasLeft = clock.monotonic() - arrivedAt > patienceMs;
          decide(hasLeft ? 'left' : 'start');
          return !hasLeft;
        };
        if (hasLine) line.join('orders', { since, start, refuse: () => decide('refuse') });
        else decide('start');
      }
      queues.tick();
      endTurn();
    }
    endTurn();
    return { ...waits, longestMs: Math.max(...waits.start, ...waits.refuse) };
  };
  return { line, offer, clock };
}

const steady = (rate: number, seconds: number) => Array.from({ length: rate * seconds }, (_, n) => (1000 * n) / rate);
const burst = (count: number) => Array.from({ length: count }, () => 0);

it.each([
  ['serves the first track first, but one request of the others too', 0, 99, 'ppppppppppppsapppssssssssa'],
  ['lets only the requests that begin a visit wait for new connections', 500, 99, 'ppppppppppppsapppssssssss'],
  ['shares the slots of a gate between its tracks', 0, 2, 'ppaaaaaaaaapp'],
  ['starts the minimum of a track in a turn that others have filled', 0, 99, 'ppppppppppppsaaaapppssssssssaaaa', 4],
])('Q11: the line %s', (_name, acceptDelayMs, freeSlots, expected, minPerTurn = 1) => {
  const [clock, deferred, gate] = [new ManualClock(), [] as (() => void)[], { freeSlots }];
  const inVisit = { ...PROGRAM_PATIENCE, yieldsToConnections: false, gate };
  const line = new Line(
    { p: inVisit, s: inVisit, a: { ...PROGRAM_PATIENCE, minPerTurn, gate: { freeSlots: Infinity } } },
    {
      acceptDelayMs: () => acceptDelayMs,
      clock,
      timers: clock,
      turns: { defer: (action) => void deferred.push(action) },
    },
  );
  const started: string[] = [];
  for (const name of [...Array(9).fill('a'), ...Array(9).fill('s'), ...Array(15).fill('p')]) {
    line.join(name, { since: clock.monotonic(), start: () => started.push(name) > 0, refuse: expect.unreachable });
  }
  for (let turn = 0; turn < 3; turn += 1) deferred.shift()?.();
  expect(started.join('')).toBe(expected);
});

describe('the line of a process that serves 250 orders or refuses 5,000 per second', () => {
  it.each([
    [500, 210],
    [2000, 140],
  ])('F70: at %i buyers per second, responds to all in time and sells %i', (rate, sold) => {
    const { offer, line, clock } = shop({});
    const { start, refuse, longestMs } = offer(steady(rate, 10));
    expect(start.length + refuse.length).toBe(10 * rate);
    expect(start.length / 10).toBeGreaterThan(sold);
    expect(longestMs).toBeLessThan(PROGRAM_PATIENCE.burstMs + 150);
    // After the first refusal, a long wait would serve nobody.
    expect(start.toSorted((a, b) => a - b)[Math.floor(start.length / 2)]).toBeLessThan(400);
    expect(line.isBehind('orders')).toBe(true);
    clock.advance(5000);
    expect(offer(steady(100, 5))).toMatchObject({ refuse: [], longestMs: expect.closeTo(0, -1) });
    expect(line.isBehind('orders')).toBe(false);
  });

  it('would leave the buyers waiting in the kernel without the line', () => {
    expect(shop({ hasLine: false }).offer(steady(500, 10)).longestMs).toBeGreaterThan(10_000);
  });

  it('F70: serves a burst in the order of its arrival, without a refusal', () => {
    const { start, refuse } = shop({}).offer(burst(170));
    expect([start, refuse]).toEqual([start.toSorted((a, b) => a - b), []]);
  });

  it('F70: responds to 10,000 buyers who arrive at once in little more than the time that their refusals take', () => {
    expect(shop({}).offer(burst(10_000)).longestMs).toBeLessThan(5000);
  });

  it('F70: still sells to a crowd that it cannot even refuse in time', () => {
    expect(shop({}).offer(steady(6000, 3)).start.length).toBeGreaterThan(3 * 30);
  });

  it('F70: responds in time on a machine that is so slow that the orders of one turn take over 100 ms', () => {
    const { start, longestMs } = shop({ workMs: 9, acceptMs: 0.6 }).offer(steady(1000, 10));
    expect(longestMs).toBeLessThan(1500);
    expect(start.length / 10).toBeGreaterThan(35);
  });

  it('F70: counts the time before a connection was accepted', () => {
    const { start, refuse } = shop({}).offer(burst(220), { stallMs: 3000 });
    expect(refuse.length).toBeGreaterThan(50);
    expect(start.length).toBeGreaterThanOrEqual(FEW_REQUESTS);
  });

  it('F70: refuses none of a few requests on a machine that stalls', () => {
    expect(shop({}).offer(steady(40, 3), { stallMs: 2500 }).refuse).toEqual([]);
  });

  it('F70: starts no work for buyers who have left', () => {
    const { start, left } = shop({}).offer(burst(100), { stallMs: 3000, patienceMs: 2000 });
    expect([start.length, left.length]).toEqual([0, 100]);
  });

  it('F70: does not lower the rate for a store that is slow at any load', () => {
    expect(shop({ storeMs: 600 }).offer(steady(150, 10)).refuse).toEqual([]);
  });

  it('F70: refuses even a few requests after their time if no slot becomes free', () => {
    const { start, refuse, longestMs } = shop({ storeMs: 60_000, limit: 2 }).offer(burst(5));
    expect([start.length, refuse.length, longestMs]).toEqual([2, 3, expect.closeTo(PROGRAM_PATIENCE.burstMs, -2)]);
  });

  it('refuses at once above its length', () => {
    const { line } = shop({});
    const decisions: string[] = [];
    for (let count = 0; count <= MAX_WAITING; count += 1)
      line.join('orders', {
        since: 0,
        start: () => decisions.push('start') > 0,
        refuse: () => decisions.push('refuse'),
      });
    expect([line.length('orders'), decisions]).toEqual([MAX_WAITING, ['refuse']]);
  });
});

it('P11: no slot is in use while orders wait for the provider', async () => {
  const gate = new Gate({ limit: 64 });
  const provider = Promise.withResolvers<void>();
  const orders = Array.from({ length: 1000 }, async () => {
    expect(gate.tryEnter()).toBeNull();
    await gate.outside(() => provider.promise);
    gate.leave();
  });
  expect(gate.inFlight).toBe(0);
  provider.resolve();
  await Promise.all(orders);
  expect(gate.inFlight).toBe(0);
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
