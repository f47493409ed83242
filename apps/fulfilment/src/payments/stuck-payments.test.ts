// @module-tag long
/** Payments and orders that keep failing, with a real database and the simulated provider. */
import { randomUUID } from 'node:crypto';
import { reservationCreatedEvents } from '@seatlog/booking';
import {
  CancellationRepository,
  OrderRepository,
  PaymentRepository,
  StuckWorkRepository,
} from '@seatlog/booking-database';
import { cancelled, databaseFixture, EVENT, orderOf, PRICE, until } from '@seatlog/booking-database/testing';
import { type RefundRequest, StoredServerError } from '@seatlog/payments';
import { startSimulator } from '@seatlog/payments/simulator';
import { GroupOffsets } from '@seatlog/recovery';
import { createLogger, HealthRegistry, readConfiguration, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { afterAll, afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { configurationSchema } from '../configuration.ts';
import { unusedClient } from '../testing/samples.ts';
import { OrphansService } from './orphans.service.ts';
import { PaymentMetrics } from './payment-metrics.ts';
import { ProviderChangesService } from './provider-changes.service.ts';
import { RateBudget } from './rate-budget.ts';
import { ReconciliationService } from './reconciliation.service.ts';
import { SettlementService } from './settlement.service.ts';

const resources = new AsyncDisposableStack();
afterAll(() => resources.disposeAsync());
afterEach(() => vi.restoreAllMocks());

const fixture = resources.use(await databaseFixture());
const { gateway } = resources.use(await startSimulator());
const [payments, orders] = [new PaymentRepository(fixture.database), new OrderRepository(fixture.database)];
const cancellations = new CancellationRepository(fixture.database);
const stuckWork = new StuckWorkRepository(fixture.database);
const logger = createLogger({ service: 'test', level: 'silent' });
const configuration = readConfiguration(configurationSchema, { DATABASE_URL: fixture.url, BROKERS: '127.0.0.1:1' });
const workers = { isCurrent: async () => true, replayId: null };
const metrics = new PaymentMetrics(new Registry(), payments, logger);
const settlement = new SettlementService(
  payments,
  workers,
  gateway,
  new RateBudget(0),
  metrics,
  new Shutdown(logger),
  configuration,
  logger,
);
settlement.onApplicationBootstrap();
resources.defer(() => settlement.onModuleDestroy());
const never = new AbortController().signal;
let seats = 0;

async function authorize() {
  const order = orderOf('ann', 1, (seats += 1));
  const due = { orderId: order.orderId, eventId: EVENT, currency: order.currency, amount: PRICE };
  const request = { ...due, attemptId: randomUUID(), isTestEvent: true, cardToken: 'tok_ok' };
  const { reference } = (await gateway.authorize(request, new AbortController().signal)) as { reference: string };
  return { ...order, ...due, reference };
}

async function buy(suffix = '') {
  const order = await authorize();
  const paymentReference = order.reference + suffix;
  await fixture.apply(...reservationCreatedEvents(order, { paymentReference, lockedUntil: 1, occurredAt: 1 }));
  return { ...order, reference: paymentReference };
}
type Paid = Awaited<ReturnType<typeof buy>>;

const statusOf = async ({ orderId }: Paid) =>
  (await fixture.database.selectFrom('payments').select('status').where('order_id', '=', orderId).executeTakeFirst())
    ?.status;
const problemsOf = async ({ reference }: Paid) =>
  (await payments.readStuckPayments(EVENT, 'all')).filter((each) => each.reference === reference);

/** Skips the pauses after errors. */
const hurryUntil = (isDone: () => Promise<boolean>) =>
  until(async () => {
    const paused = fixture.database.updateTable('payments').where('claim', 'is', null).where('error', 'is not', null);
    await paused.set({ due_at: new Date(0) }).execute();
    settlement.wake();
    return isDone();
  });
const untilNotFound = (paid: Paid) => hurryUntil(async () => (await problemsOf(paid))[0]?.isNotFound === true);
const untilSettled = () => until(async () => (await payments.paymentBacklog()).payments === 0);

/** A payment that is closed during a step is due only after the lease of that step. This skips the wait. */
async function close(paid: Paid, note: string): Promise<boolean> {
  const isClosed = await payments.closePayment(paid, note);
  const waiting = fixture.database.updateTable('payments').where('claim', 'is', null).where('due_at', 'is not', null);
  await waiting
    .where('order_id', '=', paid.orderId)
    .set({ due_at: new Date(0) })
    .execute();
  settlement.wake();
  return isClosed;
}

function reconcile(search: Pick<OrphansService, 'sweep'>, settings = configuration) {
  const service = new ReconciliationService(
    cancellations,
    payments,
    workers,
    search,
    { ...search, startOver() {} },
    settlement,
    new Shutdown(logger),
    settings,
    logger,
  );
  service.onApplicationBootstrap();
  onTestFinished(() => service.onModuleDestroy());
}

it('T21: an outcome that the database refuses holds up no other of its statement, and is listed with the reason', async () => {
  const [first, refused, last] = [await buy(), await buy(), await buy()];
  const allow = await fixture.refuse('payments', `order_id = '${refused.orderId}' AND status = 'CAPTURED'`);
  // All three outcomes arrive in one turn.
  vi.spyOn(gateway, 'capture').mockResolvedValue({ type: 'captured' });
  await payments.wakePayments([first, refused, last]);
  await hurryUntil(async () => (await stuckWork.readFailing(['payment'])).length > 0);
  expect(await Promise.all([first, refused, last].map(statusOf))).toEqual(['CAPTURED', 'AUTHORIZED', 'CAPTURED']);
  expect(await stuckWork.readFailing(['payment'])).toMatchObject([
    { id: refused.orderId, code: 'NOT_STORED', error: expect.stringContaining('constraint') },
  ]);
  expect(await payments.closePayment(refused, 'too early')).toBe(false);
  await allow();
  await hurryUntil(async () => (await statusOf(refused)) === 'CAPTURED');
});

it('P19, T20: a payment that the provider never finds is reported, and closing it cancels its order', async () => {
  const lost = await buy('x');
  await payments.wakePayments([lost]);
  expect(await payments.closePayment(lost, 'too early')).toBe(false);
  await untilNotFound(lost);
  expect(await stuckWork.readFailing(['payment'])).toMatchObject([{ id: lost.orderId, code: 'PAYMENT_UNKNOWN' }]);
  await hurryUntil(async () => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 90_000);
    const stall = new HealthRegistry().stalls().find(({ name }) => name === 'payment steps');
    clock.mockRestore();
    return stall?.reason.startsWith('No such payment') === true;
  });
  expect(await close(lost, 'made in test mode')).toBe(true);
  await untilSettled();
  expect(await orders.readOrder(lost.orderId)).toMatchObject({ status: 'CANCELLED', reason: 'PAYMENT_FAILED' });
  expect(await statusOf(lost)).toBe('CANCELLED');
  expect(await problemsOf(lost)).toMatchObject([{ problem: 'capture-failed', reason: 'closed_by_operator' }]);
  expect(await stuckWork.readFailing(['payment'])).toEqual([]);
});

