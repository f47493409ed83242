/** What becomes of the seats and the money of an order whose payment or publication has not simply succeeded. */
import { BookingProblem } from '@seatlog/booking';
import { createLogger } from '@seatlog/service';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { PayStep } from './3-pay.ts';
import { PublishStep } from './4-publish.ts';
import { ChallengeStore } from './challenge-store.ts';
import { CheckoutFailures, StepFailure } from './failures.ts';
import { StepTimer } from './step-timer.ts';

const NOW = 1_700_000_000_000;
const command = { sessionId: 's', origin: 'https://shop', payment: { cardToken: 'tok_first' } };
const open = { orderId: 'o', attemptId: 'a', command, isUnpublished: true, expiresAt: NOW + 1000 };
const waiting = (challenge = {}) => ({ type: 'resumed', challenge: { ...open, ...challenge } });
const orders = {
  new: {},
  free: { amount: 0 },
  'single-use': { cardToken: 'ctoken_ok' },
  resumed: { type: 'resumed' },
  joined: { type: 'joined' },
  waiting: waiting(),
  approved: waiting({ isUnpublished: false, reference: 'pi' }),
  expired: waiting({ expiresAt: NOW }),
  'expired and approved': waiting({ expiresAt: NOW, isUnpublished: false, reference: 'pi' }),
  'expired 3-D Secure': waiting({ expiresAt: NOW, isUnpublished: false, challengeUrl: 'url', reference: 'pi' }),
  abandoned: { ...waiting(), resumption: 'abandon' },
  'abandoned 3-D Secure': { ...waiting({ challengeUrl: 'url', reference: 'pi' }), resumption: 'abandon' },
  'placed again': { ...waiting(), resumption: 'complete' },
  'other card': { ...waiting({ hadOtherCard: true }), resumption: 'complete' },
  authenticated: { ...waiting({ hadOtherCard: true, challengeUrl: 'url' }), resumption: 'complete' },
  ended: { type: 'resumed', challenge: { outcome: { code: 'PAYMENT_DECLINED', members: { reason: 'expired' } } } },
  'ended by a limit': { type: 'resumed', challenge: { outcome: { code: 'PURCHASE_LIMIT_REACHED', members: {} } } },
  completed: { type: 'resumed', challenge: { reference: 'pi', outcome: { body: '{}' } } },
};
const failures = {
  approved: { type: 'approved', reference: 'pi', cardFingerprint: 'card' },
  declined: { type: 'declined', reason: 'funds' },
  ended: { type: 'ended', reason: 'funds' },
  'second card': { type: 'second-card-declined' },
  cancelled: { type: 'declined', reason: 'cancelled' },
  processing: { type: 'processing' },
  '3-D Secure': { type: 'action-required', reference: 'pi', challengeUrl: 'url', cardFingerprint: 'card' },
  'rate-limited': { type: 'rate-limited', retryAfterMs: 2100 },
  unavailable: { type: 'unavailable' },
  refused: { type: 'refused', problem: new BookingProblem('PLACE_REQUIRED') },
  unpaid: { type: 'refused-unpaid', problem: new BookingProblem('TOTAL_CHANGED') },
  'not-written': { type: 'not-written' },
  unknown: { type: 'unknown' },
};
type Case = [order: keyof typeof orders, failure: keyof typeof failures, expected: string];

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'], now: NOW }));
afterEach(() => void vi.useRealTimers());

