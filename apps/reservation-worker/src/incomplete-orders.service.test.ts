import { reservationEvents } from '@seatlog/booking';
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { createTestCluster, type TestCluster } from '@seatlog/kafka-testkit';
import { createLogger } from '@seatlog/service';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { GroupOffsetsService } from './group-offsets.service.ts';
import { IncompleteOrdersService, RETRY_GRACE_MS } from './incomplete-orders.service.ts';

const GROUP = 'db-writer';
const topic = reservationEvents.name;

describe('overdue orders', () => {
  let resources: AsyncDisposableStack;
  let cluster: TestCluster;
  let client: KafkaClient;
  let service: IncompleteOrdersService;
  let overdue: Set<string>;
  /** The orders whose seats the seat lock was told to free. */
  let rejected: string[];
  let rejectedWith: object;
  let now: number;

  beforeEach(async () => {
    resources = new AsyncDisposableStack();
    cluster = resources.use(await createTestCluster({ topics: [{ name: topic, partitions: 3 }] }));
    client = resources.use(createClient(cluster.clientOptions));
    [overdue, rejected, now] = [new Set(), [], 0];
    const orders = {
      findPendingOrders: async ({ limit }: { limit: number }) => [...overdue].slice(0, limit),
      async rejectIncompleteOrders(candidates: readonly string[], options: object) {
        if (candidates.includes('bad')) throw Object.assign(new Error('violates a constraint'), { code: '23514' });
        const orderIds = candidates.filter((orderId) => overdue.delete(orderId));
        rejectedWith = options;
        return { orderIds, seatUpdates: orderIds };
      },
    };
    service = new IncompleteOrdersService(
      orders as never,
      new GroupOffsetsService(client, { CONSUMER_GROUP: GROUP }),
      { updateSeats: async (updates: string[]) => rejected.push(...updates) } as never,
      { ORDER_COMPLETION_TIMEOUT_MS: 120_000, PARTITION_KEY: 'seat' },
      createLogger({ service: 'test', level: 'silent' }),
    );
    await pass(RETRY_GRACE_MS);
    overdue.add('ann');
  });
  afterEach(() => resources.disposeAsync());

  async function pass(milliseconds = 5000): Promise<string[]> {
    for (const end = now + milliseconds; now < end; now += 5000) await service.advance(now);
    return rejected;
  }
  async function write(...partitions: readonly number[]): Promise<void> {
    await using writer = createClient(cluster.clientOptions);
    const producer = writer.producer();
    for (const partition of partitions) await producer.send({ topic, partition, value: 'record' });
  }
  const commit = (partition: number, offset: number) =>
    client.admin().commitOffsets(GROUP, [{ topic, partition, offset }]);

  it('T13: are not rejected while one partition has unread records, and empty partitions do not count', async () => {
    overdue.add('bob');
    await write(0, 1, 1);
    await commit(0, 1);
    expect(await pass(200_000)).toEqual([]);
    await commit(1, 1);
    expect(await pass()).toEqual([]);
    overdue.delete('bob');
    await commit(1, 2);
    expect(await pass()).toEqual(['ann']);
  });

  it('T13: are rejected although the group is always behind, but later ones wait for later offsets', async () => {
    await write(0);
    await pass();
    await write(0);
    overdue.add('bob');
    await commit(0, 1);
    expect(await pass(20_000)).toEqual(['ann']);
    expect(rejectedWith).toEqual({ readUntil: 30_000, now: 35_000, keyType: 'seat' });
  });

  it('T21: are rejected although the database refuses an older one', async () => {
    overdue = new Set(['bad', 'ann']);
    expect(await pass()).toEqual(['ann']);
    overdue.add('bob');
    expect([await pass(), service.failing.size]).toEqual([['ann', 'bob'], 1]);
    for (let order = 0; order < 501; order += 1) overdue.add(`${order}`);
    expect(await pass()).toHaveLength(2 + 500);
  });

  it('T13: wait for partitions that were added', async () => {
    await client.admin().createPartitions({ [topic]: 6 });
    await write(5);
    expect(await pass()).toEqual([]);
    await commit(5, 1);
    expect(await pass()).toEqual(['ann']);
  });

  it('T13: do not wait for deleted records, with or without a committed offset', async () => {
    await write(0, 0, 1, 1);
    await commit(0, 1);
    await client.admin().deleteRecords([0, 1].map((partition) => ({ topic, partition, offset: 2 - partition })));
    expect(await pass()).toEqual([]);
    await client.admin().deleteRecords([{ topic, partition: 1, offset: 2 }]);
    expect(await pass()).toEqual(['ann']);
  });

  it('T13: do not trust an offset beyond the end of the log', async () => {
    await write(0);
    await commit(0, 50);
    expect(await pass()).toEqual([]);
  });

  it('T13: can be completed by a retry after an outage', async () => {
    now += 600_000;
    expect(await pass(RETRY_GRACE_MS)).toEqual([]);
    expect(await pass()).toEqual(['ann']);
  });

  it('T13: are not rejected while the offsets are unknown', async () => {
    cluster.onRequest('listOffsets', { fail: 'TOPIC_AUTHORIZATION_FAILED' });
    await expect(pass()).rejects.toThrow(topic);
    expect(rejected).toEqual([]);
  });
});