it.each(['repay', 'retry'])(
  'P19: the refund of a closed payment stays owed, and the operator can %s it',
  async (action) => {
    const paid = await buy();
    await payments.wakePayments([paid]);
    await untilSettled();
    vi.spyOn(gateway, 'find').mockResolvedValue(null);
    vi.spyOn(gateway, 'refundsOf').mockRejectedValue(new Error('unknown'));
    await fixture.apply(...cancelled(paid));
    await payments.wakePayments([paid]);
    await untilNotFound(paid);
    await close(paid, 'account closed');
    await untilSettled();
    expect(await problemsOf(paid)).toMatchObject([{ problem: 'refund-failed', amount: PRICE, isNotFound: false }]);
    if (action === 'retry') vi.restoreAllMocks();
    await (action === 'retry' ? payments.retryPayment(paid) : payments.repayPayment(paid, 'bank transfer'));
    await untilSettled();
    const status = action === 'retry' ? 'SUCCEEDED' : 'REPAID';
    expect([await problemsOf(paid), (await payments.readPayment(paid.orderId))?.refunds]).toMatchObject([
      [],
      [{ status }],
    ]);
  },
);

it('P4: captures with a new key after a stored server error without an effect', async () => {
  const paid = await buy();
  const capture = vi.spyOn(gateway, 'capture').mockRejectedValueOnce(new StoredServerError('The request failed.'));
  await payments.wakePayments([paid]);
  await hurryUntil(async () => (await statusOf(paid)) === 'CAPTURED');
  expect(new Set(capture.mock.calls.map(([{ idempotencyKey }]) => idempotencyKey)).size).toBe(2);
});

