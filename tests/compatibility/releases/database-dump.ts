/** The rows of a database as JSON, because the PostgreSQL of the demo comes without pg_dump. */
import { readMigrations } from '@seatlog/booking-database';
import { query } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import pg from 'pg';

type Row = Readonly<Record<string, unknown>>;

export interface DatabaseDump {
  /** In the order in which they were created, so that foreign keys hold during a restore. */
  readonly tables: Readonly<Record<string, readonly Row[]>>;
  readonly sequences: readonly Row[];
}

export async function dumpDatabase(url: string): Promise<DatabaseDump> {
  const { rows: names } = await query(url, 'SELECT relname FROM pg_stat_user_tables ORDER BY relid');
  const tables: Record<string, readonly Row[]> = {};
  for (const name of names.map((row) => String(row['relname']))) {
    const { rows } = await query(url, `SELECT to_jsonb(t) AS row FROM ${name} t ORDER BY t::text`);
    tables[name] = rows.map(({ row }) => row as Row);
  }
  const { rows: sequences } = await query(url, 'SELECT sequencename, last_value FROM pg_sequences');
  return { tables, sequences };
}

/**
 * Creates the schema with the migrations that the release had. The dump contains their checksums, so the next `migrate`
 * fails unless this is exactly the schema of the release.
 */
export async function restoreDatabase(url: string, { tables, sequences }: DatabaseDump): Promise<void> {
  await migrate(url, { migrations: readMigrations().slice(0, tables['schema_migrations']?.length) });
  const client = new pg.Client(url);
  await client.connect();
  try {
    // The migrations have filled these.
    for (const table of ['schema_migrations', 'recovery'])
      if (table in tables) await client.query(`DELETE FROM ${table}`);
    for (const [table, rows] of Object.entries(tables)) {
      const source = `SELECT * FROM jsonb_populate_recordset(NULL::${table}, $1)`;
      await client.query(`INSERT INTO ${table} OVERRIDING SYSTEM VALUE ${source}`, [JSON.stringify(rows)]);
    }
    for (const { sequencename, last_value } of sequences) {
      await client.query('SELECT setval($1, $2)', [sequencename, last_value]);
    }
  } finally {
    await client.end();
  }
}

/** Returns the rows of the dump that the database has lost or changed. Rows may have new columns and revisions. */
export async function findMissingRows(url: string, { tables }: DatabaseDump): Promise<readonly string[]> {
  const current = await dumpDatabase(url);
  // Times are formatted in the time zone of the server.
  const isTime = (value: unknown) => typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value);
  return Object.entries(tables).flatMap(([table, rows]) => {
    // `file_digest` only saves a comparison of the seats, and applying the event's file renews it.
    const columns = Object.keys(rows[0] ?? {}).filter((column) => !['revision', 'file_digest'].includes(column));
    const textOf = (row: Row): string =>
      JSON.stringify(columns.map((column) => (isTime(row[column]) ? new Date(String(row[column])) : row[column])));
    const found = new Set(current.tables[table]?.map(textOf));
    return rows.map(textOf).flatMap((text) => (found.has(text) ? [] : [`${table}: ${text}`]));
  });
}
