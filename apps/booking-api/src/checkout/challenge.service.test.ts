/** The stored challenges in a real Redis, and a checkout whose outcomes are scripted. */
import { BookingProblem } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import { createLogger, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { testRedis, until } from '@seatlog/test-services';
import { beforeEach, expect, it, vi } from 'vitest';
import { ChallengeStore, challengeProblem, isOpen, type OpenChallenge } from './challenge-store.ts';
import { ChallengeService } from './challenge.service.ts';
import { CheckoutMetrics } from './checkout-metrics.ts';
import { ProviderGate } from './ports.ts';

const NOW = 1_700_000_000_000;
const ACTION = { type: 'action-required', reference: 'pi', challengeUrl: 'url', cardFingerprint: null } as const;
const placeOrder = vi.fn();
const provider = { onLateDecision: async (_orderId: string) => {} };
let seatLock: SeatLock;
let store: ChallengeStore;
let service: ChallengeService;
let challenge: OpenChallenge;

const order = (fields = {}) => {
  const request = { command: { sessionId: 'ann', name: 'Ann', timer: 'timer' } };
  return { orderId: 'o', eventId: 'gala', attempt: { token: 'a' }, challenge: null, request, ...fields } as never;
};
const setRedisTime = (time: number) => vi.spyOn(seatLock.checkouts, 'now').mockResolvedValue(time);
const isStillOpen = async () => isOpen(await store.read('o'));

beforeEach(async () => {
  const services = await testRedis();
  seatLock = await SeatLock.connect({
    url: services.redisUrl,
    clientName: 'test',
    lockTtlMs: 60_000,
    commandTimeoutMs: 60_000,
  });
  setRedisTime(NOW);
  const logger = createLogger({ service: 'test', level: 'silent' });
  store = new ChallengeStore(seatLock.checkouts);
  const [checkout, metrics] = [{ placeOrder } as never, new CheckoutMetrics(new Registry())];
  service = new ChallengeService(
    checkout,
    store,
    seatLock.checkouts,
    metrics,
    provider as never,
    new ProviderGate(),
    new Shutdown(logger),
    logger,
  );
  challenge = await store.open(order(), ACTION, false);
  placeOrder.mockReset().mockResolvedValue({ body: 'accepted' });
  return async () => {
    await service.onApplicationShutdown();
    await seatLock.close();
    await services.stop();
  };
});

/** Sweeps at each of these seconds, and returns those at which the order was placed again. */
async function checksAt(...seconds: number[]): Promise<number[]> {
  const checks = [];
  for (const second of seconds) {
    placeOrder.mockClear();
    await service.sweep(NOW + 1000 * second);
    if (placeOrder.mock.calls.length > 0) checks.push(second);
  }
  return checks;
}

it.each(['url', undefined])('P7, P17: checks at doubling intervals, and at the deadline: %s', async (challengeUrl) => {
  placeOrder.mockRejectedValue(challengeProblem({ ...challenge, challengeUrl }, challengeUrl === undefined, false));
  expect(await checksAt(14, 15, 29, 30, 59, 60, 400, 599, 600)).toEqual([15, 30, 60, 400, 600]);
});

it.each([new Error('defect'), new BookingProblem('RESERVATION_UNKNOWN'), new BookingProblem('IDEMPOTENCY_IN_FLIGHT')])(
  'P7: keeps the order, and checks it again after 5 s: %s',
  async (error) => {
    placeOrder.mockRejectedValue(error);
    expect([await checksAt(15, 19, 20), await isStillOpen()]).toEqual([[15, 20], true]);
  },
);

it('P7: does not report a payment as declined if its lost attempt may be in the log', async () => {
  await store.approve(challenge, ACTION.reference);
  placeOrder.mockRejectedValue(new BookingProblem('BASKET_GONE'));
  await expect(service.resume('ann', 'gala', 'o', 'complete')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

it.each([
  ['BASKET_GONE', { code: 'PAYMENT_DECLINED', members: { reason: 'cancelled' } }],
  ['IDEMPOTENCY_MISMATCH', { code: 'PAYMENT_DECLINED', members: { reason: 'cancelled' } }],
  ['PURCHASE_LIMIT_REACHED', { code: 'PURCHASE_LIMIT_REACHED', members: { maxSeats: 3 } }],
] as const)("P7: keeps the outcome after %s, and forgets the buyer's details", async (code, outcome) => {
  placeOrder.mockRejectedValueOnce(new BookingProblem(code, undefined, { members: { maxSeats: 3 } }));
  expect(await checksAt(15, 60)).toEqual([15]);
  await expect(service.resume('ann', 'gala', 'o', 'complete')).rejects.toMatchObject(outcome);
  expect(JSON.stringify(await store.read('o'))).not.toContain('Ann');
});

it('P7: lets only its session resume an order, at its event', async () => {
  for (const [session, event, id] of [
    ['bob', 'gala', 'o'],
    ['ann', 'jazz', 'o'],
    ['ann', 'gala', 'other'],
  ] as const)
    await expect(service.resume(session, event, id, 'abandon')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect([await store.openOrders('ann', 'gala'), await store.openOrders('ann', 'jazz')]).toEqual([['o'], []]);
  expect(await service.resume('ann', 'gala', 'o', 'abandon')).toBe('accepted');
  expect(placeOrder.mock.calls).toMatchObject([[{ sessionId: 'ann', resumption: 'abandon' }]]);
  expect(await store.openOrders('ann', 'gala')).toEqual([]);
});

it('P8: follows only a webhook about the open payment, and checks again soon if that fails', async () => {
  const webhook = (fields = {}) =>
    service.onWebhook({ subject: 'payment', orderId: 'o', reference: 'pi', ...fields } as never);
  for (const other of [{ subject: 'refund' }, { orderId: null }, { orderId: 'x' }, { reference: 'x' }])
    await webhook(other);
  expect(placeOrder).not.toHaveBeenCalled();
  placeOrder.mockRejectedValueOnce(new Error('defect'));
  await webhook();
  expect(await checksAt(4, 5)).toEqual([5]);
  await webhook();
  expect(placeOrder).toHaveBeenCalledOnce();
});

it('P17: checks an approved order after 5 s, and no longer lets it expire', async () => {
  await store.approve(challenge, 'pi');
  expect(await store.read('o')).toEqual({ ...challenge, challengeUrl: undefined, isUnpublished: false });
  expect(await checksAt(4, 5)).toEqual([5]);
});

it('P17: stores the reference of an approval, and only the first outcome', async () => {
  await store.approve({ ...challenge, isUnpublished: false }, 'late');
  for (const body of ['first', 'second']) await store.end(challenge, { body });
  expect(await store.read('o')).toMatchObject({ reference: 'late', outcome: { body: 'first' } });
});

it("P17: keeps the attempt's first command, and does not mix up the attempts of an order", async () => {
  const slow = await store.open(order({ type: 'joined', attempt: { token: 'b' } }), null, true);
  const retry = order({ challenge: slow, attempt: { token: 'b' }, request: { command: { name: 'Bob' } } });
  const next = await store.open(retry, ACTION, false);
  expect([next.command, next.hadOtherCard]).toEqual([{ sessionId: 'ann', hasEmail: false }, true]);
  await store.end(challenge, { body: 'of the first attempt' });
  const ofAttempt = (token: string) => store.ofAttempt({ orderId: 'o', token } as never);
  expect([await ofAttempt('a'), await ofAttempt('b'), challenge.hadOtherCard]).toEqual([null, next, false]);
});

it('P17: sweeps by itself, and follows a late decision', async () => {
  setRedisTime(NOW + 15_000);
  service.onApplicationBootstrap();
  await until(async () => !(await isStillOpen()));
  await provider.onLateDecision('o');
  await store.open(order(), null, true);
  await provider.onLateDecision('o');
  expect([await isStillOpen(), placeOrder.mock.calls.length]).toEqual([false, 2]);
});

it('T34: a challenge that was opened while the clock of Redis was ahead is checked, and ends in ten minutes', async () => {
  setRedisTime(NOW - 600_000);
  const reopened = await store.open(order({ challenge }), ACTION, false);
  expect(await store.timeLeftMs(reopened)).toBe(600_000);
  expect(await checksAt(-1200)).toEqual([-1200]);
});
