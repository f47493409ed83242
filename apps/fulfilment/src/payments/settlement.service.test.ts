/** The loop of the settlement in virtual time, with a database and a provider that are slow or fail. */
import type { Payment, PaymentDispute } from '@seatlog/booking';
import type { ClaimedPayment, PaymentRepository, SettledPayment } from '@seatlog/booking-database';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { RateLimitedError } from '@seatlog/payments';
import { BackgroundLoop, createLogger, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, onTestFinished, vi } from 'vitest';
import { samplePayment, sampleProviderPayment, sampleRefund } from '../testing/samples.ts';
import { PaymentMetrics } from './payment-metrics.ts';
import { RateBudget } from './rate-budget.ts';
import type { Provider } from './settle-payment.ts';
import { SettlementService } from './settlement.service.ts';

const { pass, after } = useVirtualTime();
const logger = createLogger({ service: 'test', level: 'silent' });
const OUTAGE = Object.assign(new Error('down'), { code: 'ECONNREFUSED' });
const CANCELLED = { type: 'cancelled' } as const;
const payment = samplePayment({ amount: 100 });
const stalls = (name: string) =>
  BackgroundLoop.sources.flatMap((each) => (each.name === name && each.stall()?.reason) || []);

/** No payment has an order, so each is cancelled or refunded. */
function settlementOf(count: number, fields: Partial<Payment> = {}, settings: { PAYMENT_RATE_LIMIT?: number } = {}) {
  const due = Array.from(
    { length: count },
    (_, at): ClaimedPayment => ({
      payment: { ...payment, ...fields },
      order: null,
      claim: `c${at}`,
      attempts: 0,
    }),
  );
  const stored: string[] = [];
  const payments = {
    claimPayments: vi.fn<PaymentRepository['claimPayments']>(async ({ limit }) => due.splice(0, limit)),
    renewClaims: vi.fn<PaymentRepository['renewClaims']>(async (claimed) => [...claimed]),
    savePayments: vi.fn<PaymentRepository['savePayments']>(
      async (all) => void stored.push(...all.map(({ claim }) => claim)),
    ),
    postponePayment: vi.fn<PaymentRepository['postponePayment']>().mockRejectedValue(OUTAGE),
  };
  const gateway = {
    capture: vi.fn<Provider['capture']>(),
    cancel: vi.fn<Provider['cancel']>().mockResolvedValue(CANCELLED),
    refund: vi.fn<Provider['refund']>().mockResolvedValue({ type: 'refunded' }),
    refundsOf: async () => [],
    find: async () => sampleProviderPayment(),
  };
  const [isCurrent, report] = [vi.fn(async () => true), vi.fn<PaymentMetrics['report']>()];
  const configuration = {
    PARTITION_KEY: 'seat' as const,
    PAYMENT_CONCURRENCY: 3,
    PAYMENT_RATE_LIMIT: 0,
    PAYMENT_SETTLEMENT_PERCENT: 50,
    SETTLEMENT_TIMEOUT_MS: 2000,
    ...settings,
  };
  const giveWay = { isOn: false };
  const service = new SettlementService(
    payments,
    { isCurrent },
    gateway,
    new RateBudget((configuration.PAYMENT_RATE_LIMIT * configuration.PAYMENT_SETTLEMENT_PERCENT) / 100),
    { report },
    new Shutdown(logger),
    configuration,
    logger,
    { isActive: () => giveWay.isOn },
  );
  /** Returns the exit code, and clears it, because test files share a process. */
  const stop = async () => {
    process.exitCode = 0;
    await Promise.all([service.onModuleDestroy(), pass(3000)]);
    const { exitCode } = process;
    process.exitCode = undefined;
    return exitCode;
  };
  const run = (ms: number) => {
    service.onApplicationBootstrap();
    onTestFinished(async () => expect(await stop()).toBe(0));
    return pass(ms);
  };
  return { service, due, stored, payments, gateway, isCurrent, report, run, stop, giveWay };
}

