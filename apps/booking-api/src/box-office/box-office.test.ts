import { randomUUID } from 'node:crypto';
import { CancellationRepository, CatalogueRepository, OrderRepository } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { apiFixture, get, PRICE, reserve, seat, seats } from '../testing/api-fixture.ts';

const OPERATOR_SECRET = 'the-secret-of-the-operator';
const BLOCKED = seat(10);
let revision = 1;

const stored = fixtureOfSuite(databaseFixture);
const api = fixtureOfSuite(async () => {
  await stored.database.updateTable('seats').set({ status: 'BLOCKED' }).where('id', '=', BLOCKED).execute();
  return apiFixture({
    configuration: {
      DATABASE_URL: stored.url,
      OPERATOR_SECRET,
      MAX_SEATS_PER_SESSION: 6,
      MAX_HELD_SEATS_PER_ADDRESS: 6,
      MAX_SEATS_PER_CARD: 6,
    },
  });
});
beforeAll(() => {
  api.repository.seats = seats.map((each) => ({ ...each, blocked: each.seatId === BLOCKED }));
});
beforeEach(async () => {
  await Promise.all([api.reset(), stored.reset()]);
  await changeEvent({ saleStartsAt: null, saleEndsAt: new Date('2999-01-01'), cancelledAt: null });
});

function changeEvent(change: object): Promise<void> {
  api.repository.events = api.repository.events.map((event) => ({ ...event, ...change, revision: ++revision }));
  return api.catalogue.refresh();
}

async function issue(request: object = {}, secret = OPERATOR_SECRET) {
  const payload = { kind: 'guest', seats: [BLOCKED], key: randomUUID(), ...request };
  const headers = { authorization: `Bearer ${secret}` };
  const response = await api.app.inject({ method: 'POST', url: '/events/gala/issued-orders', headers, payload });
  return { ...response.json(), status: response.statusCode };
}

/** Does what the worker does, and shows the result to the API. */
async function record(orderId: string): Promise<void> {
  await api.seatLock.updateSeats((await stored.apply(...api.publisher.written.splice(0))).seatUpdates);
  api.repository.orders.set(orderId, (await new OrderRepository(stored.database).readOrder(orderId))!);
}

it('E21: issues a blocked seat to a guest through the log, with a link, and keeps the name out of the log', async () => {
  const { orderId, token, total } = await issue({ name: '<b>=1+1</b>', email: 'anna@example.org' });
  expect(total.amount).toBe(0);
  expect(api.publisher.written).toMatchObject([{ seatId: BLOCKED, paymentReference: 'guest', price: { amount: 0 } }]);
  expect(JSON.stringify([api.publisher.written, api.log])).not.toMatch(/1\+1|anna@/);
  expect((await api.seatLock.contacts.read([orderId])).get(orderId)?.name).toBe('<b>=1+1</b>');
  await record(orderId);
  expect((await get(api.app, `/reservations/${token}`)).body).toMatchObject({ status: 'CONFIRMED', issuedAs: 'guest' });
  expect((await get(api.app, `/reservations/${token}/tickets`)).body).toMatchObject({ simulated: false });
  const link = await api.app.inject({
    url: `/orders/${orderId}/token`,
    headers: { authorization: `Bearer ${OPERATOR_SECRET}` },
  });
  expect(link.json()).toEqual({ orderId, token });
  expect((await get(api.app, `/orders/${orderId}/token`)).status).toBe(403);
  const headers = { authorization: `Bearer ${OPERATOR_SECRET}` };
  expect((await api.app.inject({ url: `/orders/${randomUUID()}/token`, headers })).statusCode).toBe(404);
});

it('E21: a blocked seat stays sold when Redis loses its data, and is blocked again after a cancellation', async () => {
  const { orderId } = await issue();
  await record(orderId);
  await api.redis.flushdb();
  api.repository.sold = await new CatalogueRepository(stored.database).readLiveReservations([BLOCKED]);
  await api.catalogue.refresh();
  expect(await issue()).toMatchObject({ code: 'SEAT_TAKEN', seats: [BLOCKED] });

  await new CancellationRepository(stored.database).cancelOrders([orderId], 'OPERATOR');
  await api.reset();
  expect((await reserve(api.app, { seats: [BLOCKED] })).status).toBe(404);
  const next = await issue();
  // A buyer's order that was on its way when the seat was blocked, in the same batch.
  const { decisions } = await stored.apply(...created(orderOf('late', 1, 10)), ...api.publisher.written);
  expect([next.status, decisions]).toEqual([202, [{ type: 'reject', reason: 'UNPROCESSABLE' }, { type: 'confirm' }]]);
});