it.each(['the provider executes it late', 'an operator retries it'])(
  'P4: a refund with a stored server error keeps its key, is listed, and is paid once if %s',
  async (ending) => {
    const paid = await buy();
    await payments.wakePayments([paid]);
    await untilSettled();
    const sent: RefundRequest[] = [];
    const refund = gateway.refund.bind(gateway);
    vi.spyOn(gateway, 'refund').mockImplementation(async (request) => {
      sent.push(request);
      if (request.idempotencyKey === sent[0]?.idempotencyKey) throw new StoredServerError('The request failed.');
      return refund(request);
    });
    await fixture.apply(...cancelled(paid));
    await payments.wakePayments([paid]);
    await hurryUntil(async () => (await problemsOf(paid))[0]?.problem === 'refund-failed');
    await untilSettled();
    expect(await problemsOf(paid)).toMatchObject([{ reason: 'outcome_unknown', amount: PRICE }]);
    expect(await gateway.refundsOf(paid.reference)).toEqual([]);
    if (ending === 'an operator retries it') await payments.retryPayment(paid);
    else await refund(sent[0]!);
    await new ProviderChangesService(payments, gateway, logger).sweep(Date.now(), never);
    await untilSettled();
    expect([await problemsOf(paid), await gateway.refundsOf(paid.reference)]).toMatchObject([[], [{ amount: PRICE }]]);
  },
);

it.each(['outcome_unknown', 'unclear_after_restore'])(
  'P4: retrying all refunds leaves out those with %s, also beside a refused one of the same payment',
  async (doubt) => {
    const all = [await buy(), await buy(), await buy()];
    await payments.wakePayments(all);
    await untilSettled();
    const failed = { seatIds: [], amount: 100, status: 'FAILED', retries: 0, failuresSeen: 0, since: Date.now() };
    for (const [index, failures] of [[doubt], ['card_closed'], ['card_closed', doubt]].entries()) {
      const refunds = JSON.stringify(failures.map((failure) => ({ ...failed, refundId: randomUUID(), failure })));
      await fixture.database
        .updateTable('payments')
        .set({ refunds })
        .where('order_id', '=', all[index]!.orderId)
        .execute();
    }
    expect(await problemsOf(all[2]!)).toMatchObject([{ reason: doubt }]);
    const { failedRefunds } = await payments.readEventMoney(EVENT);
    expect([failedRefunds, await payments.retryRefundsOfEvent(EVENT)]).toEqual([2, 2]);
    await untilSettled();
    const made = await Promise.all(all.map(({ reference }) => gateway.refundsOf(reference)));
    expect(made).toMatchObject([[], [{ amount: 100 }], [{ amount: 100 }]]);
    expect(await Promise.all(all.map(problemsOf))).toMatchObject([[{ reason: doubt }], [], [{ reason: doubt }]]);
    expect(await payments.readEventMoney(EVENT)).toMatchObject({ failedRefunds: 0 });
  },
);