it('F72: moves no money while it gives way to a crowd, does not call that a stall, and catches up', async () => {
  const { run, giveWay, stored } = settlementOf(2);
  giveWay.isOn = true;
  await run(110_000);
  expect([stored, stalls('payments'), stalls('payment steps')]).toEqual([[], [], []]);
  giveWay.isOn = false;
  await pass(1000);
  expect(stored).toEqual(['c0', 'c1']);
});

it('T15, T20: moves no money during a replay, and reports that', async () => {
  const { run, isCurrent, payments, stored, report, service } = settlementOf(1);
  isCurrent.mockResolvedValue(false);
  await run(61_000);
  expect([payments.claimPayments.mock.calls, stalls('payments')]).toEqual([[], ['it waits for the replay of the log']]);
  isCurrent.mockResolvedValue(true);
  service.wake();
  await pass(100);
  expect([stored, report.mock.calls]).toMatchObject([
    ['c0'],
    [[payment, { payment: { status: 'CANCELLED' } }, undefined]],
  ]);
  await pass(100_000);
  expect([stored, stalls('payment steps')]).toEqual([['c0'], []]);
});

it('P3: limits its concurrent steps, renews each claim three times per lease, and names its own claims', async () => {
  const { run, gateway, payments, stored } = settlementOf(4);
  gateway.cancel.mockImplementation(after(10_000, CANCELLED));
  await run(9900);
  expect([gateway.cancel.mock.calls.length, payments.claimPayments.mock.calls.length]).toEqual([3, 2]);
  expect(payments.renewClaims.mock.calls.flatMap(([claimed]) => claimed)).toHaveLength(9);
  await pass(1000);
  expect(payments.claimPayments).toHaveBeenLastCalledWith({ limit: 2, leaseMs: 9000, ownClaims: ['c3'] });
  expect(stored).toEqual(['c0', 'c1', 'c2']);
  await pass(10_000);
  expect(stored).toHaveLength(4);
});

it.each([
  ['pi_1', 11, true],
  ['sim_1', 40, false],
])('P3: keeps to its share of the rate limit only at a real provider: %s', async (reference, count, isReal) => {
  const { run, stored, service } = settlementOf(40, { reference }, { PAYMENT_RATE_LIMIT: 20 });
  const { settledAt } = service;
  await run(1090);
  expect([stored.length, service.settledAt > settledAt]).toEqual([count, isReal]);
});

it('P4: refunds only what it has stored under its claim', async () => {
  const { run, payments, gateway, stored } = settlementOf(2, { status: 'CAPTURED' });
  payments.renewClaims.mockImplementation((claimed) =>
    after(
      1000,
      claimed.filter(({ claim }) => claim !== 'c0'),
    )(),
  );
  await run(999);
  expect(payments.renewClaims.mock.calls).toMatchObject([[[{ payment: { refunds: [{ amount: 100 }] } }], 9000]]);
  expect(gateway.refund).not.toHaveBeenCalled();
  await pass(2000);
  expect([gateway.refund.mock.calls.length, stored]).toEqual([1, ['c1']]);
});

it('T21: keeps its outcomes during an outage, and postpones a broken payment alone', async () => {
  const { run, payments, stored, due } = settlementOf(3);
  Object.assign(due[0]?.payment ?? {}, { status: 'CAPTURED', refunds: null });
  const save = payments.savePayments.getMockImplementation()!;
  payments.savePayments.mockImplementation((all, key) =>
    all.some(({ claim }) => claim === 'c1') ? Promise.reject(new Error('no')) : save(all, key),
  );
  payments.savePayments.mockRejectedValueOnce(OUTAGE).mockRejectedValueOnce(OUTAGE);
  await run(5000);
  expect([stored, payments.postponePayment.mock.calls.map(([{ claim }]) => claim)]).toEqual([['c2'], ['c0', 'c1']]);
});

it('T20: reports a provider that only limits the rate, and does not count it as settling', async () => {
  const { run, gateway, service } = settlementOf(1);
  const { settledAt } = service;
  gateway.cancel.mockImplementation(() => after(1, 0)().then(() => Promise.reject(new RateLimitedError(100_000))));
  await run(91_000);
  expect([stalls('payment steps'), service.settledAt]).toEqual([
    ['the provider limits the rate of requests'],
    settledAt,
  ]);
});

