import { describe, expect, it } from 'vitest';
import { type SaleOptions, VirtualSale } from '../testing/virtual-sale.ts';
import { Pace } from './pace.ts';
import { pollDelayMs, pollSchedule } from '../poll-schedule.ts';
import { CHECK_IN_MS, goneMs, maxPollMs } from '../queue/presence.ts';
import { nextStep, NO_LIMITS, replay } from '../testing/replayed-queue.ts';

/** The API refuses a basket or an order that has waited this long. */
const REFUSAL_S = 6;
const PLACE_REFUSAL_S = 12;

const sell = (options: SaleOptions) => new VirtualSale(options).run();
const changesAt = (at: number, before: number, after: number) => (second: number) => (second < at ? before : after);
const longestWait = (sale: VirtualSale) =>
  Math.max(...(['entry', 'basket', 'ticket'] as const).map((step) => sale.wait(step, 1)));

describe.each([2, 12, 60])('the pace, with a shopping time of %i s', { tags: 'long' }, (shoppingS) => {
  it.each([
    [10, 1500],
    [22, 3000],
    [165, 10_000],
  ])('L18: uses much of an API for %i orders per second by default, and nobody is refused', (capacity, fans) => {
    const sale = sell({ shoppingS, fans, api: () => capacity });
    expect(sale.rate()).toBeGreaterThan((shoppingS < 60 ? 0.65 : 0.4) * capacity);
    expect(longestWait(sale)).toBeLessThan(REFUSAL_S);
  });

  it('L18: keeps a pace that is set from the first orders on', () => {
    const sales = [1, 2, 3].map((seed) => sell({ seed, shoppingS, fans: 9000, api: () => 60, pace: 45 }));
    const from = 30 + 2 * shoppingS;
    const [lowest, median] = sales.map((sale) => sale.rate(from, from + 60) / 45).sort((a, b) => a - b);
    expect(median).toBeCloseTo(1, 0.7);
    // Stalls that come close together count as an overload, which lowers the pace for a while.
    expect(lowest).toBeGreaterThan(0.8);
    for (const sale of sales) expect(sale.wait('ticket', 0.99)).toBeLessThan(2);
  });

  it('L18: lowers a pace that is set twice as high as the API can take, and says so', () => {
    const sale = sell({ shoppingS, fans: 6000, api: () => 40, pace: 80 });
    expect(sale.limits).toContain('api');
    expect(sale.rate()).toBeGreaterThan(0.6 * 40);
    expect(sale.wait('basket', 0.95)).toBeLessThan(REFUSAL_S);
    expect(sale.wait('ticket', 1)).toBeLessThan(REFUSAL_S);
  });

  it.each([
    [100, null],
    [100, 140],
    [25, null],
  ])('L18: lets fans wait in the queue if a seat takes %i ms, with the pace %s', (ms, pace) => {
    const capacity = 1000 / ms / 2;
    const sale = sell({ shoppingS, pace, fans: 200 * capacity, seatMs: () => ms });
    expect(sale.rate()).toBeGreaterThan(0.75 * capacity);
    expect(sale.wait('ticket', 0.5)).toBeLessThan(5);
    // The first hundred are in the shop before the queue opens.
    expect(sale.wait('ticket', 1)).toBeLessThan(25);
    expect(sale.limits[100]).toBe('workers');
  });

  it('L18: counts added workers within half a minute', () => {
    const options = { shoppingS, fans: 1200, seatMs: () => 100, workers: changesAt(100, 1, 3), maxSeconds: 130 };
    const admitted = sell(options).queue.admittedPerSecond(130_000, 5000);
    expect(admitted).toBeGreaterThan(2 * 5);
    expect(admitted).toBeLessThan(3 * 5);
  });

  it('L18: follows a database whose speed halves, before orders are refused', () => {
    const sale = sell({ shoppingS, fans: 1500, seatMs: changesAt(90, 50, 100) });
    expect(sale.wait('ticket', 1)).toBeLessThan(10 + 0.75 * shoppingS);
    expect(sale.waits.ticket.at(-1)).toBeLessThan(5);
  });

  it.each([null, 22])('L18: follows an API whose capacity halves, with the pace %s', (pace) => {
    const sale = sell({ shoppingS, pace, fans: 3500, api: changesAt(90, 30, 15) });
    expect(sale.rate(120)).toBeGreaterThan(0.6 * 15);
    // Those who are in the shop at that moment can wait longer for a basket.
    expect(sale.wait('basket', 0.9)).toBeLessThan(REFUSAL_S);
    expect(sale.wait('ticket', 1)).toBeLessThan(REFUSAL_S);
  });

  it('L18: follows an API whose capacity doubles', () => {
    const sale = sell({ shoppingS, fans: 4000, api: changesAt(90, 12, 24) });
    expect(sale.rate(sale.secondOf(0.7))).toBeGreaterThan(12);
    expect(sale.wait('ticket', 1)).toBeLessThan(REFUSAL_S);
  });

  it('L18: returns to its pace after an outage', () => {
    const sale = sell({ shoppingS, fans: 5000, pace: 15, api: (second) => (second >= 120 && second < 140 ? 0 : 20) });
    expect(sale.rate(160 + shoppingS)).toBeGreaterThan(0.85 * 15);
  });

  it('Q5: sells the last twentieth within three shopping times, and every admitted buyer finds seats', () => {
    const sale = sell({ shoppingS, fans: 3000, pairs: 2500 });
    expect([sale.confirmedAt.length, sale.withoutSeats]).toEqual([2500, 0]);
    expect(sale.secondOf(1) - sale.secondOf(0.95)).toBeLessThan(3 * shoppingS + 4);
  });
});

