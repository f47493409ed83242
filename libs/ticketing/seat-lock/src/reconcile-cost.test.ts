import { reservationIdOf, type ReservedSeat } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { reconcile, SEATS_PER_BATCH } from './reconcile.ts';
import { acquired, EVENT, requestOf, SEAT, seatIds, seatLockFixture } from './testing/seat-lock-fixture.ts';
import { salesOf } from './testing.ts';

describe('reconciling an event on sale', () => {
  const fixture = fixtureOfSuite(seatLockFixture);
  let sold: ReservedSeat;
  beforeEach(async () => {
    await fixture.reset();
    const { orderId, seats } = await acquired(fixture.lock, requestOf('ann', [SEAT]));
    const reservationId = reservationIdOf(orderId, SEAT);
    sold = { seatId: SEAT, orderId, reservationId, epoch: seats[0]?.epoch ?? 0 };
    await fixture.lock.updateSeats([{ type: 'sold', ...sold }]);
  });

  it('runs no script if there are no differences, however many seats are sold', async () => {
    const evalsha = vi.spyOn(fixture.redis, 'evalsha');
    expect(await reconcile(fixture.redis, EVENT, seatIds, salesOf([sold]))).toMatchObject({ restored: 0 });
    expect(evalsha).not.toHaveBeenCalled();
    await reconcile(fixture.redis, EVENT, seatIds, salesOf([], 'CANCELLED'));
    expect(evalsha).toHaveBeenCalledOnce();
    evalsha.mockRestore();
  });

  it('reads a large event in batches, and opens it after the last one', async () => {
    const stadium = [...Array.from({ length: SEATS_PER_BATCH }, (_, index) => `${EVENT}:Z-1-${index + 1}`), SEAT];
    const reads: unknown[] = [];
    await fixture.flush();
    const database = salesOf(async (batch) => {
      reads.push({ seats: batch.length, isLoaded: await fixture.lock.isLoaded(EVENT, stadium) });
      return batch.includes(SEAT) ? [sold] : [];
    });
    const report = await fixture.lock.reconcile(EVENT, stadium, database);
    expect(reads).toEqual([SEATS_PER_BATCH, 1].map((seats) => ({ seats, isLoaded: false })));
    expect(report).toEqual({ restored: 1, cleared: 0, unknown: 0, sold: 1 });
    expect(await fixture.lock.isLoaded(EVENT, stadium)).toBe(true);
  });

  it('F60: does not open an event if Redis loses its seats during the run; the next run restores all', async () => {
    const database = salesOf(async () => {
      await fixture.redis.flushdb();
      return [sold];
    });
    await fixture.lock.reconcile(EVENT, seatIds, database);
    expect(await fixture.lock.isLoaded(EVENT, seatIds)).toBe(false);
    expect(await fixture.lock.reconcile(EVENT, seatIds, salesOf([sold]))).toMatchObject({ restored: 1 });
    expect(await fixture.lock.isLoaded(EVENT, seatIds)).toBe(true);
    expect((await fixture.lock.readSeats([SEAT]))[0]?.state).toBe('SOLD');
  });
});
