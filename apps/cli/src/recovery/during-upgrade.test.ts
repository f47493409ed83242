// @module-tag long
// @module-tag pg-dump
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMigrations } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { expect, it, onTestFinished } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

const VERSION_OF_0_9 = 22;
const STATE = `SELECT (SELECT max(version) FROM schema_migrations) AS version, count(*) AS indexes,
  count(*) FILTER (WHERE NOT indisvalid) AS invalid FROM pg_index`;

/** The steps are the start and the end of each change of the schema, and the row that records a migration. */
const interruptAt = (step: number): string => `
  CREATE SCHEMA fault; CREATE SEQUENCE fault.steps;
  CREATE PROCEDURE fault.step() LANGUAGE plpgsql AS $$ BEGIN
    IF current_setting('application_name') <> 'seatlog-migrate' THEN RETURN; END IF;
    IF nextval('fault.steps') = ${step} THEN RAISE 'interrupted'; END IF;
  END $$;
  CREATE FUNCTION fault.on_change() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN CALL fault.step(); END';
  CREATE FUNCTION fault.on_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN CALL fault.step(); RETURN NULL; END';
  CREATE TRIGGER step AFTER INSERT ON schema_migrations EXECUTE FUNCTION fault.on_row();
  CREATE EVENT TRIGGER step_starts ON ddl_command_start EXECUTE FUNCTION fault.on_change();
  CREATE EVENT TRIGGER step_ends ON ddl_command_end EXECUTE FUNCTION fault.on_change()`;

const definitionsOf = (url: string): string =>
  String(execFileSync('pg_dump', ['--schema-only', url])).replace(/^(\\(un)?restrict |ALTER .*\(pg_attver=).*/gm, '');

async function oldShop() {
  const services = await testServices();
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-upgrade-'));
  onTestFinished(() => services.stop().finally(() => rmSync(folder, { recursive: true })));
  const url = services.databaseUrl;
  await migrate(url, { migrations: readMigrations().slice(0, VERSION_OF_0_9) });
  await query(url, "INSERT INTO contacts (order_id, name, search_text) VALUES (gen_random_uuid(), 'Ann', '')");
  const file = join(folder, 'shop.dump');
  const backup = (DATABASE_URL = url) => runSeatlog(['backup', file], { env: { DATABASE_URL } });
  const restore = (DATABASE_URL = url, from = file) =>
    runSeatlog(['restore', from, '--yes', '--save-to', mkdtempSync(join(folder, 'undo-'))], { env: { DATABASE_URL } });
  const untilSession = (condition: string) => {
    const sessions = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND ${condition}`;
    return expect.poll(async () => (await query(url, sessions)).rowCount, { timeout: 60_000 }).toBeGreaterThan(0);
  };
  return { url, file, backup, restore, untilSession };
}

/** Another program reads the contacts in a transaction, until the returned function is called. */
async function startReport(url: string): Promise<() => void> {
  const psql = spawn('psql', ['--quiet', '--no-psqlrc', url]);
  onTestFinished(() => void psql.kill());
  psql.stdin.write('BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE contacts;\n');
  await once(psql.stdout, 'data');
  return () => void psql.stdin.end();
}

it('T22: restores a backup from after each step of the upgrade from 0.9.0', { timeout: 300_000 }, async () => {
  const { url, backup, restore } = await oldShop();
  const name = new URL(url).pathname.slice(1);
  const copy = Object.assign(new URL(url), { pathname: `${name}_copy` }).href;
  const restored = new Map<string, string>();
  for (let step = 1, isInterrupted = true; isInterrupted; step += 1) {
    await query(url, `CREATE DATABASE ${name}_copy TEMPLATE ${name}`);
    await query(copy, interruptAt(step));
    const outcome = await migrate(copy).then(() => 'upgraded', String);
    expect(outcome).toMatch(/(interrupted|upgraded)$/);
    isInterrupted = outcome !== 'upgraded';
    await query(copy, 'DROP SCHEMA fault CASCADE');
    const state = JSON.stringify((await query(copy, STATE)).rows);
    if (!restored.has(state)) {
      expect(await backup(copy), state).toMatchObject({ code: 0 });
      await query(copy, "UPDATE contacts SET name = 'Bob'");
      expect(await restore(copy), state).toMatchObject({ code: 0 });
      expect((await query(copy, 'SELECT name FROM contacts')).rows).toEqual([{ name: 'Ann' }]);
      expect(await migrate(copy)).toEqual([]);
      restored.set(state, definitionsOf(copy));
    }
    await query(url, `DROP DATABASE ${name}_copy WITH (FORCE)`);
  }
  // None of the two indexes of migration 25 exists, or the build of one has begun or ended.
  expect([...restored.keys()].filter((state) => state.includes('"version":24'))).toHaveLength(5);
  await migrate(url);
  for (const [state, definitions] of restored) expect(definitions, state).toBe(definitionsOf(url));
});

it('lets a restore wait for an upgrade that builds an index, and saves the upgraded tables', async () => {
  const { url, backup, restore, untilSession } = await oldShop();
  await backup();
  const endReport = await startReport(url);
  const upgrade = migrate(url);
  await untilSession("wait_event = 'virtualxid'");
  const restoring = restore();
  await untilSession("application_name = 'seatlog-restore'");
  endReport();
  expect(await upgrade).toHaveLength(readMigrations().length - VERSION_OF_0_9);
  const { code, stdout } = await restoring;
  expect(code).toBe(0);
  const undone = await restore(url, /To undo this, restore (.*)/.exec(stdout)![1]);
  expect(undone).toMatchObject({ code: 0, stderr: expect.not.stringContaining('lacks') });
});

it('backs up the rows of a table that a migration rewrites meanwhile', async () => {
  const { url, backup, restore, untilSession } = await oldShop();
  const endReport = await startReport(url);
  const migrations = readMigrations().slice(0, VERSION_OF_0_9 + 1);
  const last = migrations.pop()!;
  const rewrite = { ...last, sql: `${last.sql}; ALTER TABLE contacts ALTER name TYPE text USING name || ''` };
  const upgrade = migrate(url, { migrations: [...migrations, rewrite] });
  await untilSession("wait_event = 'relation'");
  const backingUp = backup();
  await untilSession("wait_event = 'relation' AND application_name = 'pg_dump'");
  endReport();
  await upgrade;
  expect([await backingUp, await restore()]).toMatchObject([{ code: 0 }, { code: 0 }]);
  expect((await query(url, 'SELECT name FROM contacts')).rows).toEqual([{ name: 'Ann' }]);
});

it('keeps the triggers with pg_restore alone, and with a dump of only the tables', async () => {
  const { url, file, backup, restore } = await oldShop();
  const empty = () => query(url, 'DROP SCHEMA public CASCADE; CREATE SCHEMA public');
  await empty();
  await migrate(url);
  const definitions = definitionsOf(url);
  await backup();
  await empty();
  execFileSync('pg_restore', ['--single-transaction', '--schema=public', `--dbname=${url}`, file]);
  expect(definitionsOf(url)).toBe(definitions);

  execFileSync('pg_dump', ['--format=custom', '--table=public.*', `--file=${file}`, url]);
  await empty();
  for (const target of ['an empty database', 'a shop']) {
    expect(await restore(), target).toMatchObject({ code: 0, stderr: expect.not.stringContaining('warning') });
    expect([await migrate(url), definitionsOf(url)], target).toEqual([[], definitions]);
  }
});
