import { describe, expect, it } from 'vitest';
import { maxHoldMs, mustPause, nextRound } from './admission.ts';
import { Pace } from './pace.ts';
import { pollDelayMs, pollSchedule } from './position.ts';
import { CHECK_IN_MS, goneMs, maxPollMs } from './presence.ts';
import { Queue } from './queue.ts';

const SALE = {
  shoppingS: 10,
  api: (_second: number): number => 200,
  /** At 1, the API's time grows in proportion to its load. At 2/3, it is as measured on two shared cores. */
  exponent: 2 / 3,
  strength: 1,
  entryShare: 0.35,
  workers: 1e6,
  pairs: 1e6,
  leaving: Infinity,
  perBuyer: 2,
  seconds: 300,
};

/**
 * Sells pairs of seats, second by second. The API serves `api(second)` orders per second, and the workers `workers`. A buyer
 * takes a basket after a quarter of the shopping time, and every `leaving`th one abandons it.
 */
function sell(options: Partial<typeof SALE>) {
  const { shoppingS, api, strength, exponent, entryShare, workers, pairs, leaving, perBuyer, seconds } = {
    ...SALE,
    ...options,
  };
  const fields = { eventId: 'gala', queueId: 0 };
  const [queue, pace] = [new Queue({ type: 'Opened', ...fields, at: 0, draw: null }), new Pace()];
  const due: (() => void)[][] = [];
  const later = (second: number, action: () => void) => (due[Math.ceil(second)] ??= []).push(action);
  const [holders, paying, confirmed, paces] = [new Set<string>(), [] as string[], [] as number[], [] as number[]];
  const [expired, holdsS] = [new Set<string>(), new Set<number>()];
  let [sold, lag, withoutSeats, second] = [0, 0, 0, 0];
  const shop = (sessionId: string, number: number) => {
    const takesS = shoppingS * (0.6 + 0.8 * ((number * 0.618) % 1));
    queue.apply({ type: 'Entered', ...fields, at: 1000 * second, sessionId });
    later(second + takesS / 4, () => {
      if (sold + holders.size >= pairs) return void (withoutSeats += 1);
      holders.add(sessionId);
      const holdS = Math.min(240, maxHoldMs(queue.waiting, queue.lastRound?.outlook?.likelyTurns) / 1000);
      holdsS.add(holdS);
      if (number % leaving > 0) later(second + 0.75 * takesS, () => paying.push(sessionId));
      else later(second + holdS, () => holders.delete(sessionId) && expired.add(sessionId));
    });
  };
  for (; second < seconds && sold < pairs; second += 1) {
    const now = 1000 * second;
    while (queue.uncalled < (pairs < 1e6 ? pairs : 1000))
      queue.apply({ type: 'Joined', ...fields, at: now, sessionId: `${queue.places + 1}` });
    for (const action of due[second] ?? []) action();
    for (const sessionId of paying.splice(0, api(second))) {
      queue.apply({ type: 'Ordered', ...fields, at: now, sessionId, orderId: sessionId });
      holders.delete(sessionId);
      [sold, lag] = [sold + 1, lag + 1];
    }
    confirmed.push(Math.min(lag, workers));
    lag -= confirmed.at(-1)!;
    const ordersPerSecond = queue.shoppers.ordersPerSecond(now);
    const entriesPerSecond = queue.shoppers.entriesPerSecond(now);
    const load = (entryShare * entriesPerSecond + (1 - entryShare) * ordersPerSecond) / (api(second) || 1);
    pace.adjust({
      now,
      ordersPerSecond,
      entriesPerSecond,
      strength,
      utilization: Math.min(1, 0.05 + 0.95 * load ** exponent),
      isSlow: paying.length > 0.3 * api(second),
      isProviderSlow: false,
      confirmedPerSecond: lag > 1.5 * workers ? workers : null,
      shoppingMs: queue.shoppers.shoppingMs,
    });
    paces.push(pace.perSecond);
    const seats = {
      free: 2 * (pairs - sold - holders.size),
      unsold: 2 * (pairs - sold),
      holders,
      expired,
      perBuyer,
      at: now,
    };
    const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 1e6, threshold: 0 };
    const facts = {
      now,
      seats,
      isPaused: mustPause({ drainMs: (1000 * lag) / workers, isDraining: true, accepted: 1, failed: 0 }),
      pace: pace.perSecond,
      ...limits,
    };
    const round = nextRound(queue, facts);
    if (round?.type !== 'Admitted') continue;
    queue.apply({ ...round, ...fields, at: now });
    for (const number of round.numbers ?? []) shop(`${number}`, number);
  }
  const sum = (from: number, to: number) => confirmed.slice(from, to).reduce((a, b) => a + b, 0);
  /** The confirmed orders per second, for each ten seconds from `from` on. */
  const rates = (from: number) =>
    Array.from({ length: (second - from) / 10 }, (_, n) => sum(from + 10 * n, from + 10 * n + 10) / 10);
  const secondOf = (share: number) => confirmed.findIndex((_, to) => sum(0, to + 1) >= share * pairs);
  return { holdsS: [...holdsS], rates, secondOf, withoutSeats, pace: Math.max(...paces.slice(0.6 * seconds)) };
}

