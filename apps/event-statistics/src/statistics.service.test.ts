// @module-tag long
import { Test } from '@nestjs/testing';
import { eventStatistics, orderIdOf, reservationCreatedEvents, reservationEvents } from '@seatlog/booking';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { KafkaModule, type KafkaTransactionContext } from '@seatlog/kafka-nest';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { createLogger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RECENT_MS } from './event-selection.ts';
import { StatisticsController } from './statistics.controller.ts';
import { StatisticsService } from './statistics.service.ts';
import { StoredStatistics } from './stored-statistics.service.ts';

const GROUP = 'event-statistics';
const logger = createLogger({ service: 'test', level: 'silent' });
const configuration = { CONSUMER_GROUP: GROUP };

let cluster: TestCluster;
let client: KafkaClient;

beforeEach(async () => {
  cluster = await createTestCluster({
    topics: [reservationEvents, eventStatistics].map(({ name }) => ({ name, partitions: 2 })),
  });
  client = createClient(cluster.clientOptions);
});

afterEach(async () => {
  await client.close();
  await cluster.close();
});

/** Writes an order of two seats for 100 each, in this partition and the next. */
async function write(
  type: 'ReservationCreated' | 'ReservationCancelled',
  occurredAt: number,
  { order = occurredAt, first = 0 } = {},
): Promise<void> {
  const orderId = orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey: `${order}` });
  const seats = [1, 2].map((number) => ({ seatId: `gala:A-1-${number}`, epoch: 1, amount: 100 }));
  const events = reservationCreatedEvents(
    { orderId, eventId: 'gala', userId: 'ann', currency: 'EUR', seats },
    { paymentReference: 'pay', lockedUntil: 1, occurredAt },
  );
  await client.producer().sendAll(
    reservationEvents,
    events.map((event, index) => ({ partition: first + index, key: event.seatId, value: { ...event, type } })),
  );
}

const minutes = () => new StatisticsController(new StoredStatistics(client, logger)).minutes('gala');

async function inputEnds() {
  const [input] = await client.admin().describeTopics([reservationEvents.name]);
  const partitions = input!.partitions.map(({ partition }) => ({ topic: reservationEvents.name, partition }));
  const ends = await client.admin().listOffsets(partitions, 'latest');
  return ends.flatMap(({ topic, partition, offset }) => (offset ? [{ topic, partition, offset }] : []));
}

async function waitForCommit() {
  const partitions = await inputEnds();
  await expect
    .poll(() => client.admin().fetchOffsets(GROUP, { partitions }), { timeout: 60_000 })
    .toMatchObject(partitions);
}

/** Runs a new instance until it has committed all offsets. Returns the statistics. */
async function runInstance(meanwhile = async () => {}) {
  const consumer = { groupId: GROUP, fetchMaxWaitMs: 20, heartbeatIntervalMs: 100 };
  const builder = Test.createTestingModule({
    imports: [KafkaModule.forRoot({ client: { ...cluster.clientOptions, metadataMaxAgeMs: 100 }, consumer })],
    providers: [
      StatisticsService,
      StoredStatistics,
      { provide: CONFIGURATION, useValue: configuration },
      { provide: LOGGER, useValue: logger },
    ],
  });
  const app = await (await builder.compile()).init();
  await meanwhile();
  await waitForCommit();
  await app.close();
  return minutes();
}

/** Totals as release 0.2.0 stored them, for an order of `write`. */
async function storeVersion1() {
  for (const partition of [0, 1]) {
    const totals = {
      eventId: 'gala',
      minute: 0,
      orders: 1 - partition,
      cancellations: 0,
      revenue: 100,
      currency: 'EUR',
    };
    await client
      .producer()
      .send({ topic: eventStatistics.name, partition, key: `gala/0/${partition}`, value: JSON.stringify(totals) });
  }
}

it('T12: counts orders, cancellations and revenue per minute, and continues after a restart', async () => {
  await client.producer().send({ topic: reservationEvents.name, value: 'not JSON' });
  await write('ReservationCreated', 1000);
  await write('ReservationCreated', 61_000);
  await runInstance();
  await write('ReservationCreated', 59_000);
  await write('ReservationCancelled', 62_000, { order: 1000 });
  expect(await runInstance()).toEqual([
    { eventId: 'gala', minute: 0, orders: 2, cancellations: 0, revenue: 400, currency: 'EUR' },
    { eventId: 'gala', minute: 60_000, orders: 1, cancellations: 1, revenue: 0, currency: 'EUR' },
  ]);
});

it('T12: keeps its totals when partitions are added, while it runs and while it is down', async () => {
  await write('ReservationCreated', 1000);
  await runInstance(async () => {
    await waitForCommit();
    await client.admin().createPartitions({ [reservationEvents.name]: 4 });
    await write('ReservationCreated', 2000, { first: 2 });
  });
  await client.admin().createPartitions({ [reservationEvents.name]: 6, [eventStatistics.name]: 3 });
  await write('ReservationCreated', 3000);
  await write('ReservationCancelled', 4000, { order: 1000, first: 4 });
  expect(await runInstance()).toMatchObject([{ orders: 3, cancellations: 1, revenue: 400 }]);
});

