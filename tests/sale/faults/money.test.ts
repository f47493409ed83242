// @module-tag long
/** `CANCELLED_ORDERS=5000` cancels an event of that size, and kills every process on the way. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { audit, collectFacts, Journal, waitUntilIdle } from '@seatlog/audit';
import { CancellationRepository, CatalogueRepository, openDatabase } from '@seatlog/booking-database';
import { repositoryRoot, until } from '@seatlog/local-stack';
import { readSimulator } from '@seatlog/payments';
import { BookingApi, Buyer } from '@seatlog/shop-client';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { CardBuyers } from './card-buyers.ts';
import { SaleStack } from './sale-stack.ts';
import { kill, restartVictim, type Victim } from './victims.ts';

const orders = Number(process.env['CANCELLED_ORDERS'] ?? 200);
const victims: readonly Victim[] = [
  'fulfilment',
  'outbox-relay',
  'reservation-worker',
  'payment-simulator',
  'broker',
  'postgres',
  'fulfilment',
];
const RATE_LIMIT = 100;
const PAYMENT_TIMEOUT_MS = 1000;
const LATE_BUYERS = 4;
const LATE_PAUSE_MS = 200;
/** Enough for them until the sale stops. */
const LATE_ORDERS = 1500;
const WAIT = { timeoutMs: 120_000 + 100 * orders, intervalMs: 200 };

let stack: SaleStack;

beforeAll(async () => {
  stack = await SaleStack.start({
    paymentSimulator: { rateLimit: RATE_LIMIT },
    appEnvironment: {
      GROUP_INSTANCE_ID: 'only',
      PAYMENT_TIMEOUT_MS: String(PAYMENT_TIMEOUT_MS),
      SETTLEMENT_TIMEOUT_MS: String(PAYMENT_TIMEOUT_MS),
    },
  });
});
afterAll(() => stack?.[Symbol.asyncDispose]());
beforeEach(() => reportLogTails(() => stack.processes.values()));

async function cancelCommand(...parameters: readonly string[]): Promise<string> {
  const command = [join(repositoryRoot, 'apps/cli/src/main.ts'), 'events', 'cancel', ...parameters];
  const env = { ...process.env, DATABASE_URL: stack.endpoints.databaseUrl };
  return (await promisify(execFile)(process.execPath, command, { env })).stdout;
}

/** Every fourth order has two seats. */
function buyersOf(eventId: string, url: string, journal: Journal) {
  const api = new BookingApi(url, 32);
  onTestFinished(() => api.close());
  const buyer = new Buyer(api, journal);
  return (order: number) => {
    const seats = order % 4 === 0 ? [1, 2] : [1];
    const seatIds = seats.map((seat) => `${eventId}:A-${Math.floor(order / 50) + 1}-${2 * (order % 50) + seat}`);
    return buyer.reserve({ userId: `buyer-${order}`, eventId, idempotencyKey: 'key', seatIds, card: 'good' });
  };
}

/** A large sale would take minutes within the limit, so further processes make it without one. */
async function sell(eventId: string, journal: Journal): Promise<void> {
  const unlimited = {
    PAYMENT_RATE_LIMIT: '0',
    GROUP_INSTANCE_ID: '',
    TOKEN_SECRET: 'a secret of thirty-two characters',
  };
  const apps = ['booking-api', 'fulfilment'] as const;
  await stack.configureProvider({ rateLimit: 0 });
  const others = await Promise.all(apps.map((app) => stack.startAnother(app, `${app}-unlimited`, unlimited)));
  const buy = buyersOf(eventId, others[0]?.url ?? stack.endpoints.bookingApiUrl, journal);
  const numbers = Array.from({ length: orders }).keys();
  await Promise.all(
    Array.from({ length: 16 }, async () => {
      for (const order of numbers) expect((await buy(order)).type).toBe('accepted');
    }),
  );
  const captured = `SELECT count(*) FROM payments WHERE status = 'CAPTURED'`;
  await until('all captures', async () => (await stack.queryNumber(captured)) === orders, WAIT);
  await Promise.all(others.map((server) => server.stop()));
  await stack.configureProvider({ rateLimit: RATE_LIMIT });
}

