import { ManualClock, SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { MAX_RETRY_AFTER_SECONDS, type RefusalCause, RetrySchedule } from './retry-schedule.ts';

const STEP_MS = 100;
const PATIENCE_MS = 60_000;
/** The CPU time of each response on the machine of the shop. It sells 350 orders per second if it refuses nobody. */
const COST_MS = { order: 1000 / 350, taken: 0.6, refusal: 0.2 };

type Habit = 'follows' | 'ignores' | 'leaves';

interface Buyer {
  readonly id: number;
  readonly arrivedAt: number;
  readonly habit: Habit;
  /** How many seats were taken. A buyer tries three. */
  tries: number;
}

interface Crowd {
  readonly buyers: number;
  readonly seconds: number;
  readonly seats?: number;
  readonly apis?: number;
  readonly habitOf?: (id: number) => Habit;
  /** The orders per second that the provider or a store takes at a time. */
  readonly limitAt?: (ms: number) => number;
  /** Why a request is refused at that limit. */
  readonly cause?: RefusalCause;
  /** The share of its speed that the process has at a time. */
  readonly speedAt?: (ms: number) => number;
  /** Whether the process has served nobody before. */
  readonly isCold?: boolean;
  /** How many instances a proxy tries with a request that is refused. */
  readonly proxyAttempts?: number;
  readonly hasSchedule?: boolean;
}

function warmUp(clock: ManualClock, schedules: readonly RetrySchedule[], { isCold }: Partial<Crowd> = {}) {
  if (isCold) return;
  for (let second = 0; second < 20; second += 1, clock.advance(1000)) for (const each of schedules) each.countServed();
}

/** Each step first pays for refusing all its requests, and serves as many of them as the rest of its time allows. */
function sell(crowd: Crowd) {
  const { buyers, seconds, seats = Infinity, apis = 1, proxyAttempts = 1, hasSchedule = true } = crowd;
  const [clock, random] = [new ManualClock(), new SeededRandom(1)];
  const schedules = Array.from({ length: apis }, () => new RetrySchedule(clock));
  warmUp(clock, schedules, crowd);
  const anyApi = () => schedules[random.uint32() % apis] as RetrySchedule;
  const steps: Buyer[][] = [];
  const send = (buyer: Buyer, at: number) => (steps[Math.ceil(at / STEP_MS)] ??= []).push(buyer);
  for (let id = 0; id < buyers; id += 1) {
    const arrivedAt = (1000 * seconds * id) / buyers;
    send({ id, arrivedAt, habit: crowd.habitOf?.(id) ?? 'follows', tries: 0 }, arrivedAt);
  }
  const result = { sold: 0, failed: 0, refusals: 0, longestWait: 0, soldAt: [] as number[] };
  const bookings = hasSchedule ? proxyAttempts : 0;
  const refuse = (buyer: Buyer, now: number, cause?: RefusalCause) => {
    let wait = 1;
    for (let attempt = 0; attempt < bookings; attempt += 1)
      wait = anyApi().book(1, `key-${buyer.id}-${buyer.tries}`, cause);
    result.refusals += 1;
    if (buyer.habit === 'leaves') return;
    if (buyer.habit === 'follows') result.longestWait = Math.max(result.longestWait, wait);
    const at = now + 1000 * (buyer.habit === 'ignores' ? 1 : wait * (1 + random.fraction() / 2));
    if (at - buyer.arrivedAt < PATIENCE_MS) send(buyer, at);
    else result.failed += 1;
  };
  for (let step = 0; step < steps.length; step += 1, clock.advance(STEP_MS)) {
    const now = step * STEP_MS;
    const requests = (steps[step] ?? []).map((buyer) => ({ buyer, rank: random.fraction() }));
    let leftMs = Math.max(STEP_MS / 10, STEP_MS - requests.length * COST_MS.refusal);
    let leftOrders = ((crowd.limitAt?.(now) ?? Infinity) * STEP_MS) / 1000;
    for (const { buyer } of requests.sort((a, b) => a.rank - b.rank)) {
      if (leftMs <= 0 || leftOrders < 1) {
        refuse(buyer, now, leftOrders < 1 ? crowd.cause : 'overload');
        continue;
      }
      const isFree = random.fraction() >= result.sold / seats;
      anyApi().countServed(!isFree);
      leftMs -= (isFree ? COST_MS.order : COST_MS.taken) / (crowd.speedAt?.(now) ?? 1) - COST_MS.refusal;
      if (isFree) {
        leftOrders -= 1;
        result.sold = result.soldAt.push(now / 1000);
      } else if ((buyer.tries += 1) < 3) send(buyer, now + STEP_MS);
    }
  }
  /** Orders per second until nine tenths of them were sold. */
  const rate = (0.9 * result.sold) / (result.soldAt[Math.floor(0.9 * result.sold)] ?? 0);
  const { soldAt, ...counts } = result;
  return { ...counts, rate, lastSoldAt: soldAt.at(-1) ?? 0 };
}

const CAPACITY = 1000 / COST_MS.order;
const SPIKE = { buyers: 20_000, seconds: 10, seats: 4000 };
const FIVE_TIMES = { buyers: 25 * CAPACITY, seconds: 5 };
const oneIn50 = (others: Habit) => (id: number) => (id % 50 === 0 ? 'follows' : others);

describe('F75: a crowd that comes back', () => {
  it.each([1, 2, 8])('buys the whole hall from %i APIs, and each buyer learns the outcome in time', (apis) => {
    const { refusals, ...result } = sell({ ...SPIKE, apis });
    expect(result).toMatchObject({ sold: 4000, failed: 0, longestWait: MAX_RETRY_AFTER_SECONDS });
    expect(refusals).toBeLessThan(2 * SPIKE.buyers);
  });

  it.each([1, 8])('keeps %i APIs near their capacity at five times that rate, with few refusals', (apis) => {
    const { rate, refusals, failed } = sell({ ...FIVE_TIMES, apis });
    expect(rate).toBeGreaterThan(0.85 * CAPACITY);
    expect(refusals).toBeLessThan(1.5 * FIVE_TIMES.buyers);
    expect(failed).toBe(0);
  });

  it('would bring the sale to a halt if each refusal named one second', () => {
    expect(sell({ ...FIVE_TIMES, hasSchedule: false }).rate).toBeLessThan(0.2 * CAPACITY);
    const { sold, failed } = sell({ ...SPIKE, hasSchedule: false });
    expect(sold).toBeLessThan(3500);
    expect(failed).toBeGreaterThan(SPIKE.buyers / 2);
  });

  it('is served as fast by a process that has just started', () => {
    const { sold, failed } = sell({ ...SPIKE, isCold: true });
    expect([sold > 0.99 * SPIKE.seats, failed]).toEqual([true, 0]);
    expect(sell({ ...FIVE_TIMES, isCold: true }).rate).toBeGreaterThan(0.85 * CAPACITY);
  });

  it('does not leave a restarted process idle after its slow first seconds', () => {
    const { lastSoldAt } = sell({ buyers: 2000, seconds: 10, isCold: true, speedAt: (ms) => (ms < 10_000 ? 0.1 : 1) });
    expect(lastSoldAt).toBeLessThan(10 + 2000 / CAPACITY + 3);
  });

  it('returns as fast as the shop serves after an outage', () => {
    const limitAt = (ms: number) => (ms > 1000 && ms < 21_000 ? 0 : Infinity);
    const { failed, lastSoldAt } = sell({ buyers: 3000, seconds: 20, limitAt, cause: 'outage' });
    expect(failed).toBe(0);
    expect(lastSoldAt).toBeLessThan(21 + 3000 / CAPACITY + 3);
  });

  it.each([false, true])("follows the provider's limit, and uses all of it (cold: %s)", (isCold) => {
    const { rate, refusals } = sell({ buyers: 1500, seconds: 3, limitAt: () => 50, cause: 'rate-limit', isCold });
    expect(rate).toBeGreaterThan(0.9 * 50);
    expect(refusals).toBeLessThan(2 * 1500);
  });

  it.each([
    ['directly', {}],
    ['through a proxy that tries three instances', { apis: 2, proxyAttempts: 3 }],
  ])('is served soon after an outage of 20 s, %s', (_, way) => {
    const limitAt = (ms: number) => (ms > 5000 && ms < 25_000 ? 0 : Infinity);
    const { failed, lastSoldAt } = sell({ buyers: 1000, seconds: 25, limitAt, ...way });
    expect(failed).toBe(0);
    expect(lastSoldAt).toBeLessThan(25 + 7);
  });

  it('is not sent away for long by a short overload, however heavy', () => {
    expect(sell({ buyers: 600, seconds: 1 }).longestWait).toBe(1);
    expect(sell({ buyers: 5000, seconds: 1, habitOf: oneIn50('leaves') }).longestWait).toBeLessThanOrEqual(6);
  });

  it('waits no longer beside clients that retry each second than beside clients that follow the header', () => {
    const crowd = { buyers: 3000, seconds: 2 };
    expect(sell({ ...crowd, habitOf: oneIn50('ignores') }).longestWait).toBeLessThanOrEqual(
      sell(crowd).longestWait + 1,
    );
  });
});

describe('the schedule', () => {
  function overloaded(seconds: number) {
    const clock = new ManualClock();
    const schedule = new RetrySchedule(clock);
    warmUp(clock, [schedule]);
    const serve = (count: number) => Array.from({ length: count }, () => schedule.countServed());
    const book = (count: number, client?: string) => Array.from({ length: count }, () => schedule.book(1, client));
    for (let second = 0; second < seconds; second += 1) {
      clock.advance(1000);
      serve(80);
      book(300);
    }
    return { clock, schedule, serve, book };
  }

  it('forgets the clients who did not return, once the shop has had room', () => {
    const { clock, book } = overloaded(10);
    expect(book(1)[0]).toBeGreaterThan(20);
    clock.advance(3000);
    expect(book(1)).toEqual([1]);
  });

  it('offers the next seconds again when the shop becomes faster', () => {
    const { serve, book } = overloaded(10);
    serve(400);
    expect(book(1)).toEqual([1]);
  });

  it('does not take the responses to invalid requests during an outage for the rate of the shop', () => {
    const { clock, schedule, serve } = overloaded(0);
    const waits = Array.from({ length: 20 }, () => {
      clock.advance(1000);
      serve(2);
      return Array.from({ length: 500 }, () => schedule.book(2, undefined, 'outage'));
    });
    expect(Math.max(...waits.flat())).toBe(2);
  });

  it('names the same moment to a client that returns early', () => {
    const { clock, book } = overloaded(5);
    const [first = 0] = book(1, 'a');
    book(300);
    clock.advance(2000);
    expect(book(2, 'a')).toEqual([first - 2, first - 2]);
  });

  it('spreads many clients that have the same name', () => {
    expect(new Set(overloaded(5).book(500, 'a')).size).toBeGreaterThan(2);
  });

  it('names no moment before the end of the cause', () => {
    const { schedule } = overloaded(0);
    expect([schedule.book(1, 'a'), schedule.book(5, 'a'), schedule.book(45)]).toEqual([1, 5, 45]);
  });
});
