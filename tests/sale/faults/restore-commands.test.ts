/** Runs the commands of docs/recovery.md as a role that owns its database and is no superuser. */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { migrate, putOnSale, readMigrations } from '@seatlog/booking-database';
import { query, repositoryRoot } from '@seatlog/local-stack';
import { testServices } from '@seatlog/test-services';
import { describe, expect, it, onTestFinished } from 'vitest';

const guide = readFileSync(join(repositoryRoot, 'docs/recovery.md'), 'utf8');
const blocks = Array.from(guide.matchAll(/```sh\n(.*?)```/gs), ([, block = '']) => block);
const [BACK_UP = '', RESTORE = ''] = ['pg_dump', 'pg_restore'].map((word) =>
  blocks.find((block) => block.includes(word)),
);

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
  const run = (script: string) =>
    spawnSync('sh', ['-c', script], { cwd: folder, env: { ...process.env, DATABASE_URL: url }, encoding: 'utf8' });
  const sections = [{ name: 'A', rows: 1, seatsPerRow: 2, price: 100 }];
  return {
    url,
    admin,
    run,
    file: join(folder, 'seatlog.dump'),
    addEvent: (eventId: string) =>
      putOnSale(url, { eventId, name: eventId, startsAt: new Date(0), currency: 'EUR', sections }),
    /** Definitions, grants, rows and sequences. */
    dump: () => run(`pg_dump --schema='"${schema}"' "$DATABASE_URL"`).stdout.replaceAll(/^\\(un)?restrict .*/gm, ''),
  };
}

it('T15: the guide names every table of the shop', () => {
  const created = readMigrations().flatMap(({ sql }) => sql.match(/(?<=^CREATE TABLE )\w+/gm) ?? []);
  const named = /tables='(.*?)'/s.exec(RESTORE)?.[1]?.split(/\s+/);
  expect(named?.toSorted()).toEqual([...created, 'schema_migrations'].toSorted());
});

describe('T15: the commands of the guide', { tags: 'pg-dump' }, () => {
  it.each([
    ['public', BACK_UP],
    ['Tickets', BACK_UP],
    ['public', 'pg_dump --format=custom --file=seatlog.dump "$DATABASE_URL"'],
  ])('restore the tables of the shop in the schema %s, and no others (%#)', async (schema, backUp) => {
    const { url, admin, run, addEvent, dump } = await startDatabase(schema);
    await admin('CREATE SCHEMA extensions; CREATE EXTENSION pg_stat_statements');
    await query(url, 'CREATE TABLE public.orders_archive (id serial PRIMARY KEY, name text)');
    await query(url, 'CREATE INDEX orders_archived ON orders_archive (name)');
    await migrate(url, { allowOtherTables: true });
    await addEvent('before');
    await query(url, "GRANT SELECT ON orders TO PUBLIC; INSERT INTO log_losses (topic) VALUES ('before')");
    expect(run(backUp)).toMatchObject({ status: 0 });
    await query(url, "INSERT INTO orders_archive (name) VALUES ('after')");
    const before = dump();
    await addEvent('after');
    await query(url, "INSERT INTO log_losses (topic) VALUES ('after')");
    expect(run(RESTORE)).toMatchObject({ status: 0, stderr: '' });
    expect(dump()).toBe(before);
    expect((await query(url, 'SELECT name FROM orders_archive')).rows).toEqual([{ name: 'after' }]);
  });

  it('restore a backup of the first release, which can then be migrated', async () => {
    const { url, run } = await startDatabase();
    await migrate(url, { migrations: readMigrations().slice(0, 1) });
    run(BACK_UP);
    const later = await migrate(url);
    expect(run(RESTORE)).toMatchObject({ status: 0 });
    expect(await migrate(url)).toEqual(later);
  });

  it('change nothing if the backup is of another database, cut off or missing, or if a view needs a table', {
    tags: 'long',
  }, async () => {
    const { url, run, file, addEvent, dump } = await startDatabase();
    const expectRefusal = () => {
      const before = dump();
      expect(run(RESTORE).status).not.toBe(0);
      expect([dump(), before]).toEqual([before, expect.stringContaining('after')]);
    };
    run(BACK_UP);
    await migrate(url);
    await addEvent('after');
    expectRefusal();
    run(BACK_UP);
    truncateSync(file, statSync(file).size - 100);
    expectRefusal();
    rmSync(file);
    expectRefusal();
    run(BACK_UP);
    await query(url, 'CREATE VIEW report AS SELECT count(*) FROM orders');
    expectRefusal();
  });
});
