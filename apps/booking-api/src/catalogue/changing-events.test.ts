import { MAX_SEATS_PER_ORDER } from '@seatlog/booking';
import type { CatalogueEvent } from '@seatlog/booking-database';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { plainSeat } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { beforeEach, expect, it, vi } from 'vitest';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { apiFixture, EVENT, get, PRICE, reserve, seat } from '../testing/api-fixture.ts';

const hall = Array.from({ length: 30 }, (_, index) =>
  plainSeat(EVENT, { section: 'A', row: '1', number: index + 1, price: PRICE }),
);
const firstSeats = (count: number) => hall.slice(0, count).map(({ seatId }) => seatId);

const fixture = fixtureOfSuite(() => apiFixture({ configuration: { MAX_SEATS_PER_SESSION: 12 } }));
beforeEach(() => fixture.reset());

async function change(changes: Partial<CatalogueEvent>, seats = hall): Promise<void> {
  const { repository, catalogue } = fixture;
  // A refresh that is in progress would not see the change.
  await catalogue.refresh();
  repository.seats = seats;
  repository.events = repository.events.map((event) => ({ ...event, ...changes, revision: event.revision + 1 }));
  await catalogue.refresh();
}

it('E1: sells added seats at their price, and no blocked ones, without a restart', async () => {
  await change(
    {},
    hall.map((each) => ({ ...each, price: 100, blocked: each.number === 1 })),
  );
  expect(await reserve(fixture.app, { seats: [seat(1)] })).toMatchObject({ status: 404 });
  expect(await reserve(fixture.app, { seats: [seat(30)] })).toMatchObject({ status: 202 });
  expect(fixture.publisher.written).toMatchObject([{ seatId: seat(30), price: { amount: 100 } }]);
});

it('T21: an event that cannot be loaded holds up no change of another', async () => {
  const { repository, catalogue } = fixture;
  await catalogue.refresh();
  const [events, readHall] = [repository.events, repository.readHall.bind(repository)];
  using _halls = vi
    .spyOn(repository, 'readHall')
    .mockImplementation((id?: string) => (id === 'bad' ? Promise.reject(new Error('no')) : readHall()));
  repository.events = [{ ...events[0]!, eventId: 'bad' }, ...events];
  await change({ name: 'Renamed' });
  expect(catalogue.events.map(({ event }) => [event.eventId, event.name])).toEqual([[EVENT, 'Renamed']]);
  repository.events = repository.events.slice(1);
});

it('T19: compares Redis with the database after a replay, without waiting for the interval', async () => {
  await change({});
  using reconcile = vi.spyOn(fixture.seatLock, 'reconcile');
  await change({});
  expect(reconcile).not.toHaveBeenCalled();
  fixture.app.get(RecoveryService).onReplayed();
  await change({});
  expect(reconcile).toHaveBeenCalledOnce();
});

it('accepts as many seats as the event allows, and a retry after the limit was lowered', async () => {
  await change({ maxSeatsPerOrder: MAX_SEATS_PER_ORDER });
  const order = { seats: firstSeats(MAX_SEATS_PER_ORDER) };
  const accepted = await reserve(fixture.app, order);
  expect(accepted.status).toBe(202);
  expect((await get(fixture.app, String(accepted.body['statusUrl']))).body['seats']).toHaveLength(MAX_SEATS_PER_ORDER);
  await change({ maxSeatsPerOrder: 2 });
  expect(await reserve(fixture.app, order)).toMatchObject({ status: 202 });
  const refused = await reserve(fixture.app, { userId: 'bob', seats: [21, 22, 23].map(seat) });
  expect(refused.body).toMatchObject({ code: 'VALIDATION', detail: 'seats: this event allows at most 2 per order' });
});

