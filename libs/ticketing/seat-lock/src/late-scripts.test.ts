/** What an outage of Redis leaves behind: scripts that run after their caller has given up, and releases that were lost. */
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { Cluster, Redis } from 'ioredis';
import { afterEach, assert, beforeEach, expect, it, vi } from 'vitest';
import type { SeatLock } from './seat-lock.ts';
import {
  acquired,
  describeTopologies,
  EVENT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatLockFixture,
  THIRD_SEAT,
  until,
} from './testing/seat-lock-fixture.ts';

type Call = [digest: string, keyCount: number, ...rest: (string | number)[]];

const SEATS = [OTHER_SEAT, THIRD_SEAT];
const HOUR_MS = 3_600_000;
const UNAVAILABLE = { code: 'REDIS_UNAVAILABLE' };

describeTopologies('an outage of Redis', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  const client = (topology === 'cluster' ? Cluster : Redis).prototype as unknown as {
    evalsha(...call: Call): Promise<unknown>;
  };
  const execute = client.evalsha;
  const changesSeats = ([, , firstKey]: Call) => String(firstKey).endsWith(':changes');
  beforeEach(() => fixture.reset());
  afterEach(() => void vi.restoreAllMocks());

  /** Lets every script that changes seats time out. Returns their calls. With `isExecuted`, only the first response is lost. */
  function interrupt({ isExecuted = false } = {}): Call[] {
    const calls: Call[] = [];
    vi.spyOn(client, 'evalsha').mockImplementation(async function (this: unknown, ...call) {
      if (!changesSeats(call)) return execute.apply(this, call);
      if (calls.push(call) === 1 && isExecuted) await execute.apply(this, call);
      throw new Error('Command timed out');
    });
    return calls;
  }

  /** Executes a script as Redis does if it has been away for `lateMs`. The deadline is the last argument. */
  async function runLate(call: Call | undefined, lateMs = HOUR_MS): Promise<void> {
    assert(call !== undefined);
    vi.restoreAllMocks();
    await execute.apply(fixture.redis, call.with(call.length - 1, Number(call.at(-1)) - lateMs) as Call);
  }

  async function put(seatIds: readonly string[], lock: SeatLock = fixture.lock) {
    const basket = await lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds });
    assert(basket.type === 'held');
    return { ...basket, order: { ...requestOf('ann', seatIds), basketToken: basket.token } };
  }

  const basketSeats = async () => (await fixture.lock.readBasket(EVENT, 'ann')).seatIds.toSorted();
  const areBack = () => until(async () => (await basketSeats()).length === SEATS.length);

  it.each([
    ['T8: a lock that runs late leaves the seats in their basket', HOUR_MS, SEATS],
    ['negative control: without its deadline, that lock empties the basket', 0, []],
  ])('%s', async (_, lateMs, expected) => {
    const { order } = await put(SEATS);
    const calls = interrupt();
    await expect(fixture.lock.acquire(order)).rejects.toMatchObject(UNAVAILABLE);
    await runLate(calls[0], lateMs);
    expect(await basketSeats()).toEqual(expected);
  });

  it.each([
    ['release', []],
    ['hold', [OTHER_SEAT]],
  ])('T8: a late %s does not replace the newer contents of a basket', async (_, seatIds) => {
    await put(SEATS);
    const calls = interrupt();
    await expect(put(seatIds)).rejects.toMatchObject(UNAVAILABLE);
    await runLate(calls[0]);
    expect(await basketSeats()).toEqual(SEATS);
  });

  it('T8: a late extension is not counted', async () => {
    const { token, hold } = await put(SEATS);
    const calls = interrupt();
    await expect(fixture.lock.extendBasket(EVENT, 'ann', token)).rejects.toMatchObject(UNAVAILABLE);
    await runLate(calls[0]);
    expect((await fixture.lock.readBasket(EVENT, 'ann')).hold.extensionsLeft).toBe(hold.extensionsLeft);
  });

  it('T8: seats return to their basket if the response of the lock and the first release are lost', {
    tags: 'long',
  }, async () => {
    const lock = await fixture.connect({ commandTimeoutMs: 3000 });
    const { order } = await put(SEATS);
    interrupt({ isExecuted: true });
    await expect(lock.acquire(order)).rejects.toMatchObject(UNAVAILABLE);
    expect(await basketSeats()).toEqual([]);
    vi.restoreAllMocks();
    await areBack();
  });

  it('T8: the seats of a declined card return to their basket after the outage', { tags: 'long' }, async () => {
    const lock = await fixture.connect({ commandTimeoutMs: 3000 });
    const { order } = await put([SEAT, OTHER_SEAT]);
    const attempt = await acquired(lock, order);
    interrupt();
    lock.releaseLater(attempt, 'funds');
    vi.restoreAllMocks();
    await areBack();
    expect(await lock.acquire(order)).toEqual({ type: 'declined', reason: 'funds' });
  });

  it('T8: an attempt keeps its seats for as long as their basket would have', async () => {
    const lock = await fixture.connect({ lockTtlMs: 60_000, basketHoldMs: HOUR_MS });
    const { order, hold } = await put(SEATS, lock);
    const first = await acquired(lock, order);
    await lock.markUnknown(first);
    const retry = await acquired(lock, order);
    await lock.withdraw(retry);
    const [seat] = await lock.readSeats(SEATS);
    for (const locked of [first, retry, seat]) expect(locked).toMatchObject({ lockedUntil: hold.heldUntil });
  });

  it('T8: seats return to their basket from a request that has joined their attempt', async () => {
    const lock = await fixture.connect({ leaseMs: 0 });
    const { order, token } = await put(SEATS);
    await acquired(lock, order);
    const joined = await lock.acquire({ ...requestOf('ann', SEATS, 'key-2'), basketToken: token });
    assert(joined.type === 'joined');
    await lock.release(joined.attempt);
    expect(await basketSeats()).toEqual(SEATS);
  });

  it.each([HOUR_MS, -HOUR_MS])('T34: deadlines follow a clock that has jumped by %i ms', async (jumpMs) => {
    const lock = await fixture.connect();
    const now = performance.now.bind(performance);
    vi.spyOn(performance, 'now').mockImplementation(() => now() + jumpMs);
    await put(SEATS, lock);
    const calls = interrupt();
    await expect(put([], lock)).rejects.toMatchObject(UNAVAILABLE);
    await runLate(calls[0], HOUR_MS / 2);
    expect(await basketSeats()).toEqual(SEATS);
  });
});
