import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it } from 'vitest';
import { primariesOf } from './redis-connection.ts';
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
import { salesOf } from './testing.ts';

describeTopologies('acquiring seats', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  beforeEach(() => fixture.reset());

  it('locks a free seat for one of many concurrent buyers', async () => {
    const buyers = Array.from({ length: 200 }, (_, index) => requestOf(`u${index}`, [SEAT]));
    const results = await Promise.all(buyers.map((request) => fixture.lock.acquire(request)));
    expect(results.filter((result) => result.type === 'acquired')).toHaveLength(1);
    expect(results.filter((result) => result.type === 'taken')).toHaveLength(199);
  });

  it('negative control: a naive get-then-set sells the same seat more than once', async () => {
    const buyWithoutLock = async (buyer: string): Promise<boolean> => {
      if ((await fixture.redis.get('naive-seat')) !== null) return false;
      await fixture.redis.set('naive-seat', buyer, 'PX', 60_000);
      return true;
    };
    const won = await Promise.all(Array.from({ length: 200 }, (_, index) => buyWithoutLock(`u${index}`)));
    expect(won.filter(Boolean).length).toBeGreaterThan(1);
  });

  it('continues an attempt for a request that may not start one', async () => {
    const request = requestOf('ann', [SEAT]);
    expect(await fixture.lock.acquire({ ...request, mayStart: false })).toEqual({ type: 'not-started' });
    await fixture.lock.markUnknown(await acquired(fixture.lock, request));
    expect(await fixture.lock.acquire({ ...request, mayStart: false })).toMatchObject({ type: 'resumed' });
  });

  it('locks all seats of an order or none', async () => {
    await acquired(fixture.lock, requestOf('ann', [OTHER_SEAT]));
    expect(await fixture.lock.acquire(requestOf('bob', [SEAT, OTHER_SEAT, THIRD_SEAT]))).toEqual({
      type: 'taken',
      seats: [{ seatId: OTHER_SEAT, state: 'HELD' }],
    });
    const states = await fixture.lock.readSeats([SEAT, OTHER_SEAT, THIRD_SEAT]);
    expect(states.map((seat) => seat.state)).toEqual(['FREE', 'HELD', 'FREE']);
    // The rejected request left no claim, so its key can be used for other seats.
    const second = await fixture.lock.acquire(requestOf('bob', [SEAT, THIRD_SEAT]));
    expect(second.type).toBe('acquired');
  });

  it('never splits the seats between two overlapping orders', async () => {
    const forwards = requestOf('ann', [SEAT, OTHER_SEAT]);
    const backwards = requestOf('bob', [OTHER_SEAT, SEAT]);
    const results = await Promise.all([fixture.lock.acquire(forwards), fixture.lock.acquire(backwards)]);
    expect(results.map((result) => result.type).toSorted()).toEqual(['acquired', 'taken']);
  });

  it('assigns a higher epoch with every acquisition of a seat, also after the lock has expired', async () => {
    const epochs: number[] = [];
    for (const user of ['ann', 'bob', 'eve']) {
      const attempt = await acquired(fixture.lock, requestOf(user, [SEAT]));
      epochs.push(attempt.seats[0]?.epoch ?? 0);
      await fixture.lock.release(attempt);
    }
    expect(epochs).toEqual(epochs.toSorted((a, b) => a - b));
    expect(new Set(epochs).size).toBe(3);
  });

  it('F60: epochs keep increasing after Redis has lost its data', async () => {
    const before = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.reset();
    const after = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(after.seats[0]?.epoch).toBeGreaterThan(before.seats[0]?.epoch ?? Infinity);
  });

  it('F60: sells nothing while the seats are not loaded', async () => {
    await fixture.flush();
    expect(await fixture.lock.isLoaded(EVENT, [SEAT])).toBe(false);
    expect(await fixture.lock.acquire(requestOf('ann', [SEAT]))).toEqual({ type: 'not-loaded' });
    await fixture.lock.reconcile(EVENT, [SEAT], salesOf([]));
    expect(await fixture.lock.isLoaded(EVENT, [SEAT])).toBe(true);
    expect((await fixture.lock.acquire(requestOf('ann', [SEAT]))).type).toBe('acquired');
  });

  it('F61: a lock expires, and its former owner cannot release the next one', async () => {
    const shortLock = await fixture.connect({ lockTtlMs: 50 });
    const late = await acquired(shortLock, requestOf('ann', [SEAT]));
    await until(async () => (await fixture.lock.readSeats([SEAT]))[0]?.state === 'FREE');
    const present = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(present.seats[0]?.epoch).toBeGreaterThan(late.seats[0]?.epoch ?? Infinity);
    await fixture.lock.release(late);
    expect((await fixture.lock.readSeats([SEAT]))[0]).toMatchObject({ state: 'HELD', sessionId: 'bob' });
  });

  it('returns who holds a seat and until when', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await fixture.lock.readSeats([SEAT, OTHER_SEAT])).toEqual([
      {
        state: 'HELD',
        epoch: attempt.seats[0]?.epoch,
        orderId: attempt.orderId,
        sessionId: 'ann',
        lockedUntil: attempt.lockedUntil,
      },
      { state: 'FREE' },
    ]);
  });

  it('works after Redis has lost its scripts', async () => {
    for (const node of primariesOf(fixture.redis)) await node.script('FLUSH');
    expect((await fixture.lock.acquire(requestOf('ann', [SEAT]))).type).toBe('acquired');
  });
});
