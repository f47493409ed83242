// Runs the three services as processes, with PostgreSQL and Redis. The broker runs in this process, unless BROKERS is set.
import { createClient, type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { Redis } from 'ioredis';
import { Kysely, sql } from 'kysely';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { config } from '../src/sale/config.js';
import { postgres, type Tables } from '../src/sale/database.js';
import { type Decision, decisions, orders, topicNames } from '../src/sale/topics.js';
import { type Service, start, stop } from './services.js';

const cluster = process.env['BROKERS'] ? undefined : await createTestCluster({ listen: true });
const brokers = (process.env['BROKERS'] ||= cluster?.bootstrapServers ?? '');
const kafka: KafkaClient = createClient({ brokers, ...securityFromEnvironment() });
const database = new Kysely<Tables>(postgres({ deadlineMs: 0 }));
const redis = new Redis(config.REDIS_URL, { lazyConnect: true });
const published: Decision[] = [];
let services: Record<'api' | 'worker' | 'relay', Service>;
let url: string | undefined;

async function buy(seat: string, name: string, key = `${name}-${seat}`) {
  const response = await fetch(`${url}/orders`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'idempotency-key': key },
    body: JSON.stringify({ seat, buyer: `${name}@example.org` }),
  });
  return { name, status: response.status, id: ((await response.json()) as { id: string }).id };
}

const statusOf = async (id = '') => ((await (await fetch(`${url}/orders/${id}`)).json()) as { status: string }).status;
const publishedFor = (seat: string) => published.filter((one) => one.seat === seat).map(({ status }) => status);

async function readDecisions() {
  const consumer = kafka.consumer({ groupId: config.SALE, topics: [decisions], autoOffsetReset: 'earliest' });
  for await (const { records } of consumer.batches()) published.push(...records.map(({ value }) => value));
}

beforeAll(async () => {
  expect(await start('set-up').exited, 'Start the servers: docker compose up --wait postgres redis').toBe(0);
  services = { api: start('api'), worker: start('worker'), relay: start('relay') };
  url = await vi.waitUntil(() => /Selling seats at (\S+)/.exec(services.api.output())?.[1], 60_000);
  void readDecisions();
});

afterAll(async () => {
  await Promise.all(Object.values(services ?? {}).map((service) => stop(service)));
  if (url !== undefined) {
    await kafka.admin().deleteTopics(topicNames);
    await sql`DROP SCHEMA ${sql.id(config.SALE)} CASCADE`.execute(database);
    for (const key of await redis.keys(`${config.SALE}:*`)) await redis.del(key);
  }
  redis.disconnect();
  await Promise.all([kafka.close(), database.destroy()]);
  await cluster?.close();
});

it('sells a seat once to 50 competing buyers', async () => {
  const responses = await Promise.all(Array.from({ length: 50 }, (_, index) => buy('A1', `buyer-${index}`)));
  const [winner, ...others] = responses.sort((a, b) => a.status - b.status);
  expect(winner?.status).toBe(202);
  expect(others.map(({ status }) => status)).toEqual(Array(49).fill(409));
  await expect.poll(() => statusOf(winner?.id)).toBe('CONFIRMED');
  await expect.poll(() => publishedFor('A1')).toEqual(['CONFIRMED']);
});

it('treats a repeated request as one order, and rejects a second buyer whom Redis has let through', async () => {
  const first = await buy('B1', 'ann');
  expect(first.status).toBe(202);
  expect(await buy('B1', 'ann')).toEqual(first);

  // The worker may mark the seat as sold in between.
  const buyWithoutLock = () => redis.del(`${config.SALE}:seat:B1`).then(() => buy('B1', 'bob'));
  await expect.poll(buyWithoutLock).toMatchObject({ status: 202 });
  await expect.poll(() => publishedFor('B1')).toEqual(['CONFIRMED', 'REJECTED']);
  expect(await statusOf(first.id)).toBe('CONFIRMED');
});

it('accepts a retry whose lock has gone to another buyer, but not its key for another seat', async () => {
  const first = await buy('B2', 'dan', 'one-key');
  await expect.poll(() => publishedFor('B2')).toEqual(['CONFIRMED']);
  await redis.set(`${config.SALE}:seat:B2`, 'another order');
  expect(await buy('B2', 'dan', 'one-key')).toEqual(first);
  expect(await buy('B3', 'dan', 'one-key')).toEqual({ ...first, status: 422 });
});

it.each([
  ['E1', "CHECK (buyer <> 'eve@example.org' OR seat <> 'E1')"],
  ['E2', "EXCLUDE (buyer WITH =) WHERE (seat IN ('E2', 'E20'))"],
])('rejects an order for %s that a constraint refuses, and frees its seat', async (seat, constraint) => {
  await sql`ALTER TABLE orders ADD CONSTRAINT of_this_test ${sql.raw(constraint)}`.execute(database);
  await buy(`${seat}0`, 'eve');
  await expect.poll(() => publishedFor(`${seat}0`)).toEqual(['CONFIRMED']);
  const { id } = await buy(seat, 'eve');
  await expect.poll(() => statusOf(id)).toBe('REJECTED');

  // The status is final, even if a retry would pass.
  await sql`ALTER TABLE orders DROP CONSTRAINT of_this_test`.execute(database);
  await buy(seat, 'eve');
  await expect.poll(() => buy(seat, 'bob')).toMatchObject({ status: 202 });
  await expect.poll(() => publishedFor(seat)).toEqual(['REJECTED', 'CONFIRMED']);
});

it('refuses an invalid request, and gets past an invalid record', async () => {
  expect((await buy('somewhere', 'ann')).status).toBe(400);
  await kafka.producer().send({ topic: orders.name, key: 'C1', value: 'no order' });
  const { id } = await buy('C1', 'ann');
  await expect.poll(() => statusOf(id)).toBe('CONFIRMED');
});

it('loses no order if the worker is killed in the middle of a transaction', async () => {
  const seats = Array.from({ length: 100 }, (_, index) => `D${index + 1}`);
  await database.transaction().execute(async (transaction) => {
    // The worker inserts its orders, and then waits for the outbox. The API does not wait for either.
    const outbox = `${config.SALE}.outbox`;
    await sql`LOCK TABLE ${sql.table(outbox)} IN SHARE MODE`.execute(transaction);
    for (const seat of seats) expect((await buy(seat, 'carol')).status).toBe(202);
    const writers = sql`SELECT pid FROM pg_locks WHERE relation = ${`${config.SALE}.orders`}::regclass AND mode = 'RowExclusiveLock'`;
    await expect.poll(async () => (await writers.execute(database)).rows).not.toEqual([]);
    await stop(services.worker, 'SIGKILL');
  });
  expect(await database.selectFrom('orders').select('id').where('seat', 'in', seats).execute()).toEqual([]);

  services.worker = start('worker');
  await expect.poll(() => seats.map(publishedFor)).toEqual(seats.map(() => ['CONFIRMED']));
});
