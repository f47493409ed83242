import {
  orderIdOf,
  type PlacedOrder,
  reservationCancelledEvents,
  reservationCreatedEvents,
  type ReservationEvent,
  type SeatUpdate,
} from '@seatlog/booking';
import { applyReservationEvents, CatalogueRepository, openDatabase } from '@seatlog/booking-database';
import { migrate, seedEvent } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { createLogger } from '@seatlog/service';
import { SeatLock, SeatLockError } from '@seatlog/seat-lock';
import { salesOf } from '@seatlog/seat-lock/testing';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { MAX_MISSED_UPDATES, SeatLockSyncService } from './seat-lock-sync.service.ts';

const EVENT = 'gala';
const NOW = 1_700_000_000_000;
const seatId = (number: number): string => `${EVENT}:A-1-${number}`;
const unavailable = new SeatLockError('REDIS_UNAVAILABLE', 'Redis is unavailable', '');
const logger = createLogger({ service: 'test', level: 'silent' });

describe('seat lock updates while Redis is unavailable', () => {
  let fixture: Awaited<ReturnType<typeof openFixture>>;
  beforeAll(async () => {
    fixture = await openFixture();
  });
  afterAll(() => fixture.close());

  it('F62: afterwards, a seat whose order has ended is free, and a seat that was sold is sold', async () => {
    const { seatLockSync, lock } = fixture;
    const [cancelled, sold] = [await fixture.hold('ann', 1), await fixture.hold('bob', 2)];
    fixture.isRedisDown = true;
    await seatLockSync.updateSeats(await fixture.apply(created(cancelled)));
    await seatLockSync.updateSeats(await fixture.apply(created(sold)));
    await seatLockSync.updateSeats(await fixture.apply(reservationCancelledEvents(cancelled, NOW)));
    await expect(seatLockSync.catchUp()).rejects.toBe(unavailable);
    expect((await lock.readSeats([seatId(1), seatId(2)])).map(({ state }) => state)).toEqual(['HELD', 'HELD']);
    fixture.isRedisDown = false;
    await seatLockSync.catchUp();
    expect(await lock.readSeats([seatId(1), seatId(2)])).toMatchObject([
      { state: 'FREE' },
      { state: 'SOLD', orderId: sold.orderId },
    ]);
    expect(seatLockSync.staleEventCount).toBe(0);
  });

  it('keeps the latest update of each reservation, up to the limit', async () => {
    const received: SeatUpdate[] = [];
    let isDown = true;
    const lock = {
      updateSeats: async (seatUpdates: readonly SeatUpdate[]) => {
        if (isDown) throw unavailable;
        received.push(...seatUpdates);
        return seatUpdates.map(() => 'done' as const);
      },
      reconcile: async () => ({ restored: 0, cleared: 0, unknown: 0, sold: 0 }),
    };
    const seatLockSync = new SeatLockSyncService(lock, new CatalogueRepository(fixture.database), logger);
    const of = (type: 'sold' | 'freed', number: number): SeatUpdate => ({
      type,
      seatId: seatId(1),
      orderId: 'o',
      reservationId: `r-${number}`,
      epoch: number,
    });
    await seatLockSync.updateSeats([of('sold', 1), of('sold', 2)]);
    await seatLockSync.updateSeats(Array.from({ length: MAX_MISSED_UPDATES - 1 }, (_, index) => of('sold', 3 + index)));
    await seatLockSync.updateSeats([of('freed', 2)]);
    isDown = false;
    await seatLockSync.catchUp();
    expect(received).toHaveLength(MAX_MISSED_UPDATES);
    expect(received.some((one) => one.reservationId === 'r-1')).toBe(false);
    expect(received.filter((one) => one.reservationId === 'r-2')).toEqual([of('freed', 2)]);
  });
});

it('F62: an event whose reconciliation failed is reconciled by the next run', async () => {
  let reconciliations = 0;
  const lock = {
    updateSeats: async () => {
      if (reconciliations === 0 && seatLockSync.staleEventCount === 0) throw unavailable;
      return [];
    },
    reconcile: async () => {
      reconciliations += 1;
      if (reconciliations === 1) throw unavailable;
      return { restored: 0, cleared: 0, unknown: 0, sold: 0 };
    },
  };
  const catalogue = { readSeats: async () => [] } as unknown as CatalogueRepository;
  const seatLockSync = new SeatLockSyncService(lock, catalogue, logger);
  await seatLockSync.updateSeats([{ type: 'sold', seatId: seatId(1), orderId: 'o', reservationId: 'r', epoch: 1 }]);
  await expect(seatLockSync.catchUp()).rejects.toBe(unavailable);
  expect([reconciliations, seatLockSync.staleEventCount]).toEqual([1, 1]);
  await seatLockSync.catchUp();
  expect([reconciliations, seatLockSync.staleEventCount]).toEqual([2, 0]);
});

