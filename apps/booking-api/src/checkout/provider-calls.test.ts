/** The calls to a scripted provider, in virtual time. A request waits for one second. */
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { ProviderUnavailableError, RateLimitedError, StillProcessingError, StoredServerError } from '@seatlog/payments';
import { peerTimers } from '@seatlog/runtime';
import { createLogger } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import type { EarlierRequests } from './authorization.ts';
import { ProviderGate } from './ports.ts';
import { ProviderCalls } from './provider-calls.ts';

const APPROVED = { type: 'approved', reference: 'pi', cardFingerprint: 'card' };
const DECLINED = { type: 'declined', reason: 'funds' };
const PROCESSING = { type: 'processing' };
const UNAVAILABLE = { type: 'unavailable', isCardUnused: true };
const [SAME_CARD, OTHER_CARD] = [{ hadOtherCard: false }, { hadOtherCard: true }];
const KNOWN = { hadOtherCard: true, reference: 'pi' };
const [LOST, LIMITED, STORED] = [new Error('lost'), new RateLimitedError(700), new StoredServerError('500')];
const down = (isFinal: boolean) => new ProviderUnavailableError('down', { isFinal });
const found = (status: string, fields = {}) => ({ ...APPROVED, status, reason: null, challengeUrl: null, ...fields });
const attempt = (attemptId = 'a') => ({ attemptId, orderId: 'o', isTestEvent: true }) as never;
const { pass, after } = useVirtualTime();

/** The provider gives these responses in turn, and repeats the last one. */
function providerWith(responses: unknown[], settings: object = { PAYMENT_SIMULATOR_URL: 'http://unused' }) {
  const sent: string[] = [];
  const respond = async (call: string) => {
    const response = responses[Math.min(sent.push(call), responses.length) - 1];
    if (response instanceof Error) throw response;
    return typeof response === 'function' ? response() : response;
  };
  const gateway = {
    authorize: () => respond('authorize'),
    find: ({ reference, since }: { reference?: string; since?: number }) =>
      respond(reference !== undefined ? `read ${reference}` : since === undefined ? 'search' : 'list'),
    cancel: vi.fn().mockResolvedValue({ type: 'cancelled' }),
  };
  const [gate, logger] = [new ProviderGate(), createLogger({ service: 'test', level: 'silent' })];
  const calls = new ProviderCalls(gateway as never, gate, { PAYMENT_TIMEOUT_MS: 1000, ...settings } as never, logger);
  const announced = vi.spyOn(calls, 'onLateDecision');
  const authorize = async (earlier: EarlierRequests | null = null, id = 'a', waitMs = 1000) =>
    (await Promise.all([calls.authorize(attempt(id), earlier), pass(waitMs)]))[0];
  return { sent, gateway, gate, calls, announced, authorize };
}

it.each<[string, EarlierRequests | null, unknown[], string, object]>([
  ['a lost response', null, [LOST, APPROVED], 'authorize, authorize', APPROVED],
  ['a rate limit', null, [LIMITED], 'authorize', { type: 'rate-limited', retryAfterMs: 700 }],
  ['an outage', null, [down(false)], 'authorize', UNAVAILABLE],
  ['a rate limit after a lost response', null, [LOST, LIMITED, APPROVED], 'authorize, authorize, authorize', APPROVED],
  ['an outage after a lost response', null, [LOST, down(false), DECLINED], 'authorize, authorize, authorize', DECLINED],
  ['a stored error', null, [STORED, null, found('authorized')], 'authorize, list, list', APPROVED],
  [
    'a stored error and a slow bank',
    null,
    [STORED, found('processing'), found('authorized')],
    'authorize, list, read pi',
    APPROVED,
  ],
  ['a refusal', null, [LOST, down(true)], 'authorize, authorize', { ...UNAVAILABLE, isCardUnused: false }],
  ['a slow bank', null, [new StillProcessingError('', 'pi'), found('authorized')], 'authorize, read pi', APPROVED],
  ['a retry', SAME_CARD, [APPROVED, found('captured')], 'authorize, read pi', APPROVED],
  ['a declined retry', SAME_CARD, [LIMITED, DECLINED], 'authorize, authorize', DECLINED],
  ['a cancellation', SAME_CARD, [APPROVED, found('cancelled')], 'authorize, read pi', { reason: 'cancelled' }],
  ['another card', OTHER_CARD, [found('authorized')], 'search', APPROVED],
  ['another card that was never sent', OTHER_CARD, [null, DECLINED], 'search, authorize', DECLINED],
  ['a late decline', KNOWN, [found('declined', { reason: 'funds' })], 'read pi', { type: 'ended', reason: 'funds' }],
  ['a provider that is behind', KNOWN, [null, found('authorized')], 'read pi, read pi', APPROVED],
  [
    '3-D Secure',
    KNOWN,
    [found('processing', { challengeUrl: 'old' }), found('action-required'), found('', { challengeUrl: 'url' })],
    'read pi, read pi, read pi',
    { ...APPROVED, type: 'action-required', challengeUrl: 'url' },
  ],
])('P17: gets the decision on one payment after %s', async (_, earlier, responses, expectedCalls, decision) => {
  const { authorize, sent } = providerWith(responses);
  expect(await authorize(earlier)).toMatchObject(decision);
  expect(sent.join(', ')).toBe(expectedCalls);
});

it('looks up no payment of the in-process simulator', async () => {
  const { authorize, sent } = providerWith([APPROVED], {});
  expect([await authorize(OTHER_CARD), sent]).toEqual([APPROVED, ['authorize']]);
});