it(`P15: refunds each of ${orders} orders once, with buyers, a rate limit and kills`, {
  tags: 'long',
  timeout: 3 * WAIT.timeoutMs,
}, async () => {
  const rows = Math.ceil((orders + LATE_ORDERS) / 50);
  const eventId = await stack.putOnSale([{ name: 'A', rows, seatsPerRow: 100, price: 4500 }]);
  const journal = new Journal();
  await sell(eventId, journal);
  const database = openDatabase({ url: stack.endpoints.databaseUrl, applicationName: 'test' });
  onTestFinished(() => database.destroy());
  const [catalogue, cancellations] = [new CatalogueRepository(database), new CancellationRepository(database)];
  const amount = 4500 * (orders + Math.ceil(orders / 4));
  expect(JSON.parse(await cancelCommand(eventId, '--dry-run', '--json'))).toMatchObject({
    cancelled: false,
    orders,
    amount,
  });

  const buy = buyersOf(eventId, stack.endpoints.bookingApiUrl, journal);
  let next = orders;
  const lateBuyers = Array.from({ length: LATE_BUYERS }, async () => {
    for (;;) {
      const result = await buy(next++);
      if (result.type !== 'accepted') return result;
      await sleep(LATE_PAUSE_MS);
    }
  });
  await until('late orders', () => next >= orders + 2 * LATE_BUYERS, { intervalMs: 1 });
  const cancellation = cancelCommand(eventId, '--yes');
  await until('the cancellation', async () => (await catalogue.readEvent(eventId))?.cancelledAt);
  const startedAt = performance.now();
  for (const [index, victim] of victims.entries()) {
    const done = (index * orders) / victims.length;
    await until(`${done} refunds`, async () => (await cancellations.readCancellation(eventId)).doneOrders > done, WAIT);
    await kill(stack, victim);
    await restartVictim(stack, victim);
  }
  for (const result of await Promise.all(lateBuyers)) expect(result).toMatchObject({ code: 'SALE_ENDED' });
  expect(await cancellation).toMatch(/is cancelled: (\d+) of \1 orders refunded/);
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(0);
  const { requests } = await readSimulator(stack.endpoints.paymentSimulatorUrl ?? '');

  expect((await stack.auditAfterReconciliation()).violations).toEqual([]);
  const facts = await collectFacts(stack.endpoints, journal.entries);
  expect(audit(facts)).toMatchObject({ violations: [], figures: { confirmed: 0 } });
  const payments = facts.provider?.payments ?? [];
  const captured = payments.filter(({ status }) => status === 'captured');
  for (const { capturedAmount, refunds } of captured) {
    expect(refunds).toMatchObject([{ amount: capturedAmount, status: 'succeeded' }]);
  }
  expect(captured.length).toBeGreaterThanOrEqual(orders);
  expect(payments.length).toBeGreaterThan(orders);
  const cancelled = payments.length - captured.length;
  console.log(
    `${captured.length} refunded and ${cancelled} cancelled in ${seconds} s; since the provider's restart: ${JSON.stringify(requests)}`,
  );
});

async function moneyViolations(): Promise<readonly string[]> {
  const { violations } = audit(await collectFacts(stack.endpoints, null));
  return violations.map(({ rule }) => rule).filter((rule) => rule === 'money-differs' || rule === 'authorization-open');
}

async function countRefunds(): Promise<number> {
  const { provider } = await collectFacts(stack.endpoints, null);
  return provider?.payments.flatMap(({ refunds }) => refunds).length ?? 0;
}

async function openShop() {
  const eventId = await stack.putOnSale();
  const buyers = new CardBuyers(stack.endpoints.bookingApiUrl, eventId);
  onTestFinished(() => buyers.close());
  const seats = [1, 2, 3].map((number) => `${eventId}:A-1-${number}`);
  return { buyers, seats, buy: async () => (await buyers.order(seats, 'tok_ok')).body };
}

it('P13: negative control: without a capture, the audit fails', { tags: 'long' }, async () => {
  const { buy } = await openShop();
  stack.process('fulfilment').kill('SIGSTOP');
  onTestFinished(() => void stack.process('fulfilment').kill('SIGCONT'));
  const { orderId } = await buy();
  const confirmed = `SELECT count(*) FROM orders WHERE id = $1 AND status = 'CONFIRMED'`;
  await until('the confirmation', async () => (await stack.queryNumber(confirmed, [orderId])) === 1);
  expect(await moneyViolations()).toEqual(['money-differs', 'authorization-open']);
});

/** The negative control is last, because its violation stays. */
it.for([
  ['a refund that is executed after its lookup and its repetition is made once', 86_400_000, 1, []],
  ['negative control: without idempotency keys, it is made twice, and the audit fails', 0, 2, ['money-differs']],
] as const)('P4, P13: %s', { tags: 'long' }, async ([, keyLifetimeMs, refunds, expected]) => {
  const { buyers, seats, buy } = await openShop();
  const { statusUrl } = await buy();
  await waitUntilIdle(stack.endpoints);
  const simulator = stack.endpoints.paymentSimulatorUrl ?? '';
  const served = async () => (await readSimulator(simulator)).requests.served;
  const refundsBefore = await countRefunds();
  const before = await served();
  await stack.configureProvider({ keyLifetimeMs, latencyMs: 3 * PAYMENT_TIMEOUT_MS });
  await buyers.returnSeats(String(statusUrl), seats.slice(0, 1));
  const timedOut = 'SELECT count(*) FROM payments WHERE error IS NOT NULL';
  await until('a timeout', async () => (await stack.queryNumber(timedOut)) > 0, { intervalMs: 10 });
  await stack.configureProvider({ latencyMs: 0 });
  await until('both refunds, and the lookups before them', async () => (await served()) >= before + 5);
  // That count includes the requests of the reconciliation, so the delayed refund may still be on its way.
  await until('the delayed refund', async () => (await countRefunds()) >= refundsBefore + refunds, { intervalMs: 200 });
  await waitUntilIdle(stack.endpoints);
  expect(await moneyViolations()).toEqual(expected);
});
