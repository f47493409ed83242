import { useVirtualTime } from '@seatlog/local-stack/testing';
import { createLogger, HealthRegistry, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it } from 'vitest';
import { HallService } from './halls/hall.service.ts';
import { SeatStatePublisher } from './seat-states/seat-state-publisher.service.ts';
import { TopicReader } from './topics/topic-reader.service.ts';

const { pass } = useVirtualTime();

it('T20: reports each loop while the brokers and the database fail', async () => {
  const down = new Proxy({}, { get: () => () => Promise.reject(new Error('down')) }) as never;
  const kafka = { admin: () => down } as never;
  const logger = createLogger({ service: 'test', level: 'silent' });
  const [health, shutdown] = [new HealthRegistry(), new Shutdown(logger)];
  const settings = { CONSUMER_GROUP: 'seat-map', WORKER_GROUP: 'db-writer', PARTITION_KEY: 'seat' } as const;
  const halls = new HallService(down, health, { CATALOGUE_REFRESH_MS: 1000 }, logger);
  const services = [
    halls,
    new TopicReader(halls, down, down, down, kafka, shutdown, health, new Registry(), settings, logger),
    new SeatStatePublisher(down, down, kafka, shutdown, settings, logger),
  ];
  for (const service of services) service.onApplicationBootstrap();
  await pass(300_000);
  const stalled = health.stalls().filter(({ reason }) => reason === 'down');
  for (const service of services) await service.beforeApplicationShutdown();
  expect(stalled.map(({ name }) => name)).toEqual(['catalogue', 'seat map', 'seat states', 'seat state maintenance']);
});
