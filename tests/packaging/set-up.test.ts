// @module-tag long
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { openDatabase, readSeats } from '@seatlog/booking-database';
import { createClient } from '@seatlog/kafka-client';
import { type BrokerServer, childEnvironment, freePort, repositoryRoot, startBroker } from '@seatlog/local-stack';
import { demoEvent, ticketingTopics } from '@seatlog/provisioning';
import { testServices, type TestServices } from '@seatlog/test-services';
import { folderOfSuite, folderOfTest } from '@seatlog/local-stack/testing';
import { startTicketing } from '@seatlog/ticketing-stack';
import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

const folder = folderOfSuite();
let services: TestServices;
let broker: BrokerServer;

beforeAll(async () => {
  [services, broker] = await Promise.all([testServices(), startBroker({ dataDirectory: folder })]);
});

afterAll(async () => {
  await Promise.all([services?.stop(), broker?.stop()]);
});

interface SetUpResult {
  readonly code: unknown;
  readonly log: readonly Readonly<Record<string, unknown>>[];
}

async function runSetUp(
  environment: Readonly<Record<string, string>>,
  onOutput?: (output: string) => void,
): Promise<SetUpResult> {
  const child = spawn(process.execPath, [path.join(repositoryRoot, 'apps/provision/src/main.ts')], {
    env: childEnvironment(environment),
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    output += chunk;
    onOutput?.(output);
  });
  const [code] = await once(child, 'close');
  const log = output.split('\n').filter((line) => line !== '');
  return { code, log: log.map((line) => JSON.parse(line) as Readonly<Record<string, unknown>>) };
}

const validEnvironment = (): Readonly<Record<string, string>> => ({
  BROKERS: broker.address,
  DATABASE_URL: services.databaseUrl,
  REPLICATION_FACTOR: '1',
  SEED_DEMO_EVENT: 'true',
  TOKEN_SECRET_FILE: path.join(folder, 'token.env'),
});

async function readState(): Promise<unknown> {
  const client = createClient({ brokers: broker.address, clientId: 'set-up-test' });
  const names = ticketingTopics(1).map(({ name }) => name);
  const database = openDatabase({ url: services.databaseUrl, applicationName: 'set-up-test' });
  try {
    const topics = await client.admin().describeTopics(names);
    const seats = await readSeats(database, demoEvent.eventId);
    return {
      topics: topics.map(({ name, topicId, partitions }) => [name, topicId, partitions.length]),
      seats: seats.length,
      secret: readFileSync(path.join(folder, 'token.env'), 'utf8'),
    };
  } finally {
    await client.close();
    await database.destroy();
  }
}

