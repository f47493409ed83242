import { createHash, randomUUID } from 'node:crypto';
import pg from 'pg';
import { query } from '@seatlog/local-stack';
import type { SharedServers } from './service-host.ts';

export interface DatabaseTemplate {
  /** Callers that use the same name in a run share the template. */
  readonly name: string;
  /** Initializes an empty database, for example with migrations. Runs once per run and name. */
  prepare(databaseUrl: string): Promise<void>;
}

const prefixOf = (servers: SharedServers): string => `seatlog_test_${servers.runId}_`;

export async function createTestDatabase(
  servers: SharedServers,
  template: DatabaseTemplate | undefined,
): Promise<string> {
  const name = `${prefixOf(servers)}${randomUUID().replaceAll('-', '').slice(0, 12)}`;
  const source = template === undefined ? 'template0' : await ensureTemplate(servers, template);
  await createDatabase(servers.adminUrl, name, source);
  return urlOf(servers.adminUrl, name);
}

export async function dropTestDatabase(servers: SharedServers, databaseUrl: string): Promise<void> {
  const name = new URL(databaseUrl).pathname.slice(1);
  await query(servers.adminUrl, `DROP DATABASE IF EXISTS ${pg.escapeIdentifier(name)} WITH (FORCE)`);
}

/** Drops all databases of this run, including the templates. */
export async function dropDatabases(servers: SharedServers): Promise<void> {
  const { rows } = await query(servers.adminUrl, 'SELECT datname FROM pg_database WHERE starts_with(datname, $1)', [
    prefixOf(servers),
  ]);
  for (const { datname } of rows) await dropTestDatabase(servers, urlOf(servers.adminUrl, String(datname)));
}

/**
 * Several workers may need the template at the same time. With the advisory lock, one prepares it and the others wait.
 */
async function ensureTemplate(servers: SharedServers, template: DatabaseTemplate): Promise<string> {
  const hash = createHash('sha256').update(template.name).digest();
  const name = `${prefixOf(servers)}template_${hash.toString('hex').slice(0, 12)}`;
  const client = new pg.Client({ connectionString: servers.adminUrl });
  // The next statement reports a connection that breaks while idle.
  client.on('error', () => undefined);
  await client.connect();
  try {
    await client.query('SELECT pg_advisory_lock($1)', [hash.readInt32BE(0)]);
    const { rowCount } = await client.query('SELECT FROM pg_database WHERE datname = $1', [name]);
    if (rowCount === 0) await prepare(servers, template, name);
  } finally {
    // Ending the session releases the lock.
    await client.end();
  }
  return name;
}

/** Prepares the template under a temporary name, so that a template with the final name is always complete. */
async function prepare(servers: SharedServers, template: DatabaseTemplate, name: string): Promise<void> {
  const unfinished = `${name}_unfinished`;
  const url = urlOf(servers.adminUrl, unfinished);
  await dropTestDatabase(servers, url);
  await createDatabase(servers.adminUrl, unfinished, 'template0');
  await template.prepare(url);
  await query(servers.adminUrl, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = $1`, [
    unfinished,
  ]);
  const from = pg.escapeIdentifier(unfinished);
  const to = pg.escapeIdentifier(name);
  await query(servers.adminUrl, `ALTER DATABASE ${from} RENAME TO ${to}`);
}

async function createDatabase(adminUrl: string, name: string, source: string): Promise<void> {
  const created = pg.escapeIdentifier(name);
  const template = pg.escapeIdentifier(source);
  await query(adminUrl, `CREATE DATABASE ${created} TEMPLATE ${template}`);
}

function urlOf(adminUrl: string, database: string): string {
  const url = new URL(adminUrl);
  url.pathname = `/${database}`;
  return url.href;
}
