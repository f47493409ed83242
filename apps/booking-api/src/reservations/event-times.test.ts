import type { EventTimes } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, expect, it } from 'vitest';
import { apiFixture, EVENT, get, reserve, seat, sessionHeader } from '../testing/api-fixture.ts';

const [PAST, FUTURE] = [new Date(0), new Date('2100-01-01T00:00:00Z')];

const fixture = fixtureOfSuite(apiFixture);
beforeEach(async () => {
  await fixture.reset();
  await setTimes({ saleStartsAt: null, saleEndsAt: FUTURE, refundableUntil: FUTURE });
});

async function setTimes(times: Partial<EventTimes>): Promise<void> {
  const { catalogue, repository } = fixture;
  repository.events = repository.events.map((event) => ({ ...event, ...times, revision: event.revision + 1 }));
  await catalogue.refresh();
}

async function basket(method: 'PUT' | 'POST', payload: object) {
  const url = `/events/${EVENT}/basket${method === 'POST' ? '/extension' : ''}`;
  const response = await fixture.app.inject({ method, url, headers: sessionHeader('ann'), payload });
  return { status: response.statusCode, body: response.json() };
}

it('T10: sells and holds no seats before the sale starts', async () => {
  await setTimes({ saleStartsAt: FUTURE });
  const expected = { status: 409, body: { code: 'SALE_NOT_STARTED' } };
  expect(await reserve(fixture.app)).toMatchObject({ ...expected, headers: { 'retry-after': expect.any(String) } });
  expect(await basket('PUT', { seats: [seat(1)] })).toMatchObject(expected);
  expect(fixture.payments.authorized).toEqual([]);
  await setTimes({ saleStartsAt: PAST });
  expect((await reserve(fixture.app, { key: 'key-2' })).status).toBe(202);
});

it('T10: sells and holds no seats after the end of the sale, but returns the outcome of earlier orders', async () => {
  const held = await basket('PUT', { seats: [seat(3)] });
  const accepted = await reserve(fixture.app, { seats: [seat(1)] });
  await setTimes({ saleEndsAt: PAST });
  const expected = { status: 409, body: { code: 'SALE_ENDED' } };
  const buy = () => reserve(fixture.app, { userId: 'bob', seats: [seat(2)] });
  expect(await buy()).toMatchObject(expected);
  expect(await basket('PUT', { seats: [seat(2)] })).toMatchObject(expected);
  expect(await basket('POST', { token: held.body.token })).toMatchObject(expected);
  expect((await basket('PUT', { seats: [], token: held.body.token })).status).toBe(200);
  expect(await reserve(fixture.app, { seats: [seat(1)] })).toMatchObject({ status: 202, body: accepted.body });
  expect(fixture.publisher.written.map(({ seatId }) => seatId)).toEqual([seat(1)]);
  await setTimes({ saleEndsAt: FUTURE });
  expect((await buy()).status).toBe(202);
});

it('T10: refunds no tickets after the refund deadline', async () => {
  const { body } = await reserve(fixture.app);
  await setTimes({ refundableUntil: PAST });
  const cancel = () => get(fixture.app, `/reservations/${String(body['token'])}`, 'DELETE');
  expect(await cancel()).toMatchObject({ status: 409, body: { code: 'NOT_REFUNDABLE' } });
  expect(fixture.publisher.written.map(({ type }) => type)).toEqual(['ReservationCreated']);
  await setTimes({ refundableUntil: FUTURE });
  expect((await cancel()).status).toBe(202);
});

it('T10: refunds tickets of an event that has been deleted, whatever the deadlines of other events are', async () => {
  const { body } = await reserve(fixture.app);
  const { events, seats } = fixture.repository;
  fixture.repository.events = events.map((event) => ({ ...event, eventId: 'other', refundableUntil: PAST }));
  fixture.repository.seats = [];
  await fixture.catalogue.refresh();
  const response = await get(fixture.app, `/reservations/${String(body['token'])}`, 'DELETE');
  Object.assign(fixture.repository, { events, seats });
  expect(response.status).toBe(202);
});