describe.each([10, 120])('the pace, with a shopping time of %i s', (shoppingS) => {
  const seconds = 150 + 3 * shoppingS;

  it.each([
    ['a slow API', 70, { api: (): number => 70 }],
    ['an API with a fifth of a core', 12, { api: (): number => 12, strength: 0.2 }],
    ['a quick API', 250, { api: (): number => 250 }],
    ['an API without larger batches', 250, { api: (): number => 250, exponent: 1 }],
    ['an API with cheap entries', 250, { api: (): number => 250, entryShare: 0.2 }],
    ['an API with costly entries', 250, { api: (): number => 250, entryShare: 0.6 }],
    ['slow workers', 80, { workers: 80 }],
  ])('L18: settles close to what %s can take, without swinging', (_name, capacity, shop) => {
    const { rates, pace } = sell({ shoppingS, seconds, ...shop });
    expect(Math.min(...rates(0.6 * seconds))).toBeGreaterThan(0.7 * capacity);
    expect(pace).toBeLessThan(1.25 * capacity);
  });

  it('L18: uses only two thirds of an API that gains much more from its batches than the measured one', () => {
    const { rates } = sell({ shoppingS, seconds, api: () => 250, exponent: 0.5 });
    expect(Math.min(...rates(0.6 * seconds))).toBeGreaterThan((2 / 3) * 250);
  });

  it('Q5: sells the last twentieth within three shopping times, and every admitted buyer finds seats', () => {
    const { secondOf, withoutSeats } = sell({ shoppingS, seconds, pairs: 10_000 });
    expect(secondOf(1)).toBeGreaterThan(0);
    expect(secondOf(1) - secondOf(0.95)).toBeLessThan(3 * shoppingS);
    expect(withoutSeats).toBe(0);
  });
});

it('Q5: admits nobody without seats if the baskets so far were a little smaller than the later ones', () => {
  const { secondOf, withoutSeats } = sell({ seconds: 180, pairs: 10_000, perBuyer: 1.96 });
  expect(secondOf(1)).toBeGreaterThan(0);
  expect(withoutSeats).toBe(0);
});

it('L18: finds the capacity of a weak API that is always busy, by raising the pace while it is quick', () => {
  const { rates, pace } = sell({ api: () => 18, strength: 0.1, exponent: 0 });
  expect(Math.min(...rates(90))).toBeGreaterThan(0.7 * 18);
  expect(pace).toBeLessThan(1.25 * 18);
});

it('L18: returns to its pace after an outage', () => {
  const { rates } = sell({ seconds: 160, api: (second) => (second >= 60 && second < 80 ? 0 : 200) });
  expect(Math.min(...rates(120))).toBeGreaterThan(140);
});

