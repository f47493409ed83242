import { reservationIdOf } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  acquired,
  describeTopologies,
  EVENT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  THIRD_SEAT,
  until,
} from './testing/seat-lock-fixture.ts';
import { basketKey, seatKey } from './keys.ts';
import type { SeatLock } from './seat-lock.ts';
import type { Attempt, BasketResult } from './types.ts';

type HeldBasket = Extract<BasketResult, { readonly type: 'held' }>;

async function putBasket(
  lock: SeatLock,
  sessionId: string,
  seats: readonly string[],
  token?: string,
): Promise<HeldBasket> {
  const result = await lock.putBasket({ eventId: EVENT, sessionId, seatIds: seats, token });
  if (result.type !== 'held') throw new Error(`unexpected result: ${result.type}`);
  return result;
}

/** Returns the fields that a seat update needs to refer to the attempt. */
function seatFields({ orderId, seats }: Attempt, index = 0) {
  const { seatId = '', epoch = 0 } = seats[index] ?? {};
  return { seatId, epoch, orderId, reservationId: reservationIdOf(orderId, seatId) };
}

describe('baskets', () => {
  const fixture = fixtureOfSuite(seatLockFixture);
  let lock: SeatLock;
  beforeAll(async () => {
    lock = fixture.lock;
  });
  beforeEach(() => fixture.reset());

  const owners = async () =>
    (await lock.readSeats(seatIds)).map((seat) => (seat.state === 'HELD' ? seat.sessionId : seat.state));
  const pay = (sessionId: string, seats: readonly string[], basketToken: string, key = 'key-1') =>
    acquired(lock, { ...requestOf(sessionId, seats, key), basketToken });
  const sell = (attempt: Attempt) =>
    lock.updateSeats(attempt.seats.map((_, index) => ({ type: 'sold', ...seatFields(attempt, index) })));

  it('T8: holds the free seats of a request, refuses the others and releases those that are not listed', async () => {
    await putBasket(lock, 'ann', [SEAT]);
    await sell(await acquired(lock, requestOf('eve', [THIRD_SEAT])));
    const first = await putBasket(lock, 'bob', [SEAT, OTHER_SEAT, THIRD_SEAT]);
    expect(first.refused).toEqual([
      { seatId: SEAT, state: 'HELD' },
      { seatId: THIRD_SEAT, state: 'SOLD' },
    ]);
    expect(await owners()).toEqual(['ann', 'bob', 'SOLD', 'FREE']);
    const second = await putBasket(lock, 'bob', [seatIds[3] ?? ''], first.token);
    expect(second).toMatchObject({ token: first.token, hold: { heldUntil: first.hold.heldUntil }, refused: [] });
    expect(await owners()).toEqual(['ann', 'FREE', 'SOLD', 'bob']);
    await putBasket(lock, 'bob', [], first.token);
    expect(await owners()).toEqual(['ann', 'FREE', 'SOLD', 'FREE']);
    expect(await lock.putBasket({ eventId: EVENT, sessionId: 'bob', seatIds: [SEAT], token: first.token })).toEqual({
      type: 'gone',
    });
  });

  it('T8: without a token, continues the basket of the buyer', async () => {
    const { token, hold } = await putBasket(lock, 'ann', [SEAT]);
    expect(await putBasket(lock, 'ann', [SEAT, OTHER_SEAT])).toMatchObject({
      token,
      refused: [],
      hold: { heldUntil: hold.heldUntil },
    });
  });

  it('T8: can be extended ten times, and only with its token', async () => {
    const { token, hold } = await putBasket(lock, 'ann', [SEAT]);
    expect(hold.heldUntil - hold.now).toBe(4 * 60_000);
    expect(await lock.extendBasket(EVENT, 'bob', token)).toEqual({ type: 'gone' });
    expect(await lock.extendBasket(EVENT, 'ann', 'other')).toEqual({ type: 'gone' });
    for (let left = 9; left >= 0; left -= 1) {
      const result = await lock.extendBasket(EVENT, 'ann', token);
      expect(result).toMatchObject({ type: 'extended', hold: { extensionsLeft: left } });
    }
    expect(await lock.extendBasket(EVENT, 'ann', token)).toEqual({ type: 'none-left' });
  });

  it('T8: expires with all its seats, but not before the end of an extension', async () => {
    const shortHold = await fixture.connect({ basketHoldMs: 100 });
    const { token } = await putBasket(lock, 'ann', [SEAT, OTHER_SEAT]);
    await fixture.redis.pexpire(seatKey(EVENT, SEAT), 60_000);
    const extended = await lock.extendBasket(EVENT, 'ann', token);
    const redisTime = async () => {
      const [seconds, micros] = await fixture.redis.time();
      return Number(seconds) * 1000 + Math.floor(Number(micros) / 1000);
    };
    for (const key of [seatKey(EVENT, SEAT), seatKey(EVENT, OTHER_SEAT)]) {
      // Redis 6 has no PEXPIRETIME. The key's TTL counts from a moment between the two readings of the clock.
      const [before, ttl, after] = [await redisTime(), await fixture.redis.pttl(key), await redisTime()];
      const moment = (extended.type === 'extended' ? extended.hold.heldUntil : 0) - ttl;
      expect(moment).toBeGreaterThanOrEqual(before);
      expect(moment).toBeLessThanOrEqual(after);
    }
    const expired = await putBasket(shortHold, 'bob', [THIRD_SEAT]);
    await until(async () => (await owners())[2] === 'FREE');
    expect(await lock.extendBasket(EVENT, 'bob', expired.token)).toEqual({ type: 'gone' });
    const late = { ...requestOf('bob', [THIRD_SEAT]), basketToken: expired.token };
    expect(await lock.acquire(late)).toEqual({ type: 'basket-gone' });
  });

  it('T8: only its buyer can pay for it, with its token', async () => {
    const { token } = await putBasket(lock, 'ann', [SEAT]);
    const taken = { type: 'taken', seats: [{ seatId: SEAT, state: 'HELD' }] };
    expect(await lock.acquire(requestOf('bob', [SEAT]))).toEqual(taken);
    expect(await lock.acquire({ ...requestOf('bob', [SEAT]), basketToken: token })).toEqual({ type: 'basket-gone' });
    expect(await lock.acquire(requestOf('ann', [SEAT]))).toEqual(taken);
    expect((await lock.acquire({ ...requestOf('ann', [SEAT]), basketToken: token })).type).toBe('acquired');
  });

  it('T8: after a declined card, the seats return to the basket until its deadline, and the next try is a new attempt', async () => {
    const { token, hold } = await putBasket(lock, 'ann', [SEAT, OTHER_SEAT]);
    // The third seat is free, but not in the basket.
    const first = await pay('ann', [SEAT, OTHER_SEAT, THIRD_SEAT], token);
    expect(await lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds: [SEAT], token })).toEqual({
      type: 'gone',
    });
    await lock.release(first);
    expect(await lock.readSeats([SEAT, OTHER_SEAT, THIRD_SEAT])).toMatchObject([
      { state: 'HELD', orderId: null, lockedUntil: hold.heldUntil },
      { state: 'HELD', orderId: null, lockedUntil: hold.heldUntil },
      { state: 'FREE' },
    ]);
    const second = await pay('ann', [SEAT, OTHER_SEAT], token, 'key-2');
    expect(second.orderId).not.toBe(first.orderId);
    expect(second.seats[0]?.epoch).toBeGreaterThan(first.seats[0]?.epoch ?? Infinity);
    await sell(second);
    expect(await owners()).toEqual(['SOLD', 'SOLD', 'FREE', 'FREE']);
  });

  it('T8: a released attempt returns no seats to a basket that Redis has lost or that was replaced', async () => {
    const expired = await putBasket(lock, 'ann', [SEAT]);
    const late = await pay('ann', [SEAT], expired.token);
    await fixture.redis.del(basketKey(EVENT, 'ann'));
    await lock.release(late);
    expect(await owners()).toEqual(['FREE', 'FREE', 'FREE', 'FREE']);

    const replaced = await putBasket(lock, 'bob', [SEAT]);
    const attempt = await pay('bob', [SEAT], replaced.token);
    expect((await putBasket(lock, 'bob', [SEAT, OTHER_SEAT])).refused).toMatchObject([{ seatId: SEAT }]);
    await lock.release(attempt);
    expect(await owners()).toEqual(['FREE', 'bob', 'FREE', 'FREE']);
  });

  it('T8: does not release a seat that was bought, cancelled and then put in another basket', async () => {
    const { token } = await putBasket(lock, 'ann', [SEAT, OTHER_SEAT]);
    const attempt = await pay('ann', [SEAT], token);
    await lock.updateSeats([{ type: 'freed', ...seatFields(attempt) }]);
    await putBasket(lock, 'bob', [SEAT]);
    expect((await putBasket(lock, 'ann', [SEAT, OTHER_SEAT], token)).refused).toMatchObject([{ seatId: SEAT }]);
    await putBasket(lock, 'ann', [], token);
    expect(await owners()).toEqual(['bob', 'FREE', 'FREE', 'FREE']);
  });

  it('T8, F64: a retry resolves a payment whose request crashed, also after the basket has expired', async () => {
    const shortLock = await fixture.connect({ leaseMs: 0 });
    const { token } = await putBasket(shortLock, 'ann', [SEAT]);
    const request = { ...requestOf('ann', [SEAT]), basketToken: token };
    const crashed = await acquired(shortLock, request);
    await fixture.redis.del(seatKey(EVENT, SEAT), basketKey(EVENT, 'ann'));
    expect(await acquired(lock, request)).toMatchObject({ orderId: crashed.orderId, token: crashed.token });
  });

  it('T8: the database can sell a seat that is in a basket, but frees none', async () => {
    const early = await acquired(lock, requestOf('eve', [SEAT]));
    const seat = seatFields(early);
    await lock.release(early);
    const { token } = await putBasket(lock, 'ann', [SEAT]);
    expect(await lock.updateSeats([{ type: 'rejected', ...seat, owner: null }])).toEqual(['done']);
    expect(await lock.updateSeats([{ type: 'freed', ...seat }])).toEqual(['already']);
    expect(await owners()).toEqual(['ann', 'FREE', 'FREE', 'FREE']);
    // A late update of the freed reservation has no effect.
    expect(await lock.updateSeats([{ type: 'sold', ...seat }])).toEqual(['superseded']);
    const next = { ...seat, orderId: 'next', epoch: seat.epoch + 10 };
    expect(await lock.updateSeats([{ type: 'rejected', ...seat, epoch: next.epoch, owner: next }])).toEqual(['done']);
    expect(await owners()).toEqual(['SOLD', 'FREE', 'FREE', 'FREE']);
    expect(await lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds: [SEAT], token })).toEqual({
      type: 'gone',
    });
  });

  it('F60: holds nothing while the seats are not loaded', async () => {
    await fixture.redis.flushdb();
    const request = { eventId: EVENT, sessionId: 'ann', seatIds: [SEAT] };
    expect(await lock.putBasket(request)).toEqual({ type: 'not-loaded' });
  });
});

