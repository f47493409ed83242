import { randomUUID } from 'node:crypto';
import { createLogger, HealthRegistry } from '@seatlog/service';
import { sql } from 'kysely';
import { expect, it, onTestFinished, vi } from 'vitest';
import { databaseFixture } from '../testing/database-fixture.ts';
import { setPublicMark } from './public-mark.ts';
import { openGatedDatabase } from './schema-gate.ts';

const logger = createLogger({ service: 'test', level: 'silent' });

async function statusAtStart(url: string, worksWithoutDatabase = false, isPublic?: boolean): Promise<string> {
  const [health, stopping] = [new HealthRegistry(), new AbortController()];
  const service = { health, logger, stopping: stopping.signal, worksWithoutDatabase, isPublic };
  const { database, checked } = openGatedDatabase({ url, applicationName: 'test' }, service);
  await checked;
  stopping.abort();
  await database.destroy();
  return (await health.ready()).status;
}

it.each([
  ['has another name', "name = 'other'", 'ok'],
  ['has another number', 'version = 10002', 'ok'],
  ['is missing', "name = 'other', checksum = 'other'", 'unavailable'],
])('T35: if a migration %s in the database (%s), a service is %s', async (_, change, status) => {
  await using stored = await databaseFixture();
  await sql.raw(`UPDATE schema_migrations SET ${change} WHERE version = 27`).execute(stored.database);
  expect(await statusAtStart(stored.url)).toBe(status);
  expect(await statusAtStart(stored.url, true)).toBe(status);
});

it('does not wait for a migration that was saved after the local stack had migrated', async () => {
  await using stored = await databaseFixture();
  await sql`DELETE FROM schema_migrations WHERE version = 27`.execute(stored.database);
  vi.stubEnv('SEATLOG_MIGRATED', 'true');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await statusAtStart(stored.url)).toBe('ok');
});

it('warns, and lets a service start, if its role may not read the migrations', async () => {
  await using stored = await databaseFixture();
  const url = new URL(stored.url);
  url.username = `role_${randomUUID().slice(0, 8)}`;
  url.password = 'secret';
  await sql.raw(`CREATE ROLE ${url.username} LOGIN PASSWORD 'secret'`).execute(stored.database);
  const warn = vi.spyOn(logger, 'warn');
  onTestFinished(() => warn.mockRestore());
  expect(await statusAtStart(url.href)).toBe('ok');
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('SELECT on schema_migrations'));
});

it('lets only a service that works without the database start while that is unavailable', async () => {
  await using stored = await databaseFixture();
  const url = `${stored.url}_missing`;
  expect(await statusAtStart(url)).toBe('unavailable');
  expect(await statusAtStart(url, true)).toBe('ok');
});

it("E14: a service with the settings of a demo is not ready on a public shop's database", async () => {
  await using stored = await databaseFixture();
  const statuses = () =>
    Promise.all([true, false, undefined].map((isPublic) => statusAtStart(stored.url, false, isPublic)));
  await setPublicMark(stored.database, true);
  expect(await statuses()).toEqual(['ok', 'unavailable', 'ok']);
  await setPublicMark(stored.database, false);
  expect(await statuses()).toEqual(['ok', 'ok', 'ok']);
});
