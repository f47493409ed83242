// Runs the services and the simulated payment provider as processes, with PostgreSQL and Redis. The broker runs in this
// process, unless BROKERS is set.
import { createClient, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { Redis } from 'ioredis';
import { Kysely, sql } from 'kysely';
import { Stripe } from 'stripe';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { config } from '../src/sale/config.js';
import { postgres, type Tables } from '../src/sale/database.js';
import { type Decision, decisions, groups, orders, topicNames } from '../src/sale/topics.js';
import { type Service, start, startProvider, stop, urlOf } from './services.js';

const cluster = process.env['BROKERS'] ? undefined : await createTestCluster({ listen: true });
const brokers = (process.env['BROKERS'] ||= cluster?.bootstrapServers ?? '');
const kafka: KafkaClient = createClient({ brokers, ...securityFromEnvironment() });
const database = new Kysely<Tables>(postgres({ deadlineMs: 0 }));
const redis = new Redis(config.REDIS_URL, { lazyConnect: true });
const provider = await startProvider();
const { STRIPE_API_BASE = '', STRIPE_SECRET_KEY = '' } = process.env;
const { hostname: host, port } = new URL(STRIPE_API_BASE);
const stripe = new Stripe(STRIPE_SECRET_KEY, { protocol: 'http', host, port, telemetry: false });
const published: Decision[] = [];
let services: Record<'api' | 'worker' | 'relay' | 'payments', Service>;
let url: string | undefined;

/** `seats` is a list such as `A1 A2`. */
async function buy(seats: string, name: string, { key = seats, card = 'pm_ok', api = url } = {}) {
  const response = await fetch(`${api}/orders`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify({ seats: seats.split(' '), buyer: `${name}@example.org`, card }),
  });
  const { id } = (await response.json()) as { id: string };
  return { status: response.status, id, retryAfter: response.headers.get('retry-after') };
}

const statusOf = async (id = '') => ((await (await fetch(`${url}/orders/${id}`)).json()) as { status: string }).status;
const publishedFor = (seat: string) => published.filter((one) => one.seats.includes(seat)).map(({ status }) => status);

/** What the provider has for an order: the cents of each captured payment, and the status of each other one. */
async function paymentsOf(id = '') {
  const all = await stripe.paymentIntents.list({ limit: 100 }).autoPagingToArray({ limit: 1000 });
  return all.filter(({ metadata }) => metadata['order'] === id).map((one) => one.amount_received || one.status);
}

/** The provider executes each change, but its response does not arrive. */
async function loseResponses(isLosing: boolean) {
  const headers = { authorization: `Bearer ${STRIPE_SECRET_KEY}` };
  const body = JSON.stringify({ lostResponseShare: isLosing ? 1 : 0 });
  expect((await fetch(`${STRIPE_API_BASE}/simulator`, { method: 'PATCH', headers, body })).status).toBe(200);
}

async function lagOf(group: string, topic: string) {
  const partitions = Array.from({ length: config.PARTITIONS }, (_, partition) => ({ topic, partition }));
  const total = (all: readonly { offset: number | null }[]) => all.reduce((sum, { offset }) => sum + (offset ?? 0), 0);
  const committed = await kafka.admin().fetchOffsets(group, { partitions });
  return total(await kafka.admin().listOffsets(partitions, 'latest')) - total(committed);
}

async function readDecisions() {
  const consumer = kafka.consumer({ groupId: config.SALE, topics: [decisions], autoOffsetReset: 'earliest' });
  for await (const { records } of consumer.batches()) published.push(...records.map(({ value }) => value));
}

beforeAll(async () => {
  expect(await start('set-up').exited, 'Start the servers: docker compose up --wait postgres redis').toBe(0);
  services = { api: start('api'), worker: start('worker'), relay: start('relay'), payments: start('payments') };
  url = await urlOf(services.api);
  void readDecisions();
});

