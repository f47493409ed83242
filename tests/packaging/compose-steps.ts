/** The steps of `npm run deployment -- check`. Each begins with a running project, and throws if it fails. */
import { deepStrictEqual, match, ok, rejects } from 'node:assert';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import type { ControlRoom } from '@seatlog/contracts';
import { query, until } from '@seatlog/local-stack';
import { EVENT, orderOf, placeOrder, send, untilStatus } from '../compatibility/releases/shop-requests.ts';
import { readCompose, repository } from '../repository/compose-file.ts';
import { type ComposeProject, PROJECT, type Variables } from './compose-project.ts';
import { sell } from './smoke-sale.ts';

/** All buyers of the smoke sale have one address, and they do not queue. */
const SALE_VARIABLES = { WAITING_ROOM: 'off', MAX_HELD_SEATS_PER_ADDRESS: '0', MAX_SEATS_PER_SESSION: '0' };
const LAST_RELEASE = 'e3978c50';
const LARGE_EVENT = 'midsummer-open-air';

interface Step {
  readonly description: string;
  /** It starts a project of its own, on new volumes. */
  readonly startsAnew?: boolean;
  /** `folder` is in the checkout, so that the service `seatlog` can use it. */
  run(project: ComposeProject, folder: string): Promise<void>;
}

/** Buys free seats one by one, and returns the status URLs of the confirmed orders. */
async function buy(project: ComposeProject, orders: number): Promise<readonly string[]> {
  const api = project.urlOf('BOOKING_API_PORT');
  const free = `select id from seats where event_id = '${EVENT}' and id not in (select seat_id from reservations) limit ${orders}`;
  const seats = await project.run(['exec', '-T', 'postgres', 'psql', '--username=seatlog', '-Atc', free]);
  const urls: string[] = [];
  for (const seat of seats.trim().split('\n')) {
    const { status, body } = await placeOrder(api, await orderOf(api, 'trial', [seat]));
    deepStrictEqual(status, 202, JSON.stringify(body));
    urls.push(`${api}${String(body['statusUrl'])}`);
  }
  for (const url of urls) await untilStatus(url, 'CONFIRMED');
  return urls;
}

async function checkKept(project: ComposeProject, statusUrls: readonly string[]): Promise<void> {
  for (const url of statusUrls) await untilStatus(url, 'CONFIRMED');
  await buy(project, 1);
  await project.seatlog('audit');
}

/** Returns the ports and the passwords of the stores. */
async function accessTo(project: ComposeProject): Promise<Variables> {
  const passwords = {
    POSTGRES_PASSWORD: await project.passwordOf('postgres'),
    REDIS_PASSWORD: await project.passwordOf('redis'),
  };
  return { ...project.ports, ...passwords };
}

async function smokeSale(project: ComposeProject, folder: string): Promise<void> {
  await project.up(SALE_VARIABLES);
  ok(await sell(await accessTo(project), folder), 'The smoke sale failed.');
}

async function countOrders(access: Variables): Promise<number> {
  const url = `postgres://seatlog:${access['POSTGRES_PASSWORD']}@localhost:${access['POSTGRES_PORT']}/seatlog`;
  return (await query(url, 'SELECT 1 FROM orders')).rows.length;
}

async function checkLogins(project: ComposeProject): Promise<void> {
  await rejects(countOrders({ ...project.ports, POSTGRES_PASSWORD: 'wrong' }), /password authentication failed/);
  match(await project.run(['exec', '-T', 'redis', 'redis-cli', 'ping']), /NOAUTH/);
}

/** The backup goes into `folder`, so that it does not count as one of a shop in this checkout. */
async function restoreDailyBackup(project: ComposeProject, folder: string): Promise<void> {
  const variables = { TOKEN_SECRET: randomBytes(32).toString('hex') };
  await project.up(variables);
  const orders = await buy(project, 3);
  await checkLogins(project);
  const overlay = join(folder, 'backup.json');
  writeFileSync(overlay, JSON.stringify({ services: { backup: { scale: 1, volumes: [`${folder}:/backups`] } } }));
  project.overlays = [overlay];
  try {
    await project.up(variables);
  } finally {
    project.overlays = [];
  }
  const [file = ''] = globSync(join(folder, 'daily-*.dump'));
  deepStrictEqual([statSync(file).mode & 0o777, statSync(file).uid], [0o600, statSync(folder).uid]);
  await project.wipe();
  await project.run(['run', '--rm', 'restore', relative(repository, file), '--yes'], variables);
  await project.up(variables);
  for (const url of orders) await untilStatus(url, 'CONFIRMED');
  await buy(project, 1);
}

