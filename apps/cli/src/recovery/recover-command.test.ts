// @module-tag long
/** The test plays the services, which do the work. */
import { crc32 } from 'node:zlib';
import { auditShop } from '@seatlog/audit';
import { reservationEvents } from '@seatlog/booking';
import { CatalogueRepository, DeadLetterRepository } from '@seatlog/booking-database';
import { created, databaseFixture, EVENT, orderOf, seat } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { createTicketingTopics } from '@seatlog/provisioning';
import { PositionRepository } from '@seatlog/recovery';
import { SeatLock } from '@seatlog/seat-lock';
import { salesOf } from '@seatlog/seat-lock/testing';
import { testRedis } from '@seatlog/test-services';
import { afterEach, expect, it, vi } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

const topic = reservationEvents.name;
afterEach(() => vi.unstubAllEnvs());

async function startStores() {
  const resources = new AsyncDisposableStack();
  const stored = resources.use(await databaseFixture());
  const { redisUrl } = resources.adopt(await testRedis(), (services) => services.stop());
  const options = { url: redisUrl, clientName: 'test', lockTtlMs: 1, commandTimeoutMs: 60_000 };
  const seatLock = resources.adopt(await SeatLock.connect(options), (each) => each.close());
  const cluster = resources.use(await createTestCluster({ listen: true }));
  const client = resources.use(createClient(cluster.clientOptions));
  const env = { DATABASE_URL: stored.url, REDIS_URL: redisUrl, BROKERS: cluster.bootstrapServers };
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const positions = new PositionRepository(stored.database);
  const repair = async () => {
    await expect.poll(() => positions.readLosses(), { timeout: 60_000 }).toHaveLength(1);
    await positions.markRepaired([1], 3);
  };
  const recover = (flags = '') => runSeatlog(`recover ${flags}`.trim(), { env });
  return {
    ...stored,
    env,
    client,
    seatLock,
    positions,
    repair,
    recover,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

it('T17: says what the brokers and Redis have lost, waits for the services, and audits the earlier orders', async () => {
  await using shop = await startStores();
  const { database, env, positions, recover } = shop;
  await shop.apply(...created(orderOf('ann', 1, 1)).map((event) => ({ ...event, paymentReference: 'free' })));
  await database.deleteFrom('outbox').execute();
  await database.updateTable('orders').set({ payment_reference: null }).execute();
  await database
    .updateTable('events')
    .set({ starts_at: new Date('2999-01-01') })
    .execute();
  const before = [{ partition: 0, topicId: 'former', offset: 1, recordId: null }];
  await positions.replace('reservations', [], before);
  expect(await recover()).toMatchObject({ code: 2, stderr: expect.stringContaining('Run provisioning') });

  await createTicketingTopics(env.BROKERS, 1, 1);
  const dryRun = await recover('--dry-run');
  expect(dryRun.stdout).toMatch(
    /brokers have lost records of reservation-events.*Redis lacks the seats of gala.*admissions.*Dry run/s,
  );
  expect([dryRun.code, await positions.read('reservations')]).toEqual([0, before]);

  const recovering = recover();
  const topicId = (await shop.client.admin().describeTopics([topic]))[0]!.topicId;
  await positions.replaceAfterLoss({ name: 'reservations', topic }, before, [{ partition: 0, topicId, offset: 0 }]);
  await shop.repair();
  await shop.seatLock.reconcile(EVENT, [seat(1)], new CatalogueRepository(database));
  expect(await recovering).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/3 orders that were only in the log.*1 sold.*not compared.*no violations/s),
  });
});

it('gives a Redis with older data its lost sales, without a booking API, but not in a dry run', async () => {
  await using shop = await startStores();
  const { database, seatLock, recover } = shop;
  await createTicketingTopics(shop.env.BROKERS, 1, 1);
  await seatLock.reconcile(EVENT, [seat(1)], salesOf([]));
  await shop.apply(...created(orderOf('ann', 1, 1)).map((event) => ({ ...event, paymentReference: 'free' })));
  await database.deleteFrom('outbox').execute();
  await database.updateTable('orders').set({ payment_reference: null }).execute();
  await database
    .updateTable('events')
    .set({ starts_at: new Date('2999-01-01') })
    .execute();
  // This explains to the audit why the log does not have the order.
  await shop.positions.addLoss(topic);
  await shop.repair();
  await recover('--dry-run');
  expect(await seatLock.readSeats([seat(1)])).toMatchObject([{ state: 'FREE' }]);
  expect(await recover()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/Redis lacked 1 sale or cancellation of a seat.*1 order, .*no violations/s),
  });
  expect(await seatLock.readSeats([seat(1)])).toMatchObject([{ state: 'SOLD' }]);
});

