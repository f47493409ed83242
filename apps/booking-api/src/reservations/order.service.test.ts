import { signStatusToken, verifyStatusToken } from '@seatlog/booking';
import type { OrderState } from '@seatlog/booking-database';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { Gates } from '../overload/gates.ts';
import { apiFixture, get, PRICE, reserve, seat, TOKEN_SECRET } from '../testing/api-fixture.ts';

describe('reservation by token', () => {
  const fixture = fixtureOfSuite(apiFixture);
  let token: string;
  let orderId: string;
  beforeAll(async () => {
    const { body } = await reserve(fixture.app, { seats: [seat(1), seat(2)] });
    token = String(body['token']);
    orderId = String(body['orderId']);
  });

  const recorded = (state: Partial<OrderState>): OrderState => ({
    orderId,
    status: 'PENDING',
    reason: null,
    seats: [{ seatId: seat(1), status: 'CONFIRMED', reason: null, source: { partition: 3, offset: 1841 } }],
    ...state,
  });

  it('is PENDING while there is no row', async () => {
    const response = await get(fixture.app, `/reservations/${token}`);
    expect(response).toMatchObject({
      status: 200,
      body: { orderId, status: 'PENDING', nextPollMs: expect.any(Number) },
      headers: { 'cache-control': 'no-store' },
    });
    expect(response.body['seats']).toMatchObject([
      { seatId: seat(1), status: 'PENDING', price: { amount: PRICE } },
      { seatId: seat(2), status: 'PENDING' },
    ]);
  });

  it('recommends longer delays between polls the older the order is, without any state', async () => {
    const delayAt = async (ageMs: number) => {
      const order = verifyStatusToken(token, TOKEN_SECRET);
      if (order === null) throw new Error('invalid token');
      const epoch = (Date.now() - ageMs) * 1000;
      const aged = signStatusToken({ ...order, seats: [{ ...order.seats[0]!, epoch }] }, TOKEN_SECRET);
      return (await get(fixture.app, `/reservations/${aged}`)).body['nextPollMs'];
    };
    expect(await delayAt(-60_000)).toBe(40);
    expect(await delayAt(60_000)).toBe(2000);
  });

  it('Q10: under pressure, holds a request for the tickets back until the workers have decided, but not for ever', async () => {
    using _pressure = vi.spyOn(Gates.prototype, 'isUnderPressure', 'get').mockReturnValue(true);
    // The clock stands still, so that a slow machine does not end the wait.
    const order = verifyStatusToken(token, TOKEN_SECRET)!;
    using now = vi.spyOn(Date, 'now').mockReturnValue(order.seats[0]!.epoch / 1000);
    using reads = vi.spyOn(fixture.repository, 'readOrderStates');
    const afterReads = async (action: () => void) => {
      reads.mockClear();
      const response = get(fixture.app, `/reservations/${token}?with=tickets`);
      await vi.waitFor(() => expect(reads.mock.calls.length).toBeGreaterThan(2), { timeout: 60_000 });
      action();
      return (await response).body;
    };
    expect(await afterReads(() => now.mockReturnValue(Date.now() + 1000))).toMatchObject({ status: 'PENDING' });
    // This fixture has no database for the tickets.
    const confirmed = await afterReads(() => fixture.repository.orders.set(orderId, recorded({ status: 'CONFIRMED' })));
    fixture.repository.orders.delete(orderId);
    expect(confirmed).toMatchObject({ status: 'CONFIRMED', tickets: null });
  });

  it('shows the recorded seats while others are missing', async () => {
    fixture.repository.orders.set(orderId, recorded({}));
    const { body } = await get(fixture.app, `/reservations/${token}`);
    expect(body).toMatchObject({
      status: 'PENDING',
      seats: [
        { status: 'CONFIRMED', source: { partition: 3, offset: 1841 } },
        { status: 'PENDING', source: null },
      ],
    });
  });

  it('shows the outcome and the reason', async () => {
    fixture.repository.orders.set(orderId, recorded({ status: 'REJECTED', reason: 'SEAT_SOLD' }));
    const { body } = await get(fixture.app, `/reservations/${token}`);
    expect(body).toMatchObject({ status: 'REJECTED', reason: 'SEAT_SOLD', nextPollMs: null });
  });

  it('responds 503 while the database is unavailable', async () => {
    fixture.repository.orders.set(orderId, new Error('unavailable'));
    const response = await get(fixture.app, `/reservations/${token}`);
    expect(response).toMatchObject({ status: 503, body: { code: 'STATUS_UNAVAILABLE' } });
    expect(response.headers['retry-after']).toBeDefined();
  });

  it('responds 404 for a token with an invalid signature', async () => {
    const forged = `${token.slice(0, -3)}AAA`;
    for (const method of ['GET', 'DELETE'] as const) {
      for (const wrong of [forged, 'x']) {
        expect(await get(fixture.app, `/reservations/${wrong}`, method)).toMatchObject({
          status: 404,
          body: { code: 'NOT_FOUND' },
        });
      }
    }
  });

  it('DELETE publishes a cancellation for each seat, under the epochs of the token', async () => {
    const created = fixture.publisher.written.splice(0);
    const response = await get(fixture.app, `/reservations/${token}`, 'DELETE');
    expect(response).toMatchObject({
      status: 202,
      body: { orderId, statusUrl: `/reservations/${token}` },
      headers: { 'server-timing': expect.stringMatching(/^publish;dur=[\d.]+, total;dur=[\d.]+$/) },
    });
    expect(fixture.publisher.written).toMatchObject(
      created.map(({ reservationId: id, epoch, seatId, orderSeats }) => ({
        type: 'ReservationCancelled',
        reservationId: id,
        epoch,
        seatId,
        orderSeats,
        userId: 'ann',
      })),
    );
  });

  it('P14: returns single seats of a confirmed order, unless they were admitted', async () => {
    const returnSeats = async (...numbers: readonly number[]) => {
      const payload = { seats: numbers.map(seat) };
      const response = await fixture.app.inject({ method: 'POST', url: `/reservations/${token}/returns`, payload });
      const written = fixture.publisher.written.splice(0).map(({ type, seatId }) => `${type} ${seatId}`);
      return response.statusCode === 202 ? written : response.json().code;
    };
    const [first] = recorded({}).seats;
    const store = (change: object) => {
      const seats = [
        { ...first!, ...change },
        { ...first!, seatId: seat(2) },
      ];
      fixture.repository.orders.set(orderId, recorded({ status: 'CONFIRMED', seats }));
    };
    fixture.publisher.written.length = 0;
    fixture.repository.orders.set(orderId, recorded({}));
    expect([await returnSeats(1), await returnSeats(3), await returnSeats()]).toEqual([
      'NOT_CONFIRMED',
      'VALIDATION',
      'VALIDATION',
    ]);
    store({});
    expect(await returnSeats(1, 1)).toEqual([`SeatReturned ${seat(1)}`]);
    store({ admittedAt: new Date() });
    expect([await returnSeats(1), await returnSeats(2)]).toEqual(['ALREADY_ADMITTED', [`SeatReturned ${seat(2)}`]]);
    expect((await get(fixture.app, `/reservations/${token}`, 'DELETE')).body['code']).toBe('ALREADY_ADMITTED');
    store({ status: 'CANCELLED', reason: 'RETURNED' });
    expect([await returnSeats(1), await returnSeats(2)]).toEqual([[], [`ReservationCancelled ${seat(2)}`]]);
    expect((await get(fixture.app, `/reservations/${token}`)).body['seats']).toMatchObject([
      { refund: 'on-its-way' },
      { refund: null },
    ]);
    fixture.repository.orders.set(orderId, recorded({}));
  });

  it('DELETE of an order that has ended publishes nothing', async () => {
    const previous = fixture.repository.orders.get(orderId);
    fixture.repository.orders.set(orderId, recorded({ status: 'CANCELLED', reason: 'BUYER' }));
    const { calls } = fixture.publisher;
    expect(await get(fixture.app, `/reservations/${token}`, 'DELETE')).toMatchObject({ status: 202 });
    expect(fixture.publisher.calls).toBe(calls);
    fixture.repository.orders.set(orderId, previous ?? recorded({}));
  });

  it.each(['not-written', 'unknown'] as const)('DELETE, %s: responds 503, and can be retried', async (outcome) => {
    fixture.publisher.outcomes.push(outcome);
    const response = await get(fixture.app, `/reservations/${token}`, 'DELETE');
    expect(response).toMatchObject({ status: 503, body: { code: 'CANCELLATION_UNKNOWN' } });
    expect((await get(fixture.app, `/reservations/${token}`, 'DELETE')).status).toBe(202);
  });
});
