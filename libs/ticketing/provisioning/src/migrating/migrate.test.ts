import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isOwnMigration, type Migration, readMigrations } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { testServices } from '@seatlog/test-services';
import { describe, expect, it } from 'vitest';
import { migrate } from './migrate.ts';

describe('migrations', () => {
  const services = fixtureOfSuite(testServices);

  const migration = (version: number, sql: string): Migration => ({
    version,
    name: `number-${version}`,
    sql,
    checksum: `${version}-${sql.length}`,
  });
  const one = migration(1, 'CREATE TABLE one (id integer)');
  const two = migration(2, 'CREATE TABLE two (id integer); INSERT INTO two VALUES (1)');

  it('are numbered from 1 without gaps', () => {
    const versions = readMigrations()
      .filter((each) => !isOwnMigration(each))
      .map((each) => each.version);
    expect(versions).toEqual(versions.map((_, index) => index + 1));
    expect(versions.length).toBeGreaterThan(0);
  });

  it('run once each, even if several processes start at the same time', async () => {
    const starts = await Promise.all([1, 2, 3].map(() => migrate(services.databaseUrl, { migrations: [one, two] })));
    expect(starts.toSorted((a, b) => b.length - a.length)).toEqual([[1, 2], [], []]);
  });

  it('leave no changes if one fails', async () => {
    const broken = migration(3, 'CREATE TABLE three (id integer); SELECT nonsense');
    const failed = migrate(services.databaseUrl, { migrations: [one, two, broken] });
    await expect(failed).rejects.toMatchObject({
      code: 'MIGRATION_FAILED',
      message: expect.stringMatching(/0003-number-3.sql.*"nonsense"/),
    });
    const mended = migration(3, 'CREATE TABLE three (id integer)');
    expect(await migrate(services.databaseUrl, { migrations: [one, two, mended] })).toEqual([3]);
  });

  it('reject a file that has changed since it was applied, and a schema from a newer program', async () => {
    const changed = { ...one, checksum: 'another' };
    await expect(migrate(services.databaseUrl, { migrations: [changed, two] })).rejects.toMatchObject({
      code: 'MIGRATION_CHANGED',
    });
    await expect(migrate(services.databaseUrl, { migrations: [one] })).rejects.toMatchObject({ code: 'SCHEMA_NEWER' });
  });

  it('create no tables next to those of another application, unless this is allowed', async () => {
    await using other = await testServices();
    await query(other.databaseUrl, 'CREATE TABLE invoices (id integer)');
    await query(other.databaseUrl, 'CREATE TABLE schema_migrations (version text)');
    const options = { migrations: [one] };
    await expect(migrate(other.databaseUrl, options)).rejects.toMatchObject({
      code: 'OTHER_TABLES',
      message: expect.stringContaining('(invoices, schema_migrations)'),
    });
    await query(other.databaseUrl, 'DROP TABLE schema_migrations');
    await expect(migrate(other.databaseUrl, options)).rejects.toThrow('(invoices)');
    expect(await migrate(other.databaseUrl, { ...options, allowOtherTables: true })).toEqual([1]);
    expect(await migrate(other.databaseUrl, options)).toEqual([]);
  });

  it('does not take the views of an extension for another application', async () => {
    await using managed = await testServices();
    await query(managed.databaseUrl, 'CREATE EXTENSION pg_stat_statements');
    expect(await migrate(managed.databaseUrl, { migrations: [one] })).toEqual([1]);
  });
});

describe("a fork's migrations", () => {
  const parent = folderOfSuite();
  function read(files: Readonly<Record<string, string>>): Migration[] {
    const folder = mkdtempSync(join(parent, 'migrations-'));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), text);
    }
    return readMigrations(folder);
  }

  it.each(['0023_note.sql', 'own/1-note.sql', 'own/0001-note.SQL', 'own/0001-note', 'mine/0001-note.sql'])(
    'stop the start if one is named %s',
    (file) => expect(() => read({ [file]: '' })).toThrow(`${file} would not run`),
  );

  it('may have notes and the files of editors beside them', () => {
    expect(read({ 'own/README.md': '', '.DS_Store': '', 'own/0001-note.sql~': '' })).toEqual([]);
  });

  it("run once beside those of a later release, also if one was applied under that release's number", async () => {
    await using services = await testServices();
    const start = async (files: Record<string, string>) => migrate(services.databaseUrl, { migrations: read(files) });
    const add = (column: string) => `\uFEFFBEGIN;\nALTER TABLE one ADD ${column} integer DEFAULT 2;\nCOMMIT;\n`;
    const release = { '0001-one.sql': 'CREATE TABLE one AS SELECT 1 AS id; CREATE TABLE packed_halls ()' };
    const next = { ...release, '0002-next.sql': add('next') };
    await start({ ...release, '0002-wish.sql': add('wish') });
    await expect(start({ ...next, '0002-wish.sql': add('wish') })).rejects.toThrow(/same number. Move yours to .*own/);
    await expect(start({ ...next, '0003-wish.sql': add('wish') })).rejects.toThrow(/0002-wish.sql.* into .*own/);
    expect(await start({ ...next, 'own/0001-wish.sql': add('wish'), 'own/0002-gift.sql': add('gift') })).toEqual([
      2, 10_002,
    ]);
    expect(await start({ ...next, 'own/0002-wish.sql': add('wish'), 'own/0001-gift.sql': add('gift') })).toEqual([]);
    expect((await query(services.databaseUrl, 'TABLE one')).rows).toEqual([{ id: 1, wish: 2, next: 2, gift: 2 }]);
  });
});