describeTopologies('maxHoldMs', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  const put = async (sessionId: string, seats: string[], maxHoldMs: number, token?: string) =>
    (await fixture.lock.putBasket({ eventId: EVENT, sessionId, seatIds: seats, maxHoldMs, token })) as HeldBasket;

  const tags = topology === 'cluster' ? ['long'] : [];

  it('T8: leaves time for another attempt after a payment that fails beyond the deadline', { tags }, async () => {
    await fixture.reset();
    const { lock } = fixture;
    const { token, hold } = await put('ann', [SEAT, THIRD_SEAT], 2000);
    const attempt = await acquired(lock, { ...requestOf('ann', [SEAT, THIRD_SEAT]), basketToken: token });
    await until(async () => Date.now() > hold.heldUntil + 50);
    await lock.release(attempt, 'authentication_failed');
    const basket = await lock.readBasket(EVENT, 'ann');
    expect(basket).toMatchObject({ token, seatIds: { length: 2 }, hold: { extensionsLeft: 9 } });
    expect(basket.hold.heldUntil).toBeGreaterThan(hold.heldUntil + 120_000);
    expect((await put('bob', [SEAT], Infinity)).refused).toHaveLength(1);
  });

  it('T8: lets no failed payment extend a basket that has used its extensions', { tags }, async () => {
    await fixture.reset();
    const { lock } = fixture;
    const brief = await fixture.connect({ basketHoldMs: 50_000 });
    const { token } = await putBasket(brief, 'ann', [SEAT]);
    for (let count = 0; count < 10; count += 1) await brief.extendBasket(EVENT, 'ann', token);
    const { heldUntil } = (await lock.readBasket(EVENT, 'ann')).hold;
    await lock.release(await acquired(lock, { ...requestOf('ann', [SEAT]), basketToken: token }));
    expect(await lock.readBasket(EVENT, 'ann')).toMatchObject({ seatIds: [SEAT], hold: { heldUntil } });
  });

  it('shortens only the first hold of a new basket', { tags }, async () => {
    await fixture.reset();
    const usual = await put('ann', [SEAT], Infinity);
    const short = await put('bob', [OTHER_SEAT], 30_000);
    expect(short.hold.heldUntil - short.hold.now).toBeLessThanOrEqual(30_000);
    expect(short.hold.heldUntil).toBeLessThan(usual.hold.heldUntil);
    expect((await put('ann', [SEAT, THIRD_SEAT], 1, usual.token)).hold.heldUntil).toBe(usual.hold.heldUntil);
    await fixture.lock.extendBasket(EVENT, 'bob', short.token);
    expect((await put('bob', [OTHER_SEAT], 1, short.token)).hold.heldUntil).toBeGreaterThanOrEqual(
      usual.hold.heldUntil,
    );
  });
});
