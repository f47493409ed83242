import { randomUUID } from 'node:crypto';
import { encodeAcceptance, eventIdOf, signStatusToken } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it } from 'vitest';
import { requestKey, seatKey, tagOf } from './keys.ts';
import {
  acquired,
  describeTopologies,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatLockFixture,
  THIRD_SEAT,
  until,
} from './testing/seat-lock-fixture.ts';

describeTopologies('idempotency key', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  beforeEach(() => fixture.reset());

  it('F69: accepts one of 50 concurrent requests and reports in-flight to the others', async () => {
    const request = requestOf('ann', [SEAT, OTHER_SEAT]);
    const results = await Promise.all(Array.from({ length: 50 }, () => fixture.lock.acquire(request)));
    expect(results.filter((result) => result.type === 'acquired')).toHaveLength(1);
    expect(results.filter((result) => result.type === 'in-flight')).toHaveLength(49);
  });

  it('F69: rejects a different request with the same key, before and after the response', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await fixture.lock.acquire(requestOf('ann', [OTHER_SEAT]))).toEqual({ type: 'mismatch' });
    await fixture.lock.complete(attempt, '{}');
    expect(await fixture.lock.acquire(requestOf('ann', [OTHER_SEAT]))).toEqual({ type: 'mismatch' });
  });

  it('is scoped to its user', async () => {
    await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect((await fixture.lock.acquire(requestOf('bob', [OTHER_SEAT]))).type).toBe('acquired');
  });

  it('returns the stored response', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await fixture.lock.complete(attempt, '{"a":1}')).toBe(true);
    expect(await fixture.lock.acquire(requestOf('ann', [SEAT]))).toEqual({
      type: 'completed',
      response: '{"a":1}',
    });
  });

  it.each([1, 64, 65, 128, 2000])('keeps a response of %i bytes in a compact hash', async (bytes) => {
    const request = requestOf('ann', [SEAT]);
    const response = Array.from({ length: bytes }, (_, index) => index % 7).join('');
    await fixture.lock.complete(await acquired(fixture.lock, request), response);
    expect(await fixture.lock.acquire(request)).toEqual({ type: 'completed', response });
    const key = requestKey(tagOf(fixture.redis, SEAT), 'ann', request.idempotencyKey);
    expect(await fixture.redis.object('ENCODING', key)).toMatch(/listpack|ziplist/);
    expect(await fixture.redis.pttl(key)).toBeGreaterThan(0);
  });

  it('finds the accepted orders, and no attempt that is still open', async () => {
    const orderOf = (userId: string, seatId: string) => ({
      orderId: randomUUID(),
      eventId: 'gala',
      userId,
      currency: 'EUR',
      seats: [{ seatId, epoch: 7, amount: 4500 }],
    });
    const [ann, bob] = [orderOf('ann', SEAT), orderOf('bob', OTHER_SEAT)];
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.lock.complete(
      attempt,
      encodeAcceptance({ token: signStatusToken(ann, 'secret'), lockedUntil: 1 }),
      'pay-ann',
    );
    const free = await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    await fixture.lock.complete(free, encodeAcceptance({ token: signStatusToken(bob, 'secret'), lockedUntil: 1 }));
    await acquired(fixture.lock, requestOf('cy', [THIRD_SEAT]));
    const found = (await Array.fromAsync(fixture.lock.acceptedOrders())).flat();
    expect(found.toSorted((a, b) => a.userId.localeCompare(b.userId))).toEqual([
      { ...ann, paymentReference: 'pay-ann' },
      { ...bob, paymentReference: null },
    ]);
    const ordersOf = async (eventId: string) =>
      (await Array.fromAsync(fixture.lock.acceptedOrders(new Set([eventId])))).flat();
    const eventId = eventIdOf(SEAT);
    expect(await ordersOf(eventId)).toHaveLength(2);
    expect(await ordersOf(eventId.slice(0, -1))).toEqual([]);
  });

  it('applies many decisions in their order, also across scripts', async () => {
    const updates = Array.from({ length: 125 }, (_, index) => {
      const reservation = { seatId: SEAT, epoch: 10 * (index + 1), orderId: `o${index}`, reservationId: `r${index}` };
      return [{ type: 'sold', ...reservation } as const, { type: 'freed', ...reservation } as const];
    }).flat();
    const results = await fixture.lock.updateSeats([...updates.slice(0, -1), updates[0]!]);
    expect(results).toEqual([...Array.from({ length: 249 }, () => 'done'), 'superseded']);
    expect(await fixture.lock.readSeats([SEAT])).toMatchObject([{ state: 'SOLD', orderId: 'o124' }]);
  });

  it('is free again after a release, and so are the seats', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await fixture.lock.release(attempt)).toBe(true);
    expect((await fixture.lock.acquire(requestOf('ann', [OTHER_SEAT]))).type).toBe('acquired');
    expect((await fixture.lock.acquire(requestOf('bob', [SEAT]))).type).toBe('acquired');
  });

  it('F63: immediately resumes an attempt with an unknown outcome: same order, token and epochs, new claim', async () => {
    const request = requestOf('ann', [SEAT, OTHER_SEAT]);
    const first = await acquired(fixture.lock, request);
    await fixture.lock.markUnknown(first);
    expect((await fixture.lock.acquire(requestOf('bob', [SEAT]))).type).toBe('taken');
    const result = await fixture.lock.acquire(request);
    expect(result).toMatchObject({
      type: 'resumed',
      attempt: { orderId: first.orderId, token: first.token, seats: first.seats },
    });
    const second = await acquired(fixture.lock, request).catch((error: unknown) => error);
    expect(String(second)).toContain('in-flight');
  });

  it('F64: resumes the attempt of a crashed request after its lease; the old request can do no harm', async () => {
    const shortLease = await fixture.connect({ leaseMs: 1 });
    const request = requestOf('ann', [SEAT]);
    const dead = await acquired(shortLease, request);
    await until(async () => (await fixture.lock.acquire(request)).type !== 'in-flight');
    // The request above has resumed it with the default lease.
    expect((await fixture.lock.acquire(request)).type).toBe('in-flight');
    expect(await fixture.lock.release(dead)).toBe(false);
    expect(await fixture.lock.complete(dead, '{}')).toBe(false);
    expect(await fixture.lock.markUnknown(dead)).toBe(false);
    expect((await fixture.lock.readSeats([SEAT]))[0]).toMatchObject({ state: 'HELD', sessionId: 'ann' });
  });

  it('F64: locks expired seats again, with the old epoch if no other buyer had them in between', async () => {
    const shortLock = await fixture.connect({ lockTtlMs: 30, leaseMs: 1 });
    const request = requestOf('ann', [SEAT, OTHER_SEAT]);
    const first = await acquired(shortLock, request);
    await until(async () => (await fixture.lock.readSeats(request.seatIds)).every(({ state }) => state === 'FREE'));
    // Another buyer had the other seat in between.
    const between = await acquired(fixture.lock, requestOf('bob', [OTHER_SEAT]));
    await fixture.lock.release(between);

    const second = await acquired(fixture.lock, request);
    expect(second.seats[0]).toEqual(first.seats[0]);
    expect(second.seats[1]?.epoch).toBeGreaterThan(between.seats[0]?.epoch ?? Infinity);
    const states = await fixture.lock.readSeats([SEAT, OTHER_SEAT]);
    expect(states.map((seat) => seat.state === 'HELD' && seat.sessionId)).toEqual(['ann', 'ann']);
  });

  it('F63: leaves a seat to the buyer who has locked it since, and resolves to the same order', async () => {
    const shortLock = await fixture.connect({ lockTtlMs: 30 });
    const request = requestOf('ann', [SEAT]);
    const first = await acquired(shortLock, request);
    await shortLock.markUnknown(first);
    await until(async () => (await fixture.lock.readSeats([SEAT]))[0]?.state === 'FREE');
    await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(await acquired(fixture.lock, request)).toMatchObject({
      orderId: first.orderId,
      seats: first.seats,
    });
    expect((await fixture.lock.readSeats([SEAT]))[0]).toMatchObject({ sessionId: 'bob' });
  });

  it('the same buyer with a new key joins a lock on the same seats that no request is processing', async () => {
    const hasty = await fixture.connect({ leaseMs: 1 });
    const first = await acquired(hasty, requestOf('ann', [SEAT, OTHER_SEAT], 'key-1'));
    const again = requestOf('ann', [SEAT, OTHER_SEAT], 'key-2');
    await until(async () => {
      const result = await hasty.acquire(again);
      return result.type === 'joined' && result.attempt.orderId === first.orderId;
    });
    // The first request does not own the seats any longer.
    expect(await fixture.lock.release(first)).toBe(false);
    expect((await fixture.lock.readSeats([SEAT]))[0]).toMatchObject({ state: 'HELD', sessionId: 'ann' });
  });

  it('T9: a resumed attempt that writes nothing does not extend the lock', async () => {
    const first = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await fixture.lock.markUnknown(first);
    const retry = async (key: string) => {
      const result = await fixture.lock.acquire(requestOf('ann', [SEAT], key));
      if (result.type !== 'resumed' && result.type !== 'joined') throw new Error(`unexpected result: ${result.type}`);
      expect(await fixture.lock.withdraw(result.attempt)).toBe(true);
      return (await fixture.lock.readSeats([SEAT]))[0];
    };
    expect(await retry('key-1')).toMatchObject({ state: 'HELD', lockedUntil: first.lockedUntil });
    expect(await retry('key-2')).toMatchObject({ state: 'HELD', lockedUntil: first.lockedUntil });
    // The lock expires.
    await fixture.redis.del(seatKey(tagOf(fixture.redis, SEAT), SEAT));
    expect(await retry('key-2')).toEqual({ state: 'FREE' });
    expect(await fixture.lock.withdraw(first)).toBe(false);
  });

  it('refuses a seat that the same buyer holds in an order with other seats', async () => {
    await acquired(fixture.lock, requestOf('ann', [SEAT, OTHER_SEAT], 'key-1'));
    expect(await fixture.lock.acquire(requestOf('ann', [SEAT, THIRD_SEAT], 'key-2'))).toEqual({
      type: 'taken',
      seats: [{ seatId: SEAT, state: 'HELD' }],
    });
  });
});