describe('an API whose time goes into polls and small batches', () => {
  const load = {
    entriesPerSecond: 0,
    strength: 1,
    utilization: 1,
    isSlow: false,
    isProviderSlow: false,
    confirmedPerSecond: null,
    shoppingMs: 15_000,
  };

  it('L18: admits few during a rush of arrivals, and has its whole pace back afterwards', () => {
    const pace = new Pace();
    const admitted = Array.from({ length: 12 }, (_, second) => {
      const places = 1200 * Math.min(10, second + 1);
      pace.adjust({ ...load, now: 1000 * second, places, ordersPerSecond: 10, isSlow: true });
      return pace.besideArrivals;
    });
    expect(admitted).toEqual([...Array(10).fill(16), 80, 80]);
  });

  const pacesAt = (seconds: readonly { utilization: number; isSlow?: boolean }[]) => {
    const [pace, rates] = [new Pace(), { ordersPerSecond: 100, entriesPerSecond: 100 }];
    return seconds.map((facts, second) => {
      pace.adjust({ ...load, ...rates, now: 1000 * second, ...facts });
      return Math.round(pace.perSecond);
    });
  };

  it('L18: gets more buyers while it has time, and fewer before its orders are slow', () => {
    expect(pacesAt([0.75, 0.75, 0.75, 1, 1].map((utilization) => ({ utilization })))).toEqual([93, 102, 109, 103, 99]);
  });

  it('L18: takes two slow seconds for a stall', () => {
    const paces = pacesAt([false, true, true, true].map((isSlow) => ({ utilization: 0.75, isSlow })));
    expect(paces).toEqual([93, 93, 93, 80]);
  });

  it.each([
    [5, 131],
    [6, 95],
  ])('L18: after %i slow seconds, returns to a pace of %i', (slowSeconds, expected) => {
    const seconds = Array.from({ length: 40 }, (_, second) => ({ utilization: 0.75, isSlow: second < slowSeconds }));
    expect(pacesAt(seconds).at(-1)).toBe(expected);
  });

  it('L18: rises to at most twice its orders', () => {
    expect(pacesAt(Array.from({ length: 30 }, () => ({ utilization: 0.1 }))).at(-1)).toBe(200);
  });
});

describe('several APIs', () => {
  const calm = {
    coreShare: 1,
    coreSpeed: 1,
    utilization: 0.4,
    machineUtilization: 0.3,
    isSlow: false,
    isProviderSlow: false,
  };

  /** Returns the pace after each phase of 30 s, in which these APIs together serve `served` buyers per second. */
  function pacesWith(served: number, ...phases: readonly (readonly Partial<typeof calm>[])[]): number[] {
    const fields = { eventId: 'gala', queueId: 0, at: 0 };
    const queue = new Queue({ type: 'Opened', ...fields, draw: null });
    return phases.map((apis) => {
      for (let second = 0; second < 30; second += 1) {
        fields.at += 1000;
        for (let buyer = 0; buyer < served; buyer += 1) {
          queue.shoppers.enter('ann', fields.at);
          queue.shoppers.order('ann', fields.at, null);
        }
        for (const [index, api] of apis.entries()) {
          const load = { api: `${index}`, confirmedPerSecond: null, ...calm, ...api };
          queue.apply({ type: 'Present', ...fields, numbers: [], load });
        }
      }
      return Math.round(queue.pace.perSecond);
    });
  }

  it('L18: follow the busiest one, from when it joins until it dies', () => {
    expect(pacesWith(200, [{}, {}], [{}, {}, { utilization: 1 }], [{}, {}])).toEqual([400, 170, 400]);
    expect(pacesWith(200, [{}, { isSlow: true }])).toEqual([160]);
  });

  it('L18: count as one if they share a busy machine', () => {
    const busy = { machineUtilization: 1 };
    expect(pacesWith(200, [busy, busy, busy])).toEqual([170]);
  });

  it('L18: go below the start pace on a saturated machine, unless each has a quota of its own', () => {
    const busy = { machineUtilization: 1 };
    const limited = { ...busy, coreShare: 0.4 };
    expect(pacesWith(60, [busy], [busy, busy, busy], [limited, limited, limited])).toEqual([160, 64, 80]);
  });

  it('L18: start at the pace that the weakest can take its part of', () => {
    expect(pacesWith(0, [{ coreShare: 0.2 }], [{ coreShare: 0.2 }, {}, {}])).toEqual([16, 48]);
  });

  it('L18: start slower on slow cores, however many they are, because they may share them', () => {
    const slow = { coreSpeed: 0.5 };
    expect(pacesWith(0, [{ ...slow, coreShare: 0.2 }], [slow], [slow, slow, slow])).toEqual([8, 40, 40]);
  });
});

it('L18: reaches its pace within the first tenth of a sale with short shopping times', () => {
  const { secondOf } = sell({ pairs: 10_000 });
  expect(8000 / (secondOf(0.9) - secondOf(0.1))).toBeGreaterThan(0.75 * 200);
});

