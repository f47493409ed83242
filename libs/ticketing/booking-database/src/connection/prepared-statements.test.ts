import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { expect, it } from 'vitest';
import { databaseFixture } from '../testing/database-fixture.ts';
import { openDatabase } from './database.ts';
import { isTransientDatabaseError } from './database-error.ts';
import { MAX_PREPARED, PreparedStatements, REPLAN_AFTER_MS } from './prepared-statements.ts';

const fixture = fixtureOfSuite(databaseFixture);
const connect = () => openDatabase({ url: fixture.url, applicationName: 'test', poolSize: 1 });

it('prepares a limited number of statements, and still runs further ones', async () => {
  await using database = connect();
  for (let n = 0; n < MAX_PREPARED + 5; n += 1) await sql.raw(`SELECT ${n}`).execute(database);
  expect((await sql`SELECT FROM pg_prepared_statements`.execute(database)).rows).toHaveLength(MAX_PREPARED);
});

it('replaces the plan for a small table after the table has grown', async () => {
  await using database = connect();
  await sql`CREATE TABLE growing (id integer PRIMARY KEY) WITH (autovacuum_enabled = false);
    INSERT INTO growing VALUES (0); ANALYZE growing`.execute(database);
  for (let n = 0; n < 10; n += 1) await sql`SELECT id FROM growing WHERE id = ${n}`.execute(database);
  const { rows } = await sql<{ name: string }>`
    SELECT name FROM pg_prepared_statements WHERE statement LIKE 'SELECT id FROM growing%'`.execute(database);
  const plan = async () =>
    JSON.stringify(
      await sql`EXPLAIN EXECUTE ${sql.id(rows[0]!.name)}(1)`.execute(database).then((result) => result.rows),
    );
  expect(await plan()).toContain('Seq Scan');
  await sql`INSERT INTO growing SELECT generate_series(1, 50000)`.execute(fixture.database);
  await sql`SELECT pg_sleep(${REPLAN_AFTER_MS / 1000})`.execute(database);
  expect(await plan()).toContain('Index');
});

it('recovers if a migration changes the type of a column that a statement compares', async () => {
  await using database = connect();
  const id = '00000000-0000-4000-8000-000000000001';
  await sql.raw(`CREATE TABLE retyped AS SELECT '${id}'::text AS id`).execute(database);
  const read = async () => (await sql`SELECT FROM retyped WHERE id = ${id}`.execute(database)).rows;
  await read();
  await sql`ALTER TABLE retyped ALTER id TYPE uuid USING id::uuid`.execute(fixture.database);
  await expect(read()).rejects.toSatisfy(isTransientDatabaseError);
  expect(await read()).toHaveLength(1);
});

it('gives each connection names of its own, which a pooler cannot mix up', () => {
  expect(new PreparedStatements().nameOf('SELECT 1', 0)).not.toBe(new PreparedStatements().nameOf('SELECT 1', 0));
});

it('fails once, and transiently, if a migration changes the columns of a result', async () => {
  await using database = connect();
  await sql`CREATE TABLE migrated AS SELECT 1 AS old`.execute(database);
  const read = async () => (await sql`SELECT * FROM migrated`.execute(database)).rows;
  await read();
  await sql`ALTER TABLE migrated ADD added integer`.execute(fixture.database);
  await expect(read()).rejects.toSatisfy(isTransientDatabaseError);
  expect(await read()).toEqual([{ old: 1, added: null }]);
});
