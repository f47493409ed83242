import { SecretWatch } from '@seatlog/booking-database/nest';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { createLogger, HealthRegistry, Registry } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it } from 'vitest';
import { CatalogueService } from './catalogue/catalogue.service.ts';
import { BacklogService } from './overload/backlog.service.ts';
import { RecoveryService } from './recovery/recovery.service.ts';
import { QueueLogService } from './waiting-room/queue-log.service.ts';

const { pass } = useVirtualTime();

it('T20: reports each loop while the brokers and the database fail', async () => {
  const down = new Proxy({}, { get: () => () => Promise.reject(new Error('down')) }) as never;
  const kafka = { admin: () => down, producer: () => down } as never;
  const logger = createLogger({ service: 'test', level: 'silent' });
  const [health, shutdown] = [new HealthRegistry(), new Shutdown(logger)];
  const settings = { CATALOGUE_REFRESH_MS: 1000, PARTITION_KEY: 'seat' } as const;
  const secrets = { TOKEN_SECRET: 'secret', FORMER_TOKEN_SECRETS: [] };
  const recovery = new RecoveryService(down, kafka, health, { CONSUMER_GROUP: 'db-writer' }, logger);
  const services = [
    new CatalogueService(down, down, down, recovery, down, shutdown, health, settings, logger),
    new BacklogService(kafka, health, recovery, shutdown, { SEAT_LOCK_TTL_MS: 600_000 }, logger),
    new QueueLogService(kafka, health, { WAITING_ROOM: 'auto' }, logger),
    new SecretWatch(down, 'booking-api', secrets, new Registry(), logger),
  ];
  for (const service of services) service.onApplicationBootstrap();
  await pass(60_000);
  const stalled = health.stalls().filter(({ reason }) => reason.includes('down'));
  for (const each of services)
    await ('onModuleDestroy' in each ? each.onModuleDestroy() : each.onApplicationShutdown());
  expect(stalled.map(({ name }) => name)).toEqual(['catalogue', 'backlog', 'waiting room', 'token secrets']);
});
