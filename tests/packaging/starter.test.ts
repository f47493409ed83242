// @module-tag long
/**
 * Copies the NestJS starter as its README says, installs it outside the repository, and changes it.
 *
 * @module-tag long
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import type { LoadResult, StudyResult } from '@seatlog/load-tests';
import { query, repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { testServices } from '@seatlog/test-services';
import { beforeAll, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { lockAsRepository, runIn } from './install.ts';

const project = join(folderOfSuite(), 'my sale');
const cache = folderOfSuite();
const copyStarter = () => runIn(repositoryRoot, 'npm', ['run', '--silent', 'starter', '--', project]);

beforeAll(async () => {
  await copyStarter();
  lockAsRepository(project);
  await runIn(project, 'npm', ['install', '--prefer-offline', '--ignore-scripts', '--no-audit']);
  const redis = join(repositoryRoot, '.cache/redis');
  if (existsSync(redis)) cpSync(redis, join(cache, 'seatlog/redis'), { recursive: true, verbatimSymlinks: true });
});

const read = (file: string): string => readFileSync(join(project, file), 'utf8');
const PATIENT = { timeout: 90_000, interval: 200 };
const REQUIRED_COLUMN = `
  ALTER TABLE orders ADD source text NOT NULL DEFAULT 'shop';
  ALTER TABLE orders ALTER source DROP DEFAULT;`;

async function expectPassingTests(count: number): Promise<void> {
  await using services = await testServices();
  const env = { DATABASE_URL: services.databaseUrl, REDIS_URL: services.redisUrl, BROKERS: undefined, NO_COLOR: '1' };
  const { stdout } = await runIn(project, 'npm', ['test'], env).catch((error) => {
    throw new Error(error.stdout + error.stderr);
  });
  expect(stdout).toContain(`${count} passed (${count})`);
}

/** Makes the edits of the README's code blocks in these languages. The first line of a block ends with its file. */
function followReadme(languages: readonly string[]): void {
  for (const [, language = '', file = '', code = ''] of read('README.md').matchAll(
    /```(\w+)\n.* (\S+)\n([\s\S]*?)```/g,
  )) {
    if (!languages.includes(language)) continue;
    if (language !== 'diff') appendFileSync(join(project, file), code);
    else for (const hunk of code.split('@@\n')) applyHunk(file, hunk);
  }
}

function applyHunk(file: string, hunk: string): void {
  const without = (lines: RegExp): string => hunk.replaceAll(lines, '').replaceAll(/^./gm, '');
  const parts = read(file).split(without(/^\+.*\n/gm));
  expect(parts, hunk).toHaveLength(2);
  writeFileSync(join(project, file), parts.join(without(/^-.*\n/gm)));
}

/** A proxy whose present connections can stop responding, like those to a machine that has failed. */
async function proxyTo(databaseUrl: string): Promise<{ url: string; silence: () => void }> {
  const [target, url] = [new URL(databaseUrl), new URL(databaseUrl)];
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const upstream = connect(Number(target.port), target.hostname);
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => {}));
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  url.host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url: url.href, silence: () => sockets.forEach((socket) => void socket.unpipe()) };
}

async function study(...options: string[]): Promise<{ exitCode: number; results: Record<string, LoadResult> }> {
  const env = { BROKERS: undefined, DATABASE_URL: undefined, REDIS_URL: undefined, XDG_CACHE_HOME: cache };
  const running = runIn(project, 'npm', ['run', '--silent', 'study', '--', '--json', ...options], env);
  const { stdout, stderr } = await running.catch((error: { stdout: string; stderr: string }) => error);
  onTestFailed(() => void process.stderr.write(stderr));
  const { exitCode, questions } = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '') as StudyResult;
  return {
    exitCode,
    results: Object.fromEntries(questions.flatMap(({ name, result }) => (result ? [[name, result]] : []))),
  };
}

it('has at most 1,200 lines', () => {
  const files = globSync(['src/**/*.ts', 'migrations/*.sql'], { cwd: project });
  expect(files.flatMap((file) => read(file).trimEnd().split('\n')).length).toBeLessThanOrEqual(1200);
});

it('its study shows what partitions and acks do, and passes', async () => {
  const { exitCode, results } = await study();
  const [one, four] = results['partitions']?.comparison?.values.map(({ figures }) => figures['confirmP99Ms']) ?? [];
  expect(four).toBeLessThan(one ?? 0);
  expect(results['acks']?.comparison?.values.map(({ lost }) => lost === 0)).toEqual([false, true]);
  expect(exitCode).toBe(0);
}, 900_000);

type Edit = readonly [file: string, from: string | RegExp, to: string];

/** Plants mistakes, and asks only the questions that should find them. */
async function studyWith(questions: string, ...mistakes: readonly Edit[]): ReturnType<typeof study> {
  using restoring = new DisposableStack();
  for (const [file, from, to] of mistakes) {
    const before = read(file);
    expect(before.replace(from, to)).not.toBe(before);
    writeFileSync(join(project, file), before.replace(from, to));
    restoring.defer(() => writeFileSync(join(project, file), before));
  }
  return await study('--only', questions, '--settle', '4s');
}