describe('the set-up', () => {
  it('creates schema, topics, event and secret, and changes nothing on the second run', async () => {
    expect(await runSetUp(validEnvironment())).toMatchObject({ code: 0 });
    const first = await readState();
    expect(first).toMatchObject({
      topics: ticketingTopics(1).map(({ name, partitions }) => [name, expect.any(String), partitions]),
      seats: 1000,
      secret: expect.stringMatching(/^TOKEN_SECRET=[\w-]{43}\n$/),
    });
    expect(await runSetUp(validEnvironment())).toMatchObject({ code: 0 });
    expect(await readState()).toEqual(first);
  });

  it('E14: keeps a public shop public, and its secrets out of the log', async () => {
    const shop = await testServices();
    onTestFinished(() => shop.stop());
    const databaseUrl = `${shop.databaseUrl}?sslmode=disable`;
    const asDemo = { ...validEnvironment(), DATABASE_URL: databaseUrl };
    const first = await runSetUp({
      ...asDemo,
      PUBLIC_SHOP: 'true',
      SEED_DEMO_EVENT: 'false',
      TOKEN_SECRET: 'a secret of thirty-two characters',
      SHOP_URL: 'https://tickets.example.org',
      DOOR_SECRET_FILE: path.join(folder, 'door.env'),
    });
    expect(first.code).toBe(0);
    expect(first.log.flatMap(({ url }) => url ?? [])).toEqual(['https://tickets.example.org/door']);

    const { code, log } = await runSetUp(asDemo);
    expect([code, JSON.stringify(log.at(-1))]).toEqual([78, expect.stringContaining('PUBLIC_SHOP')]);
    const demo = startTicketing({ dataDirectory: path.join(folder, 'demo'), external: { databaseUrl } });
    await expect(demo).rejects.toThrow('public shop');
    await using database = openDatabase({ url: databaseUrl, applicationName: 'set-up-test' });
    expect(await database.selectFrom('events').select('id').execute()).toEqual([]);

    expect(await runSetUp({ ...asDemo, PUBLIC_SHOP: 'false' })).toMatchObject({ code: 0 });
    expect(await runSetUp(asDemo)).toMatchObject({ code: 0 });
  });

  it('E26: reports an event file that it cannot read, and succeeds', async () => {
    const empty = await testServices();
    onTestFinished(() => empty.stop());
    writeFileSync(path.join(folder, 'typo.yaml'), 'id: [');
    const { code, log } = await runSetUp({
      ...validEnvironment(),
      DATABASE_URL: empty.databaseUrl,
      EVENTS_FOLDER: folder,
    });
    expect(log).toContainEqual(expect.objectContaining({ msg: 'database schema is up to date' }));
    expect([code, log.find(({ level }) => level === 'warn')?.['msg']]).toEqual([
      0,
      expect.stringContaining('typo.yaml'),
    ]);
  });

  it('refuses a new database beside a running shop that has sold nothing', async () => {
    await runSetUp(validEnvironment());
    const empty = await testServices();
    onTestFinished(() => empty.stop());
    await using client = createClient({ brokers: broker.address });
    await using worker = client.consumer({ groupId: 'db-writer', topics: ['reservation-events'] });
    void worker.run({ handler() {} });
    await expect.poll(async () => (await client.admin().describeGroups(['db-writer']))[0]?.state).toBe('Stable');
    const { code, log } = await runSetUp({ ...validEnvironment(), DATABASE_URL: empty.databaseUrl });
    expect([code, JSON.stringify(log.at(-1))]).toEqual([78, expect.stringContaining('db-writer has members')]);
  });

  it('rebuilds an empty database beside a log with orders only on request, and warns of what only a backup has', async () => {
    const warningsOf = async (databaseUrl: string, variables = {}) => {
      const { code, log } = await runSetUp({ ...validEnvironment(), DATABASE_URL: databaseUrl, ...variables });
      expect(code).toBe(0);
      return log.filter(({ level }) => level === 'warn').map(({ msg }) => msg);
    };
    expect(await warningsOf(services.databaseUrl)).toEqual([]);
    await using client = createClient({ brokers: broker.address });
    await client.producer().send({ topic: 'reservation-events', value: 'order' });
    expect(await warningsOf(services.databaseUrl)).toEqual([]);
    const empty = await testServices();
    onTestFinished(() => empty.stop());
    const { code, log } = await runSetUp({ ...validEnvironment(), DATABASE_URL: empty.databaseUrl });
    expect([code, JSON.stringify(log.at(-1))]).toEqual([78, expect.stringContaining('REBUILD_DATABASE=true')]);
    // The second start of the demo shows that the first has created no tables.
    const demo = { dataDirectory: folderOfTest(), external: { brokers: broker.address }, temporary: true };
    await expect(startTicketing(demo)).rejects.toThrow('reservation-events has records');
    await expect(startTicketing(demo)).rejects.toThrow('--rebuild');
    const warning = expect.stringMatching(/names and addresses are missing; `seatlog restore FILE`/);
    expect(await warningsOf(empty.databaseUrl, { REBUILD_DATABASE: 'true' })).toEqual([warning]);
  });

  it('names the session that holds it up, and goes on when that has ended', async () => {
    await runSetUp(validEnvironment());
    const report = new pg.Client({ connectionString: services.databaseUrl, application_name: 'yearly-report' });
    await report.connect();
    onTestFinished(() => report.end());
    await report.query('TRUNCATE events CASCADE');
    await report.query('BEGIN; LOCK seats IN SHARE MODE');
    const { code, log } = await runSetUp(validEnvironment(), (output) => {
      if (output.includes('yearly-report')) void report.end();
    });
    expect(log).toContainEqual(expect.objectContaining({ level: 'warn', waitsFor: 'the events of the demo' }));
    expect([code, await readState()]).toMatchObject([0, { seats: 1000 }]);
  });

  it('rejects an invalid environment with the names of its fields and exit code 78', async () => {
    const { code, log } = await runSetUp({ BROKERS: 'broker', DATABASE_URL: services.databaseUrl });
    expect(code).toBe(78);
    expect(log.at(-1)).toMatchObject({ level: 'fatal', fields: ['BROKERS', 'REPLICATION_FACTOR'] });
  });

  it('fails if the database is unreachable, and logs the reason', { tags: 'long' }, async () => {
    const unreachableUrl = `postgres://127.0.0.1:${await freePort()}/seatlog`;
    const { code, log } = await runSetUp({ ...validEnvironment(), DATABASE_URL: unreachableUrl });
    expect(code).toBe(1);
    expect(log.at(-1)).toMatchObject({ level: 'fatal', error: { code: 'ECONNREFUSED' } });
  });

  it('retries for RETRY_FOR_MS while the database is silent or drops connections', { tags: 'long' }, async () => {
    const url = new URL(services.databaseUrl);
    const { hostname, port } = url;
    let connections = 0;
    const proxy = createServer((socket) => {
      connections += 1;
      socket.on('error', () => {});
      if (connections === 1) socket.destroy();
      else if (connections === 2) socket.resume();
      else socket.pipe(connect(Number(port), hostname).on('error', () => socket.destroy())).pipe(socket);
    });
    url.host = `127.0.0.1:${await freePort()}`;
    await once(proxy.listen(Number(url.port), url.hostname), 'listening');
    onTestFinished(() => void proxy.close());
    const { code, log } = await runSetUp({ ...validEnvironment(), DATABASE_URL: url.href, RETRY_FOR_MS: '10m' });
    expect(code).toBe(0);
    expect(log).toContainEqual(expect.objectContaining({ level: 'warn', attempt: 2 }));
  });

  it('fails at once if the cluster has too few brokers for the replication factor', async () => {
    const client = createClient({ brokers: broker.address, clientId: 'set-up-test' });
    const names = ticketingTopics(1).map(({ name }) => name);
    await client.admin().deleteTopics(names);
    await client.close();
    const { code, log } = await runSetUp({ ...validEnvironment(), REPLICATION_FACTOR: '3', RETRY_FOR_MS: '10m' });
    expect(code).toBe(1);
    expect(JSON.stringify(log.at(-1))).toContain('INVALID_REPLICATION_FACTOR');
  });
});
