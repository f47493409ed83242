import { ProviderUnavailableError } from '@seatlog/payments';
import { expect, it, vi } from 'vitest';
import { apiFixture, EVENT, reserve, seat, seats as hall, sessionHeader, until } from '../testing/api-fixture.ts';

const SLOW_CARD = 'tok_slow_60000';

it('T9: rejects further seats of a session or a card whose seats are not paid for', async () => {
  const configuration = { MAX_HELD_SEATS_PER_SESSION: 2, MAX_HELD_SEATS_PER_CARD: 3 };
  await using api = await apiFixture({ configuration, paymentTimeoutMs: 120_000 });
  const { app, payments } = api;
  // Neither payment ends during the test.
  void reserve(app, { userId: 'ann', address: '192.0.2.1', seats: [seat(1), seat(2)], cardToken: SLOW_CARD });
  await until(() => payments.authorized.length === 1);
  const rejected = async (holder: string, maxSeats: number, request: Parameters<typeof reserve>[1]) => {
    const response = await reserve(app, { key: 'key-2', seats: [seat(3), seat(4)], ...request });
    expect(response).toMatchObject({ status: 429, body: { code: 'HOLD_LIMIT_REACHED', holder, maxSeats } });
    expect(response.headers['retry-after']).toBeDefined();
  };
  await rejected('session', 2, { userId: 'ann' });
  await rejected('card', 3, { userId: 'bob', cardToken: SLOW_CARD });
  const seats = [seat(3), seat(4)];
  expect((await reserve(app, { userId: 'eve', address: '192.0.2.2', seats })).status).toBe(202);
  // Seats that are paid for do not count.
  expect((await reserve(app, { userId: 'eve', seats: [seat(7), seat(8)], key: 'key-2' })).status).toBe(202);
});

it('T32: buyers at the address of a hoarder can still buy, and the hoarder locks no further seats', async () => {
  const options = { configuration: { MAX_HELD_SEATS_PER_ADDRESS: 2 }, paymentTimeoutMs: 120_000 };
  await using api = await apiFixture(options);
  const { app, payments, seatLock } = api;
  const address = '192.0.2.1';
  const hold = (buyer: string, ...seats: readonly string[]) => {
    const headers = { ...sessionHeader(buyer), 'x-forwarded-for': address };
    return app.inject({ method: 'PUT', url: `/events/${EVENT}/basket`, headers, payload: { seats } });
  };
  expect((await hold('bot-1', seat(1), seat(2))).statusCode).toBe(200);
  expect((await hold('bot-2', seat(3))).json()).toMatchObject({ code: 'HOLD_LIMIT_REACHED', holder: 'address' });
  const order = { address, seats: [seat(3)] };
  expect((await reserve(app, { ...order, userId: 'bot-3', cardToken: 'tok_declined' })).status).toBe(402);
  void reserve(app, { ...order, userId: 'bot-4', cardToken: SLOW_CARD });
  await until(() => payments.authorized.length === 2);
  expect(await seatLock.readSeats(order.seats)).toEqual([{ state: 'FREE' }]);

  expect((await reserve(app, { ...order, userId: 'ann' })).status).toBe(202);
  expect((await reserve(app, { ...order, userId: 'ann' })).status).toBe(202);
  const charged = payments.authorized.slice(2).filter(({ attemptId }) => !payments.voided.includes(attemptId));
  expect(new Set(charged.map(({ attemptId }) => attemptId)).size).toBe(1);

  // The check of the card spends its token, so a proxy must not repeat the order if the provider fails after that.
  vi.spyOn(payments, 'authorize')
    .mockResolvedValueOnce({ type: 'approved', reference: 'pi', cardFingerprint: null })
    .mockRejectedValueOnce(new ProviderUnavailableError('refused', { isFinal: false }));
  const { body, headers } = await reserve(app, { address, seats: [seat(4)], userId: 'bob' });
  expect([body['code'], headers['x-seatlog-failover']]).toEqual(['PAYMENT_UNAVAILABLE', 'no']);
});

it('T31: limits the seats that a session or a card can buy, but not those of an address', async () => {
  await using api = await apiFixture({ configuration: { MAX_SEATS_PER_SESSION: 2, MAX_SEATS_PER_CARD: 3 } });
  const { app } = api;
  const buy = (userId: string, cardToken: string, ...numbers: readonly number[]) =>
    reserve(app, { userId, cardToken, key: `key-${numbers[0]}`, address: '192.0.2.1', seats: numbers.map(seat) });
  const refused = (holder: string, maxSeats: number) => ({
    status: 409,
    body: { code: 'PURCHASE_LIMIT_REACHED', holder, maxSeats },
  });
  expect((await buy('ann', 'tok_ann', 1, 2)).status).toBe(202);
  expect(await buy('ann', 'tok_other', 3)).toMatchObject(refused('session', 2));
  expect(await buy('ann-2', 'tok_ann', 3, 4)).toMatchObject(refused('card', 3));
  expect((await buy('bob', 'tok_bob', 3, 4)).status).toBe(202);
});

it.each([{ MAX_HELD_SEATS_PER_ADDRESS: 3 }, { MAX_HELD_SEATS_PER_ADDRESS: 1, MAX_FREE_SEATS_PER_ADDRESS: 3 }])(
  'T32: counts the free seats of an address, whatever its sessions: %j',
  async (configuration) => {
    await using api = await apiFixture({ configuration });
    const { app, repository, catalogue } = api;
    repository.seats = hall.map((each, index) => (index < 8 ? { ...each, price: 0 } : each));
    repository.events = repository.events.map((event) => ({ ...event, revision: 2 }));
    await catalogue.refresh();
    const order = (userId: string, address: string, ...numbers: readonly number[]) =>
      reserve(app, { userId, address, seats: numbers.map(seat) });
    expect((await order('bot-1', '192.0.2.1', 1, 2)).status).toBe(202);
    expect((await order('bot-2', '192.0.2.1', 3)).status).toBe(202);
    expect(await order('bot-3', '192.0.2.1', 4)).toMatchObject({
      status: 409,
      body: { code: 'PURCHASE_LIMIT_REACHED', holder: 'address', maxSeats: 3 },
    });
    // A retry, another address, and a neighbour who pays.
    expect((await order('bot-2', '192.0.2.1', 3)).status).toBe(202);
    expect((await order('ann', '192.0.2.2', 4)).status).toBe(202);
    expect((await order('bob', '192.0.2.1', 9, 10)).status).toBe(202);
  },
);

it('E16: keeps the client address of a real order, for the limit on its mails', async () => {
  await using api = await apiFixture({ configuration: { MAX_HELD_SEATS_PER_ADDRESS: 48 } });
  const { app, repository, catalogue, seatLock } = api;
  repository.events = repository.events.map((event) => ({ ...event, test: false, revision: 2 }));
  await catalogue.refresh();
  const payment = { method: 'card', cardToken: 'tok_ok' };
  const body = { userId: 'ann', email: 'ann@example.org', seats: [seat(1)], payment };
  const order = await reserve(app, { address: '192.0.2.1', body });
  expect(await seatLock.mails.readAddress(String(order.body['orderId']))).toBe('192.0.2.1');
});
