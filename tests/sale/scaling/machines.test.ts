// @module-tag long
/**
 * Runs infra/nginx and the services on machines that are network namespaces. Needs Linux, root, iproute2 and nginx:
 *
 *     npx vitest run tests/sale/scaling/machines.test.ts
 *
 * Three machines each have a booking API, a Redis primary and the replica of another. Two of them also have a projector and
 * a worker. nginx has a fourth machine. PostgreSQL, the broker and the buyers are on the host.
 */
import { chmodSync, cpSync, mkdtempDisposableSync, writeFileSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  freePort,
  type Machine,
  MachineNetwork,
  onMachine,
  print,
  repositoryRoot,
  StackProcess,
  startRedisCluster,
  until,
} from '@seatlog/local-stack';
import { Pool } from 'undici';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { SaleStack } from '../faults/sale-stack.ts';
import { loggingProcessesIn, reportLogTails } from '../../log-tails.ts';
import { startRelay } from './relay.ts';
import { expectCleanSale, type Instances, startSharedSale, TOKEN_SECRET } from './shared-sale.ts';

const SPECTATORS = Number(process.env['SPECTATORS'] ?? 100_000);
const CONNECTIONS = 100;

const resources = new AsyncDisposableStack();
let network: MachineNetwork;
let machines: readonly [Machine, Machine, Machine];
let stack: SaleStack;
let instances: Instances;
/** Requests for snapshots that have reached a projector. */
let originRequests = 0;

async function startMachines(): Promise<void> {
  network = resources.use(new MachineNetwork());
  machines = [network.add(), network.add(), network.add()];
  const host = network.hostAddress;
  const redis = resources.use(await startRedisCluster({ machines, failoverAfterMs: 3000 }));
  // The local broker and PostgreSQL listen only on loopback.
  const port = await freePort();
  const broker = resources.use(await startRelay(host, [`tcp://127.0.0.1:${port}`]));
  stack = resources.use(
    await SaleStack.start({
      events: [],
      workers: 0,
      durable: false,
      external: { redisUrl: redis.url },
      ports: { brokers: [port] },
      brokerProperties: { 'advertised.listeners': `PLAINTEXT://${broker.address}` },
    }),
  );
  const database = new URL(stack.endpoints.databaseUrl);
  database.host = resources.use(await startRelay(host, [database.href])).address;
  const environment = { TOKEN_SECRET, DATABASE_URL: database.href, BROKERS: broker.address };
  const start = (app: Parameters<SaleStack['startAnother']>[0], count: number) =>
    Promise.all(
      machines
        .slice(0, count)
        .map(
          async (machine) => (await stack.startAnother(app, `${app}-${machine.namespace}`, environment, machine)).url,
        ),
    );
  await start('reservation-worker', 2);
  const [apiUrls, mapUrls] = [await start('booking-api', 3), await start('seat-projector', 2)];
  const count = (data: Buffer) => void (originRequests += data.toString().match(/^GET \S+\/snapshot/gm)?.length ?? 0);
  const counters = await Promise.all(mapUrls.map(async (url) => resources.use(await startRelay(host, [url], count))));
  const servers = [...apiUrls.map((url) => new URL(url).host), ...counters.map(({ address }) => address)];
  instances = { url: await startNginx(network.add(), servers), apiUrls, mapUrls };
}

/** Changes only the addresses in upstreams.conf. */
async function startNginx(machine: Machine, servers: readonly string[]): Promise<string> {
  const { dataDirectory } = stack;
  // The workers of nginx run as another user, who cannot open the folder of the shop.
  const folder = resources.use(mkdtempDisposableSync(join(tmpdir(), 'seatlog-nginx-'))).path;
  chmodSync(folder, 0o755);
  cpSync(join(repositoryRoot, 'infra/nginx'), folder, { recursive: true });
  const upstreams = join(folder, 'upstreams.conf');
  const example = readFileSync(upstreams, 'utf8');
  writeFileSync(
    upstreams,
    servers.reduce((text, server) => text.replace(/\S+\.internal:\d+/, server), example),
  );
  const url = `http://${machine.address}:8080`;
  const nginx = new StackProcess({
    name: 'nginx',
    ...onMachine(machine, 'nginx', ['-p', folder, '-c', 'nginx.conf', '-g', 'daemon off;']),
    environment: { PATH: process.env['PATH'] },
    dataDirectory,
    ready: (_, signal) => until('nginx responds', async () => (await fetch(`${url}/events`)).ok, { signal }),
  });
  await nginx.start();
  resources.defer(async () => void (await nginx.stop()));
  return url;
}