/** `effects` lists the calls to Redis and to the provider in their order. `redis` gives the result of the seat lock. */
function checkoutOf(name: keyof typeof orders, redis = async () => true) {
  const settings = { type: 'acquired', challenge: null, amount: 100, cardToken: 'tok_ok', resumption: undefined };
  const { amount, cardToken, resumption, ...state } = { ...settings, ...orders[name] };
  const request = {
    command: { ...command, payment: { cardToken }, resumption, timer: new StepTimer() },
    entry: { event: { eventId: 'gala', currency: 'EUR', test: true } },
  };
  const order = { ...state, request, orderId: 'o', attempt: { token: 'a' }, seats: [{ amount }] } as never;
  const effects: string[] = [];
  const record = (...words: unknown[]) => void effects.push(words.join(' ').trim());
  const lock = (call: string) => (_: unknown, detail?: unknown) => (record(call, detail), redis());
  const seatLock = Object.fromEntries(['release', 'withdraw', 'markUnknown', 'awaitBuyer'].map((n) => [n, lock(n)]));
  const releaseLater = vi.fn();
  const challenges = new ChallengeStore({
    readChallenge: async () => JSON.stringify(state.challenge),
    now: async () => NOW,
    addRecent: async () => {},
    openChallenge: async ({ value }: { value: string }) => record(JSON.parse(value).isUnpublished ? 'open' : 'pin'),
    endChallenge: async ({ value }: { value: string }) => record('end', JSON.parse(value).outcome.code),
  } as never);
  const provider = {
    authorize: vi.fn(),
    isSearching: () => false,
    cancel: async (attempt: object, reference?: string) => record('cancel', ...Object.values(attempt), reference),
  };
  const limits = { checkCard: vi.fn(async (): Promise<unknown> => (record('limit'), null)) };
  const logger = createLogger({ service: 'test', level: 'silent' });
  const handler = new CheckoutFailures({ ...seatLock, releaseLater } as never, provider as never, challenges, logger);
  return {
    effects,
    releaseLater,
    request,
    provider,
    limits,
    handle: (error: unknown) => handler.handle(order, error) as Promise<BookingProblem>,
    pay: () => new PayStep(provider as never, challenges, limits as never).pay(order),
  };
}

