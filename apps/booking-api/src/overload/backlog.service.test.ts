import { reservationEvents } from '@seatlog/booking';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster, type TestCluster, type TestTopic } from '@seatlog/kafka-testkit';
import { GroupOffsets } from '@seatlog/recovery';
import { createLogger, HealthRegistry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { BacklogService } from './backlog.service.ts';

const GROUP = 'db-writer';
const logger = createLogger({ service: 'test', level: 'silent' });

let resources: AsyncDisposableStack;
beforeEach(() => {
  resources = new AsyncDisposableStack();
});
afterEach(() => resources.disposeAsync());

async function start(topics: readonly TestTopic[], prepare: (cluster: TestCluster) => Promise<void> = async () => {}) {
  const cluster = resources.use(await createTestCluster({ topics }));
  await prepare(cluster);
  const client = resources.use(createClient({ ...cluster.clientOptions, allowAutoTopicCreation: false }));
  const health = new HealthRegistry();
  const backlog = new BacklogService(
    client,
    health,
    { check: async () => 'current', readLog: () => new GroupOffsets(client, GROUP).readLog() } as never,
    new Shutdown(logger),
    { SEAT_LOCK_TTL_MS: 600_000 },
    logger,
  );
  resources.defer(() => backlog.onApplicationShutdown());
  backlog.onApplicationBootstrap();
  return { backlog, health };
}

it('the backlog is the sum of all partitions; one without a commit counts from its start', async () => {
  const topic = reservationEvents.name;
  const { backlog } = await start([{ name: topic, partitions: 3 }], async (cluster) => {
    await using client = createClient(cluster.clientOptions);
    for (const [partition, count] of [5, 7, 0].entries()) {
      for (let offset = 0; offset < count; offset += 1) {
        await client.producer().send({ topic, partition, value: 'event' });
      }
    }
    await client.consumer({ groupId: GROUP }).commit([{ topic, partition: 0, offset: 3 }]);
    await client.admin().deleteRecords([{ topic, partition: 1, offset: 4 }]);
  });
  await expect.poll(() => backlog.lag).toBe(2 + 3);
});

it.each([
  { isDeleted: true, lag: 0, drainMs: 0 },
  { isDeleted: false, lag: 1, drainMs: 301_000 },
])(
  'an old unread record closes admission at once, unless retention has deleted it ($isDeleted)',
  async ({ isDeleted, ...expected }) => {
    const partition = { topic: reservationEvents.name, partition: 0 };
    const { backlog } = await start([{ name: partition.topic }], async (cluster) => {
      await using client = createClient(cluster.clientOptions);
      for (const value of ['read', 'unread'])
        await client.producer().send({ ...partition, value, timestamp: Date.now() - 400_000 });
      await client.admin().commitOffsets(GROUP, [{ ...partition, offset: 1 }]);
      if (isDeleted) await client.admin().deleteRecords([{ ...partition, offset: 2 }]);
    });
    await expect.poll(() => ({ lag: backlog.lag, drainMs: backlog.estimatedDrainMs() })).toEqual(expected);
  },
);

it('the backlog is unknown while it cannot be read, and the service is not ready', async () => {
  const { backlog, health } = await start([]);
  expect(await health.ready()).toMatchObject({ checks: { broker: { status: 'down' } } });
  expect([backlog.lag, backlog.estimatedDrainMs()]).toEqual([null, null]);
});
