import { BookingProblem } from '@seatlog/booking';
import { answerChallenge, type LocalSimulator, startSimulator } from '@seatlog/payments/simulator';
import { CheckoutStore } from '@seatlog/seat-lock';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { type ApiFixture, apiFixture, EVENT, reserve, seat, sessionHeader } from '../testing/api-fixture.ts';
import { CHALLENGE_TIMEOUT_MS, ChallengeStore } from './challenge-store.ts';
import { ChallengeService } from './challenge.service.ts';
import type { EventOnSale } from './order.ts';
import { Catalogue } from './ports.ts';

describe('orders with a provider that has state, on two instances of the API', () => {
  let provider: LocalSimulator;
  let [first, second] = [] as unknown as [ApiFixture, ApiFixture];
  beforeAll(async () => {
    // Only the search finds the payment of another card, which one test needs at once.
    provider = await startSimulator({ settings: { searchLagMs: 0 } });
    first = await apiFixture({ gateway: provider.gateway, configuration: { MAX_SEATS_PER_CARD: 3 } });
    second = await apiFixture({ gateway: provider.gateway, redisUrl: first.redisUrl });
  });
  afterAll(async () => {
    for (const each of [second, first, provider]) await each[Symbol.asyncDispose]();
  });
  let key: string;
  let paymentsBefore: Set<string>;
  beforeEach(async ({ task }) => {
    await first.reset();
    await second.reset();
    key = task.id;
    paymentsBefore = new Set((await Array.fromAsync(provider.gateway.list())).map(({ reference }) => reference));
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  const payments = async () =>
    (await Array.fromAsync(provider.gateway.list())).filter(({ reference }) => !paymentsBefore.has(reference));
  const statuses = async () => (await payments()).map(({ status }) => status).sort();
  const written = () => [...first.publisher.written, ...second.publisher.written];
  const seatState = async () => (await first.seatLock.readSeats([seat(1)]))[0];
  const call = async (api: ApiFixture, method: 'GET' | 'PUT' | 'POST' | 'DELETE', path: string, buyer = 'ann') => {
    const payload = method === 'PUT' ? { payload: { seats: [seat(1)] } } : {};
    const response = await api.app.inject({
      method,
      url: `/events/${EVENT}/${path}`,
      headers: sessionHeader(buyer),
      ...payload,
    });
    return { status: response.statusCode, body: response.json() };
  };
  const sweep = (api: ApiFixture, afterMs: number) => api.app.get(ChallengeService).sweep(Date.now() + afterMs);

  async function startChallenge(request = {}) {
    const { status, body } = await reserve(first.app, { key, cardToken: 'tok_3ds', ...request });
    expect([status, body['code']]).toEqual([402, 'PAYMENT_ACTION_REQUIRED']);
    const { orderId, challengeUrl } = body as { orderId: string; challengeUrl: string };
    const reference = (await payments())[0]?.reference ?? '';
    const notification = {
      id: 'evt',
      subject: 'payment',
      reference,
      orderId,
      attemptId: null,
      eventId: EVENT,
    } as const;
    const webhook = (api: ApiFixture) => api.app.get(ChallengeService).onWebhook(notification);
    return { orderId, challengeUrl, webhook, path: `challenges/${orderId}`, body };
  }

  it('P7: holds the seats for ten minutes, which no retry extends, and shows the challenge only to its session', async () => {
    const { orderId, path, body, webhook } = await startChallenge();
    await webhook(second);
    expect((await call(second, 'POST', path)).body).toEqual(body);
    expect((await reserve(second.app, { key, cardToken: 'tok_3ds' })).body).toEqual(body);
    expect((await reserve(second.app, { key: 'other', cardToken: 'tok_ok' })).body).toEqual(body);
    const held = await seatState();
    const margin = (held?.state === 'HELD' ? held.lockedUntil : 0) - Date.parse(String(body['expiresAt']));
    expect(margin).toBeGreaterThanOrEqual(0);
    expect(margin).toBeLessThan(120_000);
    expect((await reserve(first.app, { userId: 'bob' })).body['code']).toBe('SEAT_TAKEN');
    expect((await call(first, 'GET', 'basket')).body).toMatchObject({ token: null, challenges: [orderId] });
    expect((await call(first, 'DELETE', path, 'bob')).status).toBe(404);
    expect((await call(first, 'POST', 'challenges/1')).status).toBe(400);
    expect([written(), await statuses()]).toEqual([[], ['action-required']]);
  });

  it.each([
    ['keeps', false],
    ['does not bring back', true],
  ])('%s the contact of a waiting order (erased: %s), and has no copy of it', async (_, isErased) => {
    const contact = { name: 'Mira Example', email: 'mira@example.org' };
    const payment = { method: 'card', cardToken: 'tok_3ds' };
    const body = { userId: 'ann', seats: [seat(1)], payment, ...contact };
    const { orderId, challengeUrl, path } = await startChallenge({ body });
    const { contacts } = first.seatLock;
    if (isErased) await contacts.delete([orderId]);
    await sweep(second, 60_000);
    expect(JSON.stringify(await first.app.get(ChallengeStore).read(orderId))).not.toMatch(/mira/i);
    await answerChallenge(challengeUrl, 'pass');
    await call(second, 'POST', path);
    expect(written()).toMatchObject([{ orderId, hasEmail: true }]);
    expect((await contacts.read([orderId])).get(orderId)).toEqual(isErased ? undefined : contact);
  });

  it.each(['browser', 'webhook', 'timer', 'browser, webhook, timer'])(
    'P7: completes the order once, by %s',
    async (ways) => {
      const { orderId, challengeUrl, path, webhook } = await startChallenge();
      expect(await answerChallenge(challengeUrl, 'pass')).toContain(`/hall/${EVENT}/payment/${orderId}`);
      await Promise.all(
        [second, first].flatMap((api) => [
          ...(ways.includes('browser') ? [call(api, 'POST', path)] : []),
          ...(ways.includes('webhook') ? [webhook(api)] : []),
          ...(ways.includes('timer') ? [sweep(api, 60_000)] : []),
        ]),
      );
      await vi.waitFor(async () => expect((await call(first, 'GET', 'basket')).body.challenges).toEqual([]), 60_000);
      expect(written()).toMatchObject([{ orderId, paymentReference: (await payments())[0]?.reference }]);
      await webhook(first);
      const outcome = await call(first, 'DELETE', path);
      expect(outcome).toMatchObject({ status: 202, body: { orderId } });
      expect((await reserve(first.app, { key, cardToken: 'tok_3ds' })).body).toEqual(outcome.body);
      expect([written().length, await statuses()]).toEqual([1, ['authorized']]);
    },
  );

  it('T34: an API whose clock is ahead does not end the challenge', async () => {
    const { path, body } = await startChallenge();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * CHALLENGE_TIMEOUT_MS });
    expect((await call(second, 'POST', path)).body).toEqual(body);
  });

  it('P7: ends the challenge when a retry of the order completes it', async () => {
    const { orderId, challengeUrl } = await startChallenge();
    await answerChallenge(challengeUrl, 'pass');
    const { body } = await reserve(second.app, { key, cardToken: 'tok_3ds' });
    expect(await first.app.get(ChallengeStore).read(orderId)).toMatchObject({
      outcome: { body: JSON.stringify(body) },
    });
  });

  it('T21: completes the order although the check of another one always fails', async () => {
    const { orderId, challengeUrl } = await startChallenge();
    await answerChallenge(challengeUrl, 'pass');
    const [store, checkouts] = [first.app.get(ChallengeStore), first.app.get(CheckoutStore)];
    const read = store.read.bind(store);
    vi.spyOn(store, 'read').mockImplementation((id) => (id === 'bad' ? Promise.reject(new Error('no')) : read(id)));
    vi.spyOn(checkouts, 'claimDueChecks').mockResolvedValueOnce(['bad', orderId]);
    await expect(sweep(first, 60_000)).rejects.toThrow('no');
    await expect.poll(written).toMatchObject([{ orderId }]);
  });

  it('P7: completes the order later if the log is unavailable when the webhook arrives', async () => {
    const { challengeUrl, webhook } = await startChallenge();
    await answerChallenge(challengeUrl, 'pass');
    first.publisher.outcomes.push('not-written');
    await webhook(first);
    await sweep(second, 6000);
    await vi.waitFor(() => expect(written()).toHaveLength(1), 60_000);
    expect(await statuses()).toEqual(['authorized']);
  });

  it('P7: returns the seats to the basket after a failed challenge, and remembers why it failed', async () => {
    const basket = (await call(first, 'PUT', 'basket')).body;
    const { challengeUrl, path, webhook } = await startChallenge({ basketToken: basket.token });
    await answerChallenge(challengeUrl, 'fail');
    await webhook(second);
    expect((await call(first, 'POST', path)).body).toMatchObject({
      code: 'PAYMENT_DECLINED',
      reason: 'authentication_failed',
    });
    expect((await call(first, 'GET', 'basket')).body).toMatchObject({ seats: basket.seats, challenges: [] });
    expect([written(), await statuses()]).toEqual([[], ['declined']]);
  });

  it.each(['abandoned', 'expired'])(
    'P2, P7: cancels the payment and frees the seats of a challenge that is %s',
    async (how) => {
      const { path } = await startChallenge();
      if (how === 'expired') {
        vi.spyOn(CheckoutStore.prototype, 'now').mockResolvedValue(Date.now() + CHALLENGE_TIMEOUT_MS);
        await sweep(second, CHALLENGE_TIMEOUT_MS);
      } else await call(second, 'DELETE', path);
      await vi.waitFor(async () => expect(await statuses()).toEqual(['cancelled']), 60_000);
      expect([written(), await seatState()]).toEqual([[], { state: 'FREE' }]);
      expect((await call(first, 'POST', path)).body).toMatchObject({ status: 402, reason: `authentication_${how}` });
    },
  );

  describe('after the event has changed during 3-D Secure', () => {
    const postponed = (entry: EventOnSale) => ({
      ...entry,
      event: { ...entry.event, saleStartsAt: new Date('2999-01-01') },
    });
    const withoutSeats = (entry: EventOnSale) => ({ ...entry, prices: new Map() });
    const ended = () => {
      throw new BookingProblem('SALE_ENDED');
    };
    async function returnAfter(change: (entry: EventOnSale) => EventOnSale, { mayBeWritten = false } = {}) {
      const { orderId, challengeUrl, path, webhook } = await startChallenge();
      await answerChallenge(challengeUrl, 'pass');
      if (mayBeWritten) {
        first.publisher.outcomes.push('unknown');
        await webhook(first);
      }
      const catalogue = first.app.get(Catalogue);
      const entry = catalogue.find(EVENT);
      vi.spyOn(catalogue, 'find').mockImplementation(() => change(entry));
      const outcome = await call(first, 'POST', path);
      expect(outcome.body.orderId).toBe(orderId);
      expect(await call(second, 'POST', path)).toEqual(outcome);
      return outcome;
    }

    it('P2, P7: cancels the payment and frees the seats if the sale is postponed', async () => {
      expect((await returnAfter(postponed)).body.code).toBe('SALE_NOT_STARTED');
      expect([written(), await statuses(), await seatState()]).toEqual([[], ['cancelled'], { state: 'FREE' }]);
    });

    it('P7: completes an order of a postponed sale that may be in the log', async () => {
      expect((await returnAfter(postponed, { mayBeWritten: true })).status).toBe(202);
      expect(await statuses()).toEqual(['authorized']);
    });

    it.for([
      ['NOT_FOUND', withoutSeats],
      ['SALE_ENDED', ended],
    ] as const)('P7: refuses the order with %s', async ([code, change]) => {
      const { body } = await returnAfter(change);
      expect([body.code, body.reason, written()]).toEqual([code, undefined, []]);
    });

    it.for([withoutSeats, ended])('P7: does not call an order refused that may be in the log (%#)', async (change) => {
      const { body } = await returnAfter(change, { mayBeWritten: true });
      expect(body).toMatchObject({ code: 'NOT_FOUND', reason: 'outcome_unknown' });
    });
  });

  it('P7: starts no second payment if Redis has lost the attempt', async () => {
    const { path } = await startChallenge();
    await first.redis.del(await first.redis.keys(`seatlog:{${EVENT}}:[rs]e*`));
    expect((await call(first, 'POST', path)).body).toMatchObject({ code: 'PAYMENT_DECLINED' });
    expect(await payments()).toHaveLength(1);
  });

  it('P4: does not sell for a payment that was cancelled before the retry', async () => {
    first.publisher.outcomes.push('unknown');
    await reserve(first.app, { key });
    await provider.gateway.cancel({ reference: (await payments())[0]?.reference ?? '', idempotencyKey: key });
    expect((await reserve(first.app, { key })).body['code']).toBe('PAYMENT_UNAVAILABLE');
    expect([written(), await seatState()]).toEqual([[], { state: 'FREE' }]);
    expect((await reserve(first.app, { key })).status).toBe(202);
  });

  it('P4: does not decline a good card for the one before it, whose seats Redis has not released', async () => {
    await using shortLease = await apiFixture({ gateway: provider.gateway, redisUrl: first.redisUrl, leaseMs: 50 });
    vi.spyOn(shortLease.seatLock, 'release').mockRejectedValueOnce(new Error('Redis is down'));
    // This API ends before it can repeat the release.
    vi.spyOn(shortLease.seatLock, 'releaseLater').mockReturnValue();
    expect((await reserve(shortLease.app, { key, cardToken: 'tok_declined' })).body['code']).toBe('PAYMENT_DECLINED');
    const afterLease = await vi.waitUntil(async () => {
      const { code } = (await reserve(first.app, { key: 'other' })).body;
      return code !== 'IDEMPOTENCY_IN_FLIGHT' && (code ?? 'accepted');
    }, 60_000);
    expect(afterLease).toBe('PAYMENT_UNAVAILABLE');
    expect((await reserve(first.app, { key: 'other' })).status).toBe(202);
    expect(await statuses()).toEqual(['authorized', 'declined']);
  });

  it('P2: cancels the money of an attempt that was not written', async () => {
    first.publisher.outcomes.push('not-written');
    expect((await reserve(first.app, { key })).body['code']).toBe('RESERVATION_NOT_WRITTEN');
    expect((await reserve(first.app, { key })).status).toBe(202);
    expect(await statuses()).toEqual(['authorized', 'cancelled']);
  });

  it('T31: limits a card whose tokens differ, and cancels the payment above the limit', async () => {
    const authorize = provider.gateway.authorize.bind(provider.gateway);
    vi.spyOn(provider.gateway, 'authorize').mockImplementation((request, signal) =>
      authorize({ ...request, cardToken: 'tok_same' }, signal),
    );
    expect((await reserve(first.app, { key, cardToken: 'tok_1', seats: [seat(2), seat(3)] })).status).toBe(202);
    const refused = await reserve(first.app, { userId: 'bob', cardToken: 'tok_2', seats: [seat(1), seat(4)] });
    expect(refused.body).toMatchObject({ code: 'PURCHASE_LIMIT_REACHED', holder: 'card' });
    expect([await statuses(), await seatState()]).toEqual([['authorized', 'cancelled'], { state: 'FREE' }]);
  });
});