it('P17: repeats a call with pauses that grow to 5 s, for ten minutes', async () => {
  const { authorize, sent } = providerWith([LOST]);
  expect([await authorize(), sent.length]).toEqual([PROCESSING, 4]);
  await pass(610_000);
  const count = sent.length;
  expect(count).toSatisfy((calls: number) => calls > 120 && calls < 150);
  await pass(60_000);
  expect(sent).toHaveLength(count);
});

it('P17: ends a payment with a stored error only if the list lacks it after 90 s', async () => {
  let search = async () => null;
  const { authorize, announced, sent } = providerWith([STORED, () => search()]);
  expect(await authorize()).toEqual(PROCESSING);
  await pass(88_000);
  search = () => Promise.reject(LOST);
  await pass(60_000);
  expect(announced).not.toHaveBeenCalled();
  search = async () => null;
  while (announced.mock.calls.length === 0) await pass(500);
  expect(await authorize(SAME_CARD)).toEqual({ type: 'ended', reason: 'provider_error' });
  expect(sent.filter((call) => call !== 'list')).toEqual(['authorize']);
});

it.each(['cancel', 'onApplicationShutdown'] as const)('stops repeating after %s', async (stop) => {
  const { authorize, calls, sent, announced } = providerWith([LOST]);
  await authorize();
  const retry = calls.authorize(attempt(), SAME_CARD);
  await calls[stop](attempt());
  await pass(60_000);
  expect([await retry, sent.length, announced.mock.calls]).toEqual([PROCESSING, 4, []]);
});

it('P17: does not refuse an order whose buyer was told that the bank is working', async () => {
  const { authorize, announced } = providerWith([
    () => after(1500, null)().then(() => Promise.reject(LIMITED)),
    APPROVED,
  ]);
  expect([await authorize(), await authorize(SAME_CARD)]).toEqual([PROCESSING, APPROVED]);
  await pass(5000);
  expect(announced).not.toHaveBeenCalled();
});

it('P17: announces a late decision eight times, or until a request takes it', async () => {
  const { authorize, sent, announced } = providerWith([after(2500, DECLINED)]);
  announced.mockRejectedValue(new Error('Redis is down'));
  expect([await authorize(), await authorize(SAME_CARD), announced.mock.calls]).toEqual([PROCESSING, PROCESSING, []]);
  await pass(60_000);
  expect([announced.mock.calls, sent.length]).toEqual([Array.from({ length: 8 }, () => ['o']), 1]);
  await authorize(SAME_CARD);
  await pass(1600);
  expect([await authorize(SAME_CARD), announced.mock.calls.length, sent.length]).toEqual([DECLINED, 9, 2]);
});

it('does not count the wait for the rate limit against the time of a request', async () => {
  const { authorize, gate } = providerWith([after(1500, APPROVED)]);
  vi.spyOn(gate, 'delayMs', 'get').mockReturnValue(600);
  expect(await authorize(null, 'a', 1500)).toEqual(APPROVED);
});

it('cancels the timeout of a request when its decision arrives', async () => {
  // Counting the fake timers would also count the timeouts that other test files have left in this process.
  const cancel = vi.fn();
  vi.spyOn(peerTimers, 'schedule').mockReturnValueOnce(cancel);
  expect(await providerWith([APPROVED]).authorize()).toEqual(APPROVED);
  expect(cancel).toHaveBeenCalledOnce();
});

it.each([
  ['a response', APPROVED, APPROVED],
  ['a rate limit', LIMITED, { type: 'rate-limited', retryAfterMs: 700 }],
  ['a slow bank', new StillProcessingError(''), PROCESSING],
])('P17: refuses new orders after 20 failures, but no retry, until %s', async (_, response, decision) => {
  const script = Array.from({ length: 20 }, () => LOST);
  const { authorize, calls, sent } = providerWith([...script, response]);
  for (const id of script.keys()) void calls.authorize(attempt(`failing-${id}`));
  await pass(1);
  expect([await authorize(null, 'new', 1), sent.length]).toEqual([UNAVAILABLE, 20]);
  void calls.authorize(attempt('retry'), SAME_CARD);
  await pass(1);
  expect(await authorize(null, 'new')).toEqual(decision);
});

it('P17: runs 10,000 authorizations, and leaves a further retry undecided', async () => {
  const { authorize, calls, sent } = providerWith([() => new Promise(() => {})], { PAYMENT_TIMEOUT_MS: 1e9 });
  for (let id = 0; id < 10_000; id += 1) void calls.authorize(attempt(`${id}`));
  const results = [await authorize(), await authorize(SAME_CARD)];
  expect([results, sent.length]).toMatchObject([[{ type: 'rate-limited' }, PROCESSING], 10_000]);
});

it('does not count the failures of orders that have ended', async () => {
  const { authorize, sent } = providerWith([down(true)]);
  for (let id = 0; id < 21; id += 1) await authorize(null, `${id}`, 1);
  expect(sent).toHaveLength(21);
});

it('P2: cancels a payment by its reference, or by its attempt as soon as the provider has decided', async () => {
  const { authorize, calls, gateway } = providerWith([after(1500, APPROVED)]);
  const request = { attemptId: 'a', isTestEvent: true, idempotencyKey: 'cancel-a' };
  await authorize();
  await calls.cancel(attempt());
  expect(gateway.cancel).not.toHaveBeenCalled();
  await pass(500);
  await authorize();
  await calls.cancel(attempt(), 'other');
  gateway.cancel.mockRejectedValue(LOST);
  await calls.cancel(attempt());
  const references = [{ reference: 'pi' }, { reference: 'other' }, {}];
  expect(gateway.cancel.mock.calls).toStrictEqual(references.map((reference) => [{ ...request, ...reference }]));
});
