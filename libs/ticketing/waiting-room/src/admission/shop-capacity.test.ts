import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { divideTurns, sumOf } from './shares.ts';
import { type SaleOptions, VirtualSale } from '../testing/virtual-sale.ts';

const sell = (options: SaleOptions) => new VirtualSale(options).run();
const even = (dates: number) => Array(dates).fill(1);
const uneven = (dates: number) => Array.from({ length: dates }, (_, date) => 1 / (date + 1));
/** The turns per second of each queue in the last 20 seconds of a sale of one minute. */
const ratesOf = ({ halls }: VirtualSale) => halls.map(({ queue }) => queue.admittedPerSecond(60_000, 20_000));
const about = (...rates: number[]) => rates.map((rate) => expect.toSatisfy((own) => Math.abs(own / rate - 1) < 0.15));

it('Q14: leaves no turn unused, and gives a queue that wants more at most one turn less than any other', async () => {
  await fc.assert(
    fc.property(fc.nat(300), fc.array(fc.nat(60)), (total, demands) => {
      const turns = divideTurns(total, demands);
      expect(sumOf(turns, Number)).toBe(Math.min(total, sumOf(demands, Number)));
      for (const [index, own] of turns.entries()) {
        expect(own).toBeLessThanOrEqual(demands[index]!);
        if (own < demands[index]!) expect(own).toBeGreaterThanOrEqual(Math.max(...turns) - 1);
      }
    }),
  );
});

it.each([
  ['the pace of the shop', { shopPace: 30 }, {}, [10, 10, 10]],
  ['the pace of each queue', { pace: 12 }, {}, [12, 12, 12]],
  ['both paces', { pace: 12, shopPace: 15 }, {}, [5, 5, 5]],
  ['a limit of one event', { shopPace: 30 }, { maxPace: 2 }, [2, 14, 14]],
  ['a pace of one event', { shopPace: 30 }, { pace: 4 }, [4, 13, 13]],
])('Q12, Q14: three queues keep %s', (_name, options, control, rates) => {
  const sale = new VirtualSale({ fans: 3000, dates: even(3), maxSeconds: 60, ...options });
  sale.rooms.apply({ type: 'Controlled', eventId: 'date-0', queueId: 0, at: 0, control });
  expect(ratesOf(sale.run())).toEqual(about(...rates));
});

it('Q14: serves a small event as fast as an arena, which then gets the whole pace', () => {
  const sale = sell({ fans: 3000, dates: [29, 1], shopPace: 20, maxSeconds: 60 });
  expect(sale.halls[1]).toMatchObject({ fans: 100, sold: 100 });
  expect(ratesOf(sale)).toEqual([...about(20), 0]);
  expect(sale.rooms.shopCapacity.isFull).toBe(true);
});

it('Q12: does not call the shop full because one event has a low pace', () => {
  const { rooms, queue } = sell({ fans: 500, early: 400, rush: 0.05, pace: 2, maxSeconds: 5 });
  expect([queue.lastRound?.pace?.limit, rooms.shopCapacity.isFull]).toEqual(['arrivals', false]);
});

it('Q12: does not give an event the high pace that another one has, but cannot use', () => {
  const sale = new VirtualSale({ fans: 4000, dates: even(2), maxSeconds: 15 });
  sale.rooms.apply({ type: 'Controlled', eventId: 'date-0', queueId: 0, at: 0, control: { pace: 1000, maxPace: 5 } });
  expect(sale.run().halls[1]!.queue.lastRound?.pace?.limit).toBe('growth');
});

it('L18: remembers the speed of the workers if a queue opens during a pause', () => {
  const sale = sell({ fans: 1000, seatMs: () => 100, maxSeconds: 40 });
  sale.rooms.apply({ type: 'Controlled', eventId: 'date-0', queueId: 0, at: 0, control: { isPaused: true } });
  sale.run().rooms.apply({ type: 'Opened', eventId: 'other', queueId: 1, at: 80_000, draw: null });
  expect(sale.rooms.shopCapacity.pace.current(null, 0).limit).toBe('workers');
});

it('Q14: lets no queue starve if there are fewer turns than queues', () => {
  const { halls } = sell({ fans: 2000, dates: uneven(20), shopPace: 2, maxSeconds: 60 });
  for (const { queue } of halls) expect(queue.servedAt).toBeGreaterThan(45_000);
});

describe.each([
  ['10 dates', even(10)],
  ['100 dates', even(100)],
  ['30 dates of different popularity', uneven(30)],
])('a tour of %s', { tags: 'long' }, (_name, dates) => {
  it.each<[string, SaleOptions]>([
    ['a rush', {}],
    ['a lobby', { early: 5000 }],
    ['slow shoppers', { shoppingS: 120 }],
    ['a slow database', { fans: 1200, pairs: 1000, seatMs: () => 100 }],
  ])('Q10, Q14: sells like one date, with %s', (_case, change) => {
    const options = { fans: 6000, pairs: 5000, api: () => 100, ...change };
    const [one, tour] = [sell(options), sell({ ...options, dates })];
    expect(tour.halls.filter(({ sold, pairs }) => sold < pairs)).toEqual([]);
    expect(tour.withoutSeats).toBe(0);
    expect(tour.secondOf(1)).toBeLessThan(1.2 * one.secondOf(1));
    expect(tour.waits.poll.length).toBeLessThan(2 * one.waits.poll.length);
    for (const step of ['place', 'basket', 'ticket', 'asleep'] as const)
      expect(tour.wait(step, 0.9), step).toBeLessThan(2 + 1.5 * one.wait(step, 0.9));
  });

  it('L18: brakes the sum of the paces that are set for its dates', () => {
    const sale = sell({ fans: 6000, api: () => 50, dates, pace: Math.ceil(100 / dates.length) });
    expect(sale.limits).toContain('api');
    expect(sale.wait('ticket', 1)).toBeLessThan(6);
  });
});
