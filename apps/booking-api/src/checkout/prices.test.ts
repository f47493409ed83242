import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { apiFixture, EVENT, PRICE, reserve, seat, seats, sessionHeader } from '../testing/api-fixture.ts';

describe('the total of an order', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeEach(async () => {
    await fixture.reset();
    await setPrice(PRICE);
  });

  async function setPrice(price: number) {
    const { repository } = fixture;
    repository.seats = seats.map((each) => ({ ...each, price }));
    repository.events = repository.events.map((event) => ({ ...event, revision: event.revision + 1 }));
    await fixture.catalogue.refresh();
  }

  async function basket(...numbers: number[]) {
    const put = numbers.length === 0 ? {} : { method: 'PUT' as const, payload: { seats: numbers.map(seat) } };
    return (await fixture.app.inject({ url: `/events/${EVENT}/basket`, headers: sessionHeader('ann'), ...put })).json();
  }

  it('P9: refuses another total than the expected one, names the new one, and charges nothing', async () => {
    await setPrice(6000);
    const price = { amount: 6000, currency: 'EUR' };
    expect(await reserve(fixture.app, { expectedTotal: PRICE })).toMatchObject({
      status: 409,
      body: { code: 'TOTAL_CHANGED', total: price, prices: [{ seatId: seat(1), price }] },
    });
    const body = { userId: 'ann', seats: [seat(1)], expectedTotal: { ...price, currency: 'USD' } };
    expect((await reserve(fixture.app, { body })).body['code']).toBe('TOTAL_CHANGED');
    expect(fixture.payments.authorized).toEqual([]);
    expect((await reserve(fixture.app, { expectedTotal: 6000 })).body).toMatchObject({ total: price });
  });

  it('P9, P16: a basket keeps its prices, and its session can read it', async () => {
    expect(await basket()).toMatchObject({ token: null, seats: [], total: { amount: 0 } });
    const { token, heldUntil } = await basket(10);
    await setPrice(6000);
    expect((await basket(10, 2)).total.amount).toBe(PRICE + 6000);
    await setPrice(7000);
    const order = { seats: [seat(2), seat(10)], basketToken: token };
    expect((await reserve(fixture.app, { ...order, cardToken: 'tok_declined' })).status).toBe(402);
    const read = await basket();
    expect(read).toMatchObject({
      token,
      heldUntil,
      seats: [{ price: { amount: 6000 } }, { price: { amount: PRICE } }],
    });
    expect((await reserve(fixture.app, order)).body['total']).toEqual(read.total);
    expect(await basket()).toMatchObject({ token: null, seats: [] });
  });

  it('P9: a retry keeps the prices of its attempt', async () => {
    fixture.publisher.outcomes.push('unknown-but-written');
    await reserve(fixture.app);
    await setPrice(6000);
    expect((await reserve(fixture.app, { expectedTotal: PRICE })).status).toBe(202);
    expect(fixture.publisher.written.map(({ price }) => price.amount)).toEqual([PRICE, PRICE]);
  });

  it('P10: an order with a total of 0 needs no card, and never reaches the provider', async () => {
    await setPrice(0);
    const free = { buyer: null, body: { userId: 'ann', seats: [seat(1)] } };
    const { status, body } = await reserve(fixture.app, free);
    expect([status, body['total']]).toEqual([202, { amount: 0, currency: 'EUR' }]);
    expect((await reserve(fixture.app, { seats: [seat(2)], cardToken: 'tok_declined' })).status).toBe(202);
    await setPrice(PRICE);
    expect((await reserve(fixture.app, free)).body).toEqual(body);
    expect([fixture.payments.authorized, fixture.publisher.written.length]).toEqual([[], 2]);
  });
});