it('T15: gives up the records that retention has deleted only with --accept-loss', async () => {
  await using shop = await startStores();
  const { client, positions, recover } = shop;
  await createTicketingTopics(shop.env.BROKERS, 1, 1);
  await client.producer().send({ topic: reservationEvents, key: seat(1), value: created(orderOf('ann', 1, 1))[0]! });
  await client.admin().commitOffsets('db-writer', [{ topic, partition: 0, offset: 1 }]);
  await client.admin().deleteRecords([{ topic, partition: 0, offset: 1 }]);
  expect(await recover()).toMatchObject({ code: 1, stdout: expect.stringContaining('--accept-loss') });
  expect(await recover('--accept-loss --dry-run')).toMatchObject({ code: 0 });
  expect(await positions.read('reservations')).toEqual([]);
  const [result] = await Promise.all([recover('--accept-loss'), shop.repair()]);
  expect(result).toMatchObject({ code: 0, stdout: expect.stringContaining('1 record of an order is given up') });
  expect(await positions.read('reservations')).toMatchObject([{ offset: 1 }]);
});

it('T19: frees a sold seat whose order is in neither the database nor the log only with --accept-loss', async () => {
  await using shop = await startStores();
  const { database, env, recover } = shop;
  await createTicketingTopics(env.BROKERS, 1, 1);
  await database
    .updateTable('events')
    .set({ starts_at: new Date('2999-01-01') })
    .execute();
  const sale = created(orderOf('ann', 1, 1))[0]!;
  await shop.seatLock.reconcile(EVENT, [seat(1)], salesOf([sale]));
  const stateOfSeat = async () => (await shop.seatLock.readSeats([seat(1)]))[0]?.state;
  for (const flags of ['', '--dry-run']) {
    const { code, stdout } = await recover(flags);
    expect([code, stdout]).toEqual([1, expect.stringContaining(`${seat(1)}, order ${sale.orderId}`)]);
    expect(stdout).toContain('Redis has 1 seat as sold whose order is not in the database');
    expect(stdout).not.toContain('up to date');
  }
  expect([(await recover('--accept-loss --dry-run')).code, await stateOfSeat()]).toEqual([0, 'SOLD']);
  const [result] = await Promise.all([recover('--accept-loss'), shop.repair()]);
  expect(result).toMatchObject({ code: 0, stdout: expect.stringMatching(/on sale again.*no violations.*up to date/s) });
  expect(await stateOfSeat()).toBe('FREE');

  const record = { topic, partition: 0, offset: 0, keyBytes: null, valueBytes: null, headers: [], timestamp: 0 };
  await new DeadLetterRepository(database).parkRecords([{ record, code: 'INVALID', message: '', attempts: 1 }]);
  const failed = await recover();
  expect([failed.code, failed.stdout]).toEqual([1, expect.not.stringContaining('up to date')]);
  expect(failed.stdout).toMatch(/✗ 1 violation$/m);
});

it('T15: the audit reports a log that has another record at the position of the workers', async () => {
  await using shop = await startStores();
  const { client, env, positions } = shop;
  await createTicketingTopics(env.BROKERS, 1, 1);
  const [timestamp, value] = [Date.now(), Buffer.from(JSON.stringify(created(orderOf('ann', 1, 1))[0]))];
  await client.producer().send({ topic, timestamp, key: seat(1), value });
  const topicId = (await client.admin().describeTopics([topic]))[0]!.topicId;
  await positions.replace('reservations', [], [{ partition: 0, topicId, offset: 0 }]);
  const rulesWith = async (recordId: string) => {
    const moves = [{ partition: 0, offset: 1, recordId }];
    await positions.move(
      'reservations',
      moves,
      () => {},
      async () => {},
    );
    const endpoints = { databaseUrl: env.DATABASE_URL, redisUrl: env.REDIS_URL, brokers: env.BROKERS };
    return (await auditShop(endpoints, { timeoutMs: 0 })).violations.map(({ rule }) => rule);
  };
  expect(await rulesWith(`0/${timestamp}/${crc32(value)}`)).not.toContain('log-diverged');
  expect(await rulesWith(`0/${timestamp}/${crc32('another')}`)).toContain('log-diverged');
});