it('Q5: offers the last single seat only when no shopper is filling a basket', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const queue = new Queue({ type: 'Opened', ...fields, draw: null });
  for (const sessionId of ['ann', 'bob']) queue.apply({ type: 'Joined', ...fields, sessionId });
  queue.apply({ type: 'Admitted', ...fields, round: 1, upTo: 1, numbers: [1], phase: 'admitting', seatsLeft: 2 });
  const seats = { free: 1, unsold: 2, holders: new Set(['ann']), at: 1000 };
  const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 10, threshold: 0 };
  const facts = { now: 1000, seats, isPaused: false, pace: 80, ...limits };
  expect(nextRound(queue, facts)).toMatchObject({ phase: 'last-seats', numbers: [] });
  queue.apply({ type: 'Ordered', ...fields, at: 1500, sessionId: 'ann', orderId: 'order' });
  // Only a count from after the order shows whether it has left that seat.
  expect(nextRound(queue, { ...facts, now: 2000 })).toMatchObject({ phase: 'last-seats', numbers: [] });
  expect(nextRound(queue, { ...facts, now: 2000, seats: { ...seats, at: 2000 } })).toMatchObject({ numbers: [2] });
});

it('Q5: admits one buyer for the last pair if the baskets so far were a little smaller', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const queue = new Queue({ type: 'Opened', ...fields, draw: null });
  for (const sessionId of ['ann', 'bob']) queue.apply({ type: 'Joined', ...fields, sessionId });
  const seats = { free: 2, unsold: 2, perBuyer: 1.97, at: 1000 };
  const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 10, threshold: 0 };
  expect(nextRound(queue, { now: 1000, seats, isPaused: false, pace: 80, ...limits })).toMatchObject({ numbers: [1] });
});

it('Q5: does not wait for one whole hold after another if a tenth of the baskets are abandoned', () => {
  const { secondOf, withoutSeats } = sell({ pairs: 10_000, leaving: 10, seconds: 600 });
  expect([secondOf(1) > 0, withoutSeats]).toEqual([true, 0]);
  expect(secondOf(0.95)).toBeLessThan(240);
});

it('Q5: holds seats briefly from the first basket on, but only if the queue wants more than there are', () => {
  expect(sell({ pairs: 10_000, seconds: 30 }).holdsS).toEqual([90]);
  expect(sell({ seconds: 30 }).holdsS).toEqual([240]);
});

it('Q5: passes on the seats of an expired basket at once, although its buyer still counts as a shopper', () => {
  const { secondOf } = sell({ pairs: 2, leaving: 2, shoppingS: 4 });
  expect(secondOf(1)).toBeGreaterThan(90);
  expect(secondOf(1)).toBeLessThan(100);
});

it.each([1000, 12_000, 100_000])('Q10: a queue of %i buyers polls less than 1,000 times per second', (waiting) => {
  const rates = Array.from({ length: waiting }, (_, ahead) => 1000 / pollDelayMs(ahead, 150, waiting));
  expect(rates.reduce((a, b) => a + b)).toBeLessThan(1000);
  expect(goneMs(waiting)).toBeGreaterThan(CHECK_IN_MS + maxPollMs(waiting));
});

it('Q10: the buyers of a weak shop expect a slower queue, and poll less often', () => {
  expect([1, 0.1].map((strength) => Math.round(pollSchedule(5, 2500, strength).msPerPlace))).toEqual([11, 111]);
  expect([1, 0.5, 0.1].map((strength) => pollSchedule(5, 2500, strength).maxMs)).toEqual([19_000, 19_000, 59_000]);
});

it('Q10: the buyers of a weak shop do not count as gone during their longer pause', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const queue = new Queue({ type: 'Opened', ...fields, draw: null });
  queue.pace.strength = 0.1;
  const numbers = Array.from({ length: 2500 }, (_, index) => index + 1);
  for (const number of numbers) queue.apply({ type: 'Joined', ...fields, sessionId: `${number}` });
  queue.apply({ type: 'Present', ...fields, numbers });
  while (queue.waiting === 2500) queue.apply({ type: 'Present', ...fields, at: (fields.at += 1000), numbers: [] });
  expect(fields.at).toBe(75_000);
});
