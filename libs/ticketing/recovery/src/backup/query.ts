import pg from 'pg';

/** Runs one statement on a connection of its own, without the time limits of the services. */
export async function query(databaseUrl: string, text: string): Promise<pg.QueryResult<Record<string, unknown>>> {
  const client = new pg.Client({ connectionString: databaseUrl });
  // The statement reports a connection that breaks.
  client.on('error', () => undefined);
  await client.connect();
  try {
    return await client.query(text);
  } finally {
    await client.end();
  }
}
