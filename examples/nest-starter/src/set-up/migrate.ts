import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Logger } from '@nestjs/common';
import { Kysely, sql } from 'kysely';
import { type Migration, Migrator } from 'kysely/migration';
import { config } from '../sale/config.js';
import { postgres } from '../sale/database.js';

const FOLDER = join(import.meta.dirname, '../../migrations');

/** Applies the new files of the folder `migrations`, in one transaction. */
export async function migrate(): Promise<void> {
  const files = readdirSync(FOLDER).filter((file) => !/^\.|~$|\.md$/.test(file));
  const migrations = Object.fromEntries(files.map(read));
  const provider = { getMigrations: () => Promise.resolve(migrations) };
  const db = new Kysely(postgres({ deadlineMs: 0 }));
  const migrator = new Migrator({ db, provider, migrationTableSchema: config.SALE });
  const { error, results = [] } = await migrator.migrateToLatest();
  await db.destroy();

  if (error instanceof Error) {
    const edited = /executed migration (.+) \(\w+\) is missing/.exec(error.message)?.[1];
    if (edited) throw new Error(`${edited} has changed since it was applied. Restore it, and add a new migration.`);
    const failed = results.find(({ status }) => status === 'Error');
    throw failed ? new Error(`${failed.migrationName} failed, so nothing was applied: ${error.message}`) : error;
  }
  for (const { migrationName } of results) Logger.log(`Applied ${migrationName}`, 'SetUp');
}

/** The name of a migration includes a checksum, so that Kysely notices an edit of an applied file. */
function read(file: string): [string, Migration] {
  const text = /\.sql$/i.test(file) ? readFileSync(join(FOLDER, file), 'utf8').trim() : '';
  if (!text || /[\0\uFFFD]/.test(text)) throw new Error(`${file} must be a .sql file in UTF-8, and not empty.`);
  const checksum = hash('sha256', text.replaceAll(/\s+/g, ' ')).slice(0, 8);
  return [`${file} (${checksum})`, { up: async (db) => void (await sql.raw(text).execute(db)) }];
}
