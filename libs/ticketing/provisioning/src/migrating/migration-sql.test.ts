// @module-tag long
import { query } from '@seatlog/local-stack';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { testServices } from '@seatlog/test-services';
import pg from 'pg';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { migrate } from './migrate.ts';
import { sqlInRestore } from './migration-sql.ts';

const SCHEMA = "CREATE TABLE notes (note text); CREATE TYPE size AS ENUM ('small')";
const READ_NOTES = 'SELECT note FROM notes ORDER BY note COLLATE "C"';
const add = (value: string | number): string => `INSERT INTO notes VALUES (${value});`;
const DEFERRED_KEY = `CREATE TABLE t (id int PRIMARY KEY, parent int REFERENCES t DEFERRABLE INITIALLY DEFERRED);
  INSERT INTO t VALUES (1, 2); INSERT INTO t VALUES (2, 1);`;
const ALTER_AND_DEFER = `ALTER TABLE t ADD other int;
  INSERT INTO t VALUES (3, 4); INSERT INTO t VALUES (4, 3); INSERT INTO notes SELECT count(*) FROM t`;

const services = fixtureOfSuite(testServices);
beforeEach(async () => void (await query(services.databaseUrl, 'DROP SCHEMA public CASCADE; CREATE SCHEMA public')));

const readNotes = async () => (await query(services.databaseUrl, READ_NOTES)).rows.map(({ note }) => note);

async function atStart(files: readonly string[], url = services.databaseUrl): Promise<unknown[]> {
  const migrations = [SCHEMA, ...files].map((sql, version) => ({ version, name: 'note', sql, checksum: sql }));
  await migrate(url, { migrations });
  return readNotes();
}

/** Also verifies that the restore can still be rolled back as a whole. */
async function inRestore(files: readonly string[]): Promise<unknown[]> {
  const client = new pg.Client(services.databaseUrl);
  await client.connect();
  onTestFinished(() => client.end());
  await client.query(`BEGIN; ${SCHEMA}; ${files.map(sqlInRestore).join('')}`);
  const { rows } = await client.query<{ note: string }>(READ_NOTES);
  await client.query('ROLLBACK');
  await expect(readNotes()).rejects.toMatchObject({ code: '42P01' });
  return rows.map(({ note }) => note);
}

describe.for<[string, string[], string[]]>([
  ['comments around its transaction', [`/* It's new. */ BEGIN; ${add(1)} COMMIT\n-- To undo this, drop it.`], ['1']],
  ['a nested comment', [`/* a /* b */ it's; ROLLBACK; */ BEGIN; ${add("'1'")} COMMIT`], ['1']],
  ['a setting before its transaction', [`SET lock_timeout = '5s'; BEGIN; ${add(1)} COMMIT`], ['1']],
  ['no statement', ['-- Nothing.', ''], []],
  [
    'commands in strings',
    [`start transaction; ${add("'; COMMIT;'")} ${add("E'\\'; BEGIN;'")} end`],
    ["'; BEGIN;", '; COMMIT;'],
  ],
  ['a DO block', [`BEGIN; DO $do$ BEGIN NULL; BEGIN ${add('$$; END;$$')} END; END; $do$; COMMIT WORK`], ['; END;']],
  [
    'a function without quotes',
    [
      `BEGIN; CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END; ${add('one()')} END`,
    ],
    ['1'],
  ],
  [
    'a rule with two actions',
    [`CREATE TABLE t (); CREATE RULE r AS ON INSERT TO t DO (${add(1)} ${add(2)}); INSERT INTO t SELECT`],
    ['1', '2'],
  ],
  ['SELECT INTO', ['SELECT 1 AS one INTO copied', 'INSERT INTO notes TABLE copied'], ['1']],
  ['a local setting', [`SET LOCAL bytea_output = escape; ${add("'a'::bytea")}`, add("'a'::bytea")], ['\\x61', 'a']],
  [
    'a local role',
    ['GRANT ALL ON SCHEMA public TO PUBLIC; SET LOCAL ROLE pg_write_all_data', add('current_user = session_user')],
    ['true'],
  ],
  ['a time limit', ["SET LOCAL statement_timeout = '1h'", add("current_setting('statement_timeout')")], ['0']],
  ['a setting of its own', ["SET LOCAL shop.size = 'small'", add("current_setting('shop.size')")], ['']],
  ['a lasting setting', ['SET bytea_output = escape', add("'a'::bytea")], ['\\x61']],
  [
    'a table that its commit drops',
    [1, 2].map((n) => `CREATE TEMP TABLE IF NOT EXISTS t ON COMMIT DROP AS SELECT ${n}; INSERT INTO notes TABLE t`),
    ['1', '2'],
  ],
])('a migration with %s', ([, files, notes]) => {
  it('runs at a start', async () => expect(await atStart(files)).toEqual(notes));
  it('means the same in a restore', async () => expect(await inRestore(files)).toEqual(notes));
});