it.each([2, 12])(
  'L18: a fast shop with a pace of 1,500 reaches 1,000 orders per second, with %i s of shopping',
  { tags: 'long' },
  (shoppingS) => {
    const sale = sell({ shoppingS, fans: 45_000, api: () => 2000, apis: 3, pace: 1500 });
    expect(sale.rate()).toBeGreaterThan(1000);
    expect(sale.wait('asleep', 0.99)).toBeLessThan(5);
    expect(longestWait(sale)).toBeLessThan(REFUSAL_S);
  },
);

it('L18: wakes the pages of a fast shop in time while its automatic pace rises', { tags: 'long' }, () => {
  const sale = sell({ fans: 30_000, api: () => 2000, apis: 3 });
  expect(sale.rate(sale.secondOf(0.7))).toBeGreaterThan(400);
  expect(sale.wait('asleep', 0.99)).toBeLessThan(5);
});

it('L18: does not hold back workers that are always busy, but get faster with larger batches', () => {
  expect(sell({ fans: 6000, pace: 140, fixedMs: 400 }).rate()).toBeGreaterThan(0.85 * 140);
});

it('L18: floods slow workers that do not report their speed, and then follows their backlog', () => {
  const sale = sell({ fans: 4000, seatMs: () => 25, doWorkersReport: false });
  expect(sale.wait('ticket', 1)).toBeGreaterThan(25);
  expect(sale.wait('ticket', 0.5)).toBeLessThan(10);
  expect(sale.rate()).toBeGreaterThan(0.75 * 20);
});

it('L18: gives places first in a rush of arrivals', () => {
  const sale = sell({ fans: 5000, api: () => 60, pace: 45, shoppingS: 2 });
  expect(sale.limits[10]).toBe('arrivals');
  expect(sale.wait('place', 1)).toBeLessThan(2);
});

it('L18: makes room for new visitors whom a busy API keeps waiting', { tags: 'long' }, () => {
  const sale = sell({ api: changesAt(40, 100, 85), rush: 2, pace: 95, fans: 20_000, maxSeconds: 200 });
  expect(sale.wait('place', 1)).toBeLessThan(PLACE_REFUSAL_S);
});

it.each([null, 130, 200])(
  'L18: does not leave admitted buyers waiting for a busy API, with the pace %s',
  { tags: 'long' },
  (pace) => {
    expect(sell({ api: () => 110, pace }).wait('turn', 1)).toBeLessThan(PLACE_REFUSAL_S);
  },
);

