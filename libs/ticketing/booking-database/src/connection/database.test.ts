import { testServices } from '@seatlog/test-services';
import { sql } from 'kysely';
import { expect, it } from 'vitest';
import { type DatabaseOptions, openDatabase } from './database.ts';

it('limits the duration of statements, also by default', async () => {
  await using services = await testServices();
  const timeoutWith = async (options: Partial<DatabaseOptions>) => {
    await using database = openDatabase({ url: services.databaseUrl, applicationName: 'test', ...options });
    const { rows } = await sql<{ statement_timeout: string }>`SHOW statement_timeout`.execute(database);
    return rows[0]?.statement_timeout;
  };
  expect(await timeoutWith({ statementTimeoutMs: 77_000 })).toBe('77s');
  expect(await timeoutWith({})).not.toBe('0');
  expect(await timeoutWith({ url: `${services.databaseUrl}?statement_timeout=5000` })).toBe('5s');
});
