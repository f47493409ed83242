import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  acquired,
  EVENT,
  OTHER_SEAT,
  requestOf,
  SEAT,
  seatIds,
  seatLockFixture,
  THIRD_SEAT,
  topologies,
} from './testing/seat-lock-fixture.ts';

const pricesOf = (price: number) => new Map(seatIds.map((seatId) => [seatId, price]));

describe.each(topologies)('the checkout on a %s', (topology) => {
  const fixture = fixtureOfSuite(() => seatLockFixture(topology));
  beforeEach(() => fixture.reset());

  it('Q1: counts the new visitors of each event, and begins again after a window', async () => {
    const { newVisitors } = fixture.lock;
    const counts = await Promise.all(['gala', 'opera', 'gala'].map((eventId) => newVisitors.add(eventId, 60_000)));
    expect(counts).toEqual([1, 1, 2]);
    await newVisitors.add('play', 200);
    await expect.poll(() => newVisitors.add('play', 200)).toBe(1);
  });

  it('P9: seats keep their prices through an extension, a released order and a resumed one', async () => {
    const { lock } = fixture;
    const basket = { eventId: EVENT, sessionId: 'ann' };
    await lock.putBasket({ ...basket, seatIds: [SEAT], prices: pricesOf(0) });
    const changed = await lock.putBasket({ ...basket, seatIds: [SEAT, OTHER_SEAT], prices: pricesOf(20) });
    expect(changed).toMatchObject({ keptPrices: new Map([[SEAT, 0]]) });
    const { token = '' } = await lock.readBasket(EVENT, 'ann');
    await lock.extendBasket(EVENT, 'ann', token);
    const order = { ...requestOf('ann', [SEAT, OTHER_SEAT, THIRD_SEAT]), basketToken: token };
    await lock.release(await acquired(lock, { ...order, prices: pricesOf(25) }));
    const kept = new Map([
      [SEAT, 0],
      [OTHER_SEAT, 20],
    ]);
    expect((await lock.readBasket(EVENT, 'ann')).prices).toEqual(kept);
    await lock.markUnknown(await acquired(lock, { ...order, prices: pricesOf(30) }));
    expect((await acquired(lock, { ...order, prices: pricesOf(40) })).prices).toEqual(kept.set(THIRD_SEAT, 30));
  });

  it('P7: keeps the seats while the buyer authenticates, and gives a due challenge to one process', async () => {
    const { lock } = fixture;
    const attempt = await acquired(lock, { ...requestOf('ann', [SEAT, OTHER_SEAT]), token: 'chosen' });
    expect(await lock.addHolders(attempt, [{ type: 'card', id: 'c', maxSeats: 1 }])).toMatchObject({
      type: 'over-limit',
    });
    await lock.awaitBuyer(attempt, 600_000);
    for (const seat of await lock.readSeats([SEAT, OTHER_SEAT])) {
      expect(seat.state === 'HELD' && seat.lockedUntil - attempt.lockedUntil).toBeGreaterThan(500_000);
    }
    expect((await acquired(lock, requestOf('ann', [SEAT, OTHER_SEAT]))).token).toBe('chosen');

    const { checkouts } = lock;
    await checkouts.openChallenge({ orderId: 'o', reference: 'p', value: 'open' }, 10);
    expect([await checkouts.claimDueChecks(10, 20, 5), await checkouts.claimDueChecks(10, 20, 5)]).toEqual([['o'], []]);
    for (const [at, reference] of ['other', 'p', 'p'].entries()) {
      await checkouts.endChallenge({ orderId: 'o', reference, value: `end ${at}` });
    }
    expect([await checkouts.readChallenge('o'), await checkouts.claimDueChecks(99, 99, 5)]).toEqual(['end 1', []]);
  });
});