it('L18: does not take a burst of places for the capacity of an overloaded API', () => {
  const pace = new Pace();
  const load = {
    strength: 1,
    paceSetting: 150,
    ordersPerSecond: 90,
    entriesPerSecond: 90,
    shoppingMs: 12_000,
    newcomers: 0,
  };
  const workers = { workersPerSecond: 1000, confirmedPerSecond: null, backlog: 0 };
  for (let second = 0; second < 10; second += 1)
    pace.adjust({ ...load, ...workers, now: 1000 * second, slowPart: 'api', places: second < 8 ? 0 : 1200 });
  expect(pace.lasting(150)).toBeLessThan(100);
});

it('L18: remembers the pace with the admitted and the confirmed rate', () => {
  const { points } = sell({ fans: 2000, pace: 20, maxSeconds: 60 }).queue.history;
  expect(points).toHaveLength(58);
  expect(points).toContainEqual({ at: expect.any(Number), pace: 20, admitted: 20, confirmed: expect.closeTo(20, 0) });
});

it('Q5: admits nobody without seats if the baskets so far were a little smaller than the later ones', () => {
  const sale = sell({ fans: 3000, pairs: 2500, perBuyer: 1.96 });
  expect([sale.confirmedAt.length, sale.withoutSeats]).toEqual([2500, 0]);
});

it('Q5: offers the last single seat only when no shopper is filling a basket', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const queue = replay({ type: 'Opened', ...fields, draw: null });
  for (const sessionId of ['ann', 'bob']) queue.rooms.apply({ type: 'Joined', ...fields, sessionId });
  queue.rooms.apply({ type: 'Admitted', ...fields, round: 1, upTo: 1, numbers: [1], phase: 'admitting', seatsLeft: 2 });
  const seats = { free: 1, unsold: 2, holders: new Set(['ann']), at: 1000 };
  const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 10, threshold: 0 };
  const facts = { now: 1000, seats, areOrdersFailing: false, pace: 80, ...limits };
  expect(nextStep(queue, facts)).toMatchObject({ phase: 'last-seats', numbers: [] });
  queue.rooms.apply({ type: 'Ordered', ...fields, at: 1500, sessionId: 'ann', orderId: 'order' });
  // Only a count from after the order shows whether it has left that seat.
  expect(nextStep(queue, { ...facts, now: 2000 })).toMatchObject({ phase: 'last-seats', numbers: [] });
  expect(nextStep(queue, { ...facts, now: 2000, seats: { ...seats, at: 2000 } })).toMatchObject({ numbers: [2] });
});

it('Q5: admits one buyer for the last pair if the baskets so far were a little smaller', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const queue = replay({ type: 'Opened', ...fields, draw: null });
  for (const sessionId of ['ann', 'bob']) queue.rooms.apply({ type: 'Joined', ...fields, sessionId });
  const seats = { free: 2, unsold: 2, perBuyer: 1.97, at: 1000 };
  const limits = { paymentsPerSecond: Infinity, paymentDelayMs: 0, maxShoppers: 10, threshold: 0 };
  expect(nextStep(queue, { now: 1000, seats, areOrdersFailing: false, pace: 80, ...limits })).toMatchObject({
    numbers: [1],
  });
});

it('Q5: does not wait for one whole hold after another if a tenth of the baskets are abandoned', () => {
  const sale = sell({ fans: 4000, pairs: 2500, leaving: 10, maxSeconds: 600 });
  expect([sale.confirmedAt.length, sale.withoutSeats]).toEqual([2500, 0]);
  expect(sale.secondOf(0.95)).toBeLessThan(240);
});

it('Q5: holds seats briefly from the first basket on, but only if the queue wants more than there are', () => {
  expect([...sell({ fans: 3000, pairs: 1000, maxSeconds: 30 }).holdsS]).toEqual([90]);
  expect([...sell({ fans: 3000, maxSeconds: 30 }).holdsS]).toEqual([240]);
});

