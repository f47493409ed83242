import { reservationIdOf, type ReservationStatus, type ReservedSeat } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it } from 'vitest';
import { epochsKey, LOADED_FIELD, seatKey, tagOf } from './keys.ts';
import {
  acquired,
  describeTopologies,
  EVENT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
} from './testing/seat-lock-fixture.ts';
import type { Attempt } from './types.ts';
import { salesOf } from './testing.ts';

const soldTo = (attempt: Attempt): ReservedSeat[] =>
  attempt.seats.map(({ seatId, epoch }) => ({
    seatId,
    orderId: attempt.orderId,
    reservationId: reservationIdOf(attempt.orderId, seatId),
    epoch,
  }));

describeTopologies('reconciling with the database', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  beforeEach(() => fixture.reset());

  const reconcile = (sold: readonly ReservedSeat[], others: ReservationStatus = 'CANCELLED') =>
    fixture.lock.reconcile(EVENT, seatIds, salesOf(sold, others));
  const states = async () => (await fixture.lock.readSeats([SEAT, OTHER_SEAT])).map((seat) => seat.state);

  it('T34: holds and leases that began while the clock of Redis was ahead last only their usual time', async () => {
    const day = 86_400_000;
    const ahead = await fixture.connect({ lockTtlMs: day, leaseMs: day, basketHoldMs: day });
    await acquired(ahead, requestOf('ann', [SEAT]));
    await ahead.putBasket({ eventId: EVENT, sessionId: 'bob', seatIds: [OTHER_SEAT] });
    const hoursLeft = async (seatId: string) =>
      Math.ceil((await fixture.redis.pttl(seatKey(tagOf(fixture.redis, seatId), seatId))) / 3_600_000);
    await reconcile([]);
    expect([await hoursLeft(SEAT), await hoursLeft(OTHER_SEAT)]).toEqual([24, 24]);
    const api = await fixture.connect({ basketHoldMs: 240_000 });
    await api.reconcile(EVENT, seatIds, salesOf([]));
    expect([await hoursLeft(SEAT), await hoursLeft(OTHER_SEAT), await states()]).toEqual([1, 1, ['HELD', 'HELD']]);
    expect(await api.acquire(requestOf('ann', [SEAT]))).toMatchObject({ type: 'resumed' });
  });

  it('refuses the keys of a newer release, and does not change them', async () => {
    const { lock, redis } = fixture;
    const tag = tagOf(redis, SEAT);
    await redis.hset(epochsKey(tag), LOADED_FIELD, 2);
    const refusal = { code: 'REDIS_NEWER', message: expect.stringContaining('has format version 2') };
    await expect(reconcile([])).rejects.toMatchObject(refusal);
    await expect(lock.acquire(requestOf('ann', [SEAT]))).rejects.toMatchObject(refusal);
    expect(await redis.hgetall(epochsKey(tag))).toEqual({ [LOADED_FIELD]: '2' });
    await redis.set(seatKey(tag, SEAT), 'X|1');
    await expect(states()).rejects.toMatchObject({ code: 'REDIS_NEWER' });
  });

  it('F60: restores the sold seats in an empty Redis, and then assigns higher epochs than the database knows', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    const farAhead = soldTo(attempt).map((seat) => ({ ...seat, epoch: seat.epoch + 1_000_000_000_000 }));
    await fixture.flush();
    expect(await reconcile(farAhead)).toEqual({ restored: 1, cleared: 0, unknown: 0, sold: 1 });
    expect(await states()).toEqual(['SOLD', 'FREE']);
    expect(await reconcile([])).toEqual({ restored: 0, cleared: 1, unknown: 0, sold: 0 });
    const next = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(next.seats[0]?.epoch).toBeGreaterThan(farAhead[0]?.epoch ?? Infinity);
  });

  it('F60: recognises an order by its seats after Redis has lost its key, but no other order of the buyer', async () => {
    const request = requestOf('ann', [SEAT, OTHER_SEAT]);
    const attempt = await acquired(fixture.lock, request);
    await fixture.flush();
    await reconcile(soldTo(attempt));
    const { orderId, seats } = attempt;
    expect(await fixture.lock.acquire(request)).toMatchObject({ type: 'sold', attempt: { orderId, seats } });
    expect((await fixture.lock.acquire(requestOf('ann', [SEAT]))).type).toBe('mismatch');
    for (const other of [requestOf('ann', [SEAT, OTHER_SEAT], 'key-2'), requestOf('bob', [SEAT])]) {
      expect((await fixture.lock.acquire(other)).type).toBe('taken');
    }
  });

  it('F60: resumes such an order for the seats that the database does not know, unless another buyer has them', async () => {
    const request = requestOf('ann', [SEAT, OTHER_SEAT]);
    const attempt = await acquired(fixture.lock, request);
    const [known] = soldTo(attempt);
    const forget = async () => {
      await fixture.flush();
      await reconcile(known === undefined ? [] : [known]);
    };
    await forget();
    const result = await fixture.lock.acquire(request);
    expect(result).toMatchObject({ type: 'resumed', attempt: { orderId: attempt.orderId } });
    const epochs = result.type === 'resumed' ? result.attempt.seats.map((seat) => seat.epoch) : [];
    expect(epochs[0]).toBe(attempt.seats[0]?.epoch);
    expect(epochs[1]).toBeGreaterThan(attempt.seats[1]?.epoch ?? Infinity);
    expect(await states()).toEqual(['SOLD', 'HELD']);
    await forget();
    await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    expect((await fixture.lock.acquire(request)).type).toBe('taken');
  });

  it('changes nothing if there are no differences', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.lock.updateSeats(soldTo(attempt).map((seat) => ({ type: 'sold', ...seat })));
    expect(await reconcile(soldTo(attempt))).toEqual({ restored: 0, cleared: 0, unknown: 0, sold: 1 });
  });

  it('T19: frees a seat that is sold in Redis only if the database has the end of its reservation', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.lock.updateSeats(soldTo(attempt).map((seat) => ({ type: 'sold', ...seat })));
    expect(await fixture.lock.reconcile(EVENT, seatIds, salesOf([]))).toMatchObject({ cleared: 0, unknown: 1 });
    expect(await fixture.lock.findUnknownSales(seatIds, salesOf([]))).toMatchObject(soldTo(attempt));
    // A replay has brought the sale back between the two queries.
    expect(await reconcile([], 'CONFIRMED')).toMatchObject({ cleared: 0, unknown: 0 });
    expect(await fixture.lock.findUnknownSales(seatIds, salesOf([], 'CONFIRMED'))).toEqual([]);
    expect(await states()).toEqual(['SOLD', 'FREE']);
    expect(await reconcile([])).toMatchObject({ cleared: 1 });
    expect(await states()).toEqual(['FREE', 'FREE']);
  });

  it('keeps the locks of orders in progress', async () => {
    await acquired(fixture.lock, requestOf('ann', [SEAT, OTHER_SEAT]));
    expect(await reconcile([])).toEqual({ restored: 0, cleared: 0, unknown: 0, sold: 0 });
    expect(await states()).toEqual(['HELD', 'HELD']);
  });

  it('does not free a seat that was sold while the database was being queried', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    const database = salesOf(async () => {
      await fixture.lock.updateSeats(soldTo(attempt).map((seat) => ({ type: 'sold', ...seat })));
      return [];
    }, 'CANCELLED');
    const report = await fixture.lock.reconcile(EVENT, seatIds, database);
    expect(report.cleared).toBe(0);
    expect(await states()).toEqual(['SOLD', 'FREE']);
  });

  it.each([{ type: 'freed' }, { type: 'rejected', owner: null }] as const)(
    'does not restore a seat that was $type after the database was queried',
    async (ending) => {
      const sold = soldTo(await acquired(fixture.lock, requestOf('ann', [SEAT])));
      const database = salesOf(async () => {
        await fixture.lock.updateSeats(sold.map((seat) => ({ ...ending, ...seat })));
        return sold.splice(0);
      });
      const report = await fixture.lock.reconcile(EVENT, seatIds, database);
      expect(report.restored).toBe(0);
      const next = await acquired(fixture.lock, requestOf('bob', [SEAT]));
      expect(await reconcile(soldTo(next))).toMatchObject({ restored: 1 });
    },
  );

  it.each([{ type: 'freed' }, { type: 'rejected', owner: null }] as const)(
    'T19: restores a seat that was $type, if a restore of the database has taken that back',
    async (ending) => {
      const sold = soldTo(await acquired(fixture.lock, requestOf('ann', [SEAT])));
      await fixture.lock.updateSeats(sold.map((seat) => ({ ...ending, ...seat })));
      expect(await reconcile(sold)).toEqual({ restored: 1, cleared: 0, unknown: 0, sold: 1 });
      expect(await states()).toEqual(['SOLD', 'FREE']);
    },
  );

  it('does not overwrite the lock of a later order in progress, whose rejection will correct the owner', async () => {
    const first = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.lock.release(first);
    await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(await reconcile(soldTo(first))).toMatchObject({ restored: 0 });
    expect(await states()).toEqual(['HELD', 'FREE']);
  });
});