it('E21: the box office sells at the list price without the provider, and only it can take the tickets back', async () => {
  const request = { kind: 'box-office', seats: [seat(1), BLOCKED] };
  expect((await issue({ ...request, expectedTotal: { amount: 1, currency: 'EUR' } })).code).toBe('TOTAL_CHANGED');
  const { orderId, token, total } = await issue(request);
  expect([total.amount, api.payments.authorized]).toEqual([2 * PRICE, []]);
  expect((await get(api.app, `/reservations/${token}`, 'DELETE')).status).toBe(503);
  await record(orderId);
  expect((await get(api.app, `/reservations/${token}`, 'DELETE')).body).toMatchObject({ code: 'NOT_REFUNDABLE' });
  expect(api.publisher.written).toEqual([]);
});

it('E21: a seat without a price is given away but not sold, and a blocked seat whose file says 0 is sold for that', async () => {
  const usual = api.repository.seats;
  onTestFinished(() => void (api.repository.seats = usual));
  const changes = { [seat(9)]: { price: 0, blocked: true, hasZeroPrice: true as const }, [BLOCKED]: { price: 0 } };
  api.repository.seats = usual.map((each) => ({ ...each, ...changes[each.seatId] }));
  await changeEvent({});
  const refused = await issue({ kind: 'box-office', seats: [seat(1), seat(9), BLOCKED] });
  expect(refused).toMatchObject({ code: 'VALIDATION', seats: [BLOCKED], detail: expect.stringContaining('a guest') });
  expect(api.publisher.written).toEqual([]);
  expect(await issue({ kind: 'box-office', seats: [seat(1), seat(9)] })).toMatchObject({ total: { amount: PRICE } });
  expect(await issue()).toMatchObject({ status: 202, total: { amount: 0 } });
});

it('E21: an operator is bound by no time or limit of the sale, but cannot issue tickets for a cancelled event', async () => {
  await changeEvent({ saleStartsAt: new Date('2998-01-01') });
  expect((await issue({ seats: [1, 2, 3, 4, 5, 6, 7].map(seat) })).status).toBe(202);
  await changeEvent({ saleStartsAt: null, saleEndsAt: new Date('2001-01-01') });
  expect((await reserve(api.app, { seats: [seat(8)] })).body['code']).toBe('SALE_ENDED');
  expect((await issue({ seats: [seat(8)] })).status).toBe(202);
  await changeEvent({ cancelledAt: new Date('2001-01-01') });
  expect(await issue()).toMatchObject({ code: 'SALE_ENDED', detail: 'The event has been cancelled' });
  expect(await api.seatLock.readSeats([BLOCKED])).toMatchObject([{ state: 'FREE' }]);
});

it('E21: a double click issues once, also while the log is slow, and another operator is refused', async () => {
  const request = { key: randomUUID() };
  const slowLog = Promise.withResolvers<void>();
  api.publisher.hold = slowLog.promise;
  const first = issue(request);
  await expect.poll(() => api.publisher.calls).toBe(1);
  expect((await issue(request)).code).toBe('IDEMPOTENCY_IN_FLIGHT');
  expect((await issue()).code).toBe('SEAT_TAKEN');
  slowLog.resolve();
  const accepted = await first;
  expect(await issue(request)).toEqual(accepted);
  expect((await issue({ ...request, kind: 'box-office' })).code).toBe('IDEMPOTENCY_MISMATCH');
  expect(api.publisher.written).toHaveLength(1);
});

it('E21: frees the seats of an order that was not written, and resumes one whose outcome is unknown', async () => {
  const request = { kind: 'box-office', key: randomUUID() };
  api.publisher.outcomes.push('not-written', 'unknown-but-written');
  expect((await issue(request)).code).toBe('RESERVATION_NOT_WRITTEN');
  expect([await api.seatLock.readSeats([BLOCKED]), api.payments.voided]).toMatchObject([[{ state: 'FREE' }], []]);
  expect((await issue(request)).code).toBe('RESERVATION_UNKNOWN');
  expect((await issue(request)).status).toBe(202);
  const { decisions } = await stored.apply(...api.publisher.written);
  expect(decisions.map(({ type }) => type)).toEqual(['confirm', 'duplicate']);
});

it('E21, E12: takes no seat from a buyer, and needs the operator secret', async () => {
  await reserve(api.app, { seats: [seat(1)] });
  expect(await issue({ seats: [seat(1), BLOCKED] })).toMatchObject({ seats: [seat(1)] });
  expect((await issue({ seats: [seat(11)] })).code).toBe('NOT_FOUND');
  expect((await issue({}, 'wrong')).code).toBe('OPERATOR_REQUIRED');
  expect((await issue()).status).toBe(202);
});