it('E13: drops an event that is over, whose seats and tickets can still be read, but not refunded', async () => {
  const { app, repository, seatLock } = fixture;
  await change({});
  const statusUrl = String((await reserve(app)).body['statusUrl']);
  vi.spyOn(repository, 'readEvents').mockImplementation(async (options?: object) =>
    repository.events.filter(({ saleEndsAt }) => options !== undefined || saleEndsAt > new Date()),
  );
  await change({ startsAt: new Date(0), saleEndsAt: new Date(0), refundableUntil: new Date(0) });
  const checks = [vi.spyOn(seatLock, 'isLoaded'), vi.spyOn(seatLock, 'reconcile')];
  await change({});
  expect(checks.map(({ mock }) => mock.calls.length)).toEqual([0, 0]);
  expect((await get(app, '/events')).body).toEqual([]);
  const eventId = repository.events[0]?.eventId;
  expect((await get(app, `/events/${eventId}`)).body).toMatchObject({ eventId });
  expect((await get(app, `/events/${eventId}/seats`)).body['seats']).toHaveLength(repository.seats.length);
  expect((await get(app, `/waiting-room/${eventId}`)).body).toMatchObject({ phase: 'off' });
  expect((await reserve(app, { userId: 'bob' })).body['code']).toBe('SALE_ENDED');
  expect((await get(app, statusUrl)).status).toBe(200);
  expect((await app.inject({ method: 'DELETE', url: statusUrl })).json()).toMatchObject({ code: 'NOT_REFUNDABLE' });
});

it('E24: works only for the events with buyers, but sells every event without the database, also after Redis was lost', async () => {
  await using api = await apiFixture();
  const { app, catalogue, redis, repository, seatLock } = api;
  const shows = Array.from({ length: 300 }, (_, day) => ({ ...repository.events[0]!, eventId: `show-${day}` }));
  repository.events = [...shows, ...repository.events];
  repository.sold = [{ seatId: seat(1), orderId: 'o', reservationId: 'r', epoch: 1 }];
  await catalogue.refresh();
  await redis.flushdb();
  await catalogue.refresh();
  using unpack = vi.spyOn(PackedHall.prototype, 'unpack');
  repository.failure = new Error('unavailable');
  expect((await reserve(app, { seats: [seat(1)] })).status).toBe(409);
  expect((await reserve(app, { seats: [seat(2)], key: 'key-2' })).status).toBe(202);
  expect(unpack).not.toHaveBeenCalled();
  repository.failure = null;

  using probes = vi.spyOn(seatLock, 'isLoaded');
  using reconcile = vi.spyOn(seatLock, 'reconcile');
  using readEvents = vi.spyOn(repository, 'readEvents');
  const compared = () => reconcile.mock.calls.map(([eventId]) => eventId);
  let now = performance.now() + 61_000;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  await catalogue.refresh();
  expect(readEvents).not.toHaveBeenCalled();
  expect(compared()[0]).toBe(EVENT);
  expect(probes.mock.calls.length + compared().length).toBeLessThanOrEqual(20);
  for (let interval = 0; interval < 30; interval += 1) {
    now += 61_000;
    await catalogue.refresh();
  }
  expect(new Set(compared()).size).toBe(301);
});

it.each(['Redis has restarted', 'the API meets the event'])(
  'restores the lost sale of a quiet event as soon as %s',
  async (cause) => {
    await using api = await apiFixture();
    const { app, catalogue, repository, seatLock } = api;
    const [event] = repository.events;
    const shows = Array.from({ length: 30 }, (_, day) => ({ ...event!, eventId: `show-${day}` }));
    using _clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    repository.events = cause === 'Redis has restarted' ? [...shows, event!] : shows;
    await catalogue.refresh();
    repository.sold = [{ seatId: seat(1), orderId: 'o', reservationId: 'r', epoch: 1 }];
    await catalogue.refresh();
    expect(await seatLock.readSeats([seat(1)])).toMatchObject([{ state: 'FREE' }]);

    if (cause === 'Redis has restarted') vi.spyOn(seatLock.servers, 'hasChanged').mockResolvedValueOnce(true);
    else repository.events = [...shows, event!];
    // An outage of the database only delays the check.
    repository.failure = new Error('unavailable');
    await catalogue.refresh();
    repository.failure = null;
    await catalogue.refresh();
    using reconcile = vi.spyOn(seatLock, 'reconcile');
    await catalogue.refresh();
    expect(reconcile).not.toHaveBeenCalled();
    expect((await reserve(app, { seats: [seat(1)] })).body['code']).toBe('SEAT_TAKEN');
  },
);