it('Q5: passes on the seats of an expired basket at once, although its buyer still counts as a shopper', () => {
  const sale = sell({ fans: 5, pairs: 2, leaving: 2, shoppingS: 4 });
  expect(sale.secondOf(1)).toBeGreaterThan(90);
  expect(sale.secondOf(1)).toBeLessThan(105);
});

it.each([1000, 12_000, 100_000])('Q10: a queue of %i buyers polls less than 1,000 times per second', (waiting) => {
  const rates = Array.from({ length: waiting }, (_, ahead) => 1000 / pollDelayMs(ahead, 150, waiting));
  expect(rates.reduce((a, b) => a + b)).toBeLessThan(1000);
  expect(goneMs(maxPollMs(waiting))).toBeGreaterThan(CHECK_IN_MS + maxPollMs(waiting));
});

describe('the reports of the APIs', () => {
  const fields = { eventId: 'gala', queueId: 0, at: 0 };
  const calm = {
    coreShare: 1,
    coreSpeed: 1,
    isSlow: false,
    isProviderSlow: false,
    confirmedPerSecond: null,
    workersPerSecond: 1000,
  };
  const numbers = Array.from({ length: 2500 }, (_, index) => index + 1);

  /** Returns a queue of 2,500 buyers after ten seconds of reports for each phase. */
  function queueAfter(...phases: readonly (readonly Partial<typeof calm>[])[]) {
    const queue = replay({ type: 'Opened', ...fields, draw: null });
    for (const number of numbers) queue.rooms.apply({ type: 'Joined', ...fields, sessionId: `${number}` });
    for (let second = 0; second < 10 * phases.length; second += 1)
      for (const [index, api] of phases[Math.floor(second / 10)]!.entries())
        queue.rooms.apply({
          type: 'Present',
          ...fields,
          at: 1000 * second,
          numbers,
          load: { api: `${index}`, ...calm, ...api },
        });
    return queue;
  }

  it('L18: start at the pace that the weakest can take its part of, until it dies', () => {
    const weak = { coreShare: 0.25 };
    const queues = [queueAfter([weak]), queueAfter([{}, {}, weak]), queueAfter([{}, {}, weak], [{}, {}])];
    expect(queues.map(({ rooms }) => rooms.shopCapacity.pace.current(null, 0).perSecond)).toEqual([40, 120, 160]);
  });

  it('L18: name what any of them waits for, however busy they look', () => {
    const limits = [{}, { isSlow: true }, { isProviderSlow: true }].map(
      (api) => queueAfter([{}, api]).rooms.shopCapacity.pace.current(200, 0).limit,
    );
    expect(limits).toEqual(['setting', 'api', 'provider']);
  });

  it('L18: keep the pace low after an overload, until the operator sets a new one', () => {
    const { rooms } = sell({ fans: 3000, api: () => 20, pace: 60, maxSeconds: 100 });
    expect(rooms.shopCapacity.pace.lasting(60)).toBeLessThan(0.75 * 60);
    rooms.apply({ type: 'Controlled', ...fields, eventId: 'date-0', control: { pace: 60 } });
    expect(rooms.shopCapacity.pace.lasting(60)).toBe(60);
  });

  it('Q10: let buyers poll as often as the APIs can afford', () => {
    const shops = [[{ coreShare: 0.1 }], [{}], [{}, {}]];
    const queues = shops.map((apis) => queueAfter(apis));
    expect(queues.map((queue) => pollSchedule(queue.rooms.shopCapacity, queue, NO_LIMITS).maxMs)).toEqual([
      59_000, 14_000, 11_500,
    ]);
  });

  it('Q10: keep the buyers of a weak shop present during their longer pause', () => {
    const queue = queueAfter([{ coreShare: 0.1 }]);
    let silentMs = 0;
    while (queue.waiting === 2500)
      queue.rooms.apply({ type: 'Present', ...fields, at: 9000 + (silentMs += 1000), numbers: [] });
    expect(silentMs).toBe(75_000);
  });
});
