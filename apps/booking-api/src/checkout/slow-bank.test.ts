// @module-tag long
/** Two instances of the API, whose requests wait 30 ms for a provider with single-use tokens and a search that lags. */
import { randomUUID } from 'node:crypto';
import { StoredServerError } from '@seatlog/payments';
import { answerChallenge, type LocalSimulator, startSimulator } from '@seatlog/payments/simulator';
import { CheckoutStore } from '@seatlog/seat-lock';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, type MockInstance, onTestFinished, vi } from 'vitest';
import { CheckoutMetrics } from './checkout-metrics.ts';
import { ProviderCalls } from './provider-calls.ts';
import {
  type ApiFixture,
  apiFixture,
  type ApiFixtureOptions,
  EVENT,
  type Reserve,
  reserve,
  seat,
  sessionHeader,
  until,
} from '../testing/api-fixture.ts';
import { CHALLENGE_TIMEOUT_MS } from './challenge-store.ts';
import { ChallengeService } from './challenge.service.ts';

const PROCESSING = { status: 503, body: { code: 'RESERVATION_UNKNOWN', reason: 'payment_processing' } };
let provider: LocalSimulator;
let [first, second] = [] as unknown as [ApiFixture, ApiFixture];
let authorize: MockInstance<LocalSimulator['gateway']['authorize']>;
let send: LocalSimulator['gateway']['authorize'];
let known: Set<string>;

const start = (options: ApiFixtureOptions = {}) =>
  apiFixture({ gateway: provider.gateway, paymentTimeoutMs: 30, lockTtlMs: 5000, leaseMs: 5000, ...options });
const all = () => Array.fromAsync(provider.gateway.list());

beforeAll(async () => {
  // With this draw, a change is executed before its server error.
  provider = await startSimulator({ random: () => 0.4 });
  send = provider.gateway.authorize.bind(provider.gateway);
  first = await start({ maxReservations: 2, configuration: { MAX_SEATS_PER_CARD: 3 } });
  second = await start({ redisUrl: first.redisUrl });
});
afterAll(async () => {
  for (const each of [second, first, provider]) await each[Symbol.asyncDispose]();
});
beforeEach(async () => {
  await first.reset();
  await second.reset();
  known = new Set((await all()).map(({ reference }) => reference));
  authorize = vi.spyOn(provider.gateway, 'authorize');
});
afterEach(() => {
  vi.restoreAllMocks();
  provider.configure({ outage: false, lostResponseShare: 0, serverErrorShare: 0, latencyMs: 0 });
  for (const api of [first, second]) api.app.get(ProviderCalls).onApplicationShutdown();
});

const card = (name = 'ok') => ({ cardToken: `ctoken_${name}_${randomUUID()}` });
const statuses = async () => (await all()).filter(({ reference }) => !known.has(reference)).map(({ status }) => status);
const written = () => [...first.publisher.written, ...second.publisher.written];
const seatState = async () => (await first.seatLock.readSeats([seat(1)]))[0];
const attemptsAtProvider = () => new Set(authorize.mock.calls.map(([{ attemptId }]) => attemptId)).size;
const call = async (method: 'GET' | 'POST' | 'DELETE', path: string) =>
  (await second.app.inject({ method, url: `/events/${EVENT}/${path}`, headers: sessionHeader('ann') })).json();

/** The bank responds only when the returned function is called. */
function holdBank(): () => void {
  const { promise, resolve } = Promise.withResolvers<void>();
  authorize.mockImplementation((...request) => send(...request).then((result) => promise.then(() => result)));
  return resolve;
}

/** Retries with the same key, as every client does since the first release. */
const outcomeOf = (api: ApiFixture, request: Reserve) =>
  vi.waitUntil(async () => {
    const response = await reserve(api.app, request);
    return !['RESERVATION_UNKNOWN', 'IDEMPOTENCY_IN_FLIGHT'].includes(String(response.body['code'])) && response;
  }, 60_000);

it('P17: keeps the seats beyond their lock while the bank works, and completes the order without a retry', async () => {
  const [respond, request] = [holdBank(), card()];
  const { body, ...response } = await reserve(first.app, request);
  expect({ ...response, body }).toMatchObject({ ...PROCESSING, headers: { 'retry-after': '1' } });
  const held = await seatState();
  expect(held?.state === 'HELD' && held.lockedUntil).toBeGreaterThan(Date.parse(String(body['expiresAt'])));
  expect((await call('GET', 'basket')).challenges).toEqual([body['orderId']]);
  expect(await call('DELETE', `challenges/${body['orderId']}`)).toMatchObject(PROCESSING.body);
  respond();
  await until(async () => (await call('GET', 'basket')).challenges.length === 0);
  expect(await outcomeOf(second, request)).toMatchObject({ status: 202, body: { orderId: body['orderId'] } });
  expect([written().length, await statuses()]).toEqual([1, ['authorized']]);
});

