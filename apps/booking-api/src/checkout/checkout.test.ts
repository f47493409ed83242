import { requestFingerprint, reservationIdOf, verifyStatusToken } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { ProviderUnavailableError } from '@seatlog/payments';
import { SeatLock } from '@seatlog/seat-lock';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { SessionlessResponses } from '../session/sessionless-responses.ts';
import {
  apiFixture,
  EVENT,
  PRICE,
  reserve,
  seat,
  TOKEN_SECRET,
  until,
  type TestResponse,
} from '../testing/api-fixture.ts';

describe('POST /events/:id/reservations', () => {
  const fixture = fixtureOfSuite(apiFixture);
  beforeEach(() => fixture.reset());

  const stateOf = async (number: number) => (await fixture.seatLock.readSeats([seat(number)]))[0];

  it('T1: locks the seats, authorizes the payment, publishes one event per seat and responds 202 with a token', async () => {
    const response = await reserve(fixture.app, { seats: [seat(2), seat(1)] });
    expect(response.status).toBe(202);
    expect(response.headers['server-timing']).toMatch(
      /^lock;dur=[\d.]+, payment;dur=[\d.]+, publish;dur=[\d.]+, store;dur=[\d.]+, total;dur=[\d.]+, gate;dur=[\d.]+, api;desc="\d+-\w{8}"$/,
    );
    const { orderId, token } = response.body as { orderId: string; token: string };
    const order = verifyStatusToken(token, TOKEN_SECRET);
    expect(order).toMatchObject({ orderId, userId: 'ann', currency: 'EUR' });
    expect(response.body).toEqual({
      orderId,
      token,
      statusUrl: `/reservations/${token}`,
      seats: [1, 2].map((number) => ({
        seatId: seat(number),
        reservationId: reservationIdOf(orderId, seat(number)),
        price: { amount: PRICE, currency: 'EUR' },
      })),
      total: { amount: 2 * PRICE, currency: 'EUR' },
      lockedUntil: expect.stringMatching(/^\d{4}-/),
      records: [
        { seatId: seat(1), partition: 0, offset: 0 },
        { seatId: seat(2), partition: 0, offset: 1 },
      ],
    });
    const epochs = order?.seats.map((each) => each.epoch);
    expect(fixture.publisher.written.map((event) => [event.seatId, event.epoch])).toEqual([
      [seat(1), epochs?.[0]],
      [seat(2), epochs?.[1]],
    ]);
    expect(fixture.payments.authorized).toMatchObject([{ amount: 2 * PRICE, orderId }]);
    expect(await stateOf(1)).toMatchObject({ state: 'HELD' });
    expect(fixture.log.find((line) => line['msg'] === 'reservation accepted')).toMatchObject({
      orderId,
      resumed: false,
    });
  });

  it('T1: never queries the database', async () => {
    const reads = [fixture.repository.seatReads, fixture.repository.soldReads];
    fixture.repository.failure = new Error('the database is unavailable');
    expect((await reserve(fixture.app)).status).toBe(202);
    expect([fixture.repository.seatReads, fixture.repository.soldReads]).toEqual(reads);
  });

  it('sells a seat to only one of many buyers', async () => {
    const buyers = Array.from({ length: 40 }, (_, index) => reserve(fixture.app, { userId: `u${index}` }));
    const responses = await Promise.all(buyers);
    expect(responses.filter((response) => response.status === 202)).toHaveLength(1);
    const rejected = responses.filter((response) => response.status === 409);
    expect(rejected).toHaveLength(39);
    expect(rejected[0]?.body).toMatchObject({
      code: 'SEAT_TAKEN',
      seats: [seat(1)],
    });
    expect(rejected[0]?.headers['content-type']).toContain('application/problem+json');
    expect(fixture.publisher.written).toHaveLength(1);
  });

  it('F69: 50 concurrent requests with the same key have one effect: 409 while in flight, then the same response', async () => {
    let proceed = () => {};
    fixture.publisher.hold = new Promise((resolve) => (proceed = resolve));
    const responses: TestResponse[] = [];
    const requests = Array.from({ length: 50 }, async () => responses.push(await reserve(fixture.app)));
    await until(() => responses.length === 49);
    proceed();
    await Promise.all(requests);
    const accepted = responses.filter((response) => response.status === 202);
    const inFlight = responses.filter((response) => response.status === 409);
    expect([accepted.length, inFlight.length]).toEqual([1, 49]);
    expect(inFlight[0]).toMatchObject({
      body: { code: 'IDEMPOTENCY_IN_FLIGHT' },
      headers: { 'retry-after': expect.stringMatching(/^\d+$/) },
    });
    const again = await reserve(fixture.app);
    expect(again).toMatchObject({
      status: 202,
      body: accepted[0]?.body,
      headers: { 'idempotency-replayed': 'true' },
    });
    expect(fixture.publisher.written).toHaveLength(1);
    expect(fixture.payments.authorized).toHaveLength(1);
  });

  it('F69: rejects the same key with a different body', async () => {
    await reserve(fixture.app);
    for (const other of [{ seats: [seat(2)] }, { cardToken: 'tok_other' }]) {
      expect(await reserve(fixture.app, other)).toMatchObject({
        status: 422,
        body: { code: 'IDEMPOTENCY_MISMATCH' },
      });
    }
    // The order of the seats does not make it a different request.
    const both = { seats: [seat(3), seat(4)], key: 'key-2' };
    await reserve(fixture.app, both);
    expect((await reserve(fixture.app, { ...both, seats: both.seats.toReversed() })).status).toBe(202);
  });

  it('releases the seats and the key after a declined payment', async () => {
    expect(await reserve(fixture.app, { cardToken: 'tok_insufficient_funds' })).toMatchObject({
      status: 402,
      body: { code: 'PAYMENT_DECLINED', reason: 'insufficient_funds' },
    });
    expect(fixture.publisher.calls).toBe(0);
    expect((await reserve(fixture.app, { userId: 'bob' })).status).toBe(202);
    expect((await reserve(fixture.app, { seats: [seat(2)] })).status).toBe(202);
  });

  it('responds 503 and releases the seats if the provider is unavailable', async () => {
    const response = await reserve(fixture.app, { cardToken: 'tok_unavailable' });
    expect(response).toMatchObject({ status: 503, body: { code: 'PAYMENT_UNAVAILABLE' } });
    // The provider may have taken the card token, so a proxy must not send it again.
    expect(response.headers['x-seatlog-failover']).toBe('no');
    expect(response.headers['retry-after']).toBeDefined();
    expect((await stateOf(1))?.state).toBe('FREE');
  });

  it('lets a proxy repeat an order that has not reached the provider', async () => {
    vi.spyOn(fixture.payments, 'authorize').mockRejectedValueOnce(
      new ProviderUnavailableError('refused', { isFinal: false }),
    );
    const { body, headers } = await reserve(fixture.app);
    expect([body['code'], headers['x-seatlog-failover']]).toEqual(['PAYMENT_UNAVAILABLE', undefined]);
    expect((await reserve(fixture.app)).status).toBe(202);
  });

  it('T2, F63: not written: responds 503, releases the seats and the key, and voids the payment', async () => {
    fixture.publisher.outcomes.push('not-written');
    const response = await reserve(fixture.app);
    expect(response).toMatchObject({ status: 503, body: { code: 'RESERVATION_NOT_WRITTEN' } });
    expect(response.headers['retry-after']).toBeDefined();
    expect((await stateOf(1))?.state).toBe('FREE');
    expect(fixture.payments.voided).toHaveLength(1);
    expect((await reserve(fixture.app)).status).toBe(202);
  });

  it('T2, F63: outcome unknown: responds 503 and keeps the seats; a retry with the same key returns the same reservation', async () => {
    fixture.publisher.outcomes.push('unknown-but-written', 'unknown');
    const unknown = await reserve(fixture.app);
    expect(unknown).toMatchObject({ status: 503, body: { code: 'RESERVATION_UNKNOWN' } });
    expect(unknown.headers['x-seatlog-failover']).toBe('no');
    expect(unknown.headers['retry-after']).toBeDefined();
    expect((await reserve(fixture.app, { userId: 'bob' })).body['code']).toBe('SEAT_TAKEN');
    expect((await reserve(fixture.app)).body['code']).toBe('RESERVATION_UNKNOWN');
    const resolved = await reserve(fixture.app);
    expect(resolved).toMatchObject({ status: 202, body: { orderId: unknown.body['orderId'] } });
    // The same event was published twice, and paid for under one attempt.
    const [first, second] = fixture.publisher.written;
    expect(second).toMatchObject({ reservationId: first?.reservationId, epoch: first?.epoch });
    expect(new Set(fixture.payments.authorized.map((request) => request.attemptId)).size).toBe(1);
    expect(fixture.payments.voided).toEqual([]);
  });

  it('T2: a definite failure does not release what an earlier request may have written', async () => {
    fixture.publisher.outcomes.push('unknown-but-written', 'not-written');
    await reserve(fixture.app);
    expect((await reserve(fixture.app)).body['code']).toBe('RESERVATION_UNKNOWN');
    expect((await stateOf(1))?.state).toBe('HELD');
    expect(fixture.payments.voided).toEqual([]);
  });

  it('T2: a declined card does not release what another request of the same buyer may have written', async () => {
    await using shortLease = await apiFixture({ leaseMs: 50 });
    shortLease.publisher.outcomes.push('unknown-but-written');
    const first = await reserve(shortLease.app);
    expect(first.body['code']).toBe('RESERVATION_UNKNOWN');
    const other = { key: 'key-2', cardToken: 'tok_declined' };
    await until(async () => (await reserve(shortLease.app, other)).body['code'] !== 'IDEMPOTENCY_IN_FLIGHT');
    expect((await reserve(shortLease.app, other)).body['code']).toBe('RESERVATION_UNKNOWN');
    expect((await reserve(shortLease.app, { userId: 'bob' })).body['code']).toBe('SEAT_TAKEN');
    await until(async () => (await reserve(shortLease.app)).status === 202);
    expect((await reserve(shortLease.app)).body['orderId']).toBe(first.body['orderId']);
  });

  it('F64: after a crash of the API, the seat is free when the TTL expires, and a retry with the same key succeeds', async () => {
    await using shortLock = await apiFixture({ lockTtlMs: 60, leaseMs: 50 });
    shortLock.publisher.hold = new Promise(() => {});
    void reserve(shortLock.app);
    await until(() => shortLock.publisher.calls === 1);
    shortLock.publisher.hold = Promise.resolve();
    await until(async () => (await shortLock.seatLock.readSeats([seat(1)]))[0]?.state === 'FREE');
    expect((await reserve(shortLock.app)).status).toBe(202);
    expect(shortLock.publisher.written).toHaveLength(1);
  });

  it('F60: sells nothing while the seats are not loaded in Redis, and triggers loading them', async () => {
    await fixture.redis.flushdb();
    expect(await reserve(fixture.app)).toMatchObject({ status: 503, body: { code: 'SEAT_MAP_WARMING' } });
    await until(async () => fixture.seatLock.isLoaded(EVENT, [seat(1)]));
    expect((await reserve(fixture.app)).status).toBe(202);
  });

  it('F60: rebuilds a response that Redis has lost once the sold seats are restored, without paying or publishing twice', async () => {
    const first = await reserve(fixture.app, { seats: [seat(1), seat(2)] });
    fixture.repository.sold = fixture.publisher.written.map(({ seatId, orderId, reservationId, epoch }) => ({
      seatId,
      orderId,
      reservationId,
      epoch,
    }));
    await fixture.redis.flushdb();
    const again = () => reserve(fixture.app, { seats: [seat(1), seat(2)] });
    await until(async () => (await again()).status === 202);
    const { status, body, headers } = await again();
    const { lockedUntil: _first, records: _records, ...rest } = first.body;
    expect({ status, body }).toMatchObject({ status: 202, body: rest });
    expect(headers['idempotency-replayed']).toBe('true');
    expect([fixture.publisher.calls, fixture.payments.authorized.length]).toEqual([1, 1]);
    expect((await reserve(fixture.app, { seats: [seat(3)] })).body['code']).toBe('IDEMPOTENCY_MISMATCH');
    expect((await reserve(fixture.app, { userId: 'bob' })).body['code']).toBe('SEAT_TAKEN');
  });

  it('asks for a former response only if the seats look taken, and replays it', async () => {
    using complete = vi.spyOn(fixture.app.get(SeatLock), 'complete');
    using find = vi.spyOn(SessionlessResponses.prototype, 'find');
    const first = await reserve(fixture.app);
    expect(find).not.toHaveBeenCalled();
    find.mockResolvedValueOnce(complete.mock.calls[0]?.[1] ?? null);
    const again = await reserve(fixture.app, { key: 'key-2', userId: 'bob' });
    expect(again).toMatchObject({ status: 202, body: first.body, headers: { 'idempotency-replayed': 'true' } });
    expect([fixture.publisher.calls, fixture.payments.authorized.length]).toEqual([1, 1]);
  });

  it('F62: responds 503 with Retry-After while Redis is unavailable', async () => {
    await using cutOff = await apiFixture();
    await cutOff.seatLock.close();
    const response = await reserve(cutOff.app);
    expect(response).toMatchObject({ status: 503, body: { code: 'SEAT_LOCK_UNAVAILABLE' } });
    expect(response.headers['retry-after']).toBeDefined();
  });

  it('returns the same reservation for a retry if the response could not be stored', async () => {
    using complete = vi.spyOn(fixture.app.get(SeatLock), 'complete').mockRejectedValueOnce(new Error('timeout'));
    const first = await reserve(fixture.app);
    expect(complete).toHaveBeenCalledOnce();
    // The key is still open, and its lease expires.
    const [key] = await fixture.redis.keys('*request*');
    await fixture.redis.hset(key ?? '', 'lease', '0');
    const second = await reserve(fixture.app);
    expect(second.status).toBe(202);
    expect(second.body['orderId']).toBe(first.body['orderId']);
    expect(second.body['token']).toBe(first.body['token']);
  });

  const order = { userId: 'ann', seats: [seat(1)], payment: { method: 'card', cardToken: 'tok_ok' }, name: 'Ann' };

  it('takes no payment unless the contact is stored, which a retry may correct', async () => {
    using put = vi.spyOn(fixture.seatLock.contacts, 'put').mockRejectedValueOnce(new Error('timeout'));
    expect([(await reserve(fixture.app, { body: order })).status, fixture.payments.authorized]).toEqual([500, []]);
    await fixture.redis.hset((await fixture.redis.keys('*request*'))[0] ?? '', 'lease', '0');
    const { body } = await reserve(fixture.app, { body: { ...order, name: 'Anna', email: 'anna@example.org' } });
    expect(put).toHaveBeenLastCalledWith(body['orderId'], expect.objectContaining({ name: 'Anna' }));
    await reserve(fixture.app, { seats: [seat(2)], key: 'key-2' });
    expect(put).toHaveBeenCalledTimes(2);
    expect(fixture.publisher.written.map((event) => JSON.stringify(event).includes('"hasEmail":true'))).toEqual([
      true,
      false,
    ]);
  });

  it('gives a request the fingerprint that an earlier release has stored for it', async () => {
    using acquire = vi.spyOn(fixture.seatLock, 'acquire');
    await reserve(fixture.app, { body: order });
    expect(acquire.mock.lastCall?.[0].fingerprint).toBe(requestFingerprint(['card', 'tok_ok', seat(1)]));
  });

  it('names the session of an order in the log and in Redis only if the client has one', async () => {
    const { body } = await reserve(fixture.app, { buyer: null });
    expect([body['records'], await fixture.redis.keys('*orders*')]).toEqual([[expect.anything()], []]);
    await reserve(fixture.app, { seats: [seat(2)] });
    expect(fixture.publisher.written.map((event) => JSON.stringify(event).includes('sessionId'))).toEqual([
      false,
      true,
    ]);
    expect(await fixture.redis.keys('*orders*')).toHaveLength(1);
  });

  const malformed = [
    ['no key', { key: null }, 'Idempotency-Key'],
    ['a key with spaces', { key: 'a b' }, 'Idempotency-Key'],
    ['no seats', { seats: [] }, 'seats'],
    ['seven seats', { seats: [1, 2, 3, 4, 5, 6, 7].map(seat) }, 'seats'],
    ['a duplicate seat', { seats: [seat(1), seat(1)] }, 'each seat may appear only once'],
    ['an invalid seat id', { seats: ['A-1'] }, 'seats.0'],
    ['a user id with spaces', { userId: 'a b' }, 'userId'],
    ['an e-mail address as user id', { userId: 'ann@example.org', buyer: 'ann' }, 'userId'],
    ['a card token with a line feed', { cardToken: 'tok\nok' }, 'payment.cardToken'],
    ['no payment', { body: { userId: 'ann', seats: [seat(1)] } }, 'payment'],
    ['a negative total', { expectedTotal: -1 }, 'expectedTotal'],
    [
      'an unknown payment method',
      { body: { userId: 'ann', seats: [seat(1)], payment: { method: 'cash' } } },
      'payment.method',
    ],
    ['an invalid event id', { eventId: 'a%7Cb' }, 'letters'],
    ['a body that is not an object', { body: 'text' }, 'object'],
  ] as const;
  it.each(malformed)('rejects %s', async (_, request, named) => {
    const response = await reserve(fixture.app, request);
    expect(response).toMatchObject({ status: 400, body: { code: 'VALIDATION' } });
    expect(JSON.stringify(response.body)).toContain(named);
    expect(await fixture.redis.keys('*request*')).toEqual([]);
  });

  it('rejects unknown events and seats', async () => {
    expect(await reserve(fixture.app, { eventId: 'other' })).toMatchObject({
      status: 404,
      body: { code: 'NOT_FOUND' },
    });
    expect(await reserve(fixture.app, { seats: [seat(1), seat(99)] })).toMatchObject({
      status: 404,
      body: { code: 'NOT_FOUND', seats: [seat(99)] },
    });
  });

  it('ignores spaces around the user and the card token, and a basket token of null', async () => {
    const body = {
      userId: 'ann ',
      seats: [seat(1)],
      basketToken: null,
      payment: { method: 'card', cardToken: ' tok_ok\n' },
    };
    expect((await reserve(fixture.app, { body })).status).toBe(202);
    expect(fixture.payments.authorized).toMatchObject([{ cardToken: 'tok_ok' }]);
    expect(fixture.publisher.written).toMatchObject([{ userId: 'ann' }]);
  });

  it.each([
    [400, 'VALIDATION', 'not valid JSON', 'application/json', '{'],
    [413, 'BODY_TOO_LARGE', 'limit of 8 KiB', 'application/json', JSON.stringify({ x: 'y'.repeat(10_000) })],
    [415, 'UNSUPPORTED_MEDIA_TYPE', 'send JSON', 'application/xml', '<order/>'],
  ])('responds %i %s to a body that it cannot read', async (status, code, cause, type, payload) => {
    const headers = { 'content-type': type, 'idempotency-key': 'k' };
    const response = await fixture.app.inject({
      method: 'POST',
      url: `/events/${EVENT}/reservations`,
      headers,
      payload,
    });
    expect(response.json()).toMatchObject({ status, code, detail: expect.stringContaining(cause) });
  });
});
