import { setTimeout as sleep } from 'node:timers/promises';
import { DeadLetterRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { freePort, query } from '@seatlog/local-stack';
import { expect, it } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';

it('T20: doctor warns of a dead letter and fails for a stall, each with its record and its remedy', async () => {
  const { cluster, run } = await withBroker();
  await using stored = await databaseFixture();
  const doctor = () => run('doctor', { env: { BROKERS: cluster.bootstrapServers, DATABASE_URL: stored.url } });
  expect((await doctor()).stdout).toContain('✓ no service reports work that is stuck');

  const record = { topic: 'payment-events', partition: 2, offset: 5, keyBytes: null, valueBytes: null };
  await new DeadLetterRepository(stored.database).parkRecords([{ record, code: 'X', message: '', attempts: 1 }]);
  expect(await doctor()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/! .*payment-events-2 at offset 5 is parked\n.*seatlog dead-letters/),
  });

  const stall = {
    name: 'replay of refunds',
    code: 'REPLAY',
    sinceMs: 60_000,
    reason: 'cannot replay refund-events-0 at offset 1',
  };
  const waiting = {
    name: 'mails',
    code: 'AWAITS_REPLAY',
    sinceMs: 70_000,
    reason: 'it waits for the replay of the log',
  };
  await new StuckWorkRepository(stored.database).announceStalls('fulfilment', [waiting, stall], 3_600_000);
  const stuck = await doctor();
  expect(stuck.stdout).not.toContain(waiting.reason);
  expect(stuck).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/✗ fulfilment: replay of refunds .* at offset 1\n.*seatlog recover/),
  });
});

it('doctor does not ask a cluster that it cannot reach about the consumers', { tags: 'long' }, async () => {
  const { run } = await withBroker();
  await using stored = await databaseFixture();
  const env = { BROKERS: `127.0.0.1:${await freePort()}`, DATABASE_URL: stored.url };
  const { code, stdout } = await run('doctor', { env });
  expect([code, stdout]).toEqual([1, expect.stringContaining('no service reports work that is stuck')]);
  expect(stdout).not.toContain('progress of the consumers');
});

it('T24: doctor names the partition and the member that make no progress, but not a backlog that shrinks', {
  tags: 'long',
}, async () => {
  const { cluster, run } = await withBroker();
  await using stored = await databaseFixture();
  await using client = createClient(cluster.clientOptions);
  const doctor = () => run('doctor', { env: { BROKERS: cluster.bootstrapServers, DATABASE_URL: stored.url } });
  const topic = 'reservation-events';
  await client.admin().createTopics([{ name: topic, partitions: 2 }]);
  const old = { partition: 1, value: 'order', timestamp: Date.now() - 60_000 };
  await client.producer().sendAll(
    topic,
    Array.from({ length: 1000 }, () => old),
  );
  await client.admin().commitOffsets('db-writer', [{ topic, partition: 1, offset: 0 }]);
  expect(await doctor()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/! .* no progress in reservation-events-1, .*\n.*no member reads them/),
  });

  const consumer = client.consumer({ groupId: 'db-writer', groupInstanceId: 'worker-2', topics: [topic] });
  const polls = consumer.polls({ maxRecords: () => 1 })[Symbol.asyncIterator]();
  await polls.next();
  expect(await doctor()).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/✗ .* no progress in reservation-events-1, where .*\n.*log of worker-2 on/),
  });

  const checking = doctor();
  while (await Promise.race([checking.then(() => false), sleep(200, true)])) await (await polls.next()).value.commit();
  await polls.return?.();
  expect(await checking).toMatchObject({ code: 0, stdout: expect.not.stringContaining('progress') });
});

it('F7: doctor fails while PostgreSQL cannot write a file, but not if a limit forbids that', async () => {
  const { cluster, run } = await withBroker();
  await using stored = await databaseFixture();
  const doctor = (setting: string) => {
    const DATABASE_URL = `${stored.url}?options=${encodeURIComponent(`-c ${setting}`)}`;
    return run('doctor', { env: { BROKERS: cluster.bootstrapServers, DATABASE_URL } });
  };
  expect((await doctor('temp_file_limit=0')).stdout).toContain('✓ no service reports work that is stuck');
  await query(
    stored.url,
    `CREATE FUNCTION public.generate_series(integer, integer) RETURNS SETOF integer LANGUAGE plpgsql
    AS 'BEGIN RAISE disk_full; END'`,
  );
  expect(await doctor('search_path=public,pg_catalog')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('✗ the disk of PostgreSQL is full'),
  });
});