it('T12: counts repeated orders and cancellations once, in any partition and after its offsets have expired', async () => {
  await client.admin().createPartitions({ [reservationEvents.name]: 4 });
  await write('ReservationCreated', 1000);
  for (const first of [0, 2]) {
    await write('ReservationCreated', 2000, { first });
    await write('ReservationCancelled', 3000, { order: 1000, first });
    await write('ReservationCancelled', 4000, { order: 1000, first });
    expect(await runInstance()).toMatchObject([{ orders: 2, cancellations: 1, revenue: 200 }]);
    await client.admin().deleteGroups([GROUP]);
  }
});

it('T12: a cancellation whose order is deleted or late does not make the revenue negative', async () => {
  await write('ReservationCancelled', 2000, { order: 1000 });
  expect(await runInstance()).toMatchObject([{ orders: 1, cancellations: 1, revenue: 0 }]);
  await write('ReservationCreated', 1000);
  expect(await runInstance()).toMatchObject([{ orders: 1, cancellations: 1, revenue: 0 }]);
});

it.each(['committed', 'expired', 'deleted'])('continues the totals of version 1, whose input is %s', async (input) => {
  await write('ReservationCreated', 1000);
  await storeVersion1();
  if (input === 'committed') await client.admin().commitOffsets(GROUP, await inputEnds());
  if (input === 'deleted') await client.admin().deleteRecords(await inputEnds());
  else await write('ReservationCreated', 1000);
  expect(await minutes()).toEqual([
    { eventId: 'gala', minute: 0, orders: 1, cancellations: 0, revenue: 200, currency: 'EUR' },
  ]);
  await write('ReservationCreated', 61_000);
  await write('ReservationCancelled', 62_000, { order: 1000 });
  await write('ReservationCancelled', 63_000, { order: 1000 });
  expect(await runInstance()).toMatchObject([
    { orders: 1, cancellations: 0, revenue: 200 },
    { orders: 1, cancellations: 1, revenue: 0 },
  ]);
});

it('T17: waits for its topic, which is missing after the brokers have lost their data', async () => {
  await client.admin().deleteTopics([eventStatistics.name]);
  await write('ReservationCreated', 1000);
  using read = vi.spyOn(StoredStatistics.prototype, 'read');
  const totals = await runInstance(async () => {
    // More calls than partitions, so one is a retry.
    await expect.poll(() => read.mock.calls.length).toBeGreaterThan(2);
    await client.admin().createTopics([{ name: eventStatistics.name, partitions: 2 }]);
  });
  expect(totals).toMatchObject([{ orders: 1 }]);
});

it('T12: keeps no past sale in memory, and reads it again for a late record', async () => {
  const longAgo = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 2 * RECENT_MS);
  await write('ReservationCreated', 1000);
  await runInstance().finally(() => longAgo.mockRestore());
  const [stored, { signal }] = [new StoredStatistics(client, logger), new AbortController()];
  expect((await stored.read(['other'], signal)).minutesOf('gala')).toEqual([]);
  const tables = await Promise.all([1, 2].map(() => stored.read(['gala'], signal)));
  for (const table of tables) expect(table.minutesOf('gala')).toMatchObject([{ orders: 1 }]);
  await write('ReservationCreated', 1000);
  await write('ReservationCancelled', 2000, { order: 1000 });
  expect(await runInstance()).toMatchObject([{ orders: 1, cancellations: 1, revenue: 0 }]);
});

it('refuses totals of a newer version, until their key is deleted', async () => {
  const send = (value: string | null) =>
    client.producer().send({ topic: eventStatistics.name, partition: 0, key: 'gala', value });
  await send('{"version":3,"eventId":"gala","minute":0,"currency":"EUR"}');
  await expect(minutes()).rejects.toThrow(/event-statistics-0 at offset 0: .*format version 3/);
  await send(null);
  expect(await minutes()).toEqual([]);
});

it('T7: counts on after foreign records in both of its topics', async () => {
  const records = ['text', '{}', 'null', null].flatMap((value) => [{ key: 'a', value }, { value }]);
  for (const { name } of [reservationEvents, eventStatistics]) await client.producer().sendAll(name, records);
  await write('ReservationCreated', 1000);
  expect(await runInstance()).toMatchObject([{ orders: 1 }]);
});

it.each([
  { hasTransactions: true, orders: 1 },
  { hasTransactions: false, orders: 3 },
])(
  'T12: counts $orders orders for one after two failures after the totals (transactions: $hasTransactions)',
  async ({ hasTransactions, orders }) => {
    await write('ReservationCreated', 1000);
    await using consumer = client.consumer({
      topics: [reservationEvents],
      groupId: 'other',
      autoOffsetReset: 'earliest',
    });
    const service = new StatisticsService(client, new StoredStatistics(client, logger), configuration, logger);
    for await (const { records, partition, signal } of consumer.batches()) {
      if (partition !== 0) continue;
      const countAndFail = async (transaction: KafkaTransactionContext['transaction']): Promise<void> => {
        const failing = {
          send: transaction.send.bind(transaction),
          sendAll: () => Promise.reject(new Error('failed')),
        };
        await service.count(records, { transaction: failing as typeof transaction, signal });
      };
      for (let failures = 0; failures < 2; failures += 1) {
        const attempt = hasTransactions
          ? client.producer({ transactionalId: 'failing' }).transaction(countAndFail)
          : countAndFail(client.producer());
        await expect(attempt).rejects.toThrow('failed');
      }
      await service.count(records, { transaction: client.producer(), signal });
      break;
    }
    expect(await minutes()).toMatchObject([{ orders }]);
  },
);
