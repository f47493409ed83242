import { acceptedReservationSchema, basketSchema, extensionSchema, type Basket } from '@seatlog/contracts';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { PendingContacts, SeatLockError } from '@seatlog/seat-lock';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { OVERLOADED } from '../overload/gate.ts';
import { Gates } from '../overload/gates.ts';
import {
  apiFixture,
  EVENT,
  PRICE,
  reserve,
  seat,
  seats,
  sessionHeader,
  type TestResponse,
} from '../testing/api-fixture.ts';
import { parkedKeyOf } from '@seatlog/booking-database';

describe('baskets', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeEach(() => fixture.reset());

  async function send(method: 'PUT' | 'POST', path: string, buyer: string, payload: object): Promise<TestResponse> {
    const response = await fixture.app.inject({
      method,
      url: `/events/${path}`,
      headers: sessionHeader(buyer),
      payload,
    });
    return { status: response.statusCode, body: response.json(), headers: response.headers };
  }
  const put = (buyer: string, numbers: readonly number[], token?: string) =>
    send('PUT', `${EVENT}/basket`, buyer, { userId: buyer, seats: numbers.map(seat), token });
  const extend = (buyer: string, token: string) => send('POST', `${EVENT}/basket/extension`, buyer, { token });

  async function basketOf(buyer: string, numbers: readonly number[], token?: string): Promise<Basket> {
    const { status, body } = await put(buyer, numbers, token);
    expect(status).toBe(200);
    return basketSchema.parse(body);
  }

  it('T8: holds free seats, and lists those that others have', async () => {
    await basketOf('ann', [1]);
    await reserve(fixture.app, { userId: 'eve', seats: [seat(2)] });
    const basket = await basketOf('bob', [3, 1, 2]);
    const price = { amount: PRICE, currency: 'EUR' };
    expect(basket).toMatchObject({
      seats: [{ seatId: seat(3), price }],
      refused: [
        { seatId: seat(1), state: 'HELD' },
        { seatId: seat(2), state: 'HELD' },
      ],
      total: price,
      extensionsLeft: 10,
    });
    expect((await basketOf('bob', [], basket.token)).total.amount).toBe(0);
    expect((await basketOf('ann', [1, 3])).refused).toEqual([]);
  });

  it('T8: can be extended while orders are refused in an overload', async () => {
    const { token } = await basketOf('ann', [1]);
    using _closure = vi.spyOn(fixture.app.get(Gates).reservations, 'closure').mockReturnValue(OVERLOADED);
    expect((await reserve(fixture.app, { userId: 'eve', seats: [seat(2)] })).body).toMatchObject({
      code: 'OVERLOADED',
    });
    expect(await extend('ann', token)).toMatchObject({ status: 200, body: { extensionsLeft: 9 } });
  });

  it('T8: gets its seats back if Redis fails between the lock and the payment', async () => {
    const { token } = await basketOf('ann', [1]);
    const outage = new SeatLockError('REDIS_UNAVAILABLE', 'down', '');
    using _put = vi.spyOn(fixture.app.get(PendingContacts), 'put').mockRejectedValue(outage);
    const payment = { method: 'card', cardToken: 'tok_ok' };
    const response = await fixture.app.inject({
      method: 'POST',
      url: `/events/${EVENT}/reservations`,
      headers: { ...sessionHeader('ann'), 'idempotency-key': 'key' },
      payload: { userId: 'ann', email: 'ann@example.org', seats: [seat(1)], basketToken: token, payment },
    });
    expect(response.json()).toMatchObject({ code: 'SEAT_LOCK_UNAVAILABLE' });
    expect(await basketOf('ann', [1], token)).toMatchObject({ seats: [{ seatId: seat(1) }], refused: [] });
  });

  it('T8: can be extended by its buyer until no extension is left', async () => {
    const { token } = await basketOf('ann', [1]);
    expect(await extend('bob', token)).toMatchObject({ status: 409, body: { code: 'BASKET_GONE' } });
    for (let left = 9; left >= 0; left -= 1) {
      expect(extensionSchema.parse((await extend('ann', token)).body).extensionsLeft).toBe(left);
    }
    expect(await extend('ann', token)).toMatchObject({ status: 429, body: { code: 'NO_EXTENSION_LEFT' } });
  });

  it.each(['tok_declined', 'tok_unavailable'])('T8: after %s, another card leads to one order', async (cardToken) => {
    const { token: basketToken, heldUntil } = await basketOf('ann', [1, 2]);
    const order = { seats: [seat(1), seat(2)], basketToken };
    expect((await reserve(fixture.app, { ...order, cardToken })).status).toBeGreaterThanOrEqual(402);
    expect((await reserve(fixture.app, { userId: 'bob' })).body['code']).toBe('SEAT_TAKEN');
    expect((await basketOf('ann', [1, 2], basketToken)).heldUntil).toBe(heldUntil);
    const { status, body } = await reserve(fixture.app, { ...order, key: 'key-2' });
    expect(status).toBe(202);
    expect(acceptedReservationSchema.parse(body).records).toHaveLength(2);
    expect(fixture.publisher.written).toHaveLength(2);
    expect(await put('ann', [1], basketToken)).toMatchObject({ status: 409, body: { code: 'BASKET_GONE' } });
    expect((await basketOf('ann', [1, 3])).refused).toMatchObject([{ seatId: seat(1) }]);
  });

  it('T8: a payment for a basket that is gone fails, also if the seats are free', async () => {
    const { token: basketToken } = await basketOf('ann', [1]);
    await basketOf('ann', [], basketToken);
    const response = await reserve(fixture.app, { basketToken });
    expect(response).toMatchObject({ status: 409, body: { code: 'BASKET_GONE' } });
    expect(fixture.payments.authorized).toEqual([]);
  });

  it('F68: refuses seats that cannot be sold because of a dead letter', async () => {
    fixture.repository.parked.add(parkedKeyOf(Buffer.from(seat(1))));
    await fixture.catalogue.refresh();
    const { seats: held, refused } = await basketOf('ann', [1, 2]);
    expect([held, refused]).toMatchObject([[{ seatId: seat(2) }], [{ seatId: seat(1), state: 'HELD' }]]);
    fixture.repository.parked.clear();
    await fixture.catalogue.refresh();
    expect((await basketOf('bob', [1])).refused).toEqual([]);
  });

  it('F60: holds nothing while the seats are not loaded in Redis', async () => {
    await fixture.redis.flushdb();
    expect(await put('ann', [1])).toMatchObject({ status: 503, body: { code: 'SEAT_MAP_WARMING' } });
  });

  it('rejects duplicate, unknown and too many seats', async () => {
    expect((await put('ann', [1, 1])).body['code']).toBe('VALIDATION');
    expect(
      (
        await put(
          'ann',
          seats.slice(0, 7).map((each) => each.number),
        )
      ).body['code'],
    ).toBe('VALIDATION');
    expect(await put('ann', [99])).toMatchObject({ status: 404, body: { seats: [seat(99)] } });
  });
});
