// @module-tag long
import { eventStatistics, seatReturnedEvents } from '@seatlog/booking';
import { StuckWorkRepository } from '@seatlog/booking-database';
import { cancelled, created, databaseFixture, NOW, orderOf, PRICE, seat } from '@seatlog/booking-database/testing';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { PositionRepository } from '@seatlog/recovery';
import { createLogger, HealthRegistry } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import { RecountService } from './recount.service.ts';
import { StoredStatistics } from './stored-statistics.service.ts';

it('T17, T20: counts the orders of the database once after the brokers have lost their data, and reports stalls', async () => {
  await using stored = await databaseFixture();
  const topic = { name: eventStatistics.name, partitions: 1, replicationFactor: 1 };
  await using cluster = await createTestCluster({ topics: [{ name: topic.name }] });
  await using client = createClient(cluster.clientOptions);
  const statistics = new StoredStatistics(client, createLogger({ service: 'test', level: 'silent' }));
  const signal = new AbortController().signal;
  const totals = async () => {
    const minutes = (await statistics.read(['gala'], signal)).minutesOf('gala');
    return (['orders', 'cancellations', 'revenue'] as const).map((name) =>
      minutes.reduce((sum, each) => sum + each[name], 0),
    );
  };
  const [kept, ended] = [orderOf('ann', 1, 1, 2), orderOf('bob', 1, 3, 4)];
  const events = [
    ...[kept, ended].flatMap(created),
    ...seatReturnedEvents(ended, [seat(3)], NOW),
    ...cancelled({ ...ended, seats: ended.seats.slice(1) }),
  ];
  await stored.apply(...events);
  const count = (some: typeof events) =>
    statistics.update(client.producer(), ['gala'], signal, (tally) => some.forEach((event) => tally.count(event, 0)));
  await count(events);
  expect(await totals()).toEqual([2, 1, 2 * PRICE]);

  await client.admin().deleteTopics([topic.name]);
  // A producer's request for metadata may have created it again.
  await client.admin().createTopics([topic], { ifNotExists: true });
  // A retry has published this record again.
  await count(created(kept).slice(0, 1));
  expect(await totals()).toEqual([1, 0, PRICE]);
  const positions = new PositionRepository(stored.database);
  await positions.replaceAfterLoss({ name: 'any', topic: 'any' }, [], [{ partition: 0, topicId: 'new', offset: 0 }]);
  await positions.markRepaired([1], 0);
  const [health, release] = [new HealthRegistry(), Promise.withResolvers<void>()];
  const hanging = vi.spyOn(statistics, 'update').mockImplementationOnce(async (...parameters) => {
    await release.promise;
    return statistics.update(...parameters);
  });
  const logger = createLogger({ service: 'test', level: 'silent' });
  const configuration = { CONSUMER_GROUP: 'statistics', DATABASE_URL: stored.url };
  const service = new RecountService(client, statistics, configuration, health, logger);
  await service.onModuleInit();
  service.onApplicationBootstrap();
  try {
    await expect.poll(() => hanging).toHaveBeenCalled();
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60_000);
    const stalls = health.stalls().filter(({ name }) => name === 'recount');
    clock.mockRestore();
    vi.spyOn(health, 'stalls').mockReturnValue(stalls);
    release.resolve();
    await expect.poll(totals, { timeout: 60_000 }).toEqual([2, 1, 2 * PRICE]);
    await expect
      .poll(() => new StuckWorkRepository(stored.database).readStalls())
      .toMatchObject([{ service: 'event-statistics', name: 'recount' }]);
  } finally {
    await service.onModuleDestroy();
  }
});
