import { reservationIdOf, type SeatUpdate } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { acquired, EVENT, requestOf, SEAT, seatLockFixture, until } from './testing/seat-lock-fixture.ts';
import { seatKey } from './keys.ts';
import type { Attempt } from './types.ts';

function subject(attempt: Attempt) {
  const { orderId } = attempt;
  return {
    seatId: SEAT,
    orderId,
    reservationId: reservationIdOf(orderId, SEAT),
    epoch: attempt.seats[0]?.epoch ?? 0,
  };
}
const sold = (attempt: Attempt): SeatUpdate => ({ type: 'sold', ...subject(attempt) });
const freed = (attempt: Attempt): SeatUpdate => ({ type: 'freed', ...subject(attempt) });
const rejected = (attempt: Attempt, owner: Attempt | null): SeatUpdate => ({
  type: 'rejected',
  ...subject(attempt),
  owner: owner === null ? null : subject(owner),
});

describe('applying the decisions of the database', () => {
  const fixture = fixtureOfSuite(seatLockFixture);
  beforeEach(() => fixture.reset());

  const state = async () => (await fixture.lock.readSeats([SEAT]))[0];
  const updateSeat = async (update: SeatUpdate) => (await fixture.lock.updateSeats([update]))[0];

  async function acquireExpired(): Promise<Attempt> {
    const shortLock = await fixture.connect({ lockTtlMs: 20 });
    const attempt = await acquired(shortLock, requestOf('ann', [SEAT]));
    await until(async () => (await state())?.state === 'FREE');
    return attempt;
  }

  it('sold: the seat has no TTL and is unavailable to everyone; repeating the update changes nothing', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await updateSeat(sold(attempt))).toBe('done');
    expect(await updateSeat(sold(attempt))).toBe('already');
    expect(await state()).toEqual({
      state: 'SOLD',
      epoch: attempt.seats[0]?.epoch,
      orderId: attempt.orderId,
      reservationId: reservationIdOf(attempt.orderId, SEAT),
    });
    expect(await fixture.redis.ttl(seatKey(EVENT, SEAT))).toBe(-1);
    expect(await fixture.lock.acquire(requestOf('bob', [SEAT]))).toMatchObject({
      type: 'taken',
      seats: [{ state: 'SOLD' }],
    });
  });

  it('F61: sold applies even if the lock expired before the worker processed the event', async () => {
    expect(await updateSeat(sold(await acquireExpired()))).toBe('done');
    expect((await state())?.state).toBe('SOLD');
  });

  it('F61: sold does not overwrite a lock that another buyer has acquired since; the rejection of that buyer corrects the owner', async () => {
    const first = await acquireExpired();
    const second = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(await updateSeat(sold(first))).toBe('superseded');
    expect(await state()).toMatchObject({ state: 'HELD', sessionId: 'bob' });
    expect(await updateSeat(rejected(second, first))).toBe('done');
    expect(await state()).toMatchObject({ state: 'SOLD', orderId: first.orderId });
  });

  it('freed: the seat is available again, and a late "sold" of the same reservation is rejected', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await updateSeat(sold(attempt));
    expect(await updateSeat(freed(attempt))).toBe('done');
    expect(await updateSeat(freed(attempt))).toBe('already');
    expect(await updateSeat(sold(attempt))).toBe('superseded');
    expect((await state())?.state).toBe('FREE');
    expect((await fixture.lock.acquire(requestOf('bob', [SEAT]))).type).toBe('acquired');
  });

  it('freed: a late update takes nothing from the next owner', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    await updateSeat(sold(attempt));
    await updateSeat(freed(attempt));
    const next = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(await updateSeat(freed(attempt))).toBe('already');
    expect(await updateSeat(sold(next))).toBe('done');
    expect(await updateSeat(freed(attempt))).toBe('already');
    expect(await state()).toMatchObject({ state: 'SOLD', orderId: next.orderId });
  });

  it('rejected: without an owner the seat is free, and other orders are not affected', async () => {
    const attempt = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    expect(await updateSeat(rejected(attempt, null))).toBe('done');
    expect((await state())?.state).toBe('FREE');
    const next = await acquired(fixture.lock, requestOf('bob', [SEAT]));
    expect(await updateSeat(rejected(attempt, null))).toBe('already');
    expect(await state()).toMatchObject({ state: 'HELD', orderId: next.orderId });
  });
});