it.for([
  ['without a session', { buyer: null }],
  ['with a session', {}],
] as const)('P17: a client %s retries on another instance while the provider has its key', async ([, buyer]) => {
  const request = { ...buyer, ...card('slow_500') };
  await reserve(first.app, request);
  expect((await outcomeOf(second, request)).status).toBe(202);
  expect([written().length, await statuses(), attemptsAtProvider()]).toEqual([1, ['authorized'], 1]);
});

it('P17: a second tab with another card gets the order of the first', async () => {
  const respond = holdBank();
  const [one, other] = [card(), { key: 'tab-2', ...card() }];
  const { orderId } = (await reserve(first.app, one)).body;
  expect(await reserve(second.app, other)).toMatchObject(PROCESSING);
  respond();
  for (const request of [other, one]) expect((await outcomeOf(second, request)).body).toMatchObject({ orderId });
  expect(new Set(authorize.mock.calls.map(([{ cardToken }]) => cardToken))).toEqual(new Set([one.cardToken]));
  expect(await statuses()).toEqual(['authorized']);
});

it('P17: a good card is not told the decline of an earlier one, whose release Redis has lost', async () => {
  vi.spyOn(first.seatLock, 'release').mockImplementationOnce((attempt) => first.seatLock.awaitBuyer(attempt, 60_000));
  const calls = first.app.get(ProviderCalls);
  const declined = { key: 'declined', ...card('insufficient_funds') };
  vi.spyOn(calls, 'authorize').mockImplementationOnce((request) => send(request, new AbortController().signal));
  expect((await reserve(first.app, declined)).body).toMatchObject({ code: 'PAYMENT_DECLINED' });
  const good = { key: 'good', ...card() };
  expect(await reserve(second.app, good)).toMatchObject(PROCESSING);
  // The search catches up, and the late decision ends the earlier attempt.
  provider.configure({ searchLagMs: 0 });
  onTestFinished(() => provider.configure({ searchLagMs: 60_000 }));
  await until(async () => (await seatState())?.state === 'FREE');
  expect((await outcomeOf(second, good)).status).toBe(202);
  expect((await statuses()).toSorted()).toEqual(['authorized', 'declined']);
});

it('P17: the timer of another instance completes the order of a killed one', async () => {
  authorize.mockImplementationOnce((...request) => send(...request).then(() => new Promise(() => {})));
  await reserve(first.app, card());
  await until(async () => (await statuses()).length === 1);
  await second.app.get(ChallengeService).sweep(Date.now() + 60_000);
  await until(() => second.publisher.written.length === 1);
  expect(await statuses()).toEqual(['authorized']);
});

it('P17: repeats a request whose responses are lost, and searches nothing', async () => {
  const [request, find] = [card(), vi.spyOn(provider.gateway, 'find')];
  provider.configure({ lostResponseShare: 1 });
  expect(await reserve(first.app, request)).toMatchObject(PROCESSING);
  await until(() => authorize.mock.calls.length >= 3);
  provider.configure({ lostResponseShare: 0 });
  expect((await outcomeOf(first, request)).status).toBe(202);
  expect([await statuses(), attemptsAtProvider(), find.mock.calls]).toEqual([['authorized'], 1, []]);
});

it('P17: a retry gets a slow decline, and its token is not sent again', async () => {
  const request = card('slow_300_insufficient_funds');
  await reserve(first.app, request);
  await until(async () => (await seatState())?.state === 'FREE');
  const declined = { status: 402, body: { code: 'PAYMENT_DECLINED', reason: 'insufficient_funds' } };
  for (const api of [first, second]) expect(await reserve(api.app, request)).toMatchObject(declined);
  expect([await statuses(), authorize.mock.calls.length]).toEqual([['declined'], 1]);
  expect((await outcomeOf(first, card())).status).toBe(202);
});

it('P17, P7: 3-D Secure works with a provider that is slower than every request', async () => {
  provider.configure({ latencyMs: 200 });
  const request = card('3ds');
  const { body } = await outcomeOf(first, request);
  expect(body['code']).toBe('PAYMENT_ACTION_REQUIRED');
  await answerChallenge(String(body['challengeUrl']), 'pass');
  await until(async () => 'token' in (await call('POST', `challenges/${body['orderId']}`)));
  expect([written().length, await statuses()]).toEqual([1, ['authorized']]);
});

it('P17: keeps the payment of a single-use token if the order was not written', async () => {
  await using patient = await start({ redisUrl: first.redisUrl, paymentTimeoutMs: 60_000 });
  const request = card();
  patient.publisher.outcomes.push('not-written');
  expect((await reserve(patient.app, request)).body['code']).toBe('RESERVATION_UNKNOWN');
  expect((await outcomeOf(second, request)).status).toBe(202);
  expect(await statuses()).toEqual(['authorized']);
});

it('P17: gives up after ten minutes, and cancels an approval that comes later', async () => {
  const [respond, request] = [holdBank(), card()];
  await reserve(first.app, request);
  vi.spyOn(CheckoutStore.prototype, 'now').mockResolvedValue(Date.now() + CHALLENGE_TIMEOUT_MS);
  expect((await outcomeOf(first, request)).body).toMatchObject({ code: 'PAYMENT_DECLINED', reason: 'expired' });
  respond();
  await until(async () => (await statuses())[0] === 'cancelled');
  expect([written(), await seatState()]).toEqual([[], { state: 'FREE' }]);
});

