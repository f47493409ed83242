import { describe, expect, it } from 'vitest';
import { admissionCount } from '../admission/admission.ts';
import { isCrowd, isStrained } from '../calendar/crowd.ts';
import { draw } from './draw.ts';
import { OLD_QUEUE_MS, NO_SHOW_MS, TURN_MS } from './queue.ts';
import { nextStep, replay, replayRooms, type StepFacts } from '../testing/replayed-queue.ts';
import { SHOPPING_MS } from '../pace/purchases.ts';
import { type QueueRecord, queueRecordSchema } from '@seatlog/booking';

const fields = { eventId: 'gala', queueId: 1, at: 0 };
const opened = { type: 'Opened', ...fields, draw: null } as const;
const joined = (sessionId: string) => ({ type: 'Joined', ...fields, sessionId }) as const;
const ordered = (sessionId: string, orderId: string) => ({ type: 'Ordered', ...fields, sessionId, orderId }) as const;
const admitted = (round: number, upTo: number) =>
  ({ type: 'Admitted', ...fields, round, upTo, phase: 'admitting', seatsLeft: 100 }) as const;
const three = [opened, ...['ann', 'bob', 'cy'].map(joined)];

const unlimited = { pace: 50, paymentsPerSecond: Infinity, paymentDelayMs: 0 };
/** An API with half of a fast core, and quick workers. */
const load = {
  api: 'a',
  coreShare: 1,
  coreSpeed: 0.5,
  isSlow: false,
  isProviderSlow: false,
  confirmedPerSecond: null,
  workersPerSecond: 1000,
};

