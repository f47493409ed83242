// @module-tag long
import type { Migration } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import { testServices } from '@seatlog/test-services';
import pg from 'pg';
import { expect, it } from 'vitest';
import { migrate } from './migrate.ts';

const BUILD = "FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";

it.each([
  ['lets writes continue', '-- By seat; and why.\nCREATE INDEX by_seat ON sales (seat);', 'written'],
  ['blocks writes if its file has other statements', 'SELECT; CREATE INDEX by_seat ON sales (seat);', '55P03'],
])('a new index %s, and is finished by the next starts after an interruption', async (_, text, outcome) => {
  await using services = await testServices();
  const url = services.databaseUrl;
  const migrations = ['CREATE TABLE sales (seat integer)', text].map(
    (sql, index): Migration => ({ version: index + 1, name: 'sales', sql, checksum: sql }),
  );
  await migrate(url, { migrations: migrations.slice(0, 1) });
  // The build waits for this transaction, which stands for the time that a large table needs.
  const worker = new pg.Client(url);
  await worker.connect();
  await worker.query('BEGIN; INSERT INTO sales VALUES (1)');
  const untilBuilding = () => expect.poll(async () => (await query(url, `SELECT ${BUILD}`)).rowCount).toBe(1);

  const interrupted = migrate(url, { migrations }).catch((error: unknown) => error);
  await untilBuilding();
  const write = query(url, 'SET lock_timeout = 100; INSERT INTO sales VALUES (2)');
  expect(
    await write.then(
      () => 'written',
      ({ code }: pg.DatabaseError) => code,
    ),
  ).toBe(outcome);
  await query(url, `SELECT pg_cancel_backend(pid) ${BUILD}`);
  expect(await interrupted).toMatchObject({ code: 'MIGRATION_FAILED' });

  const starts = Promise.all([migrate(url, { migrations }), migrate(url, { migrations })]);
  await untilBuilding();
  await worker.end();
  expect((await starts).flat()).toEqual([2]);
  expect((await query(url, "SELECT indisvalid FROM pg_index WHERE indrelid = 'sales'::regclass")).rows).toEqual([
    { indisvalid: true },
  ]);
});