it('P17: never gives up an order that may be in the log', async () => {
  const [respond, request] = [holdBank(), card()];
  first.publisher.outcomes.push('unknown-but-written');
  await reserve(first.app, request);
  respond();
  await until(() => first.log.some((line) => line['msg'] === 'outcome unknown, seats stay locked'));
  provider.configure({ outage: true });
  vi.spyOn(CheckoutStore.prototype, 'now').mockResolvedValue(Date.now() + CHALLENGE_TIMEOUT_MS);
  expect((await reserve(first.app, request)).status).toBe(503);
  provider.configure({ outage: false });
  expect((await outcomeOf(first, request)).status).toBe(202);
  expect(await statuses()).toEqual(['authorized']);
});

it('P17, P11: orders that wait for the bank take no slot, and count as no failures', async () => {
  const respond = holdBank();
  const { totals } = first.app.get(CheckoutMetrics);
  const { failed } = totals;
  for (let number = 1; number <= 10; number += 1) {
    const request = { userId: `u${number}`, seats: [seat(number)], ...card() };
    expect(await reserve(first.app, request)).toMatchObject(PROCESSING);
  }
  expect([first.gates.reservations.inFlight, totals.failed]).toEqual([0, failed]);
  respond();
  await until(() => written().length === 10 && first.gates.reservations.inFlight === 0);
});

it('P17, T31: applies the limit of a card after a slow bank', async () => {
  const cardToken = 'tok_slow_200';
  authorize.mockImplementation((request, signal) => send({ ...request, cardToken }, signal));
  expect((await outcomeOf(first, { cardToken: 'tok_1', seats: [seat(2), seat(3)] })).status).toBe(202);
  const { body } = await reserve(first.app, { userId: 'bob', cardToken: 'tok_2', seats: [seat(1), seat(4)] });
  expect(body).toMatchObject(PROCESSING.body);
  await until(async () => (await statuses()).includes('cancelled'));
  expect([written().length, await seatState()]).toEqual([2, { state: 'FREE' }]);
});

it('P17: refuses new orders without sending their token while the provider is down, and completes the earlier ones', async () => {
  provider.configure({ outage: true });
  const calls = first.app.get(ProviderCalls);
  const order = { eventId: EVENT, isTestEvent: true, amount: 100, currency: 'EUR' };
  const request = card();
  await reserve(first.app, request);
  for (let count = 1; count < 20; count += 1) {
    await calls.authorize({ ...order, ...card(), attemptId: randomUUID(), orderId: randomUUID() });
  }
  await until(() => first.log.filter((line) => line['msg'] === 'payment provider unavailable').length === 20);
  const refused = await reserve(first.app, { userId: 'bob', seats: [seat(2)], ...card() });
  expect([refused.body['code'], attemptsAtProvider()]).toEqual(['PAYMENT_UNAVAILABLE', 20]);
  provider.configure({ outage: false });
  expect((await outcomeOf(first, request)).status).toBe(202);
  await until(async () => (await statuses()).length === 20);
});

it('P17: keeps the seats after a stored server error, and completes the order with the payment in the list', async () => {
  const [request, find] = [card(), provider.gateway.find.bind(provider.gateway)];
  const { promise: isListed, resolve: list } = Promise.withResolvers<void>();
  const lookUp = vi.spyOn(provider.gateway, 'find').mockImplementation((lookup) => isListed.then(() => find(lookup)));
  provider.configure({ serverErrorShare: 1, searchLagMs: 3_600_000 });
  onTestFinished(() => provider.configure({ searchLagMs: 60_000 }));
  await reserve(first.app, request);
  await until(() => lookUp.mock.calls.length > 0);
  expect(await reserve(second.app, request)).toMatchObject(PROCESSING);
  list();
  expect((await outcomeOf(second, request)).status).toBe(202);
  expect([written().length, await statuses(), attemptsAtProvider()]).toEqual([1, ['authorized'], 1]);
});

it('P17: ends an order whose stored server error has left no payment, and accepts the next one', async () => {
  const [request, find] = [card(), vi.spyOn(provider.gateway, 'find')];
  // The provider replays the error, also to the timer of the second instance.
  authorize.mockImplementation((call, signal) =>
    call.cardToken === request.cardToken
      ? Promise.reject(new StoredServerError('The request failed.'))
      : send(call, signal),
  );
  await reserve(first.app, request);
  await until(() => find.mock.calls.length > 0);
  await until(async () => (await reserve(first.app, request)).body['searching'] === true);
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 90_000);
  await until(async () => (await seatState())?.state === 'FREE');
  expect((await outcomeOf(first, request)).body).toMatchObject({ code: 'PAYMENT_DECLINED', reason: 'provider_error' });
  expect((await outcomeOf(first, { key: 'next', ...card() })).status).toBe(202);
  expect(await statuses()).toEqual(['authorized']);
});
