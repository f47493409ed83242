import { createLogger, HealthRegistry, Registry } from '@seatlog/service';
import { sql } from 'kysely';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { openDatabase } from '../connection/database.ts';
import { databaseFixture } from '../testing/database-fixture.ts';
import { DiskRepository } from './disk-repository.ts';
import { DiskWatch } from './disk-watch.ts';
import { SecretRepository } from './secret-repository.ts';
import { SecretWatch } from './secret-watch.ts';

const stored = await databaseFixture();
afterAll(() => stored[Symbol.asyncDispose]());

const [OLD, NEW] = ['o'.repeat(32), 'n'.repeat(32)];

async function start(service: string, TOKEN_SECRET: string, ...FORMER_TOKEN_SECRETS: string[]) {
  const log: string[] = [];
  const logger = createLogger({ service, level: 'warn', destination: { write: (line) => void log.push(line) } });
  const [secrets, registry] = [new SecretRepository(stored.database), new Registry()];
  const announced = Promise.withResolvers<void>();
  const { announceSecrets } = secrets;
  secrets.announceSecrets = (...given) => announceSecrets(...given).then(announced.resolve);
  const watch = new SecretWatch(secrets, service, { TOKEN_SECRET, FORMER_TOKEN_SECRETS }, registry, logger);
  watch.onApplicationBootstrap();
  onTestFinished(() => watch.onModuleDestroy());
  await announced.promise;
  return { watch, log, registry };
}

it('T18: services notice different secrets, but not the steps of a rotation', async () => {
  const [api, fulfilment] = [await start('booking-api', OLD), await start('fulfilment', NEW)];
  expect([await api.watch.isShared(), await fulfilment.watch.isShared()]).toEqual([false, false]);
  expect(api.log.join()).toMatch(/fulfilment.*different token secrets.*FORMER_TOKEN_SECRETS/);
  expect(api.log.join()).not.toMatch(/oooo|nnnn/);
  expect(await fulfilment.registry.metrics()).toContain('seatlog_token_secret_mismatches 1');

  await api.watch.onModuleDestroy();
  const rotating = [await start('booking-api', OLD, NEW), await start('booking-api', NEW, OLD), fulfilment];
  for (const { watch } of rotating) await expect.poll(() => watch.isShared()).toBe(true);

  for (const { watch } of rotating) await watch.onModuleDestroy();
  const { log } = await start('booking-api', NEW);
  await expect.poll(() => log.join()).toContain('signed with an earlier TOKEN_SECRET are refused');
});

it('F7: a service is alive but not ready while PostgreSQL cannot write a file', { tags: 'long' }, async () => {
  const options = encodeURIComponent('-c search_path=public,pg_catalog');
  await using database = openDatabase({ url: `${stored.url}?options=${options}`, applicationName: 'test' });
  const [health, registry] = [new HealthRegistry(), new Registry()];
  const disk = new DiskRepository(database);
  void new DiskWatch(disk, health, registry);
  await sql`
    CREATE FUNCTION public.generate_series(integer, integer) RETURNS SETOF integer LANGUAGE plpgsql
    AS 'BEGIN RAISE disk_full; END'`.execute(database);
  await expect
    .poll(() => health.ready())
    .toMatchObject({ status: 'unavailable', checks: { disk: { status: 'down' } } });
  expect([health.live().status, await registry.metrics()]).toEqual(['ok', expect.stringContaining('_disk_full 1')]);
  await sql`DROP FUNCTION public.generate_series`.execute(database);
  await expect.poll(() => health.ready()).toMatchObject({ status: 'ok' });

  // The check really writes a file.
  await using limited = openDatabase({
    url: `${stored.url}?options=-c%20temp_file_limit%3D0`,
    applicationName: 'test',
  });
  await expect(new DiskRepository(limited).isDiskFull()).rejects.toMatchObject({ code: '53400' });
});
