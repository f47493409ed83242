// @module-tag long
/** Fulfilment with a real database, a broker and the simulated provider. The test is the worker and the relay. */
import { randomUUID } from 'node:crypto';
import { ConsoleLogger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import {
  type PaymentEvent,
  paymentEvents,
  type PlacedOrder,
  refundStateOf,
  reservationCreatedEvents,
  reservationEvents,
  reservationIdOf,
  seatReturnedEvents,
} from '@seatlog/booking';
import {
  CancellationRepository,
  CatalogueRepository,
  ContactRepository,
  MailRepository,
  OrderRepository,
  PaymentRepository,
  ReportRepository,
  TicketRepository,
} from '@seatlog/booking-database';
import { cancelled, databaseFixture, EVENT, orderOf, PRICE, seat, until } from '@seatlog/booking-database/testing';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { PaymentGateway, RateLimitedError } from '@seatlog/payments';
import { type LocalSimulator, startSimulator } from '@seatlog/payments/simulator';
import { PositionRepository, RestoreWatch, StoredPositions } from '@seatlog/recovery';
import { createLogger, readConfiguration, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { configurationSchema } from '../configuration.ts';
import { DuePaymentsService } from './due-payments.service.ts';
import { OrphansService } from './orphans.service.ts';
import { PaymentMetrics } from './payment-metrics.ts';
import { ProviderChangesService } from './provider-changes.service.ts';
import { RateBudget } from './rate-budget.ts';
import { ReconciliationService } from './reconciliation.service.ts';
import { SettlementService } from './settlement.service.ts';

const resources = new AsyncDisposableStack();
const never = new AbortController().signal;
const published: PaymentEvent[] = [];
const fixture = resources.use(await databaseFixture());
const payments = new PaymentRepository(fixture.database);
const orderRepository = new OrderRepository(fixture.database);
const cancellations = new CancellationRepository(fixture.database);
const catalogue = new CatalogueRepository(fixture.database);
let provider: LocalSimulator;
let client: KafkaClient;
let producer: ReturnType<KafkaClient['producer']>;
let orphans: OrphansService;
let seats = 0;

beforeAll(async () => {
  provider = resources.use(await startSimulator({ random: () => 0.4 }));
  provider.configure({ refundDelayMs: 0 });
  const topics = [paymentEvents, reservationEvents].map(({ name }) => ({ name }));
  const cluster = resources.use(await createTestCluster({ topics }));
  client = resources.use(createClient(cluster.clientOptions));
  producer = client.producer();
  const variables = { DATABASE_URL: fixture.url, BROKERS: cluster.clientOptions.brokers.toString() };
  const logger = createLogger({ service: 'test', level: 'silent' });
  const positions = new PositionRepository(fixture.database);
  const watch = new RestoreWatch(positions, client, []);
  const app = await Test.createTestingModule({
    imports: [KafkaModule.forRoot({ client: cluster.clientOptions })],
    providers: [
      SettlementService,
      { provide: RateBudget, useValue: new RateBudget(0) },
      DuePaymentsService,
      { provide: StoredPositions, useValue: new StoredPositions(positions, watch, new Registry(), logger) },
      { provide: RestoreWatch, useValue: { isCurrent: async () => true } },
      ReconciliationService,
      OrphansService,
      ProviderChangesService,
      PaymentMetrics,
      Registry,
      { provide: Shutdown, useValue: { step: (_name: string, _timeoutMs: number, run: () => unknown) => run() } },
      { provide: PaymentGateway, useValue: provider.gateway },
      { provide: PaymentRepository, useValue: payments },
      { provide: CancellationRepository, useValue: cancellations },
      { provide: CONFIGURATION, useValue: readConfiguration(configurationSchema, variables) },
      { provide: LOGGER, useValue: logger },
    ],
  })
    .setLogger(new ConsoleLogger({ logLevels: [] }))
    .compile();
  await app.init();
  resources.defer(() => app.close());
  orphans = app.get(OrphansService);
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => resources.disposeAsync());

type Paid = PlacedOrder & { readonly reference: string };

async function authorize(order: PlacedOrder, cardToken = 'tok_ok'): Promise<Paid> {
  const { orderId, currency } = order;
  const request = { attemptId: randomUUID(), orderId, eventId: EVENT, isTestEvent: true, currency, cardToken };
  const result = await provider.gateway.authorize({ ...request, amount: PRICE * order.seats.length }, never);
  if (result.type === 'declined') throw new Error(result.reason);
  return { ...order, reference: result.reference };
}

const newOrder = (count = 1) => orderOf('ann', 1, ...Array.from({ length: count }, () => (seats += 1)));
const createdOf = (paid: Paid) =>
  reservationCreatedEvents(paid, { paymentReference: paid.reference, lockedUntil: 1, occurredAt: 1 });

async function buy(count = 1, cardToken = 'tok_ok'): Promise<Paid> {
  const paid = await authorize(newOrder(count), cardToken);
  await fixture.apply(...createdOf(paid));
  return paid;
}

/** Publishes each message twice, until nothing is left to do. */
function settle(): Promise<void> {
  return until(async () => {
    const rows = await fixture.database
      .deleteFrom('outbox')
      .where('topic', '=', paymentEvents.name)
      .returning('payload')
      .execute();
    const values = rows.map(({ payload }) => payload as PaymentEvent);
    published.push(...values);
    await Promise.all(
      [...values, ...values].map((value) => producer.send({ topic: paymentEvents, key: value.orderId, value })),
    );
    const partitions = [{ topic: paymentEvents.name, partition: 0 }];
    const [committed] = await client.admin().fetchOffsets('payments', { partitions });
    if ((committed?.offset ?? 0) < 2 * published.length || (await payments.paymentBacklog()).payments > 0) return false;
    return (
      (await fixture.database.selectFrom('outbox').select('id').where('topic', '=', paymentEvents.name).execute())
        .length === 0
    );
  });
}

/** The status, the captured amount and the refunds that have not failed. */
async function atProvider({ reference }: Paid) {
  const { status, capturedAmount, refunds } = (await provider.gateway.find({ reference }))!;
  return [status, capturedAmount, ...refunds.filter((each) => each.status !== 'failed').map(({ amount }) => amount)];
}

const refundState = async ({ orderId, seats: [first] }: Paid) =>
  refundStateOf(await payments.readPayment(orderId), first!.seatId);
const returnsOf = ({ orderId }: Paid) =>
  published.filter((each) => each.type === 'PaymentReturned' && each.orderId === orderId);

it('P2: captures a confirmed order once, and cancels a rejected, a duplicate and an early cancelled payment', async () => {
  const sold = await buy(2);
  const duplicate = await authorize(sold);
  const rejected = await authorize(orderOf('bob', 2, seats));
  const early = await buy(2);
  const overtaken = await authorize(newOrder());
  await fixture.apply(...createdOf(duplicate), ...createdOf(rejected), ...cancelled(early), ...cancelled(overtaken));
  await fixture.apply(...createdOf(overtaken));
  const cancel = vi.spyOn(provider.gateway, 'cancel');
  await settle();
  expect(await atProvider(sold)).toEqual(['captured', 2 * PRICE]);
  for (const paid of [duplicate, rejected, early, overtaken]) expect(await atProvider(paid)).toEqual(['cancelled', 0]);
  expect(cancel).toHaveBeenCalledTimes(4);
  expect(returnsOf(early)).toMatchObject([{ how: 'released', amount: 2 * PRICE }]);
  expect(returnsOf(sold)).toEqual([]);
});

it('E21: an order of the box office is confirmed and cancelled without the provider, also if its messages are lost', async () => {
  await settle();
  const calls = (['capture', 'cancel', 'refund', 'find'] as const).map((name) => vi.spyOn(provider.gateway, name));
  const before = await payments.readEventMoney(EVENT);
  const issue = (count: number): Paid => ({ ...newOrder(count), reference: 'box-office' });
  const [sold, unannounced] = [issue(2), issue(1)];
  await fixture.apply(...createdOf(unannounced));
  await fixture.database.deleteFrom('outbox').execute();
  await fixture.apply(...createdOf(sold));
  expect(await payments.readEventMoney(EVENT)).toEqual(before);
  await payments.wakeUnsettledPayments(never);
  await settle();
  expect(published.filter(({ orderId }) => orderId === sold.orderId)).toMatchObject([
    { type: 'CaptureRequested', total: { amount: 0 }, seats: [{ amount: PRICE }, { amount: PRICE }] },
  ]);
  expect(await cancellations.readCancellation(EVENT)).toMatchObject({ boxOfficeAmount: 3 * PRICE });
  expect(await cancellations.cancelOrders([sold.orderId, unannounced.orderId], 'OPERATOR')).toHaveLength(2);
  await settle();
  expect([...returnsOf(sold), ...returnsOf(unannounced)]).toMatchObject([{ amount: 0 }, { amount: 0 }]);
  expect(await payments.readEventMoney(EVENT)).toEqual(before);
  for (const call of calls) expect(call).not.toHaveBeenCalled();
  // No relay takes the cancellations, and a later test reads the outbox.
  await fixture.database.deleteFrom('outbox').execute();
});

it('P14, P6: refunds a returned seat and then the rest, and says so only after the provider has', async () => {
  const paid = await buy(3, 'tok_refund_pending');
  await settle();
  const returned = seatReturnedEvents(paid, [paid.seats[0]!.seatId], 1);
  await fixture.apply(...returned, ...returned);
  expect(await refundState(paid)).toBe('on-its-way');
  await settle();
  expect([await refundState(paid), await atProvider(paid)]).toEqual(['refunded', ['captured', 3 * PRICE, PRICE]]);
  expect((await orderRepository.readOrder(paid.orderId))?.status).toBe('CONFIRMED');
  await fixture.apply(...cancelled(paid));
  await settle();
  expect(await atProvider(paid)).toEqual(['captured', 3 * PRICE, PRICE, 2 * PRICE]);
  expect(returnsOf(paid)).toMatchObject([{ amount: PRICE }, { amount: 2 * PRICE, how: 'refunded' }]);
});

it('P4: looks up an unknown outcome, so a provider that has forgotten the key refunds only once', async () => {
  const paid = await buy(3);
  await settle();
  provider.configure({ keyLifetimeMs: 0 });
  // Not a reset connection, after which the SDK repeats the request at once, when a real provider still has the key.
  const refund = provider.gateway.refund.bind(provider.gateway);
  vi.spyOn(provider.gateway, 'refund').mockImplementation(async (request) => {
    await refund(request);
    throw new Error('no response');
  });
  await fixture.apply(...seatReturnedEvents(paid, [paid.seats[0]!.seatId], 1));
  await settle();
  provider.configure({ keyLifetimeMs: 86_400_000 });
  expect(await atProvider(paid)).toEqual(['captured', 3 * PRICE, PRICE]);
});

it.for(['capture', 'refund'] as const)('P4: makes a %s once that was executed despite a server error', async (call) => {
  const paid = await buy();
  if (call === 'refund') await settle();
  const send = provider.gateway[call].bind(provider.gateway) as (request: object) => Promise<never>;
  const recover = () => provider.configure({ serverErrorShare: 0 });
  const spy = vi.spyOn(provider.gateway, call).mockImplementation((each: object) => send(each).finally(recover));
  provider.configure({ serverErrorShare: 1 }); // The draw of 0.4 is executed, because it is below half the share.
  if (call === 'refund') await fixture.apply(...cancelled(paid));
  await settle();
  expect(spy).toHaveBeenCalledOnce();
  expect(await atProvider(paid)).toEqual(['captured', PRICE, ...(call === 'refund' ? [PRICE] : [])]);
});

it('P2: refunds an order that is cancelled while the outcome of its capture is unknown', async () => {
  const paid = await buy();
  const capture = provider.gateway.capture.bind(provider.gateway);
  vi.spyOn(provider.gateway, 'capture').mockImplementationOnce(async (request) => {
    await capture(request);
    await fixture.apply(...cancelled(paid));
    throw new Error('connection reset');
  });
  await settle();
  expect(await atProvider(paid)).toEqual(['captured', PRICE, PRICE]);
});

it('P3: waits for many payments at the same time, and for one step of each', async () => {
  const orders = await Promise.all(Array.from({ length: 30 }, () => buy()));
  const { promise: allWaiting, resolve } = Promise.withResolvers<void>();
  const capture = provider.gateway.capture.bind(provider.gateway);
  const spy = vi.spyOn(provider.gateway, 'capture').mockImplementation(async (request) => {
    if (spy.mock.calls.length === orders.length) resolve();
    await allWaiting;
    return capture(request);
  });
  await settle();
  expect(spy).toHaveBeenCalledTimes(orders.length);
});

it('P3: renews the claim of a slow step, starts no second one if it expires, and keeps its outcome until it is stored', async () => {
  const paid = await buy();
  const { promise: slow, resolve: respond } = Promise.withResolvers<void>();
  const capture = provider.gateway.capture.bind(provider.gateway);
  const spy = vi.spyOn(provider.gateway, 'capture').mockImplementation((request) => slow.then(() => capture(request)));
  const [claim, find] = [vi.spyOn(payments, 'claimPayments'), vi.spyOn(provider.gateway, 'find')];
  const settled = settle();
  await until(() => spy.mock.calls.length === 1);
  const row = fixture.database.updateTable('payments').where('order_id', '=', paid.orderId);
  await row.set({ due_at: new Date(0) }).execute();
  const rounds = claim.mock.calls.length;
  await until(() => claim.mock.calls.length > rounds + 1);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 11_000);
  const renewed = fixture.database.selectFrom('payments').select('order_id').where('due_at', '>', new Date());
  await until(async () => (await renewed.execute()).length === 1);
  clock.mockRestore();
  vi.spyOn(payments, 'savePayments').mockRejectedValueOnce(new Error('connection terminated'));
  respond();
  await settled;
  expect([spy.mock.calls.length, find.mock.calls.length]).toEqual([1, 0]);
  expect(await atProvider(paid)).toEqual(['captured', PRICE]);
});

it('P3: spaces its calls, and pauses after a 429', async () => {
  vi.spyOn(performance, 'now').mockReturnValue(1000);
  const budget = new RateBudget(100);
  expect(budget.available).toBe(50);
  await Promise.all([1, 2, 3].map(() => budget.spend(async () => {})));
  expect(budget.available).toBe(47);
  await expect(budget.spend(() => Promise.reject(new RateLimitedError(5000)))).rejects.toThrow(RateLimitedError);
  const call = vi.fn(async () => {});
  await expect(budget.spend(call)).rejects.toMatchObject({ retryAfterMs: 5000 });
  expect([budget.available, call.mock.calls]).toEqual([0, []]);
});

it('P5: frees the seats of a failed capture, and repeats a failed refund when an operator asks', async () => {
  const [unpaid, paid] = [await buy(2, 'tok_capture_fails'), await buy(1, 'tok_refund_fails')];
  await settle();
  expect(await orderRepository.readOrder(unpaid.orderId)).toMatchObject({
    status: 'CANCELLED',
    reason: 'PAYMENT_FAILED',
  });
  expect(await catalogue.readLiveReservations(unpaid.seats.map(({ seatId }) => seatId))).toEqual([]);
  expect([await atProvider(unpaid), await refundState(unpaid)]).toEqual([['cancelled', 0], 'released']);
  const announced = await fixture.database
    .selectFrom('outbox')
    .select('record_key')
    .where('topic', '=', reservationEvents.name)
    .execute();
  expect(announced).toEqual(unpaid.seats.map(({ seatId }) => ({ record_key: seatId })));

  await fixture.apply(...cancelled(paid));
  await settle();
  expect([await refundState(paid), returnsOf(paid)]).toEqual(['failed', []]);
  expect(await payments.readEventMoney(EVENT)).toMatchObject({
    stuck: PRICE,
    stuckPayments: [
      { orderId: paid.orderId, problem: 'refund-failed', amount: PRICE },
      { orderId: unpaid.orderId, problem: 'capture-failed', amount: 2 * PRICE },
    ],
  });
  await Promise.all([payments.retryPayment(paid), payments.retryPayment(paid)]);
  await settle();
  expect([await refundState(paid), await atProvider(paid)]).toEqual(['refunded', ['captured', PRICE, PRICE]]);
});

it('P5: notices a refund that fails after it has succeeded, when a webhook asks for a lookup', async () => {
  const paid = await buy();
  await new ContactRepository(fixture.database).replace(paid.orderId, { name: 'Ann', email: 'ann@example.org' });
  await settle();
  await fixture.apply(...cancelled(paid));
  await settle();
  const found = (await provider.gateway.find(paid))!;
  const refunds = found.refunds.map((each) => ({ ...each, status: 'failed', failureReason: 'card_closed' }) as const);
  const find = vi.spyOn(provider.gateway, 'find').mockResolvedValue({ ...found, refunds });
  await payments.recheckPayment(paid.reference);
  await settle();
  expect(await refundState(paid)).toBe('failed');
  expect(await new MailRepository(fixture.database).ofOrder(paid.orderId)).toMatchObject([{ kind: 'refund-failed' }]);
  // An operator refunds it in the provider's dashboard.
  find.mockResolvedValue({ ...found, refunds: [...refunds, { ...found.refunds[0]!, refundId: null }] });
  const refund = vi.spyOn(provider.gateway, 'refund');
  await payments.retryPayment(paid);
  await settle();
  expect([await refundState(paid), refund.mock.calls]).toEqual(['refunded', []]);
});

it('P4: settles payments whose messages were lost, or that an older worker did not write', async () => {
  const returned = await buy(2);
  await settle();
  const sold = await buy();
  await fixture.apply(...seatReturnedEvents(returned, [returned.seats[1]!.seatId], 1));
  await fixture.database.deleteFrom('outbox').execute();
  expect(await payments.wakeUnsettledPayments(never)).toBe(2);
  await settle();
  expect([await atProvider(sold), await atProvider(returned)]).toEqual([
    ['captured', PRICE],
    ['captured', 2 * PRICE, PRICE],
  ]);
  expect(await payments.wakeUnsettledPayments(never)).toBe(0);
});

it('P4: cancels an authorization without an order, but not one whose order waits in the log', async () => {
  const [orphan, waiting] = [await authorize(newOrder()), await authorize(newOrder())];
  const challenged = await authorize(newOrder(), 'tok_3ds');
  await producer.send({ topic: reservationEvents, key: seat(1), value: createdOf(waiting)[0]! });
  const hasLooked = vi.spyOn(payments, 'findOrphans');
  await orphans.sweep(Date.now(), never);
  expect(hasLooked).not.toHaveBeenCalled();

  const settings = { PAYMENT_ORPHAN_AGE_MS: -2000, WORKER_GROUP: 'workers' };
  const logger = createLogger({ service: 'test', level: 'silent' });
  const metrics = new PaymentMetrics(new Registry(), payments, logger);
  const sweep = new OrphansService(
    payments,
    { isCurrent: async () => true },
    provider.gateway,
    metrics,
    client,
    settings,
    logger,
  ).sweep(Date.now(), never);
  const suspects = () => hasLooked.mock.settledResults.flatMap(({ value }) => value ?? []);
  await until(() => suspects().length >= 2);
  expect(suspects()).toHaveLength(2);
  await fixture.apply(...createdOf(waiting));
  await client.admin().commitOffsets('workers', [{ topic: reservationEvents.name, partition: 0, offset: 1 }]);
  await sweep;
  await settle();
  const statuses = await Promise.all([orphan, waiting, challenged].map(async (each) => (await atProvider(each))[0]));
  expect(statuses).toEqual(['cancelled', 'captured', 'action-required']);
});

it('P10: settles a free order without the provider', async () => {
  const order = newOrder();
  const free = { ...order, seats: order.seats.map((each) => ({ ...each, amount: 0 })), reference: 'free' };
  const calls = (['capture', 'refund', 'cancel', 'find'] as const).map((name) => vi.spyOn(provider.gateway, name));
  await fixture.apply(...createdOf(free));
  await settle();
  await fixture.apply(...cancelled(free));
  await settle();
  expect(calls.flatMap(({ mock }) => mock.calls)).toEqual([]);
  expect(returnsOf(free)).toMatchObject([{ amount: 0 }]);
});

it('T15: does not cancel a payment whose message is ahead of its order in a restored database', async () => {
  const paid = await authorize(newOrder());
  const { orderId, reference: paymentReference, currency } = paid;
  const fields = {
    version: 1,
    messageId: randomUUID(),
    orderId,
    eventId: EVENT,
    paymentReference,
    occurredAt: 1,
  } as const;
  const value = { ...fields, type: 'CaptureRequested', total: { amount: PRICE, currency } } as const;
  await producer.send({ topic: paymentEvents, key: orderId, value });
  await buy();
  await settle();
  await fixture.apply(...createdOf(paid));
  await settle();
  expect((await atProvider(paid))[0]).toBe('captured');
});

/** Plays an organiser in the provider's dashboard, or the bank. No webhook arrives. */
async function outside(path: string, form: Record<string, string>): Promise<void> {
  const headers = { authorization: 'Bearer sk_test_simulator' };
  const response = await fetch(provider.url + path, { method: 'POST', headers, body: new URLSearchParams(form) });
  expect(response.status, await response.text()).toBe(200);
}
const refundElsewhere = ({ reference }: Paid, amount: number) =>
  outside('/v1/refunds', { payment_intent: reference, amount: String(amount) });
const dispute = ({ reference }: Paid, status: string) =>
  outside(`/simulator/payments/${reference}/dispute`, { status });
const orderState = async ({ orderId }: Paid) => (await orderRepository.readOrder(orderId))?.reason ?? 'valid';
const problemsOf = async ({ reference }: Paid) =>
  (await payments.readStuckPayments(EVENT, 'all'))
    .filter((each) => each.reference === reference)
    .map(({ problem, amount }) => [problem, amount]);

async function reconcile(): Promise<void> {
  const logger = createLogger({ service: 'test', level: 'silent' });
  await new ProviderChangesService(payments, provider.gateway, logger).sweep(Date.now(), never);
  await settle();
}

async function scan({ orderId, seats: [first] }: Paid) {
  const reservationId = reservationIdOf(orderId, first!.seatId);
  return (
    await new TicketRepository(fixture.database).admit({
      eventId: EVENT,
      reservationId,
      scanId: randomUUID(),
      gate: '',
    })
  )?.result;
}

it('P18: a full refund made elsewhere cancels the order, and a part is deducted from the next refund', async () => {
  const [full, part] = [await buy(2), await buy(2)];
  await settle();
  const before = await payments.readEventMoney(EVENT);
  await Promise.all([refundElsewhere(full, PRICE), refundElsewhere(full, PRICE), refundElsewhere(part, 100)]);
  await reconcile();
  expect([await orderState(full), await scan(full), await refundState(full)]).toEqual([
    'REFUNDED_AT_PROVIDER',
    'CANCELLED',
    'refunded',
  ]);
  expect(await atProvider(full)).toEqual(['captured', 2 * PRICE, PRICE, PRICE]);
  expect([await orderState(part), await problemsOf(part)]).toEqual(['valid', [['refunded-elsewhere', 100]]]);
  expect((await payments.readEventMoney(EVENT)).refunded).toBe(before.refunded + 2 * PRICE + 100);

  const recheck = vi.spyOn(payments, 'recheckChangedPayments');
  await reconcile();
  expect(new Set(recheck.mock.settledResults.map(({ value }) => value))).toEqual(new Set([0]));
  await fixture.apply(...cancelled(part));
  await settle();
  expect(await atProvider(part)).toEqual(['captured', 2 * PRICE, 100, 2 * PRICE - 100]);
});

it('P18: the door refuses a ticket during a dispute, admits it after a win, and a loss cancels its order', async () => {
  const [won, lost] = [await buy(), await buy(2)];
  await settle();
  await Promise.all([dispute(won, 'needs_response'), dispute(lost, 'needs_response')]);
  await reconcile();
  expect([await scan(won), await orderState(won), await problemsOf(won)]).toEqual([
    'DISPUTED',
    'valid',
    [['disputed', PRICE]],
  ]);
  const found = await new TicketRepository(fixture.database).search({
    text: ` ${won.reference.toUpperCase()} `,
    limit: 5,
  });
  expect(found.orders).toMatchObject([{ orderId: won.orderId, tickets: [{ disputed: true }] }]);
  await Promise.all([dispute(won, 'won'), dispute(lost, 'lost')]);
  const refund = vi.spyOn(provider.gateway, 'refund');
  await reconcile();
  expect([await scan(won), await problemsOf(won)]).toEqual(['ADMITTED', []]);
  expect([await scan(lost), await orderState(lost), await refundState(lost)]).toEqual([
    'CANCELLED',
    'DISPUTE_LOST',
    'disputed',
  ]);
  expect([await problemsOf(lost), refund.mock.calls]).toEqual([[['dispute-lost', 2 * PRICE]], []]);
});

it('P18: a refund that meets an unknown dispute waits for its end, and is made only after a win', async () => {
  const [won, lost] = [await buy(1, 'tok_disputed'), await buy(1, 'tok_disputed')];
  await settle();
  await fixture.apply(...cancelled(won), ...cancelled(lost));
  await settle();
  expect([await refundState(won), await problemsOf(won)]).toEqual(['disputed', [['disputed', PRICE]]]);
  await Promise.all([dispute(won, 'won'), dispute(lost, 'lost')]);
  await reconcile();
  expect([await refundState(won), await atProvider(won)]).toEqual(['refunded', ['captured', PRICE, PRICE]]);
  expect([await refundState(lost), await atProvider(lost)]).toEqual(['disputed', ['captured', PRICE]]);
});

it('P5: lists all failed refunds, retries them together, and leaves one that was repaid another way', async () => {
  const orders = await Promise.all(Array.from({ length: 22 }, () => buy()));
  const repaid = orders[0]!;
  await settle();
  const refund = vi.spyOn(provider.gateway, 'refund').mockResolvedValue({ type: 'failed', reason: 'card_closed' });
  await fixture.apply(...orders.flatMap((each) => cancelled(each)));
  await settle();
  refund.mockRestore();
  const { failedRefunds, stuckPayments } = await payments.readEventMoney(EVENT);
  expect([failedRefunds, stuckPayments.filter(({ problem }) => problem === 'refund-failed').length]).toEqual([22, 22]);
  expect([await payments.repayPayment(repaid, 'cash'), await payments.repayPayment(repaid, 'cash')]).toEqual([
    true,
    false,
  ]);
  expect(await payments.retryRefundsOfEvent(EVENT)).toBe(21);
  await settle();
  expect([await refundState(repaid), await atProvider(repaid)]).toEqual(['repaid', ['captured', PRICE]]);
  for (const paid of orders.slice(1)) expect(await atProvider(paid)).toEqual(['captured', PRICE, PRICE]);
  expect(await payments.readEventMoney(EVENT)).toMatchObject({ failedRefunds: 0, stuck: 0, repaid: PRICE });
});

it('P5: with the key of another account nothing is decided, and the age of the money survives each retry', async () => {
  const [sold, rejected] = [await buy(), await authorize(orderOf('bob', 2, seats))];
  await fixture.apply(...createdOf(rejected));
  await using other = await startSimulator();
  vi.spyOn(provider.gateway, 'capture').mockImplementation((request) => other.gateway.capture(request));
  vi.spyOn(provider.gateway, 'cancel').mockImplementation((request) => other.gateway.cancel(request));
  vi.spyOn(provider.gateway, 'find').mockImplementation((request) => other.gateway.find(request));
  const due = { eventId: EVENT, amount: PRICE, currency: sold.currency, since: Date.now() - 3_600_000 };
  await payments.wakePayments([sold, rejected].map(({ orderId, reference }) => ({ ...due, orderId, reference })));
  await until(async () => (await problemsOf(sold)).length + (await problemsOf(rejected)).length === 2);
  for (const paid of [sold, rejected]) await payments.retryPayment(paid);
  expect((await payments.paymentBacklog()).oldestAgeMs).toBeGreaterThan(3_500_000);
  expect([await orderState(sold), await refundState(rejected)]).toEqual(['valid', 'on-its-way']);
  vi.restoreAllMocks();
  // The retries have interrupted a step, whose lease would last for another half minute.
  await fixture.database.updateTable('payments').set({ due_at: new Date() }).where('due_at', 'is not', null).execute();
  await settle();
  expect([await atProvider(sold), await atProvider(rejected)]).toEqual([
    ['captured', PRICE],
    ['cancelled', 0],
  ]);
});

it('P15: cancels every order of a cancelled event, also one in flight, and returns the total of the dry run', async () => {
  const [sold, inFlight, part, returned] = [await buy(2), await authorize(newOrder()), await buy(2), await buy(2)];
  await settle();
  // The return of a seat uses up most of the second refund.
  await Promise.all([refundElsewhere(part, 1234), refundElsewhere(returned, PRICE + 100)]);
  await reconcile();
  await fixture.apply(...seatReturnedEvents(returned, [returned.seats[0]!.seatId], Date.now()));
  await settle();
  const [dryRun, before] = [await cancellations.readCancellation(EVENT), await payments.readEventMoney(EVENT)];
  expect(dryRun).toMatchObject({ amount: before.captured - before.refunded - before.repaid, doneOrders: 0 });
  expect([await cancellations.cancelEvent(EVENT), await cancellations.cancelEvent(EVENT)]).toEqual([true, false]);
  await fixture.apply(...createdOf(inFlight));
  await until(
    async () => (await new ReportRepository(fixture.database).readSale(EVENT)).orders.get('CONFIRMED') === undefined,
  );
  await settle();
  expect([await atProvider(sold), await atProvider(inFlight)]).toEqual([
    ['captured', 2 * PRICE, 2 * PRICE],
    ['cancelled', 0],
  ]);
  const [orders, amount] = [dryRun.orders + 1, dryRun.amount + PRICE];
  const done = { orders, doneOrders: orders, amount, doneAmount: amount };
  expect(await cancellations.readCancellation(EVENT)).toMatchObject(done);
  expect(await payments.readEventMoney(EVENT)).toMatchObject({
    authorized: 0,
    refunded: before.captured - before.repaid,
  });
});