describe('several machines behind nginx', { tags: ['long', 'namespaces', 'nginx'] }, () => {
  beforeAll(startMachines);
  afterAll(() => resources.disposeAsync());
  beforeEach(() => reportLogTails(() => loggingProcessesIn(stack.dataDirectory)));

  it('T30: spectators of a sale reach the projectors once in two seconds, whatever they send', async () => {
    const sale = await startSharedSale(stack, instances);
    const path = `/halls/${sale.eventId}/snapshot`;
    for (const url of instances.mapUrls) await until('a seat map', async () => (await fetch(`${url}${path}`)).ok);
    const pool = new Pool(instances.url, { connections: CONNECTIONS });
    onTestFinished(() => pool.close());
    const statuses = new Set<number>();
    const begin = performance.now();
    const watch = async (first: number) => {
      for (let spectator = first; spectator < SPECTATORS; spectator += CONNECTIONS) {
        const headers = {
          'accept-encoding': `gzip, x${spectator}`,
          'cache-control': 'no-cache',
          cookie: `s=${spectator}`,
        };
        const { statusCode, body } = await pool.request({ method: 'GET', path: `${path}?${spectator}`, headers });
        statuses.add(statusCode);
        await body.dump();
      }
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, (_, first) => watch(first)));
    const seconds = (performance.now() - begin) / 1000;
    print(`${SPECTATORS} requests in ${seconds.toFixed(1)} s, ${originRequests} of them at the projectors`);
    expect([...statuses]).toEqual([200]);
    expect(originRequests).toBeGreaterThan(0);
    expect(originRequests).toBeLessThanOrEqual(2 + seconds / 2);
    await expectCleanSale(stack, sale, { ...instances, mapUrls: [...instances.mapUrls, instances.url] });
    expect(sale.failures).toEqual([]);
  });

  it('T30: caches only shared responses, passes streams on, and hides the routes for operators', async () => {
    const eventId = await stack.putOnSale();
    const hall = `/halls/${eventId}`;
    for (const url of instances.mapUrls) await until('a seat map', async () => (await fetch(`${url}${hall}`)).ok);
    const get = (path: string) => fetch(`${instances.url}${path}`);
    const outcomeOf = (path: string) => get(path).then(({ status, headers }) => [status, headers.get('x-cache')]);
    for (const path of [
      '/shop.json',
      '/events',
      `/events/${eventId}/seats`,
      `/waiting-room/${eventId}`,
      '/halls',
      hall,
      `${hall}?revision=1`,
    ]) {
      await expect.poll(() => outcomeOf(path)).toEqual([200, 'HIT']);
    }
    expect(await outcomeOf(`/hall/${eventId}`)).toEqual([200, null]);
    for (const path of ['/metrics', '/health/ready', `${hall}?revision=2`]) expect((await get(path)).status).toBe(404);
    const stream = (await get(`${hall}/stream`)).body?.getReader();
    expect(await stream?.read()).toMatchObject({ done: false });
    await stream?.cancel();
  });

  it('T33: the sale finishes while a machine is disconnected, and ends with a clean audit', async () => {
    const sale = await startSharedSale(stack, instances);
    await until('the first orders', () => sale.accepted >= 20);
    network.setConnected(machines[0], false);
    const before = sale.accepted;
    await sale.finished;
    network.setConnected(machines[0], true);
    print(`${before} orders before the machine was disconnected, ${sale.accepted - before} afterwards`);
    for (const failure of sale.failures) print(failure);
    expect(sale.accepted).toBeGreaterThan(before);
    await expectCleanSale(stack, sale, instances);
  });
});