/** Changes how the worker calls its transaction. An error must not end it, or a race would decide what it has committed. */
const workerThat = (calls: string): Edit => [
  'src/worker/orders.consumer.ts',
  /await this\.database\.transaction.*decide\(.*/,
  `const store = async (): Promise<void> => { $& }; ${calls}`,
];

it('its study finds an early commit, an early response and a missing unique index', async () => {
  const { exitCode, results } = await studyWith(
    'seats,worker,api',
    workerThat('const insist = (): Promise<void> => store().catch(() => sleep(200).then(insist)); void insist();'),
    ['src/api/orders.service.ts', 'await this.producer.send', 'void this.producer.send'],
    ['migrations/001-orders.sql', /CREATE UNIQUE INDEX.*/, ''],
  );
  const { seats, worker, api } = results;
  const found = [seats?.orders.soldTwice, worker?.buyers?.unfinished, api?.orders.lost];
  expect([exitCode, ...found.map(Boolean)]).toEqual([1, true, true, true]);
}, 400_000);

it('its study finds a dropped order, a wrong refusal while Redis is down, and a relay that publishes nothing', async () => {
  const { exitCode, results } = await studyWith(
    'redis,database',
    workerThat('await store().catch(() => {});'),
    ['src/api/orders.service.ts', /await this\.reserve\(.*\)/, "$&.catch(() => Promise.reject(problem(409, '', id)))"],
    ['src/relay/outbox.service.ts', /await this\.producer\.sendAll.*/, ''],
  );
  expect([exitCode, Boolean(results['database']?.buyers?.unfinished)]).toEqual([1, true]);
  const problems = results['redis']?.problems.join('\n');
  expect(problems).toContain('refused a seat that no other buyer');
  expect(problems).toContain('not published to tickets.decisions');
  expect(problems).toContain('got a ticket without paying');
}, 400_000);

it('follows the change of its README while it runs, gets past silent connections, and passes its tests', async () => {
  await using services = await testServices();
  await using cluster = await createTestCluster({ listen: true });
  await using kafka = createClient({ brokers: cluster.bootstrapServers });
  await using cleanUp = new AsyncDisposableStack();
  const proxy = await proxyTo(services.databaseUrl);
  const servers = { DATABASE_URL: proxy.url, REDIS_URL: services.redisUrl, BROKERS: cluster.bootstrapServers };
  const env = { ...servers, SALE: `sale_${Date.now()}`, PORT: '0', DATABASE_DEADLINE_MS: '3000', NO_COLOR: '1' };
  await kafka.admin().createTopics([{ name: `${env.SALE}.orders`, partitions: 1 }]);

  const dev = spawn('npm', ['run', 'dev'], { cwd: project, env: { ...process.env, ...env } });
  const closed = once(dev, 'close');
  cleanUp.defer(async () => void (dev.kill() && (await closed)));
  let output = '';
  for (const stream of [dev.stdout, dev.stderr]) stream.on('data', (text: Buffer) => (output += text));
  onTestFailed(() => void process.stderr.write(output));
  const send = async (path: string, init?: RequestInit): Promise<Record<string, unknown>> => {
    const response = await fetch(`${output.match(/(?<=Selling seats at )\S+/g)?.at(-1)}${path}`, init);
    return { code: response.status, ...((await response.json()) as object) };
  };
  let order = '';
  const buy = async (buyer: string, seat = 'A1'): Promise<unknown> => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': 'key' };
    const body = JSON.stringify({ seats: [seat], buyer, card: 'pm_ok' });
    const receipt = await send('/orders', { method: 'POST', headers, body });
    expect(receipt).toMatchObject({ code: 202 });
    order = String(receipt['statusUrl']);
    return send(order);
  };
  await expect.poll(() => buy('ann@example.org'), PATIENT).toMatchObject({ status: 'CONFIRMED' });
  expect((await kafka.admin().describeTopics([`${env.SALE}.orders`]))[0]?.partitions).toHaveLength(6);
  // Without it, a consumer of the decisions would stop at its first failure.
  expect((await kafka.admin().listTopics()).map(({ name }) => name)).toContain(`${env.SALE}.decisions.dlq`);

  const setUp = () => runIn(project, 'npm', ['run', 'set-up'], env);
  const first = 'migrations/001-orders.sql';
  const applied = read(first);
  writeFileSync(join(project, first), applied.replace("'REJECTED'", "'REJECTED', 'REFUNDED'"));
  await expect(setUp()).rejects.toMatchObject({ stderr: expect.stringContaining('001-orders.sql has changed') });
  writeFileSync(join(project, first), `\uFEFF${applied.replaceAll('\n', '\r\n')}`);

  followReadme(['sql']);
  writeFileSync(join(project, 'migrations/003-source.sql'), REQUIRED_COLUMN);
  await setUp();
  const annsOrder = order;
  await buy('carol@example.org', 'A2');
  await expect.poll(() => output, PATIENT).toContain('violates not-null constraint');
  followReadme(['ts', 'diff']);
  applyHunk('src/sale/topics.ts', "+  source: z.string().default('shop'),\n   buyer: ");
  const cancel = () => send(`${annsOrder}/cancellation`, { method: 'POST' }).then(() => send(annsOrder));
  await expect.poll(cancel, PATIENT).toMatchObject({ status: 'CANCELLED' });
  // This order has waited for the new worker, and the new API recognizes its retry.
  await expect.poll(() => buy('carol@example.org', 'A2'), PATIENT).toMatchObject({ status: 'CONFIRMED' });

  proxy.silence();
  await expect.poll(() => buy('bob@example.org'), PATIENT).toMatchObject({ status: 'CONFIRMED' });
  await expect
    .poll(() => query(services.databaseUrl, `SELECT id FROM ${env.SALE}.outbox`), PATIENT)
    .toMatchObject({ rows: [] });
  expect(output).toContain('PostgreSQL was silent');

  await cleanUp.disposeAsync();
  await expectPassingTests(12);
}, 400_000);

it('is not copied over a project', async () => {
  const before = readFileSync(join(project, 'package-lock.json'), 'utf8');
  await expect(copyStarter()).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining('exists already') });
  expect(readFileSync(join(project, 'package-lock.json'), 'utf8')).toBe(before);
});
