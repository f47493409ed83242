import { databaseFixture } from '@seatlog/booking-database/testing';
import { testServices } from '@seatlog/test-services';
import { expect, it, vi } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';
import { compareClocks, type MeasuredClock } from './clock-checks.ts';

it.each([
  [0, 1500, ['failed: a report']],
  [60_000, 0, ['failed: the clock of PostgreSQL is 60 s ahead of that of Redis']],
  [0, -60_000, ['failed: a report', 'failed: the clock of Redis is 60 s behind that of PostgreSQL']],
])('T34: names the clock that differs from most others: PostgreSQL %i ms, Redis %i ms', (database, redis, expected) => {
  const clocks: MeasuredClock[] = [
    { name: 'PostgreSQL', offsetMs: database, severity: 'failed', reports: ['a report'] },
    { name: 'Redis', offsetMs: redis, severity: 'failed' },
  ];
  expect(compareClocks(clocks).map(({ status, message }) => `${status}: ${message}`)).toEqual(expected);
});

it('T34: doctor reads the clocks of the stores and the brokers', { tags: 'long' }, async () => {
  const { cluster, run } = await withBroker();
  await using stored = await databaseFixture();
  await using services = await testServices();
  const env = { BROKERS: cluster.bootstrapServers, DATABASE_URL: stored.url, REDIS_URL: services.redisUrl };
  expect((await run('doctor', { env })).stdout).toContain('✓ the clocks agree');
  const { now } = Date;
  using _ = vi.spyOn(Date, 'now').mockImplementation(() => now() + 600_000);
  const { code, stdout } = await run('doctor', { env });
  expect([code, stdout.match(/(?<=! the clock of ).*(?= is \d+ s ahead of that of PostgreSQL)/g)]).toEqual([
    0,
    ['broker 1', 'this machine'],
  ]);
});