describe('a queue', () => {
  it('Q2: numbers buyers in the order of their first records', () => {
    const queue = replay(opened, ...['bob', 'ann', 'bob', 'cy'].map(joined));
    expect(['ann', 'bob', 'cy'].map((buyer) => queue.placeOf(buyer, 0)?.number)).toEqual([2, 1, 3]);
  });

  it('Q2: draws once among early buyers, within the limit per address', () => {
    const early = ['a', 'b', 'c', 'd', 'e', 'f'];
    const queue = replay(
      { ...opened, draw: { maxPerAddress: 6 } },
      ...[...early, 'seventh'].map((buyer) => ({ ...joined(buyer), earlyFrom: 'home' })),
      joined('late'),
      { ...joined('neighbour'), earlyFrom: 'next door' },
      { type: 'Drawn', ...fields, seed: 'first' },
      { type: 'Drawn', ...fields, seed: 'second' },
      joined('later'),
    );
    const expected = [...draw([...early, 'neighbour'], 'first'), 'seventh', 'late', 'later'];
    expect(expected.map((buyer) => queue.placeOf(buyer, 0)?.number)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });

  it('Q2: draws all orders equally often', () => {
    const results = Array.from({ length: 24_000 }, (_, seed) => draw(['a', 'b', 'c'], String(seed)).join(''));
    const counts = [...Map.groupBy(results, (order) => order).values()].map(({ length }) => length);
    expect(counts).toHaveLength(6);
    // Four standard deviations.
    for (const count of counts) expect(Math.abs(count - 4000)).toBeLessThan(230);
    expect(draw([], 'seed')).toEqual([]);
  });

  it('Q6: ignores the competing records of other processes', () => {
    const other = { ...fields, queueId: 2 };
    const queue = replay(...three, { ...opened, ...other }, admitted(1, 1), admitted(1, 3), {
      type: 'Closed',
      ...other,
    });
    expect([queue.id, queue.places, queue.admitted]).toEqual([1, 3, 1]);
    expect(replayRooms(...three, { type: 'Closed', ...fields }).queues.size).toBe(0);
    expect(replay(...three, { ...opened, queueId: 2 + OLD_QUEUE_MS }).places).toBe(0);
  });

  it('Q4: accepts one order per place', () => {
    const renewed = { ...joined('ann'), replaces: 1 };
    const queue = replay(
      ...three,
      ...[admitted(1, 1), ordered('ann', 'first'), ordered('ann', 'second')],
      ...[renewed, renewed, ordered('ann', 'early')],
      ...[admitted(2, 4), ordered('ann', 'first'), ordered('ann', 'in turn')],
    );
    expect(['first', 'second', 'early', 'in turn'].filter((id) => queue.hasOrder(id))).toEqual(['first', 'in turn']);
    expect(queue.placeOf('ann', 0)).toMatchObject({ state: 'used', number: 4 });
  });

  it('Q5: stops waiting for buyers who do not order, but keeps their turn', () => {
    const queue = replay(
      ...three,
      admitted(1, 3),
      { type: 'Entered', ...fields, sessionId: 'ann' },
      { type: 'Left', ...fields, sessionId: 'cy', number: 3 },
    );
    expect([0, NO_SHOW_MS, SHOPPING_MS].map((now) => queue.shoppers.count(now))).toEqual([2, 1, 0]);
    expect([TURN_MS - 1, TURN_MS].map((now) => queue.placeOf('bob', now)?.state)).toEqual(['admitted', 'expired']);
  });

  it('measures its recent rates', () => {
    const queue = replay(...three, admitted(1, 3), ordered('ann', 'a'), { ...ordered('bob', 'b'), at: 3000 });
    const rateAt = (at: number) => {
      queue.rooms.apply({ type: 'Present', ...fields, at, numbers: [] });
      return queue.rooms.shopCapacity.purchases.ordersPerSecond;
    };
    expect([4000, 6000, 9000].map(rateAt)).toEqual([0.4, 0.2, 0]);
    expect([0, 2000, 61_000].map((now) => queue.admittedPerSecond(now))).toEqual([3, 1, 0]);
  });
});

describe('admission', () => {
  const seats = { free: 100, unsold: 100, at: 0 };
  const facts: StepFacts = { now: 1000, seats, areOrdersFailing: false, maxShoppers: 2, threshold: 10, ...unlimited };

  it('Q1: needs a smaller crowd if the sale is strained', () => {
    expect([499, 500].map((visitors) => isCrowd(visitors, 500, false))).toEqual([false, true]);
    expect([99, 100].map((visitors) => isCrowd(visitors, 500, true))).toEqual([false, true]);
    expect(isStrained({ drainMs: null, accepted: 8, failed: 2 })).toBe(false);
    expect(isStrained({ drainMs: null, accepted: 8, failed: 3 })).toBe(true);
    expect(isStrained({ drainMs: 2001, accepted: 8, failed: 0 })).toBe(true);
  });

  it.each([
    [{}, 50],
    [{ allowance: 300 }, 300],
    [{ waiting: 7 }, 7],
    [{ shoppers: 990 }, 10],
    [{ vacancies: 4 }, 4],
    [{ vacancies: -1 }, 0],
  ])('Q5: with %j, admits %i buyers', (change, count) => {
    const plenty = { waiting: 9000, shoppers: 0, maxShoppers: 1000, vacancies: 9000, allowance: 50 };
    expect(admissionCount({ ...plenty, ...change })).toBe(count);
  });

  it.each([
    [{}, 'admitting', 2],
    [{ areOrdersFailing: true }, 'paused', 1],
    [{ seats: null }, 'paused', 1],
    [{ seats: { ...seats, free: 0 } }, 'last-seats', 1],
    [{ seats: { ...seats, free: 0, unsold: 0 } }, 'sold-out', 1],
  ])('Q5, Q7: with %j, the next round is %s', (change, phase, upTo) => {
    expect(nextStep(replay(...three, admitted(1, 1)), { ...facts, ...change })).toMatchObject({
      round: 2,
      phase,
      upTo,
    });
  });

  it('Q5: keeps no free seats for a shopper who has a basket', () => {
    const round = (holders: string[]) =>
      nextStep(replay(...three, admitted(1, 1)), {
        ...facts,
        seats: { ...seats, free: 2, holders: new Set(holders) },
      });
    expect([round([]), round(['ann'])]).toMatchObject([{ numbers: [] }, { numbers: [2] }]);
  });

  it('L16: admits all who are in the shop when it opens, whatever the pace', () => {
    const earlier = ['a', 'b', 'c'].map((buyer) => ({ ...joined(buyer), isAway: false }));
    const round = nextStep(replay(opened, ...earlier, joined('late')), { ...facts, maxShoppers: 9, pace: 1 });
    expect(round).toMatchObject({ numbers: [1, 2, 3] });
  });

  it('Q1: closes after a calm minute, unless buyers would have to wait', () => {
    const queue = replay(...three, { ...admitted(1, 2), pace: { perSecond: 0, limit: 'shoppers' } });
    expect(nextStep(queue, facts)).toBeNull();
    queue.rooms.apply(nextStep(queue, { ...facts, now: 60_000 })!);
    expect(nextStep(queue, { ...facts, now: 60_000 })?.type).toBe('Closed');
    expect(nextStep(replay(...three, admitted(1, 0)), { ...facts, now: 60_000 })?.type).toBe('Admitted');
  });

  it('Q7: stays sold out without Redis, offers returned seats in order, and closes in the end', () => {
    const queue = replay(...three, {
      ...admitted(1, 0),
      phase: 'sold-out',
      seatsLeft: 0,
      pace: { perSecond: 0, limit: 'seats' },
    });
    expect(nextStep(queue, { ...facts, seats: null })).toBeNull();
    expect(nextStep(queue, { ...facts, seats: { free: 1, unsold: 1, at: 0 } })).toMatchObject({ upTo: 1 });
    expect(nextStep(queue, { ...facts, seats: null, now: 900_000 })?.type).toBe('Closed');
  });
});

/** Runs a queue second by second. `present` check in, and admitted buyers order at once if `orders` says so. */
function simulate(
  buyers: number,
  options: {
    seconds: number;
    present: (number: number, second: number) => boolean;
    facts: (second: number) => Partial<StepFacts>;
    orders?: (number: number) => boolean;
    msPerRound?: number;
  },
) {
  const numbers = Array.from({ length: buyers }, (_, index) => index + 1);
  const queue = replay(opened, ...numbers.map((number) => joined(`b${number}`)));
  // The rush of their arrival is over when the first round begins.
  queue.rooms.shopCapacity.pace.adjust({ ...load, now: -1000, places: buyers } as never);
  const turns: { second: number; number: number }[] = [];
  for (let second = 0; second < options.seconds; second += 1) {
    const now = second * (options.msPerRound ?? 1000);
    const present = numbers.filter((number) => (number + second) % 20 === 0 && options.present(number, second));
    queue.rooms.apply({ type: 'Present', ...fields, at: now, numbers: present, load });
    const seats = { free: 100_000, unsold: 100_000, at: now };
    const facts = { now, seats, areOrdersFailing: false, maxShoppers: 5000, threshold: 0, ...unlimited };
    const round = nextStep(queue, { ...facts, ...options.facts(second) });
    if (round?.type !== 'Admitted') continue;
    queue.rooms.apply({ ...round, ...fields, at: now });
    for (const number of round.numbers ?? []) {
      turns.push({ second, number });
      if (options.orders?.(number)) queue.rooms.apply({ ...ordered(`b${number}`, `o${number}`), at: now });
    }
  }
  return { queue, turns };
}

describe('a queue that buyers leave without notice', () => {
  const twoSeats = () => ({ seats: { free: 2, unsold: 2, at: Infinity } });

  it('L17: offers returned seats to a buyer who is present within 45 s, and counts only those who are present', () => {
    const { queue, turns } = simulate(5000, { seconds: 46, present: (number) => number > 4997, facts: twoSeats });
    expect(turns).toEqual([
      { second: 0, number: 1 },
      { second: 30, number: 2 },
      { second: 45, number: 4998 },
    ]);
    expect([queue.waiting, queue.ahead(5000), queue.admitted, queue.turns]).toEqual([2, 1, 4998, 3]);
  });

  it('L17: keeps the place of a buyer who was passed over, who is next after returning', () => {
    const { queue } = simulate(100, { seconds: 46, present: (number) => number > 97, facts: twoSeats });
    expect(queue.placeOf('b50', 0)?.state).toBe('waiting');
    queue.rooms.apply({ type: 'Present', ...fields, at: 46_000, numbers: [50] });
    expect(queue.line).toEqual([50, 99, 100]);
    queue.rooms.apply({ type: 'Left', ...fields, sessionId: 'b99', number: 99 });
    expect(queue.line).toEqual([50, 100]);
  });

  it('L17: calls the numbers of clients that never check in, at the usual pace', () => {
    const paused = (second: number) => ({ areOrdersFailing: second < 50 });
    const { queue, turns } = simulate(1000, { seconds: 52, present: () => false, facts: paused });
    expect([turns, queue.admitted]).toEqual([[], 75 + 50]);
  });

  it('L17: counts nobody as gone after an outage, or in the records of an older release', () => {
    const tick = (at: number): QueueRecord => ({ type: 'Present', ...fields, at, numbers: [] });
    expect(replay(...three, tick(0), tick(600_000)).line).toEqual([1, 2, 3]);
    const old = replay(...three, { ...admitted(1, 1), at: 600_000 }, tick(900_000));
    expect([old.line, old.placeOf('ann', 900_000)?.state]).toEqual([[2, 3], 'admitted']);
  });

  it('L17, Q7: is sold out again after returned seats are sold, and does not keep them for earlier shoppers', () => {
    const queue = replay(...three, admitted(1, 1), { type: 'Entered', ...fields, sessionId: 'ann' });
    const rounds = [0, 1, 0].map((unsold) => {
      const seats = { free: unsold, unsold, at: 0 };
      const round = nextStep(queue, {
        now: 1000,
        seats,
        areOrdersFailing: false,
        maxShoppers: 9,
        threshold: 9,
        ...unlimited,
      });
      if (round?.type === 'Admitted') queue.rooms.apply({ ...round, ...fields });
      return round;
    });
    expect(rounds).toMatchObject([{ phase: 'sold-out' }, { phase: 'admitting', numbers: [2] }, { phase: 'sold-out' }]);
  });
});

describe('the pace of a queue', () => {
  const everybody = { present: () => true, orders: () => true };

  it.each([12.5, 0.25])('P12: is the limit of %d payments per second, also with uneven rounds', (paymentsPerSecond) => {
    const { turns } = simulate(2000, {
      ...everybody,
      seconds: 100,
      msPerRound: 1080,
      facts: () => ({ paymentsPerSecond }),
    });
    expect(turns.length / (108 * paymentsPerSecond)).toBeCloseTo(1, 1);
    expect(turns.length).toBeLessThanOrEqual(Math.ceil(108 * paymentsPerSecond));
  });

  it('P12: gives the payments of buyers who do not order to others', () => {
    const orders = (number: number) => number % 2 === 0;
    const { queue } = simulate(6000, { ...everybody, orders, seconds: 200, facts: () => ({ paymentsPerSecond: 10 }) });
    expect(queue.shoppers.ordersSince(169_000) / 30).toBeCloseTo(10, 0);
  });

  it.each([
    [1000, 10],
    [1300, 8],
    [1750, 5],
    [2500, 0],
  ])('P12: with a limit of 10 and orders that wait %i ms for it, is %i', (paymentDelayMs, count) => {
    const facts = () => ({ paymentsPerSecond: 10, paymentDelayMs });
    expect(simulate(99, { ...everybody, seconds: 5, facts }).turns).toHaveLength(5 * count);
  });

  it('P12: is 0 while orders wait for a limit that was not configured', () => {
    expect(simulate(99, { ...everybody, seconds: 5, facts: () => ({ paymentDelayMs: 1001 }) }).turns).toEqual([]);
  });
});

describe('the operator’s limit', () => {
  const paced = { type: 'Controlled', ...fields, control: { pace: 2 } } as const;
  const limited = (maxPace: number | null) => ({ type: 'Controlled', ...fields, control: { maxPace } }) as const;
  const seats = { free: 100, unsold: 100, at: 0 };
  const facts = { ...unlimited, now: 1000, seats, areOrdersFailing: false, maxShoppers: 10, threshold: 10, maxPace: 1 };

  it('Q12: replaces the configured one until it is removed', () => {
    expect(nextStep(replay(...three, limited(2)), facts)).toMatchObject({ numbers: [1, 2] });
    expect(nextStep(replay(...three, limited(2), limited(null)), facts)).toMatchObject({ numbers: [1] });
  });

  it('Q12: passes to the queue with which release 0.8.0 has replaced an old one', () => {
    const control = { isPaused: true, maxPace: 2 };
    const successor = { ...opened, queueId: OLD_QUEUE_MS + 2, control };
    expect(replay(opened, limited(2), successor)).toMatchObject({ id: successor.queueId, control });
  });

  it('Q12: is read from stored records, like the pace', () => {
    const stored = [
      '{"type":"Controlled","eventId":"gala","queueId":1,"at":0,"control":{"isPaused":true,"maxPace":7}}',
      '{"type":"Present","eventId":"gala","queueId":1,"at":0,"numbers":[],"load":{"api":"a","coreShare":0.5,"coreSpeed":0.5,"utilization":0.1,"machineUtilization":0.1,"isSlow":false,"isProviderSlow":false,"confirmedPerSecond":null}}',
    ];
    const { control, rooms } = replay(opened, ...stored.map((text) => queueRecordSchema.parse(JSON.parse(text))));
    expect([control, rooms.shopCapacity.pace.lasting(null)]).toEqual([{ isPaused: true, maxPace: 7, pace: null }, 40]);
  });

  it('Q12: keeps an empty queue open until its last turn has ended', () => {
    expect(nextStep(replay(...three, admitted(1, 3), paced), { ...facts, now: TURN_MS })).toMatchObject({
      type: 'Closed',
    });
    const later = { ...facts, now: TURN_MS - 1 };
    expect(nextStep(replay(...three, admitted(1, 3)), later)).toMatchObject({ type: 'Closed' });
    expect(nextStep(replay(...three, admitted(1, 3), limited(2)), later)).toMatchObject({ numbers: [] });
    expect(nextStep(replay(...three, admitted(1, 3), paced), later)).toMatchObject({ numbers: [] });
  });

  it('Q12: also limits a pace that is set, which replaces the configured pace', () => {
    expect(nextStep(replay(...three, paced), facts)).toMatchObject({ numbers: [1], pace: { limit: 'operator' } });
    const round = nextStep(replay(...three, paced), { ...facts, maxPace: null, pace: 1 });
    expect(round).toMatchObject({ numbers: [1, 2], pace: { perSecond: 2, limit: 'setting' } });
  });
});