afterAll(async () => {
  await Promise.all(Object.values(services ?? {}).map((service) => stop(service)));
  await stop(provider);
  if (url !== undefined) {
    await kafka.admin().deleteTopics(topicNames);
    await sql`DROP SCHEMA ${sql.id(config.SALE)} CASCADE`.execute(database);
    for (const key of await redis.keys(`${config.SALE}:*`)) await redis.del(key);
  }
  redis.disconnect();
  await Promise.all([kafka.close(), database.destroy()]);
  await cluster?.close();
});

it('sells four seats once to 50 competing buyers, and charges only the winner', async () => {
  const responses = await Promise.all(Array.from({ length: 50 }, (_, index) => buy('A1 A2 A3 A4', `buyer-${index}`)));
  const [winner, ...others] = responses.sort((a, b) => a.status - b.status);
  expect(winner?.status).toBe(202);
  expect(others.map(({ status }) => status)).toEqual(Array(49).fill(409));
  await expect.poll(() => paymentsOf(winner?.id)).toEqual([10_000]);
  expect(await paymentsOf(others[0]?.id)).toEqual([]);
  expect(await statusOf(winner?.id)).toBe('CONFIRMED');
  await expect.poll(() => publishedFor('A1')).toEqual(['CONFIRMED']);
});

it('rejects the whole order of a buyer whom Redis has let through, and releases the hold', async () => {
  await buy('B1 B2', 'ann');
  await expect.poll(() => publishedFor('B2')).toEqual(['CONFIRMED']);

  // The worker may mark the seat as sold in between.
  const buyWithoutLock = () => redis.del(`${config.SALE}:seat:B2`).then(() => buy('B3 B2', 'bob'));
  await expect.poll(buyWithoutLock).toMatchObject({ status: 202 });
  const { id } = await buyWithoutLock();
  await expect.poll(() => paymentsOf(id)).toEqual(['canceled']);
  await expect.poll(() => buy('B3', 'carol')).toMatchObject({ status: 202 });
  await expect.poll(() => publishedFor('B3')).toEqual(['REJECTED', 'CONFIRMED']);
});

it('treats a repeated request as one order, but refuses its key for other seats', async () => {
  const first = await buy('C1', 'ann', { key: 'one' });
  await expect.poll(() => paymentsOf(first.id)).toEqual([2500]);
  await redis.set(`${config.SALE}:seat:C1`, 'another order');
  expect(await buy('C1', 'ann', { key: 'one' })).toEqual(first);
  expect(await buy('C2', 'ann', { key: 'one' })).toEqual({ ...first, status: 422 });
  expect(await paymentsOf(first.id)).toEqual([2500]);
});

it('frees the seats of a declined card at once', async () => {
  expect((await buy('D1 D2', 'ann', { card: 'pm_declined' })).status).toBe(402);
  expect((await buy('D2', 'bob')).status).toBe(202);
});

it('cancels an order whose capture fails, and sells its seats again', async () => {
  const { id } = await buy('E1 E2', 'ann', { card: 'pm_capture_fails' });
  await expect.poll(() => statusOf(id)).toBe('CANCELLED');
  expect(await paymentsOf(id)).toEqual(['canceled']);
  await expect.poll(() => buy('E2', 'bob')).toMatchObject({ status: 202 });
  await expect.poll(() => publishedFor('E2')).toEqual(['CONFIRMED', 'CANCELLED', 'CONFIRMED']);
});

it('charges once if the responses to the authorization and to the capture are lost', async () => {
  await stop(services.payments);
  await loseResponses(true);
  const { status, id } = await buy('F1', 'ann');
  expect(status).toBe(503);
  await loseResponses(false);
  expect(await buy('F1', 'ann')).toMatchObject({ status: 202, id });

  await loseResponses(true);
  services.payments = start('payments');
  await expect.poll(() => paymentsOf(id)).toEqual([2500]);
  await loseResponses(false);
  await expect.poll(() => lagOf(groups.payments, decisions.name)).toBe(0);
  expect([await statusOf(id), await paymentsOf(id)]).toEqual(['CONFIRMED', [2500]]);
});

