import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, expect, it } from 'vitest';
import {
  acquired,
  describeTopologies,
  EVENT,
  LAST_SEAT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  THIRD_SEAT,
} from './testing/seat-lock-fixture.ts';
import type { SeatLock } from './seat-lock.ts';
import type { LimitedHolder } from './types.ts';

const address = (maxSeats: number): LimitedHolder => ({ type: 'address', id: '192.0.2.1', maxSeats });

describeTopologies('limits on seats', { clusterTags: 'long' }, (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  let lock: SeatLock;
  beforeAll(async () => {
    lock = fixture.lock;
  });
  beforeEach(() => fixture.reset());

  const order = (buyer: string, seats: readonly string[], ...holders: readonly LimitedHolder[]) => ({
    ...requestOf(buyer, seats),
    holders,
  });
  const overLimit = (holder: LimitedHolder) => ({ type: 'over-limit', holder });

  it('T9: orders of many sessions from one address lock no more seats than it may have', async () => {
    const results = await Promise.all(
      seatIds.map((seatId, index) => lock.acquire(order(`u${index}`, [seatId], address(3)))),
    );
    expect(results).toContainEqual(overLimit(address(3)));
    // On a cluster, concurrent orders can refuse each other.
    for (const [index, seatId] of seatIds.entries()) await lock.acquire(order(`u${index}`, [seatId], address(3)));
    const states = (await lock.readSeats(seatIds)).map(({ state }) => state);
    expect(states.toSorted()).toEqual(['FREE', 'HELD', 'HELD', 'HELD']);
  });

  it('T9: names the holder, and does not count seats that were bought, released or taken by others', async () => {
    const session: LimitedHolder = { type: 'session', id: 'ann', maxSeats: 2 };
    const first = await acquired(lock, order('ann', [SEAT], address(3), session));
    const second = await acquired(lock, { ...order('ann', [OTHER_SEAT], session), idempotencyKey: 'key-2' });
    const third = { ...order('ann', [THIRD_SEAT], address(3), session), idempotencyKey: 'key-3' };
    expect(await lock.acquire(third)).toEqual(overLimit(session));
    await lock.complete(first, '{}');
    const retried = await acquired(lock, third);
    const fourth = { ...order('ann', [LAST_SEAT], session), idempotencyKey: 'key-4' };
    expect(await lock.acquire(fourth)).toEqual(overLimit(session));
    await lock.release(second);
    await acquired(lock, order('bob', [OTHER_SEAT]));
    expect((await lock.acquire(fourth)).type).toBe('acquired');
    await lock.release(retried);
  });

  it('T31: counts bought seats towards a purchase limit until they are cancelled', async () => {
    const card: LimitedHolder = { type: 'card', id: 'visa', maxSeats: 2, includesBought: true };
    const attempt = await acquired(lock, order('ann', [SEAT, OTHER_SEAT], card));
    const bought = attempt.seats.map((seat) => ({ ...seat, orderId: attempt.orderId, reservationId: seat.seatId }));
    await lock.complete(attempt, '{}');
    expect(await lock.acquire(order('bob', [LAST_SEAT], card))).toEqual(overLimit(card));
    await lock.updateSeats(bought.map((seat) => ({ type: 'sold', ...seat })));
    const basket = { eventId: EVENT, sessionId: 'bob', seatIds: [THIRD_SEAT], holders: [card] };
    expect(await lock.putBasket(basket)).toEqual(overLimit(card));
    expect((await lock.acquire(order('ann', [SEAT, OTHER_SEAT], card))).type).toBe('completed');
    await lock.updateSeats(bought.map((seat) => ({ type: 'freed', ...seat })));
    expect((await lock.acquire(order('bob', [THIRD_SEAT, LAST_SEAT], card))).type).toBe('acquired');
  });

  it('T9: a retry and the payment for a basket lock no additional seats', async () => {
    const holders = [address(2)];
    const basket = await lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds: [SEAT, OTHER_SEAT], holders });
    if (basket.type !== 'held') throw new Error(`unexpected result: ${basket.type}`);
    const { token } = basket;
    const change = (seats: readonly string[]) =>
      lock.putBasket({ eventId: EVENT, sessionId: 'ann', seatIds: seats, token, holders });
    expect(await change([SEAT, OTHER_SEAT, THIRD_SEAT])).toEqual(overLimit(address(2)));
    expect((await lock.readSeats([SEAT, OTHER_SEAT, THIRD_SEAT])).map(({ state }) => state)).toEqual([
      'HELD',
      'HELD',
      'FREE',
    ]);
    expect(await change([OTHER_SEAT, THIRD_SEAT])).toMatchObject({ type: 'held', refused: [] });
    const payment = { ...order('ann', [OTHER_SEAT, THIRD_SEAT], ...holders), basketToken: token };
    const attempt = await acquired(lock, payment);
    expect(await lock.acquire(order('bob', [SEAT], ...holders))).toEqual(overLimit(address(2)));
    // The seats return to the basket, and still count.
    await lock.release(attempt);
    expect(await lock.acquire(order('bob', [SEAT], ...holders))).toEqual(overLimit(address(2)));
    await lock.markUnknown(await acquired(lock, payment));
    expect((await lock.acquire(payment)).type).toBe('resumed');
  });
});