it('T21: an unsettled order whose payment the database refuses holds up no other', async () => {
  const all = [await buy(), await buy(), await buy()];
  const [refused, ...others] = all.toSorted((one, other) => one.orderId.localeCompare(other.orderId));
  const allow = await fixture.refuse('payments', `order_id = '${refused!.orderId}'`);
  await expect(payments.wakeUnsettledPayments(never)).rejects.toThrow(`the payment of order ${refused!.orderId} fails`);
  await untilSettled();
  expect(await Promise.all(others.map(statusOf))).toEqual(['CAPTURED', 'CAPTURED']);
  await allow();
  expect(await payments.wakeUnsettledPayments(never)).toBe(1);
  await untilSettled();
});

it('T21: an authorization without an order that the database refuses holds up no other, and is not forgotten', async () => {
  const orphans = [await authorize(), await authorize(), await authorize()];
  const allow = await fixture.refuse('payments', `order_id = '${orphans[1]!.orderId}'`);
  vi.spyOn(GroupOffsets.prototype, 'endOffsets').mockResolvedValue(new Map());
  vi.spyOn(GroupOffsets.prototype, 'hasReached').mockResolvedValue(true);
  const service = new OrphansService(payments, workers, gateway, metrics, unusedClient(), configuration, logger);
  const sweep = () => service.sweep(Date.now() + 3_600_000, never);
  await expect(sweep()).rejects.toThrow(`the authorization ${orphans[1]!.reference} fails`);
  await untilSettled();
  expect(await Promise.all(orphans.map(statusOf))).toEqual(['CANCELLED', undefined, 'CANCELLED']);
  await allow();
  await sweep();
  await untilSettled();
  expect(await statusOf(orphans[1]!)).toBe('CANCELLED');
});

it('T21: a change at the provider that the database refuses holds up no other', async () => {
  const paid = await buy();
  await payments.wakePayments([paid]);
  await untilSettled();
  vi.spyOn(gateway, 'listChanges').mockImplementation(async function* () {
    for (const id of ['\0', 're_1']) yield { reference: paid.reference, id, status: 'succeeded' };
  });
  const find = vi.spyOn(gateway, 'find');
  await expect(new ProviderChangesService(payments, gateway, logger).sweep(Date.now(), never)).rejects.toThrow('fails');
  await untilSettled();
  expect(find).toHaveBeenCalled();
});

it('searches the provider once an hour while nothing is sold, and at the interval again after a payment', async () => {
  const [realNow, sweep] = [performance.now.bind(performance), vi.fn(async () => {})];
  const rounds = vi.spyOn(payments, 'wakeUnsettledCurrentPayments');
  const expectSweeps = async (count: number) => {
    // The searches have loops of their own, which can be several rounds behind.
    await until(async () => sweep.mock.calls.length >= count);
    rounds.mockClear();
    await until(async () => rounds.mock.calls.length > 3);
    expect(sweep).toHaveBeenCalledTimes(count);
  };
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + 3_600_000);
  reconcile({ sweep }, { ...configuration, PAYMENT_RECONCILE_INTERVAL_MS: 1 });
  await expectSweeps(2);
  clock.mockImplementation(() => realNow() + 7_200_000);
  await expectSweeps(4);
  await buy();
  await until(async () => sweep.mock.calls.length > 8);
});

it('T21: an order that cannot be cancelled holds up no other order of its cancelled event', async () => {
  const [refused] = [await buy(), await buy(), await buy()];
  const allow = await fixture.refuse('orders', `id = '${refused.orderId}' AND status = 'CANCELLED'`);
  await cancellations.cancelEvent(EVENT);
  reconcile({ sweep: async () => {} });
  await until(async () => (await cancellations.findLiveOrders(EVENT)).join() === refused.orderId);
  await allow();
  await until(async () => (await cancellations.findLiveOrders(EVENT)).length === 0);
});