it('releases the hold of a buyer who does not retry, but not the hold of an order that waits in the log', async () => {
  await Promise.all([stop(services.worker), stop(services.payments)]);
  const waiting = await buy('G1', 'ann');
  await loseResponses(true);
  const abandoned = await buy('G2', 'bob');
  await loseResponses(false);
  expect(await paymentsOf(abandoned.id)).toEqual(['requires_capture']);

  services.payments = start('payments', { RETRY_WINDOW_MS: '1000' });
  await expect.poll(() => services.payments.output()).toContain('PaymentsModule dependencies initialized');
  services.worker = start('worker');
  await expect.poll(() => paymentsOf(abandoned.id)).toEqual(['canceled']);
  await expect.poll(() => paymentsOf(waiting.id)).toEqual([2500]);
  await stop(services.payments);
  services.payments = start('payments');
});

it.each([
  ['H1', "CHECK (buyer <> 'eve@example.org' OR seats <> '{H1}')"],
  ['H2', "EXCLUDE (buyer WITH =) WHERE (seats IN ('{H2}', '{H20}'))"],
])('rejects an order for %s that a constraint refuses, and frees its seat and its money', async (seat, constraint) => {
  await sql`ALTER TABLE orders ADD CONSTRAINT of_this_test ${sql.raw(constraint)}`.execute(database);
  await buy(`${seat}0`, 'eve');
  await expect.poll(() => publishedFor(`${seat}0`)).toEqual(['CONFIRMED']);
  const { id } = await buy(seat, 'eve');
  await expect.poll(() => statusOf(id)).toBe('REJECTED');
  await expect.poll(() => paymentsOf(id)).toEqual(['canceled']);

  // The status is final, even if a retry would pass.
  await sql`ALTER TABLE orders DROP CONSTRAINT of_this_test`.execute(database);
  await buy(seat, 'eve');
  await expect.poll(() => buy(seat, 'bob')).toMatchObject({ status: 202 });
  await expect.poll(() => publishedFor(seat)).toEqual(['REJECTED', 'CONFIRMED']);
});

it('refuses an invalid request, and gets past an invalid record', async () => {
  for (const seats of ['somewhere', 'J1 J1', 'J1 J2 J3 J4 J5']) expect((await buy(seats, 'ann')).status).toBe(400);
  const { id } = await buy('J1', 'ann');
  await kafka.producer().send({ topic: orders.name, key: id, value: 'no order' });
  await expect.poll(() => lagOf(groups.worker, orders.name)).toBe(0);
  expect(await statusOf(id)).toBe('CONFIRMED');
});

it('loses no order if the worker is killed in a transaction, and refuses orders while it is far behind', async () => {
  const seats = Array.from({ length: 30 }, (_, index) => `K${index + 1}`);
  const strictApi = start('api', { MAX_LAG: '20' });
  onTestFinished(() => stop(strictApi));
  await database.transaction().execute(async (transaction) => {
    // The worker inserts an order, and then waits for the outbox. The API does not wait for either.
    await sql`LOCK TABLE outbox IN SHARE MODE`.execute(transaction);
    for (const seat of seats) expect((await buy(seat, 'carol')).status).toBe(202);
    const writers = sql`SELECT pid FROM pg_locks WHERE relation = 'orders'::regclass AND mode = 'RowExclusiveLock'`;
    await expect.poll(async () => (await writers.execute(database)).rows).not.toEqual([]);
    await stop(services.worker, 'SIGKILL');
  });
  expect(await database.selectFrom('tickets').selectAll().where('seat', 'in', seats).execute()).toEqual([]);
  const api = await urlOf(strictApi);
  await expect.poll(() => buy('K1', 'dan', { api })).toMatchObject({ status: 503, retryAfter: expect.any(String) });

  services.worker = start('worker');
  await expect.poll(() => seats.map(publishedFor)).toEqual(seats.map(() => ['CONFIRMED']));
  await expect.poll(() => buy('K99', 'dan', { api })).toMatchObject({ status: 202 });
});