/** Starts a server beside the project, in its network and on the port that the project would publish. */
function startOwnServer(project: ComposeProject, service: 'postgres' | 'redis', port: number): Disposable {
  const { image = '', environment = {} } = readCompose('docker-compose.yml').services[service] ?? {};
  const name = `${PROJECT}-own-${service}`;
  const options = [
    `--name=${name}`,
    `--network=${PROJECT}_default`,
    `--publish=127.0.0.1:${project.ports[`${service.toUpperCase()}_PORT`]}:${port}`,
    '--env=POSTGRES_HOST_AUTH_METHOD=trust',
    ...Object.entries(environment).map(([variable, value]) => `--env=${variable}=${value}`),
  ];
  execFileSync('docker', ['run', '--detach', ...options, image]);
  return { [Symbol.dispose]: () => void execFileSync('docker', ['rm', '--force', '--volumes', name]) };
}

async function sellOnOwnServers(project: ComposeProject, folder: string): Promise<void> {
  const variables = {
    ...SALE_VARIABLES,
    DATABASE_URL: `postgres://seatlog@${PROJECT}-own-postgres/seatlog`,
    REDIS_URL: `redis://${PROJECT}-own-redis`,
  };
  await rejects(project.run(['run', '--rm', '--no-deps', 'provision'], variables), /add infra\/own\/postgres.yml/);
  using _postgres = startOwnServer(project, 'postgres', 5432);
  using _redis = startOwnServer(project, 'redis', 6379);
  project.overlays = ['infra/own/postgres.yml', 'infra/own/redis.yml'];
  try {
    await project.up(variables);
    ok(await sell(project.ports, folder), 'The smoke sale failed.');
    ok((await countOrders(project.ports)) > 0, 'The orders are not in the database outside the project.');
    await project.run(['run', '--rm', 'seatlog', 'audit'], variables);
    deepStrictEqual((await project.run(['ps', '--all', '--quiet', 'postgres', 'redis'], variables)).trim(), '');
  } finally {
    // Without their variables, the overlays stop every command.
    project.overlays = [];
  }
}

async function useControlRoom(project: ComposeProject): Promise<void> {
  const url = `${project.urlOf('CONSOLE_PORT')}/api/control`;
  const secretFile = await project.run(['exec', '-T', 'console', 'cat', '/var/lib/seatlog/secrets/operator.env']);
  const authorization = `Bearer ${parseEnv(secretFile)['OPERATOR_SECRET']}`;
  const request = (method: string, path: string, body: object): Promise<boolean> =>
    until(`the control room accepts ${JSON.stringify(body)}`, async () => {
      const headers = { 'content-type': 'application/json', authorization };
      const response = await send(`${url}/${path}`, method, { headers, body: JSON.stringify(body) });
      ok(response.status === 200, JSON.stringify(response.body));
      return true;
    });
  const untilRoom = (description: string, holds: (room: ControlRoom) => boolean): Promise<boolean> =>
    until(description, async () => holds((await send(url)).body as unknown as ControlRoom), { intervalMs: 1000 });

  const { mapUrl } = (await send(url)).body;
  ok((await fetch(`${String(mapUrl)}/health/live`)).ok, 'A browser cannot load the seat map.');
  await request('PATCH', 'settings', { workers: 3, partitions: 3, workPerSeatMs: 500, replicaDistanceMs: 100 });
  await request('POST', 'actions', { action: 'start-spike', eventId: LARGE_EVENT, rate: 15, seconds: 600 });
  await untilRoom('three slow workers fall behind', ({ group }) => {
    const behind = group?.partitions.filter(({ backlog }) => backlog > 10).map(({ owner }) => owner) ?? [];
    return group?.workers.filter(({ name }) => behind.includes(name)).length === 3;
  });
  await untilRoom('acks=all waits for a round trip', ({ seconds }) =>
    seconds.slice(-5).every(({ p50Ms }) => (p50Ms ?? 0) > 200),
  );
  await request('PATCH', 'settings', { workers: 2, partitions: 6, workPerSeatMs: 0, replicaDistanceMs: 0 });
  await request('POST', 'actions', { action: 'hold-and-kill' });
  await untilRoom(
    'the killed leader is back, and has lost nothing',
    ({ marks, fault }) => fault === null && marks.some(({ type, lost }) => type === 'kill' && lost === 0),
  );
  await request('POST', 'actions', { action: 'stop-spike' });
}

/** Its images get tags of their own, because this checkout may have the same version. */
function unpackLastRelease(folder: string): void {
  mkdirSync(folder);
  execFileSync('git', ['archive', `--output=${folder}.tar`, LAST_RELEASE], { cwd: repository });
  execFileSync('tar', ['-xf', `${folder}.tar`, '-C', folder]);
  const file = join(folder, 'docker-compose.yml');
  const tagged = readFileSync(file, 'utf8').replaceAll(/(image: seatlog-\w+):.*/g, `$1:${LAST_RELEASE}`);
  writeFileSync(file, tagged);
}

