import { gunzipSync } from 'node:zlib';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { CatalogueRepository, parkedKeyOf } from '@seatlog/booking-database';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { plainSeat } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { apiFixture, EVENT, get, PRICE, reserve, seat, seats, until } from '../testing/api-fixture.ts';
import { SeatListService } from './seat-list.service.ts';

const SEATS = `/events/${EVENT}/seats`;

async function statesOf(app: NestFastifyApplication) {
  const { body } = await get(app, SEATS);
  const [row] = body['rows'] as { states: string }[];
  return { sources: body['sources'], states: row?.states.slice(0, 3) };
}

describe('events and seats', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeEach(() => fixture.reset());

  it('GET /events lists the events', async () => {
    expect(await get(fixture.app, '/events')).toMatchObject({
      status: 200,
      body: [
        {
          eventId: EVENT,
          name: 'Spring Gala',
          currency: 'EUR',
          seats: seats.length,
          priceFrom: PRICE,
          test: true,
          timeZone: 'UTC',
        },
      ],
    });
  });

  it('GET /events/:id/seats returns the state of each seat; the database takes precedence over the seat lock', async () => {
    await reserve(fixture.app, { seats: [seat(2)] });
    fixture.repository.sold = [{ seatId: seat(3), orderId: 'o', reservationId: 'r', epoch: 1 }];
    expect(await statesOf(fixture.app)).toEqual({
      sources: { database: true, seatLock: true },
      states: '.hs',
    });
  });

  it('GET /events/:id/seats also lists the seats one by one, unless the short form is requested', async () => {
    await reserve(fixture.app, { seats: [seat(2)] });
    fixture.repository.sold = [{ seatId: seat(3), orderId: 'o', reservationId: 'r', epoch: 1 }];
    const { seats: each, ...short } = (await get(fixture.app, SEATS)).body;
    expect(each).toEqual(
      seats.map(({ seatId, section, row, number, price }, index) => ({
        seatId,
        section,
        row,
        number,
        price,
        state: ['FREE', 'HELD', 'SOLD'][index] ?? 'FREE',
      })),
    );
    expect((await get(fixture.app, `${SEATS}?form=rows`)).body).toEqual(short);
  });

  it('GET /events/:id/seats lists adjacent seats of the same price together', async () => {
    await using api = await apiFixture();
    const { app, catalogue, repository } = api;
    const prices = new Map([[3, 9500]]);
    repository.seats = seats.flatMap((each) =>
      each.number === 6 ? [] : { ...each, price: prices.get(each.number) ?? PRICE },
    );
    repository.events = repository.events.map((event) => ({ ...event, revision: 2 }));
    await catalogue.refresh();
    expect((await get(app, SEATS)).body).toMatchObject({
      eventId: EVENT,
      rows: [
        { section: 'A', row: '1', price: PRICE, from: 1, states: '..' },
        { section: 'A', row: '1', price: 9500, from: 3, states: '.' },
        { section: 'A', row: '1', price: PRICE, from: 4, states: '..' },
        { section: 'A', row: '1', price: PRICE, from: 7, states: '....' },
      ],
    });
  });

  it('GET /events/:id/seats is compressed, and sent again only if it has changed', async () => {
    const { app } = fixture;
    const load = (headers: Record<string, string>) => app.inject({ method: 'GET', url: SEATS, headers });
    const plain = await load({});
    const compressed = await load({ 'accept-encoding': 'gzip, br' });
    expect(compressed.headers).toMatchObject({ 'content-encoding': 'gzip', vary: 'accept-encoding' });
    expect(gunzipSync(compressed.rawPayload).toString()).toBe(plain.body);
    const known = { 'if-none-match': String(compressed.headers['etag']) };
    expect(await load(known)).toMatchObject({ statusCode: 304, body: '' });
    await reserve(app);
    expect(await load(known)).toMatchObject({ statusCode: 200, body: expect.stringContaining('"h...') });
  });

  it('F68: a seat with a parked record is not sold until the record is resolved', async () => {
    const { app, catalogue, payments, repository } = fixture;
    repository.parked.add(parkedKeyOf(Buffer.from(seat(2))));
    await catalogue.refresh();
    expect((await statesOf(app)).states).toBe('.h.');
    const rejected = await reserve(app, { seats: [seat(1), seat(2)] });
    expect(rejected).toMatchObject({ status: 409, body: { code: 'SEAT_TAKEN', seats: [seat(2)] } });
    expect(payments.authorized).toEqual([]);
    repository.parked.clear();
    await catalogue.refresh();
    expect(await reserve(app, { seats: [seat(1), seat(2)] })).toMatchObject({ status: 202 });
  });

  it('uses one source if the other is unavailable, and reports this', async () => {
    await using cutOff = await apiFixture();
    const { app, repository, seatLock } = cutOff;
    await reserve(app, { seats: [seat(2)] });
    repository.failure = new Error('unavailable');
    expect(await statesOf(app)).toEqual({
      sources: { database: false, seatLock: true },
      states: '.h.',
    });
    await seatLock.close();
    const neither = await get(app, SEATS);
    expect(neither).toMatchObject({ status: 503, body: { code: 'STATUS_UNAVAILABLE' } });
    repository.failure = null;
    repository.sold = [{ seatId: seat(3), orderId: 'o', reservationId: 'r', epoch: 1 }];
    expect(await statesOf(app)).toEqual({
      sources: { database: true, seatLock: false },
      states: '..s',
    });
  });

  it('builds the list only once for concurrent requests', async () => {
    await using api = await apiFixture({ seatListCacheMs: 0 });
    const { app, repository, gates } = api;
    let proceed = () => {};
    const sold = new Promise<[]>((resolve) => (proceed = () => resolve([])));
    const read = vi.spyOn(repository, 'readLiveReservations').mockReturnValue(sold);
    const requests = Array.from({ length: 20 }, () => get(app, SEATS));
    await until(() => gates.reads.inFlight === 20);
    proceed();
    for (const response of await Promise.all(requests)) expect(response.status).toBe(200);
    expect(read).toHaveBeenCalledOnce();
  });

  it.each([
    [100, 250],
    [60_000, 3000],
  ])('caches the list of %i seats for %i ms', async (length, cacheMs) => {
    const { catalogue, seatLock, app } = fixture;
    const lists = new SeatListService(app.get(CatalogueRepository), seatLock, { SEAT_LIST_CACHE_MS: 250 });
    const many = Array.from({ length }, (_, index) =>
      plainSeat(EVENT, { section: 'A', row: '1', number: index + 1, price: PRICE }),
    );
    const hall = PackedHall.of(EVENT, { ...catalogue.find(EVENT).hall.withoutSeats(), seats: many });
    const entry = { ...catalogue.find(EVENT), hall, prices: hall.prices };
    const builtAt = Math.ceil(performance.now());
    using now = vi.spyOn(performance, 'now').mockReturnValue(builtAt);
    const list = await lists.read(entry, 'rows');
    now.mockReturnValue(builtAt + cacheMs - 1);
    expect(await lists.read(entry, 'rows')).toBe(list);
    now.mockReturnValue(builtAt + cacheMs);
    expect(await lists.read(entry, 'rows')).not.toBe(list);
  });

  it('responds 404 for an unknown event and 400 for an invalid event id', async () => {
    expect(await get(fixture.app, '/events/other/seats')).toMatchObject({
      status: 404,
      body: { code: 'NOT_FOUND' },
    });
    expect(await get(fixture.app, '/events/a%7Cb/seats')).toMatchObject({
      status: 400,
      body: { code: 'VALIDATION' },
    });
    expect(await get(fixture.app, '/nowhere')).toMatchObject({ status: 404, body: { code: 'NOT_FOUND' } });
  });

  it('reloads the seats of an event only if its revision has changed', async () => {
    const before = fixture.repository.seatReads;
    await fixture.catalogue.refresh();
    expect(fixture.repository.seatReads).toBe(before);
    fixture.repository.events = fixture.repository.events.map((event) => ({
      ...event,
      revision: event.revision + 1,
    }));
    await fixture.catalogue.refresh();
    expect(fixture.repository.seatReads).toBe(before + 1);
  });

  it('keeps the previous catalogue while the database is unavailable', async () => {
    fixture.repository.failure = new Error('unavailable');
    void fixture.catalogue.refresh();
    await until(() => fixture.log.some((line) => line['level'] === 'warn'));
    expect((await reserve(fixture.app)).status).toBe(202);
  });

  it('F60: restores the sold seats after Redis has lost its data, before any seat can be reserved', async () => {
    fixture.repository.sold = [{ seatId: seat(1), orderId: 'o', reservationId: 'r', epoch: 1 }];
    await fixture.redis.flushdb();
    void fixture.catalogue.refresh();
    await until(() => fixture.seatLock.isLoaded(EVENT, [seat(1)]));
    expect(await reserve(fixture.app)).toMatchObject({ status: 409, body: { code: 'SEAT_TAKEN' } });
    expect((await reserve(fixture.app, { seats: [seat(2)], key: 'key-2' })).status).toBe(202);
  });
});
