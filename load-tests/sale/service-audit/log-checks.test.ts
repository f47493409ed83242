// @module-tag long
/** The checks that read the brokers, and the hold on the commits of PostgreSQL. */
import { randomUUID } from 'node:crypto';
import { createClient } from '@seatlog/kafka-client';
import { query, startBroker, startPostgres } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished } from 'vitest';
import { defaultSettings } from '../../run/plan/settings.ts';
import { purchaseOf } from '../buyers/purchases.ts';
import { holdCommits } from '../faults/hold-commits.ts';
import type { Service } from './check.ts';
import { Groups } from './groups.ts';
import { OrderLog } from './order-log.ts';
import { Results } from './results.ts';
import { Sale } from './sale.ts';

const dataDirectory = folderOfSuite();
const broker = fixtureOfSuite(() => startBroker({ dataDirectory }));
const { signal } = new AbortController();
const FIRST_ROUND = { lost: new Map(), hasMoved: true };
const [ann, bob] = ['ann-0123456789', 'bob-0123456789'];

/** Ann's order is confirmed, and Bob's is cancelled. The records go to two partitions in turn. */
async function serviceWith(...values: string[]) {
  const client = createClient({ brokers: broker.address });
  onTestFinished(() => client.close());
  const topic = randomUUID();
  await client.admin().createTopics([{ name: topic, partitions: 2 }]);
  const producer = client.producer();
  for (const [index, value] of values.entries()) await producer.send({ topic, partition: index % 2, value });
  const purchases = [ann, bob].map((buyer, index) => purchaseOf(buyer, [index + 1], 'ok'));
  const sale = new Sale([], [], 'load', {
    ...{ signal, clock: { monotonic: () => 0 } },
    order: async ({ buyer }) => ({ type: 'accepted', id: buyer.slice(0, 3) }),
    purchases: async () => purchases.map((purchase) => ({ ...purchase, price: null, response: 'accepted' })),
    readStatus: async ({ orderId }) => ({ status: orderId === 'ann' ? 'CONFIRMED' : 'CANCELLED', seats: [] }),
  });
  for (const purchase of purchases) await sale.place(purchase);
  sale.orders = sale.ownOrders.splice(0);
  await Promise.all([sale.sync(), sale.readAll(sale.orders, 0, 0)]);
  const service: Service = {
    ...{ sale, signal, topic, resultsTopic: topic, settleMs: 0, settings: defaultSettings, readBooks: null },
    ...{ log: { client, firstOffsets: new Map() }, started: { databaseUrl: '', workers: [] } },
  };
  return { service, client, topic };
}

it.each<[string, string[], RegExp[]]>([
  ['sound', [`${ann} CONFIRMED`, `${bob} CONFIRMED`, `${bob} CANCELLED`, `${ann} CONFIRMED`], []],
  ['silent', [], [/^2 orders had a decision that was not published .* order ann for seat 1 is confirmed/]],
  [
    'silent on a compensation',
    [`${ann} CONFIRMED`, `${bob} CONFIRMED`],
    [/^1 order .* order bob for seat 2 is cancelled/],
  ],
  [
    'wrong',
    [`${ann} CONFIRMED`, `${bob} CANCELLED`, `${ann} REJECTED`],
    [/order ann .* is confirmed, but offset 1 of partition 0 says "rejected"/],
  ],
])('L29 judges an outbox that is %s', async (_, values, sentences) => {
  const { violations } = await new Results((await serviceWith(...values)).service).watch(FIRST_ROUND);
  expect(violations).toEqual(sentences.map((sentence) => expect.stringMatching(sentence)));
});

it.each([
  [[ann, bob], /whose records contain no status/],
  [['1 CONFIRMED', '2 CANCELLED'], /only counted/],
])('L29 says what the results %j do not show', async (values, clause) => {
  const { violations = [], unchecked } = await new Results((await serviceWith(...values)).service).watch(FIRST_ROUND);
  expect([violations, unchecked]).toEqual([[], [expect.stringMatching(clause)]]);
});

it('L29 calls an order lost if the log lacks it, and only counts records that name no order', async () => {
  const named = await new OrderLog((await serviceWith(ann, ann)).service).watch();
  expect([...named.lost!.values()]).toEqual([expect.stringContaining('order bob for seat 2 has no record')]);
  const counted = await new OrderLog((await serviceWith('1')).service).watch();
  expect([counted.lost, counted.violations]).toEqual([undefined, [expect.stringContaining('1 record for 2 accepted')]]);
});

it('L29 finds a single record in a partition in which a group has never committed', async () => {
  const { service, client, topic } = await serviceWith(ann, bob);
  const commit = (partition: number) => client.admin().commitOffsets('payments', [{ topic, partition, offset: 1 }]);
  const groups = new Groups(service);
  await commit(0);
  expect((await groups.watch(FIRST_ROUND)).violations).toEqual([
    expect.stringMatching(/^The group payments left 1 record .* offset 0 of partition 1 .* order bob for seat 2/),
  ]);
  await commit(1);
  expect(await groups.watch(FIRST_ROUND)).toMatchObject({ violations: [], open: [] });
});

it('L29 hides a commit from other sessions until it is released', async () => {
  await using postgres = await startPostgres({ dataDirectory, durable: true, syncs: false, temporary: true });
  const count = async () => (await query(postgres.url, 'SELECT FROM orders')).rowCount;
  await query(postgres.url, 'CREATE TABLE orders (id int)');
  const held = await holdCommits(postgres.url, signal);
  const inserting = query(postgres.url, 'INSERT INTO orders VALUES (1)');
  await expect.poll(() => held.count(), { timeout: 60_000 }).toBe(1);
  expect(await count()).toBe(0);
  await held[Symbol.asyncDispose]();
  await inserting;
  expect(await count()).toBe(1);
});