export const STEPS: Readonly<Record<string, Step>> = {
  up: {
    description: 'a second `up` recreates no container',
    async run(project) {
      const containers = async (): Promise<string[]> => (await project.run(['ps', '-aq'])).split('\n').sort();
      const before = await containers();
      await project.up();
      deepStrictEqual(await containers(), before);
    },
  },
  sell: {
    description: 'the smoke sale',
    async run(project, folder) {
      await smokeSale(project, folder);
      await project.up();
    },
  },
  load: {
    description: 'a load test of an event from a file, and the other commands of `docker compose run`',
    async run(project, folder) {
      const events = relative(repository, join(folder, 'events'));
      const results = relative(repository, folder);
      await project.seatlog('events', 'export', LARGE_EVENT, events);
      const file = join(events, `${LARGE_EVENT}.yaml`);
      const exported = readFileSync(join(repository, file), 'utf8');
      writeFileSync(join(repository, file), exported.replace(/^id: .*/m, 'id: trial'));
      await project.seatlog('events', 'apply', file);
      const event = `${project.urlOf('BOOKING_API_PORT')}/events/trial/seats?form=rows`;
      await until('the event is on sale', async () => (await send(event)).status === 200, { intervalMs: 500 });
      const output = await project.seatlog(
        'load',
        '--event=trial',
        '--rate=20',
        '--seconds=10',
        // The check is about the deployment, so a slow machine must pass it too.
        '--threshold=confirmP50Ms<2m',
        '--threshold=failedBuyerShare<50%',
        `--results=${results}`,
        '--json',
      );
      const { report, check } = JSON.parse(output.trim().split('\n').at(-1) ?? '') as Record<string, string>;
      deepStrictEqual(check, 'full');
      ok(
        existsSync(join(repository, relative('/checkout', resolve('/checkout', report ?? '')))),
        `${report} is not in the checkout.`,
      );
      const backup = join(results, 'seatlog.dump');
      await project.seatlog('backup', backup);
      match(await project.seatlog('restore', backup, '--yes', '--save-to', results), /^Restored .*no violations/ms);
      match(await project.seatlog('doctor'), /PostgreSQL works/);
    },
  },
  control: {
    description: 'a spike of the control room, with simulated delays, more workers and a killed leader',
    run: useControlRoom,
  },
  kill: {
    description: 'orders while a broker is killed',
    async run(project) {
      await project.run(['kill', 'broker-2']);
      const orders = await buy(project, 6);
      await project.up();
      await checkKept(project, orders);
    },
  },
  restart: {
    description: '`down` and `up` keep the data',
    async run(project) {
      const orders = await buy(project, 6);
      await project.run(['down']);
      await project.up();
      await checkKept(project, orders);
    },
  },
  upgrade: {
    description: `an upgrade from the volumes of the last release, ${LAST_RELEASE}`,
    startsAnew: true,
    async run(project, folder) {
      unpackLastRelease(join(folder, LAST_RELEASE));
      project.folder = join(folder, LAST_RELEASE);
      await project.up(SALE_VARIABLES);
      const orders = await buy(project, 20);
      await project.run(['down']);
      project.folder = repository;
      await project.up();
      await project.seatlog('features', 'upgrade');
      await checkKept(project, orders);
      await checkLogins(project);
    },
  },
  backup: {
    description: 'the daily backup of a public shop, and its restore onto empty volumes',
    startsAnew: true,
    run: restoreDailyBackup,
  },
  own: {
    description: 'the smoke sale with PostgreSQL and Redis outside the project',
    startsAnew: true,
    run: sellOnOwnServers,
  },
  kafka: {
    description: 'the smoke sale on the overlay for Apache Kafka, during which a broker is killed',
    startsAnew: true,
    async run(project, folder) {
      project.overlays = ['infra/kafka/compose.yml'];
      await project.up(SALE_VARIABLES);
      const access = await accessTo(project);
      const kill = async (): Promise<number> => {
        await until('the sale has begun', async () => (await countOrders(access)) > 0);
        await project.run(['kill', 'broker-2']);
        return countOrders(access);
      };
      const [isSold, ordersAtKill] = await Promise.all([sell(access, folder), kill()]);
      ok(isSold, 'The smoke sale failed.');
      ok((await countOrders(access)) > ordersAtKill, 'The sale was over before the broker was killed.');
      const topic = await send(`${project.urlOf('CONSOLE_PORT')}/api/topics/reservation-events/configs`);
      deepStrictEqual(topic.status, 200, 'The console does not see the cluster.');
    },
  },
};