it.each([2000, 60_000])('stores the finished steps at the shutdown, while another takes %i ms', async (ms) => {
  const { run, stop, gateway, stored } = settlementOf(2);
  gateway.cancel.mockImplementationOnce(after(ms, CANCELLED));
  await run(41);
  expect([await stop(), stored]).toEqual(ms < 3000 ? [0, ['c1', 'c0']] : [1, ['c1']]);
  await pass(ms);
});

it('P3: spaces calls by their number of requests, and refuses one that would wait too long', async () => {
  const [budget, begin, times] = [new RateBudget(10), performance.now(), [] as unknown[]];
  const spend = (requests: number) =>
    budget.spend(async () => times.push(performance.now() - begin), requests).catch((error) => times.push(error.code));
  for (const requests of [3, 14, 1, 1]) void spend(requests);
  await pass(5000);
  expect(times).toEqual([0, 'PAYMENT_RATE_LIMITED', 300, 1700]);
  await expect(budget.spend(() => Promise.reject(OUTAGE))).rejects.toBe(OUTAGE);
  expect([budget.available, new RateBudget(0).available]).toEqual([4, Infinity]);
});

it('P3: offers no call while the provider asks for a pause', async () => {
  const [budget, limited] = [new RateBudget(0), new RateLimitedError(600)];
  await expect(budget.spend(() => Promise.reject(limited))).rejects.toBe(limited);
  for (const [ms, available] of [
    [0, 0],
    [100, 0],
    [1, Infinity],
  ] as const) {
    await pass(ms);
    expect(budget.available).toBe(available);
  }
});

it('counts each change of a payment once, and reports the backlog', async () => {
  const registry = new Registry();
  const paymentBacklog = vi.fn().mockRejectedValueOnce(OUTAGE).mockResolvedValue({ payments: 7, oldestAgeMs: 1500 });
  const metrics = new PaymentMetrics(registry, { paymentBacklog }, logger);
  const counts = async () =>
    Array.from((await registry.metrics()).matchAll(/outcome="(.+)"\} (\d+)/g), ([, name, n]) => `${name} ${n}`).join();
  expect(await counts()).toMatch(/^captured 0(,[a-z-]+ 0){10}$/);
  const refunds = (['SUCCEEDED', 'FAILED', 'PENDING'] as const).map((status) => sampleRefund({ status }));
  const disputesOf = (...all: PaymentDispute['status'][]) =>
    all.map((status, at) => ({ id: `${at}`, status, reason: status, amount: 100, createdAt: 0, since: 0 }));
  const providerRefunds = [null, null, 'own'].map(
    (refundId, at) => ({ id: `${at}`, refundId, amount: 1, status: 'succeeded', failureReason: null }) as const,
  );
  const disputes = disputesOf('open', 'won');
  const changed: Payment = { ...payment, status: 'CAPTURED', captureFailure: 'no', refunds, disputes, providerRefunds };
  const earlier = { ...changed, disputes: disputesOf('won', 'inquiry'), providerRefunds: providerRefunds.slice(0, 1) };
  const settled = (payment: Payment, error: string | null): SettledPayment => {
    return { payment, error, order: null, claim: 'c', attempts: 0, dueInMs: null, messages: [], mails: [] };
  };
  const warn = vi.spyOn(logger, 'warn');
  for (const before of [payment, changed, earlier]) metrics.report(before, settled(changed, null));
  metrics.report(payment, settled(payment, 'lost'));
  expect(await counts()).toBe(
    'captured 1,cancelled 0,capture-failed 1,unknown 1,refunded 1,refund-failed 1,refunded-elsewhere 3,dispute-inquiry 0,dispute-open 2,dispute-won 2,dispute-lost 0',
  );
  expect(warn.mock.calls).toMatchObject(['no', 'open', 'open', 'lost'].map((cause) => [{ cause }, expect.any(String)]));
  expect(await registry.metrics()).toMatch(/oldest_seconds 1.5\n.*payments_due 7\n/s);
});
