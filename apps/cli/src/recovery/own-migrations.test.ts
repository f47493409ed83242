// @module-tag long
// @module-tag pg-dump
/** A fork takes a backup, adds migrations, and restores that backup. Its user is no superuser, and cannot create databases. */
import { randomUUID } from 'node:crypto';
import fs, { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { query } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

/** No version of PostgreSQL runs these in one transaction. */
const NEED_COMMITS = [
  "DO $$ BEGIN CREATE TYPE size AS ENUM ('small'); EXCEPTION WHEN duplicate_object THEN NULL; END $$",
  "ALTER TYPE size ADD VALUE 'large'; COMMIT; ALTER TABLE public.contacts ADD cup size DEFAULT 'large'",
];

/** This process reads a copy of the migrations with these files, because other tests use the checkout's at the same time. */
function addOwnMigrations(files: readonly string[], copy: string): void {
  const original = resolve('libs/ticketing/booking-database/src/migrations');
  fs.cpSync(original, copy, { recursive: true });
  for (const [index, text] of files.entries()) fs.writeFileSync(join(copy, `own/${9000 + index}-cups.sql`), text);
  const spies = (['readdirSync', 'statSync', 'readFileSync'] as const).map((name) => {
    const read = fs[name] as (path: unknown, options: unknown) => never;
    const readCopy = (path: unknown, options: unknown) =>
      read(typeof path === 'string' ? path.replace(original, copy) : path, options);
    return vi.spyOn(fs, name).mockImplementation(readCopy);
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
}

/** The backup has the contact Ann, and the shop has Bob. */
async function forkWith(files: readonly string[]) {
  const services = await testServices();
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-fork-'));
  onTestFinished(() => services.stop().finally(() => rmSync(folder, { recursive: true })));
  const user = `shop_${randomUUID().slice(0, 8)}`;
  const url = Object.assign(new URL(services.databaseUrl), { username: user, password: user });
  const database = url.pathname.slice(1);
  const sql = async (text: string) => (await query(services.databaseUrl, text)).rows;
  await sql(`CREATE ROLE ${user} LOGIN PASSWORD '${user}'; ALTER DATABASE ${database} OWNER TO ${user}`);
  await migrate(url.href);
  await sql("INSERT INTO contacts (order_id, name, search_text) VALUES (gen_random_uuid(), 'Ann', '')");
  const env = { DATABASE_URL: url.href };
  await runSeatlog(['backup', join(folder, 'older.dump')], { env });
  await query(url.href, "UPDATE contacts SET name = 'Bob'; CREATE SCHEMA crm; CREATE TABLE crm.notes ()");
  addOwnMigrations(files, join(folder, 'migrations'));
  await migrate(url.href);
  return {
    ...{ sql, folder },
    backUp: () => runSeatlog(['backup', join(folder, 'newer.dump')], { env }),
    restore: (flag = '--yes', file = 'older.dump') =>
      runSeatlog(['restore', join(folder, file), flag, '--save-to', folder], { env }),
    state: () =>
      sql(`SELECT name, cup, (SELECT count(*)::integer FROM crm.notes) AS notes,
        ARRAY(SELECT nspname::text FROM pg_namespace WHERE nspname ~ '^seatlog') AS copies FROM contacts`),
  };
}

it('checks and restores a backup that lacks migrations', async () => {
  const names =
    "CREATE FUNCTION names() RETURNS text LANGUAGE sql SET search_path = '' AS 'SELECT name FROM public.contacts'";
  const cups =
    "BEGIN; CREATE TYPE size AS ENUM ('large'); ALTER TABLE public.contacts ADD cup size DEFAULT 'large'; COMMIT";
  const { sql, restore, state } = await forkWith([cups, names]);
  await sql('GRANT SELECT (cup) ON contacts TO pg_monitor');
  expect(await restore('--check')).toMatchObject({ code: 0 });
  expect(await state()).toMatchObject([{ name: 'Bob', copies: [] }]);
  expect(await restore()).toMatchObject({ code: 0, stdout: expect.stringContaining('and migrated them') });
  expect(await state()).toMatchObject([{ name: 'Ann', cup: 'large', copies: [] }]);
  expect(await sql("SELECT names(), has_column_privilege('pg_monitor', 'contacts', 'cup', 'SELECT') AS may")).toEqual([
    { names: 'Ann', may: true },
  ]);
});

const addIfMissing = (column: string): string => `DO $$ BEGIN
  IF NOT EXISTS (SELECT FROM information_schema.columns WHERE table_name = 'contacts' AND column_name = '${column}') THEN
    ALTER TABLE contacts ADD ${column} text DEFAULT 'large';
  END IF; END $$`;

it('runs other migrations in place of the present tables, where they mean what they mean at a start', async () => {
  const { restore, state } = await forkWith([addIfMissing('cup'), 'INSERT INTO crm.notes SELECT']);
  expect(await restore()).toMatchObject({ code: 0 });
  expect(await state()).toEqual([{ name: 'Ann', cup: 'large', notes: 2, copies: [] }]);
});

const createIf = (condition: string, object: string): string =>
  `DO $$ BEGIN IF ${condition} THEN CREATE ${object}; END IF; END $$`;
const GUARDED_TABLE = createIf("to_regclass('straws') IS NULL", 'TABLE straws ()');

it('reports no loss of access for objects that a migration creates only if they are missing', async () => {
  const { sql, restore, state } = await forkWith([
    createIf("NOT EXISTS (SELECT FROM pg_type WHERE typname = 'size')", "TYPE size AS ENUM ('large')"),
    "ALTER TABLE contacts ADD cup size DEFAULT 'large'",
    GUARDED_TABLE,
  ]);
  await sql('INSERT INTO straws SELECT');
  expect(await restore('--check')).toMatchObject({ code: 0, stderr: expect.stringContaining('the shop waits') });
  expect(await state()).toMatchObject([{ name: 'Bob' }]);
  expect(await restore()).toMatchObject({ code: 0 });
  expect(await state()).toMatchObject([{ name: 'Ann', cup: 'large' }]);
  expect(await sql('TABLE straws')).toEqual([]);
});

const ADD_CUP = "ALTER TABLE contacts ADD cup text DEFAULT 'large'";

it.for([
  ['fails on the rows of the backup', [ADD_CUP, "ALTER TABLE contacts ADD CHECK (name = 'Bob')"], /check constraint/],
  ['needs a commit', NEED_COMMITS, /transaction commands/],
] as const)('changes nothing, and names the way out, if a migration %s', async ([, files, reason]) => {
  const { restore, state } = await forkWith(files);
  const before = await state();
  const { code, stderr } = await restore();
  expect([code, stderr]).toEqual([2, expect.stringMatching(reason)]);
  expect(stderr).toContain('into an empty database without your newer migrations');
  expect(await state()).toEqual(before);
});

it('backs up and restores beside an extension with a table that the user may not read', async () => {
  const { sql, backUp, restore, state } = await forkWith(["ALTER TABLE contacts ADD cup text DEFAULT 'large'"]);
  // This is what pg_extension_config_dump does in the script of an extension. pg_dump then wants the table's rows.
  await sql(`CREATE EXTENSION citext; CREATE TABLE settings (name text); ALTER EXTENSION citext ADD TABLE settings;
    UPDATE pg_extension SET extconfig = ARRAY['settings'::regclass::oid], extcondition = '{""}' WHERE extname = 'citext'`);
  expect(await backUp()).toMatchObject({ code: 0, stderr: expect.stringMatching(/leaves out .*: settings/) });
  expect(await restore()).toMatchObject({ code: 0, stdout: expect.stringContaining('To undo this') });
  expect(await state()).toMatchObject([{ name: 'Ann' }]);
});

it('keeps a backup of a database that is newer than the program, with the tables that it does not know', async () => {
  const { sql, folder, backUp, restore } = await forkWith([
    "CREATE TYPE size AS ENUM ('large'); CREATE TABLE cups (id serial, size size); INSERT INTO cups (size) VALUES ('large')",
  ]);
  await sql('CREATE TABLE of_the_administrator ()');
  const [file, hidden] = [join(folder, 'migrations/own/9000-cups.sql'), join(folder, 'cups.sql')];
  fs.renameSync(file, hidden);
  const stderr = expect.stringMatching(/warning: the database has migration .*9000-cups[^]*: of_the_administrator\./);
  expect(await backUp()).toMatchObject({ code: 0, stderr });

  fs.renameSync(hidden, file);
  await sql('DELETE FROM cups');
  expect(await restore('--yes', 'newer.dump')).toMatchObject({ code: 0 });
  expect(await sql('TABLE cups')).toEqual([{ id: 1, size: 'large' }]);
});