it('T21: an update or an event that Redis refuses holds up no other, and is kept', async () => {
  const refused = new SeatLockError('REDIS_REFUSED', 'WRONGTYPE', '');
  const done: string[] = [];
  const attempt = async (ids: readonly string[]) => {
    if (ids.some((id) => id.startsWith('bad'))) throw refused;
    done.push(...ids);
    return [];
  };
  const lock = {
    updateSeats: (updates: readonly SeatUpdate[]) => attempt(updates.map((update) => update.seatId)),
    reconcile: (eventId: string) => attempt([eventId]),
  };
  const seatLockSync = new SeatLockSyncService(lock as never, { readSeats: async () => [] } as never, logger);
  const seatIds = ['bad:A-1-1', seatId(1)];
  await seatLockSync.updateSeats(
    seatIds.map((id) => ({ type: 'freed', seatId: id, orderId: 'o', reservationId: id, epoch: 1 })),
  );
  await seatLockSync.catchUp();
  expect([done, seatLockSync.failing.size, seatLockSync.staleEventCount]).toEqual([[seatId(1), EVENT], 2, 1]);
});

function created(order: PlacedOrder): ReservationEvent[] {
  return reservationCreatedEvents(order, { paymentReference: 'paid', lockedUntil: NOW, occurredAt: NOW });
}

async function openFixture() {
  const services = await testServices({
    template: { name: 'booking-database', prepare: async (url) => void (await migrate(url)) },
  });
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'test' });
  const section = { name: 'A', rows: 1, seatsPerRow: 4, price: 4500 };
  const startsAt = new Date(NOW);
  await seedEvent(database, {
    eventId: EVENT,
    name: 'Gala',
    startsAt,
    currency: 'EUR',
    sections: [section],
  });
  const lock = await SeatLock.connect({
    url: services.redisUrl,
    clientName: 'test',
    lockTtlMs: 600_000,
    commandTimeoutMs: 60_000,
  });
  await lock.reconcile(EVENT, [1, 2, 3, 4].map(seatId), salesOf([]));
  const fixture = {
    database,
    lock,
    isRedisDown: false,
    seatLockSync: new SeatLockSyncService(
      {
        updateSeats: async (seatUpdates) => {
          if (fixture.isRedisDown) throw unavailable;
          return lock.updateSeats(seatUpdates);
        },
        reconcile: (...parameters) => lock.reconcile(...parameters),
      },
      new CatalogueRepository(database),
      logger,
    ),
    async hold(userId: string, number: number): Promise<PlacedOrder> {
      const orderId = orderIdOf({ sessionId: userId, eventId: EVENT, idempotencyKey: 'key' });
      const request = { eventId: EVENT, sessionId: userId, idempotencyKey: 'key', fingerprint: 'f', orderId };
      const result = await lock.acquire({ ...request, seatIds: [seatId(number)] });
      if (result.type !== 'acquired') throw new Error(`unexpected result: ${result.type}`);
      const seats = result.attempt.seats.map((seat) => ({ ...seat, amount: 4500 }));
      return { orderId, eventId: EVENT, userId, currency: 'EUR', seats };
    },
    async apply(events: readonly ReservationEvent[]): Promise<readonly SeatUpdate[]> {
      const sourced = events.map((event) => ({ event, source: null }));
      return (await applyReservationEvents(database, sourced, { now: NOW })).seatUpdates;
    },
    async close(): Promise<void> {
      await lock.close();
      await database.destroy();
      await services.stop();
    },
  };
  return fixture;
}

it('F62: repeats a missed update once, and keeps a later one that was missed meanwhile', async () => {
  const [sold, freed] = ['sold', 'freed'].map((type) => [{ type, seatId: 'gala:A-1-1', reservationId: 'r' }]);
  const updateSeats = vi.fn().mockRejectedValueOnce(new Error('down'));
  const service = new SeatLockSyncService(
    { updateSeats, reconcile: vi.fn() },
    { readSeats: async () => [] } as never,
    createLogger({ service: 'test', level: 'silent' }),
  );
  await service.updateSeats(sold as never);
  updateSeats
    .mockImplementationOnce(() => service.updateSeats(freed as never))
    .mockRejectedValueOnce(new Error('down'));
  for (let run = 0; run < 3; run += 1) await service.catchUp();
  expect(updateSeats.mock.calls.flat()).toEqual([sold, sold, freed, freed]);
});