describe('an order that has stopped', () => {
  async function outcomeOf(order: Case[0], failure: Case[1], redis?: () => Promise<boolean>) {
    const { effects, handle } = checkoutOf(order, redis);
    const { code, members } = await handle(new StepFailure(failures[failure] as never, 'paid'));
    return `${[code, members['reason']].join(' ').trim()}: ${effects.join(', ')}`;
  }

  it.each<Case>([
    ['new', 'declined', 'PAYMENT_DECLINED funds: release funds'],
    ['resumed', 'declined', 'PAYMENT_DECLINED funds: release funds'],
    ['placed again', 'cancelled', 'PAYMENT_DECLINED cancelled: release cancelled, end PAYMENT_DECLINED'],
    ['authenticated', 'declined', 'PAYMENT_DECLINED funds: release funds, end PAYMENT_DECLINED'],
    // These payments are those of an earlier request, so they say nothing about this card.
    ['joined', 'declined', 'PAYMENT_UNAVAILABLE: release'],
    ['resumed', 'cancelled', 'PAYMENT_UNAVAILABLE: release'],
    ['other card', 'declined', 'PAYMENT_UNAVAILABLE: release, end PAYMENT_DECLINED'],
    ['new', 'unpaid', 'TOTAL_CHANGED: release'],
    ['new', 'rate-limited', 'PAYMENT_RATE_LIMITED: release'],
    ['new', 'unavailable', 'PAYMENT_UNAVAILABLE: release'],
    ['approved', 'unavailable', 'PAYMENT_UNAVAILABLE: release'],
    ['waiting', 'unavailable', 'PAYMENT_DECLINED provider_error: release provider_error, end PAYMENT_DECLINED'],
    ['new', 'refused', 'PLACE_REQUIRED: release, cancel a o true paid'],
    ['waiting', 'refused', 'PLACE_REQUIRED: release, end PLACE_REQUIRED, cancel a o true paid'],
    ['new', 'not-written', 'RESERVATION_NOT_WRITTEN: release, cancel a o true paid'],
    ['free', 'not-written', 'RESERVATION_NOT_WRITTEN: release'],
  ])('T2: frees the seats before the money if it is not in the log: %s, %s', async (order, failure, expected) => {
    expect(await outcomeOf(order, failure)).toBe(expected);
  });

  it.each<Case>([
    ['joined', 'second card', 'RESERVATION_UNKNOWN: withdraw'],
    ['joined', 'unavailable', 'RESERVATION_UNKNOWN: withdraw'],
    ['resumed', 'rate-limited', 'RESERVATION_UNKNOWN: withdraw'],
    ['waiting', 'unpaid', 'TOTAL_CHANGED: withdraw'],
    ['resumed', 'refused', 'PLACE_REQUIRED: withdraw'],
    ['approved', 'refused', 'PLACE_REQUIRED: withdraw'],
    ['resumed', 'not-written', 'RESERVATION_UNKNOWN: withdraw'],
    ['single-use', 'not-written', 'RESERVATION_UNKNOWN: markUnknown'],
    ['new', 'unknown', 'RESERVATION_UNKNOWN: markUnknown'],
    ['expired and approved', 'processing', 'RESERVATION_UNKNOWN: withdraw'],
    ['new', 'processing', 'RESERVATION_UNKNOWN payment_processing: open, awaitBuyer 630000'],
    ['resumed', 'processing', 'RESERVATION_UNKNOWN payment_processing: pin, awaitBuyer 630000'],
    ['abandoned', 'processing', 'RESERVATION_UNKNOWN payment_processing: awaitBuyer 31000'],
    ['resumed', '3-D Secure', 'PAYMENT_ACTION_REQUIRED: open, awaitBuyer 630000'],
    ['expired', '3-D Secure', 'PAYMENT_ACTION_REQUIRED: open, awaitBuyer 630000'],
    ['authenticated', '3-D Secure', 'PAYMENT_ACTION_REQUIRED: awaitBuyer 31000'],
    ['authenticated', 'processing', 'PAYMENT_ACTION_REQUIRED payment_processing: awaitBuyer 31000'],
  ])('T2, P17: keeps the seats and the money while it can still succeed: %s, %s', async (order, failure, expected) => {
    expect(await outcomeOf(order, failure)).toBe(expected);
  });

  it.each([
    ['expired', 'processing', 'expired', ''],
    ['expired 3-D Secure', '3-D Secure', 'authentication_expired', ' pi'],
    ['abandoned 3-D Secure', 'processing', 'authentication_abandoned', ' pi'],
  ] as const)('P7, P17: ends if it is %s', async (order, failure, reason, reference) => {
    const effects = `release ${reason}, end PAYMENT_DECLINED, cancel a o true${reference}`;
    expect(await outcomeOf(order, failure)).toBe(`PAYMENT_DECLINED ${reason}: ${effects}`);
  });

  it.each([
    ['another request has resumed it', async () => false],
    ['Redis is down', () => Promise.reject(new Error('down'))],
  ])('P2: keeps its payment, and asks for a retry, if %s', async (_, redis) => {
    for (const failure of ['not-written', 'refused', 'unavailable'] as const)
      expect(await outcomeOf('new', failure, redis)).toBe('RESERVATION_UNKNOWN: release');
    expect(await outcomeOf('waiting', 'refused', redis)).toBe('RESERVATION_UNKNOWN: release');
    expect(await outcomeOf('new', 'unknown', redis)).toBe('RESERVATION_UNKNOWN: markUnknown');
  });

  it.each([
    ['declined', [[{ token: 'a' }, 'funds']]],
    ['rate-limited', [[{ token: 'a' }, undefined]]],
    ['not-written', []],
  ] as const)('T8: repeats a release that Redis has missed, unless money is reserved: %s', async (failure, calls) => {
    const { handle, releaseLater } = checkoutOf('new', () => Promise.reject(new Error('down')));
    await handle(new StepFailure(failures[failure] as never));
    expect(releaseLater.mock.calls).toEqual(calls);
  });

  it('changes nothing after an unexpected error', async () => {
    const [{ effects, handle }, error] = [checkoutOf('new'), new TypeError('defect')];
    expect([await handle(error), effects]).toEqual([error, []]);
  });

  it('tells the client which order to retry, and when', async () => {
    const problemOf = (failure: object) => checkoutOf('new').handle(new StepFailure(failure as never));
    const ids = { orderId: 'o' };
    expect((await problemOf(failures.unknown)).members).toEqual(ids);
    expect((await problemOf(failures.processing)).members).toMatchObject(ids);
    expect((await problemOf(failures['rate-limited'])).retryAfterSeconds).toBe(3);
    expect((await problemOf({ type: 'rate-limited', retryAfterMs: 0 })).retryAfterSeconds).toBe(1);
  });
});