describe.for<[string, string[], string[]]>([
  ['savepoints', [`${add(1)} SAVEPOINT a; ${add(2)} ROLLBACK TO a; ${add(3)} RELEASE a`], ['1', '3']],
  ['a ROLLBACK', [`BEGIN; ${add(1)} COMMIT; BEGIN; ${add(2)} ROLLBACK; ${add(3)}`, `${add(4)} ABORT`], ['1', '3']],
  ['a new enum value that it uses', [`ALTER TYPE size ADD VALUE 'large'; COMMIT; ${add("'large'::size")}`], ['large']],
  [
    'a savepoint that stays open',
    ['SAVEPOINT a', "ALTER TYPE size ADD VALUE 'large'", add("'large'::size")],
    ['large'],
  ],
  ['a savepoint before a ROLLBACK', [`${add(1)} SAVEPOINT a; ${add(2)} ROLLBACK; ${add(3)}`], ['3']],
  ['an isolation level', [`BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; ${add(1)} COMMIT`], ['1']],
  [
    'a time limit until its COMMIT',
    [`BEGIN; SET LOCAL statement_timeout = '1h'; COMMIT; ${add("current_setting('statement_timeout')")}`],
    ['0'],
  ],
  [
    'a local setting over a lasting one',
    [`SET work_mem = '7MB'; SET LOCAL work_mem = '9MB'; COMMIT; ${add("current_setting('work_mem')")}`],
    ['7MB'],
  ],
  [
    'settings of its own in several transactions',
    [
      `SELECT set_config('shop.a', 'a', false); SET shop.b = 'b'; COMMIT; SET LOCAL shop.c = 'c'; COMMIT;
      ${add("current_setting('shop.a') || current_setting('shop.b') || current_setting('shop.c')")}`,
    ],
    ['ab'],
  ],
  ['deferred checks before its COMMIT', [`${DEFERRED_KEY} COMMIT; ${ALTER_AND_DEFER}`], ['4']],
  ['deferred checks at its end', [DEFERRED_KEY, ALTER_AND_DEFER], ['4']],
])('a migration with %s', ([, files, notes]) => {
  it('runs at a start', async () => expect(await atStart(files)).toEqual(notes));
  it('is refused in a restore, which stays one transaction', async () => {
    await expect(inRestore(files)).rejects.toBeInstanceOf(pg.DatabaseError);
    await expect(readNotes()).rejects.toMatchObject({ code: '42P01' });
  });
});

it.for(['nonsense', 'SELECT (', "SELECT 'a", '/* a', `COMMIT ${add(2)}`])(
  'changes nothing if a file ends with %s',
  async (end) => {
    await expect(atStart([`BEGIN; ${add(1)} ${end}`])).rejects.toMatchObject({ code: 'MIGRATION_FAILED' });
    expect(await readNotes()).toEqual([]);
  },
);

describe('statement_timeout', () => {
  const limited = (seconds: number) => `SET LOCAL statement_timeout = 100; SELECT pg_sleep(${seconds}); ${add(1)}`;

  it('of a file ends a slow statement at a start', async () => {
    await expect(atStart([limited(600)])).rejects.toMatchObject({ cause: { code: '57014' } });
  });

  it('of a file does not block a restore', async () => {
    expect(await inRestore([limited(0.3)])).toEqual(['1']);
  });

  it.for([
    ['can be lifted by a file', 'SET LOCAL statement_timeout = 0; SELECT pg_sleep(6);'],
    ['applies to each statement', 'SELECT pg_sleep(0.1);'.repeat(60)],
  ])('of the session %s', async ([, sql]) => {
    const url = new URL(services.databaseUrl);
    url.searchParams.set('options', '-c statement_timeout=5000');
    expect(await atStart([`${sql} ${add(1)}`], url.href)).toEqual(['1']);
  });
});
