// @module-tag long
import { query } from '@seatlog/local-stack';
import { testServices } from '@seatlog/test-services';
import pg from 'pg';
import { expect, it } from 'vitest';
import { migrate } from './migrate.ts';
import { openMigrationSession } from './migration-session.ts';

const migrations = ['CREATE TABLE sales ()', 'ALTER TABLE sales ADD seat integer'].map((sql, index) => ({
  version: index + 1,
  name: 'sales',
  sql,
  checksum: sql,
}));

it.concurrent.for([
  ['in a transaction', 'BEGIN; CREATE TABLE sales ()'],
  ['between two files', 'SELECT'],
] as const)('takes over from a migration whose client falls silent %s', { timeout: 120_000 }, async ([, sql]) => {
  await using services = await testServices();
  await using silent = await openMigrationSession(services.databaseUrl, 'migrate', {});
  await silent.client.query(sql);
  const messages: string[] = [];
  expect(await migrate(services.databaseUrl, { migrations, onWait: (text) => messages.push(text) })).toEqual([1, 2]);
  expect(messages).toEqual([expect.stringMatching(/^Another upgrade .* process \d+ \(seatlog-migrate, user /)]);
});

it('names the session that a migration waits for, and stops blocking the table when its client has gone', async () => {
  await using services = await testServices();
  const url = services.databaseUrl;
  await migrate(url, { migrations: migrations.slice(0, 1) });
  const report = new pg.Client({ connectionString: url, application_name: 'report' });
  await report.connect();
  await report.query('BEGIN; TABLE sales');
  const stop = new AbortController();
  const stopped = migrate(url, { migrations, signal: stop.signal, onWait: (text) => stop.abort(text) });
  await expect(stopped).rejects.toMatchObject({ code: 'MIGRATION_FAILED' });
  expect(stop.signal.reason).toMatch(/^The migration 0002-sales.sql waits for PostgreSQL's process \d+ \(report, /);
  expect((await query(url, 'TABLE sales')).fields).toEqual([]);
  await report.end();
});
