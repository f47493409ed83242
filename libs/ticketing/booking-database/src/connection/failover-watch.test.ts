// @module-tag long
import { query, SilentRelay, startPostgres, type PostgresServer } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { OrderRepository } from '../orders/order-repository.ts';
import { listenForOutbox } from '../outbox/listen-for-outbox.ts';
import { OUTBOX_CHANNEL } from '../outbox/outbox-channel.ts';
import { openDatabase } from './database.ts';
import { isTransientDatabaseError } from './database-error.ts';

const folders = [folderOfSuite(), folderOfSuite()];
let former: PostgresServer;
let primary: PostgresServer;

beforeAll(async () => {
  [former, primary] = (await Promise.all(
    folders.map((dataDirectory) => startPostgres({ dataDirectory, durable: false })),
  )) as [PostgresServer, PostgresServer];
});
afterAll(() => Promise.all([former.stop(), primary.stop()]));

/** The relay stands for the name: open connections stay with their server when it moves. */
async function connectByName() {
  const relay = await SilentRelay.listen(former.port);
  const url = Object.assign(new URL(former.url), { port: String(relay.port) }).href;
  // No timeout may end a statement on the former primary.
  const database = openDatabase({ url, applicationName: 'test', statementTimeoutMs: 3_600_000 });
  return {
    relay,
    url,
    database,
    port: async () => (await sql<{ port: number }>`SELECT inet_server_port() AS port`.execute(database)).rows[0]?.port,
    async [Symbol.asyncDispose]() {
      await database.destroy();
      await relay.close();
    },
  };
}

describe.concurrent('F67: after a failover', () => {
  it('a pool that only reads leaves a former primary that still works', async ({ expect }) => {
    await using name = await connectByName();
    expect(await name.port()).toBe(former.port);
    name.relay.targetPort = primary.port;
    expect(await name.port()).toBe(former.port);
    await expect.poll(name.port).toBe(primary.port);
  });

  it('a statement on a former primary that hangs fails with a transient error', async ({ expect }) => {
    await using name = await connectByName();
    await Promise.all([name.port(), name.port()]);
    name.relay.silence();
    const hanging = name.port().catch((error: unknown) => error);
    name.relay.targetPort = primary.port;
    expect(await hanging).toMatchObject({ code: 'DATABASE_MOVED' });
    expect(isTransientDatabaseError(await hanging)).toBe(true);
    await expect.poll(name.port).toBe(primary.port);
  });

  it.for(['works', 'hangs'])('the listener leaves a former primary that %s', async (state, { expect }) => {
    await using name = await connectByName();
    let notifications = 0;
    const listener = listenForOutbox({ url: name.url, onNotification: () => (notifications += 1) });
    await using _ = { [Symbol.asyncDispose]: () => listener.close() };
    await expect.poll(() => notifications).toBe(1);
    if (state === 'hangs') name.relay.silence();
    name.relay.targetPort = primary.port;
    await expect
      .poll(() => query(primary.url, `NOTIFY ${OUTBOX_CHANNEL}`).then(() => notifications))
      .toBeGreaterThan(2);
  });

  it('a read-only database serves reads, fails the check of writers, and is written to when that ends', async ({
    expect,
  }) => {
    await query(former.url, 'CREATE DATABASE frozen');
    await query(former.url, 'ALTER DATABASE frozen SET default_transaction_read_only = on');
    const url = Object.assign(new URL(former.url), { pathname: '/frozen' }).href;
    await using database = openDatabase({ url, applicationName: 'test' });
    const orders = new OrderRepository(database);
    await orders.ping();
    await expect(orders.pingPrimary()).rejects.toThrow('read-only');
    await query(former.url, 'ALTER DATABASE frozen RESET default_transaction_read_only');
    await expect.poll(() => orders.pingPrimary().then(() => 'writable')).toBe('writable');
  });
});

it('F67: a long statement is not disturbed while the name stays', { tags: ['long'] }, async () => {
  await using name = await connectByName();
  await expect(sql`SELECT pg_sleep(9)`.execute(name.database)).resolves.toBeDefined();
});
