import { once } from 'node:events';
import { chmodSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { freePort, issueCertificate, query, StackProcess, until } from '@seatlog/local-stack';
import { migrate, openMigrationSession } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { checkDatabase, DatabaseRefusedError } from './check-database.ts';
import { openDatabase } from './database.ts';

const services = fixtureOfSuite(testServices);

const changed = (url: string, parts: Partial<URL>): string => Object.assign(new URL(url), parts).href;
const refusal = (text: string) => ({ code: 'INVALID_CONFIGURATION', message: expect.stringContaining(text) });

describe('the check of a direct connection', () => {
  it.each([
    [{ pathname: '/missing' }, 'database "missing" does not exist'],
    [{ username: 'nobody' }, '"nobody"'],
    [{ search: '?options=-c%20colour%3Dred' }, 'unrecognized configuration parameter "colour"'],
    [{ search: '?statement_timeout=-5' }, 'statement_timeout'],
    [{ search: '?sslmode=verify-full' }, 'set sslmode=disable'],
    [{ search: '?sslmode=verify-full&sslrootcert=system' }, 'must name files that this process can read'],
    [{ search: '?sslmode=verify-full&sslrootcert=/' }, 'must name files that this process can read'],
  ])('refuses %o', async (parts, text) => {
    await expect(checkDatabase(changed(services.databaseUrl, parts))).rejects.toMatchObject(refusal(text));
  });

  it('names the remedy for a certificate of a private authority', async () => {
    const identity = await issueCertificate('localhost', await issueCertificate('authority'));
    await using server = createServer((socket) =>
      socket.once('data', () => {
        // Accepts the request for TLS, as PostgreSQL does.
        socket.write('S');
        new TLSSocket(socket, { isServer: true, ...identity }).on('error', () => {}).resume();
      }),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `postgres://shop@127.0.0.1:${(server.address() as AddressInfo).port}/shop?sslmode=require`;
    await expect(checkDatabase(url)).rejects.toMatchObject(refusal('sslmode=verify-full&sslrootcert=<file>'));
  });

  it('does not take an unavailable server for a refusal', async () => {
    const url = `postgres://seatlog@127.0.0.1:${await freePort()}/seatlog`;
    await expect(checkDatabase(url)).rejects.not.toBeInstanceOf(DatabaseRefusedError);
  });
});

describe('PgBouncer', { tags: 'pgbouncer' }, () => {
  const folder = folderOfSuite();
  let bouncer: StackProcess;
  let url: string;
  beforeAll(async () => {
    const { hostname, port, username, password, pathname } = new URL(services.databaseUrl);
    const login = `user=${username}${password === '' ? '' : ` password=${password}`}`;
    const server = `host=${hostname} port=${port} dbname=${pathname.slice(1)} ${login}`;
    const ownPort = await freePort();
    url = `postgres://shop:secret@127.0.0.1:${ownPort}/session`;
    chmodSync(folder, 0o755);
    writeFileSync(join(folder, 'users'), '"shop" "secret"\n');
    const settings = [
      '[databases]',
      ...['session', 'transaction', 'statement'].map((mode) => `${mode} = ${server} pool_mode=${mode}`),
      '[pgbouncer]',
      `listen_addr = 127.0.0.1\nlisten_port = ${ownPort}\nunix_socket_dir =`,
      'auth_type = scram-sha-256\nauth_file = users',
    ];
    writeFileSync(join(folder, 'pgbouncer.ini'), `${settings.join('\n')}\n`);
    bouncer = await new StackProcess({
      name: 'pgbouncer',
      command: 'pgbouncer',
      args: [...(process.getuid?.() === 0 ? ['--user=nobody'] : []), 'pgbouncer.ini'],
      environment: { PATH: process.env['PATH'] },
      dataDirectory: folder,
      ready: (_, signal) => until('PgBouncer responds', () => query(url, 'SELECT 1'), { signal }),
    }).start();
  });
  afterAll(() => bouncer.stop());

  it('in session mode passes migrations and statements, with their timeout', async () => {
    expect(await migrate(url)).toContain(1);
    await using database = openDatabase({ url, applicationName: 'test', statementTimeoutMs: 77_000 });
    const { rows } = await sql`SHOW statement_timeout`.execute(database);
    expect(rows).toEqual([{ statement_timeout: '77s' }]);
  });

  it.each([
    [{ pathname: '/transaction' }, 'pool_mode = session'],
    [{ pathname: '/statement' }, 'pool_mode = session'],
    [{ pathname: '/missing' }, 'no such database'],
    [{ password: 'wrong' }, 'authentication failed'],
    [{ password: '' }, 'password'],
    [{ search: '?statement_timeout=5000' }, 'unsupported startup parameter'],
  ])('with %o is refused before a migration or a restore begins', async (parts, text) => {
    await expect(openMigrationSession(changed(url, parts), 'restore', {})).rejects.toMatchObject(refusal(text));
    await expect(migrate(changed(url, parts))).rejects.toMatchObject(refusal(text));
  });
});
