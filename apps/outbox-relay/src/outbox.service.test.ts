import { randomUUID } from 'node:crypto';
import { ConsoleLogger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { type OutboxMessage, OutboxRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf, snapshotOf, until } from '@seatlog/booking-database/testing';
import { addFailingItemsGauge } from '@seatlog/booking-database/nest';
import { createClient, KafkaClientError } from '@seatlog/kafka-client';
import { KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { PositionRepository, RestoreWatch } from '@seatlog/recovery';
import { createLogger, Registry } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import { describe, expect, it, vi } from 'vitest';
import { OutboxMetrics } from './outbox-metrics.ts';
import { MAX_DELAY_MS, OutboxService } from './outbox.service.ts';

const TOPIC = 'refund-events';
/** Larger than the producer accepts. */
const TOO_LARGE = { text: 'x'.repeat(2 * 1024 * 1024) };
/** The shortest value that counts as a record of the topic. */
const PAYLOAD = JSON.stringify({
  type: 'RefundRequested',
  version: 99,
  orderId: crypto.randomUUID(),
  eventId: 'gala',
  occurredAt: 0,
});

const watch = { check: async () => ({ stored: { replayId: null }, evidence: {} }) };

function message(id: number, recordKey: string, { attempts = 0, payload = {} } = {}): OutboxMessage {
  return { id, messageId: `message-${id}`, topic: TOPIC, recordKey, payload, attempts, createdAt: new Date(0) };
}

async function relay(...messages: readonly OutboxMessage[]) {
  await using cluster = await createTestCluster({ topics: [{ name: TOPIC }] });
  const deleted: number[] = [];
  const postponed: { ids: readonly number[]; delayMs: number }[] = [];
  const repository = {
    claimOutbox: async () => messages,
    deleteFromOutbox: async (_claimant: string, ids: readonly number[]) => void deleted.push(...ids),
    postponeOutbox: async (_claimant: string, failed: typeof postponed) =>
      void postponed.push(...failed.map(({ ids, delayMs }) => ({ ids, delayMs }))),
  };
  const app = await Test.createTestingModule({
    imports: [KafkaModule.forRoot({ client: cluster.clientOptions })],
    providers: [
      OutboxService,
      OutboxMetrics,
      Registry,
      { provide: OutboxRepository, useValue: repository },
      { provide: RestoreWatch, useValue: watch },
      { provide: CONFIGURATION, useValue: { BATCH_MAX_MESSAGES: 10, LEASE_MS: 30_000 } },
      { provide: LOGGER, useValue: createLogger({ service: 'test', level: 'silent' }) },
    ],
  })
    .setLogger(new ConsoleLogger({ logLevels: [] }))
    .compile();
  const { claimed } = await app.get(OutboxService).relayBatch();
  await app.get(OutboxService).finish();
  const published = cluster.records(TOPIC).map(({ headers }) => headers.find(({ key }) => key === 'message-id')?.value);
  await app.close();
  return { claimed, published, deleted, postponed };
}

describe('relay batch', () => {
  it('T6: publishes the claimed messages in order, and deletes them after the acknowledgement', async () => {
    expect(await relay(message(1, 'a'), message(2, 'a'), message(3, 'a'))).toEqual({
      claimed: 3,
      published: ['message-1', 'message-2', 'message-3'],
      deleted: [1, 2, 3],
      postponed: [],
    });
  });

  it('T6: after a failure, postpones later messages with the same key and continues with other keys', async () => {
    const failing = message(2, 'a', { payload: TOO_LARGE });
    const { published, deleted, postponed } = await relay(message(1, 'a'), failing, message(3, 'b'), message(4, 'a'));
    expect(new Set(published)).toEqual(new Set(['message-1', 'message-3']));
    expect(new Set(deleted)).toEqual(new Set([1, 3]));
    expect(postponed).toEqual([{ ids: [2, 4], delayMs: 200 }]);
  });

  it('T6: does not start a key again that is still in flight when its lease has expired', async () => {
    const acknowledgement = Promise.withResolvers<object>();
    const send = vi.fn().mockReturnValueOnce(acknowledgement.promise).mockResolvedValue({});
    const outbox = {
      claimOutbox: async () => [message(1, 'a'), message(2, 'a')],
      deleteFromOutbox: vi.fn(),
      renewOutboxClaims: vi.fn(),
    };
    const service = new OutboxService(
      outbox as never,
      watch as never,
      { send } as never,
      new OutboxMetrics(new Registry(), outbox as never),
      { BATCH_MAX_MESSAGES: 10, LEASE_MS: 1 },
      createLogger({ service: 'test', level: 'silent' }),
    );
    await service.relayBatch();
    await service.relayBatch();
    acknowledgement.resolve({});
    await service.finish();
    expect(send.mock.calls.map(([{ headers }]) => headers['message-id'])).toEqual(['message-1', 'message-2']);
    expect(outbox.deleteFromOutbox.mock.calls).toEqual([[expect.any(String), [1, 2]]]);
  });

  function relayWith(send: () => Promise<object>, claimOutbox: (options: { leaseMs: number }) => Promise<object[]>) {
    const outbox = { claimOutbox, deleteFromOutbox: vi.fn(), postponeOutbox: vi.fn(), renewOutboxClaims: vi.fn() };
    const service = new OutboxService(
      outbox as never,
      watch as never,
      { send } as never,
      new OutboxMetrics(new Registry(), outbox as never),
      { BATCH_MAX_MESSAGES: 10, LEASE_MS: 30_000 },
      createLogger({ service: 'test', level: 'silent' }),
    );
    return { ...outbox, service };
  }

  it('F74: claims for five seconds, and renews the claim while its message is in flight', async () => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const claim = vi
      .fn()
      .mockResolvedValueOnce([message(1, 'a')])
      .mockResolvedValue([]);
    const { service, renewOutboxClaims } = relayWith(() => new Promise(() => {}), claim);
    for (const time of [0, 1000, 2000, 3000, 4000]) {
      now.mockReturnValue(time);
      await service.relayBatch();
    }
    expect(claim.mock.calls[0]).toMatchObject([{ leaseMs: 5000, maxLeaseMs: 30_000 }]);
    expect(service.hasMessagesInFlight).toBe(true);
    const renewal = [expect.any(String), [1], 5000];
    expect(renewOutboxClaims.mock.calls).toEqual([renewal, renewal]);
  });

  it('T16: claims for longer on a slow database, up to LEASE_MS', async () => {
    using now = vi.spyOn(performance, 'now').mockReturnValue(0);
    const [durations, leases] = [[2000, 9000, 10, 10], [] as number[]];
    const { service } = relayWith(
      async () => ({}),
      async ({ leaseMs }) => {
        now.mockReturnValue(performance.now() + (durations[leases.push(leaseMs) - 1] ?? 0));
        return [message(leases.length, 'a')];
      },
    );
    while (leases.length < durations.length) await service.relayBatch();
    expect(leases).toEqual([5000, 12_000, 30_000, 5000]);
  });

  it('F74: retries within a second, however long the brokers have been away', async () => {
    const outage = new KafkaClientError('DELIVERY_TIMEOUT', 'no broker', { retriable: true, hint: '' });
    const { service, postponeOutbox } = relayWith(
      () => Promise.reject(outage),
      async () => [message(1, 'a', { attempts: 30 })],
    );
    await service.relayBatch();
    await service.finish();
    expect(postponeOutbox.mock.calls).toMatchObject([[expect.any(String), [{ delayMs: 1000 }]]]);
  });

  it('increases the delay with each attempt, up to a limit', async () => {
    const { postponed } = await relay(
      message(1, 'a', { attempts: 1, payload: TOO_LARGE }),
      message(2, 'b', { attempts: 30, payload: TOO_LARGE }),
    );
    expect(postponed).toEqual([
      { ids: [1], delayMs: 400 },
      { ids: [2], delayMs: MAX_DELAY_MS },
    ]);
  });
});

describe('with a database', () => {
  async function start(resources: AsyncDisposableStack, maxBlockMs: number) {
    const { database } = resources.use(await databaseFixture());
    const cluster = resources.use(await createTestCluster({ topics: [{ name: TOPIC }] }));
    const client = resources.use(createClient({ ...cluster.clientOptions, allowAutoTopicCreation: false }));
    const producer = resources.adopt(client.producer({ maxBlockMs }), (each) => each.close({ timeoutMs: 0 }));
    const [outbox, registry] = [new OutboxRepository(database), new Registry()];
    const service = new OutboxService(
      outbox,
      new RestoreWatch(new PositionRepository(database), client, []),
      producer,
      new OutboxMetrics(registry, outbox),
      { BATCH_MAX_MESSAGES: 2, LEASE_MS: 3_600_000 },
      createLogger({ service: 'test', level: 'silent' }),
    );
    const put = (topic: string, ...keys: string[]) =>
      database
        .insertInto('outbox')
        .values(keys.map((record_key) => ({ message_id: randomUUID(), topic, record_key, payload: PAYLOAD })))
        .execute();
    const relayUntil = (isDone: () => boolean | Promise<boolean>) => until(() => service.relayBatch().then(isDone));
    return { database, cluster, client, outbox, registry, put, relayUntil };
  }

  it('T21: publishes other messages while any number of sends to a missing topic hang, and claims only some of those', {
    tags: 'long',
  }, async () => {
    await using resources = new AsyncDisposableStack();
    const { database, cluster, put, relayUntil } = await start(resources, 3_600_000);
    await put('missing', ...Array.from({ length: 50 }, (_, key) => String(key)));
    await put(TOPIC, 'a', 'b');
    await relayUntil(() => cluster.records(TOPIC).length === 2);
    const claimed = database.selectFrom('outbox').select('id').where('topic', '=', 'missing').where('attempts', '>', 0);
    expect((await claimed.execute()).length).toBeLessThanOrEqual(21);
  });

  it.each([
    ['relay', 3],
    ['database', 0.5],
  ])('T15: a restore is noticed once, although the clock of the %s has been %d hours off', async (whose, hours) => {
    await using resources = new AsyncDisposableStack();
    const { database, client, outbox, put, relayUntil } = await start(resources, 60_000);
    const positions = new PositionRepository(database);
    const publish = () => put(TOPIC, 'a').then(() => relayUntil(() => outbox.isOutboxEmpty()));
    const wrongTime = Date.now() + hours * 3_600_000;
    const clock = resources.use(vi.spyOn(Date, 'now'));
    if (whose === 'database') await positions.transition((stored) => ({ ...stored, publishedUntil: wrongTime }));
    else {
      clock.mockReturnValue(wrongTime);
      await relayUntil(() => true);
      clock.mockRestore();
    }
    await publish();
    const backup = await snapshotOf(database);
    for (let count = 0; count < 5; count += 1) await publish();
    await backup.restore();
    const [first, second] = [new RestoreWatch(positions, client, []), new RestoreWatch(positions, client, [])];
    expect([(await first.check()).standing, (await second.inspect()).standing]).toEqual(['replaying', 'replaying']);
  });

  it('T15: foreign records neither look like a restore, nor hide one', async () => {
    await using resources = new AsyncDisposableStack();
    const { database, client, outbox, put, relayUntil } = await start(resources, 60_000);
    const isCurrent = () => new RestoreWatch(new PositionRepository(database), client, []).isCurrent();
    await relayUntil(() => true);
    const backup = await snapshotOf(database);
    const timestamp = Date.now() + 1_800_000;
    await client.producer().sendAll(TOPIC, [
      { timestamp, value: null },
      { timestamp, value: PAYLOAD },
      { timestamp, value: '{}', headers: { 'message-id': 'copied' } },
    ]);
    expect(await isCurrent()).toBe(true);
    await put(TOPIC, 'a');
    await relayUntil(() => outbox.isOutboxEmpty());
    expect(await isCurrent()).toBe(true);
    await backup.restore();
    expect(await isCurrent()).toBe(false);
  });

  it('T21: keeps a failing message with its reason, and publishes its key once the cause is gone', async () => {
    await using resources = new AsyncDisposableStack();
    const { database, cluster, client, outbox, registry, put, relayUntil } = await start(resources, 100);
    const stuckWork = new StuckWorkRepository(database);
    addFailingItemsGauge(registry, stuckWork, ['outbox']);
    await put('missing', 'a', 'a');
    const code = 'UNKNOWN_TOPIC_OR_PARTITION';
    await relayUntil(async () => (await stuckWork.readFailing(['outbox']))[0]?.code === code);
    expect(await stuckWork.readFailing(['outbox'])).toMatchObject([
      { count: 1, error: expect.stringContaining('topic missing') },
    ]);
    expect(await registry.metrics()).toContain(`seatlog_failing_items{kind="outbox",code="${code}"} 1`);
    expect(await outbox.unexplainedBacklog()).toEqual({ messages: 0, oldestAgeMs: 0 });
    await client.admin().createTopics([{ name: 'missing', partitions: 1, replicationFactor: 1 }]);
    await relayUntil(async () => (await outbox.outboxBacklog()).messages === 0);
    expect(cluster.records('missing')).toHaveLength(2);
    expect(await registry.metrics()).not.toContain('seatlog_failing_items{');
  });
});

it.each(['CreateTime', 'LogAppendTime'])(
  'T15: what it publishes shows a restore, and nothing else, with %s',
  async (type) => {
    await using fixture = await databaseFixture();
    const { database } = fixture;
    await using cluster = await createTestCluster({
      topics: [{ name: 'payment-events', configs: { 'message.timestamp.type': type } }],
    });
    await using client = createClient(cluster.clientOptions);
    const [outbox, positions] = [new OutboxRepository(database), new PositionRepository(database)];
    const watch = () => new RestoreWatch(positions, client, []);
    const [metrics, logger] = [
      new OutboxMetrics(new Registry(), outbox),
      createLogger({ service: 'test', level: 'silent' }),
    ];
    const settings = { BATCH_MAX_MESSAGES: 10, LEASE_MS: 30_000 };
    const service = new OutboxService(outbox, watch(), client.producer({ lingerMs: 20 }), metrics, settings, logger);
    expect(await service.isEmpty()).toBe(false);
    await service.relayBatch();
    const backup = await snapshotOf(database);
    await fixture.apply(...created(orderOf('ann', 1, 1)));
    await service.relayBatch();
    await service.finish();
    expect([cluster.records('payment-events').length, await watch().isCurrent()]).toEqual([1, true]);
    const { publishedUntil: seen } = await positions.readRecovery();
    await backup.restore();
    await outbox.claimOutbox({ claimant: 'late', limit: 1, leaseMs: 1, seen: seen ?? 0 });
    expect(await watch().isCurrent()).toBe(false);
  },
);