describe('the payment of an order', () => {
  it.each<Case>([
    ['new', 'approved', 'tok_ok null, limit: paid'],
    ['new', '3-D Secure', 'tok_ok null, limit: action-required'],
    ['new', 'declined', 'tok_ok null: declined funds'],
    ['resumed', 'ended', 'tok_ok {"hadOtherCard":false}: declined funds'],
    ['resumed', 'approved', 'tok_ok {"hadOtherCard":false}: paid'],
    ['joined', 'declined', 'tok_ok {"hadOtherCard":true}: second-card-declined'],
    ['waiting', 'approved', 'tok_first {"hadOtherCard":false}, limit, pin: paid'],
    ['other card', 'declined', 'tok_first {"hadOtherCard":true}: second-card-declined'],
    ['abandoned 3-D Secure', 'approved', 'tok_first {"reference":"pi","hadOtherCard":false}, pin: paid'],
    ['approved', 'approved', 'tok_first {"reference":"pi","hadOtherCard":false}: paid'],
    ['completed', 'approved', 'tok_ok {"reference":"pi","hadOtherCard":false}: paid'],
    ['ended', 'approved', ': declined expired'],
    ['ended by a limit', 'approved', ': declined cancelled'],
  ])('P17: uses the first card of its attempt, and counts it once: %s, %s', async (order, result, expected) => {
    const { effects, provider, pay } = checkoutOf(order);
    provider.authorize.mockImplementation(async ({ cardToken }, earlier) => {
      effects.push(`${cardToken} ${JSON.stringify(earlier)}`);
      return failures[result];
    });
    const outcome = await pay().then(
      () => 'paid',
      ({ failure }) => [failure.type, failure.reason].join(' ').trim(),
    );
    expect(`${effects.join(', ')}: ${outcome}`).toBe(expected);
  });

  it('T31: asks for the total of the attempt, and is refused above the limit of a known card', async () => {
    const { provider, limits, pay } = checkoutOf('new');
    limits.checkCard.mockResolvedValue(failures.refused.problem);
    provider.authorize.mockResolvedValueOnce(failures.approved);
    await expect(pay()).rejects.toMatchObject({ failure: failures.refused, reference: 'pi' });
    const ids = { attemptId: 'a', orderId: 'o', eventId: 'gala', returnUrl: 'https://shop/hall/gala/payment/o' };
    const request = { ...ids, isTestEvent: true, amount: 100, currency: 'EUR', cardToken: 'tok_ok' };
    expect(provider.authorize).toHaveBeenCalledWith(request, null);
    provider.authorize.mockResolvedValueOnce({ ...failures.approved, cardFingerprint: null });
    expect(await pay()).toMatchObject({ reference: 'pi' });
  });
});

it.each([
  ['is not written', async () => true, { failure: { type: 'unknown' } }, 1],
  ['cannot use its place', () => Promise.reject(new Error('down')), { failure: { type: 'unknown' } }, 0],
  ['has lost its place', async () => false, { failure: { problem: { code: 'PLACE_REQUIRED' } }, reference: 'pi' }, 0],
])('Q4: an order from the queue that %s gives up only if the place is gone', async (_, usePlace, failure, writes) => {
  const publish = vi.fn(async () => ({ type: 'not-written' }));
  const order = { request: { ...checkoutOf('new').request, needsPlace: true }, attempt: {}, seats: [] };
  const step = new PublishStep({ publish } as never, { usePlace } as never);
  await expect(step.publish(order as never, { reference: 'pi' })).rejects.toMatchObject(failure);
  expect(publish).toHaveBeenCalledTimes(writes);
});
