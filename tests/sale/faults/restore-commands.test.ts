// @module-tag long
/** Runs `seatlog backup` and `seatlog restore` as a role that owns its database and is no superuser. */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readMigrations } from '@seatlog/booking-database';
import { query, repositoryRoot } from '@seatlog/local-stack';
import { migrate, putOnSale } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { describe, expect, it, onTestFinished } from 'vitest';

async function startDatabase(schema = 'public') {
  const services = await testServices();
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-restore-'));
  onTestFinished(() => (rmSync(folder, { recursive: true }), services.stop()));
  const address = new URL(services.databaseUrl);
  const admin = (text: string) => query(services.databaseUrl, text);
  address.username = address.password = `shop_${randomUUID().slice(0, 8)}`;
  await admin(`CREATE ROLE ${address.username} LOGIN PASSWORD '${address.password}'`);
  await admin(`ALTER DATABASE ${address.pathname.slice(1)} OWNER TO ${address.username}`);
  await admin(`ALTER ROLE ${address.username} SET search_path = "${schema}", public`);
  const url = address.href;
  await query(url, `CREATE SCHEMA IF NOT EXISTS "${schema}"`);
  const spawn = (command: string, args: readonly string[], variables = {}) => {
    const env = { ...process.env, DATABASE_URL: url, REDIS_URL: '', BROKERS: '', ...variables };
    return spawnSync(command, args, { cwd: folder, env, encoding: 'utf8' });
  };
  const seatlog = (line: string, variables = {}) =>
    spawn(process.execPath, [join(repositoryRoot, 'apps/cli/src/main.ts'), ...line.split(' ')], variables);
  const sections = [{ name: 'A', rows: 1, seatsPerRow: 2, price: 100 }];
  return {
    url,
    admin,
    folder,
    seatlog,
    pgDump: (...args: string[]) => spawn('pg_dump', ['--format=custom', '--file=seatlog.dump', ...args, url]),
    file: join(folder, 'seatlog.dump'),
    addEvent: (eventId: string) =>
      putOnSale(url, { eventId, name: eventId, startsAt: new Date(0), currency: 'EUR', sections }),
    /** Definitions, grants, rows and sequences, but not the state of the replay. */
    dump: () =>
      spawn('pg_dump', ['--exclude-table-data=*.recovery', url]).stdout.replaceAll(
        /^(\\(un)?restrict |ALTER .*\(pg_attver=).*/gm,
        '',
      ),
  };
}

const RESTORE = 'restore seatlog.dump --yes';

describe('T15: seatlog restore', { tags: 'pg-dump' }, () => {
  it.each([
    ['Tickets', 'seatlog backup'],
    ['public', 'pg_dump'],
  ])('restores the tables of the shop in the schema %s, and no others, from %s', async (schema, program) => {
    const { url, admin, seatlog, pgDump, addEvent, dump } = await startDatabase(schema);
    const reader = `reports_${randomUUID().slice(0, 8)}`;
    await admin(`CREATE SCHEMA extensions; CREATE EXTENSION pg_stat_statements; CREATE ROLE ${reader}`);
    await query(url, 'CREATE TABLE public.orders_archive (id serial PRIMARY KEY, name text)');
    await migrate(url, { allowOtherTables: true });
    await addEvent('before');
    await query(
      url,
      `GRANT SELECT ON orders TO PUBLIC, ${reader}; INSERT INTO log_losses (topic) VALUES ('public.ü'), ('\\.')`,
    );
    expect(program === 'pg_dump' ? pgDump() : seatlog('backup seatlog.dump')).toMatchObject({ status: 0 });
    await query(url, `INSERT INTO orders_archive (name) VALUES ('after'); REVOKE ALL ON orders FROM ${reader}`);
    await admin(`DROP ROLE ${reader}`);
    const before = dump();
    await addEvent('after');
    const after = dump();
    expect(seatlog('restore seatlog.dump --check')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('0 orders of 1 event'),
    });
    expect(dump()).toBe(after);
    expect(seatlog(RESTORE)).toMatchObject({
      status: 0,
      stderr: expect.stringContaining(`role "${reader}" does not exist`),
    });
    expect(dump()).toBe(before);
    expect((await query(url, 'SELECT cardinality(pending) FROM recovery')).rows).toEqual([{ cardinality: 4 }]);
  });

  it('migrates a backup of the first release, as the guide of release 0.5.0 made it', async () => {
    const { url, seatlog, pgDump } = await startDatabase();
    await migrate(url, { migrations: readMigrations().slice(0, 1) });
    pgDump('--schema="public"');
    await migrate(url);
    expect(seatlog(RESTORE)).toMatchObject({ status: 0, stdout: expect.stringContaining('migrated') });
    expect(await migrate(url)).toEqual([]);
  });

  it('says why it cannot restore or back up, and changes nothing', { tags: 'long' }, async () => {
    const { url, seatlog, pgDump, folder, file, addEvent, dump } = await startDatabase();
    const expectRefusal = (message: RegExp, line = RESTORE, variables = {}) => {
      const before = dump();
      expect(seatlog(line, variables)).toMatchObject({ status: 2, stderr: expect.stringMatching(message) });
      expect([dump(), before]).toEqual([before, expect.stringContaining('after')]);
    };
    pgDump();
    await migrate(url);
    await addEvent('after');
    expectRefusal(/has no shop/);
    pgDump();
    expectRefusal(/add --yes/, 'restore seatlog.dump');
    expectRefusal(/pg_restore is not installed.*postgresql-client/s, RESTORE, { PATH: folder });
    writeFileSync(join(folder, 'pg_dump'), '#!/bin/sh\necho "pg_dump (PostgreSQL) 9.6"', { mode: 0o755 });
    expectRefusal(/pg_dump 9 cannot back up/, 'backup', { PATH: folder });
    truncateSync(file, statSync(file).size - 100);
    for (const line of [RESTORE, 'restore seatlog.dump --check']) expectRefusal(/damaged or cut off/, line);
    rmSync(file);
    expectRefusal(/cannot read/);
    expect(readdirSync(folder)).toEqual(['pg_dump']);
    await query(url, "INSERT INTO schema_migrations VALUES (999, 'later', 'sum')");
    pgDump();
    expectRefusal(/migration 999/);
    await query(
      url,
      'DELETE FROM schema_migrations WHERE version = 999; CREATE VIEW report AS SELECT count(*) FROM orders',
    );
    pgDump();
    expectRefusal(/the view report/);
  });
});
