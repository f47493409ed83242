// @module-tag long
/**
 * The installation of docs/scaling.md#several-machines, with all its processes on this machine: three booking APIs and two
 * seat projectors behind infra/nginx, two workers, three brokers and a Redis Cluster.
 */
import { join } from 'node:path';
import { createVenue, ExitCode, type LoadResult } from '@seatlog/load-tests';
import { freePort, localUrl, startApp, startRedisCluster, until } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { systemSleep } from '@seatlog/runtime';
import { BookingApi, type ListedRow } from '@seatlog/shop-client';
import { type Stack, startTicketing } from '@seatlog/ticketing-stack';
import { expect, it, vi } from 'vitest';
import { isolateLab, runCommand } from '../../command.ts';
import { isLongRun } from '../../long-run.ts';
import { startNginx } from './nginx.ts';

const EVENT = 'arena';
/** As many fans come. */
const SEATS = isLongRun ? 3000 : 200;
const VICTIM = 'booking-api-2';
/** These visitors take a place just before the crash, and ask for it again afterwards. */
const WITNESSES = 20;
const POLL_MS = 250;

async function startShop(resources: AsyncDisposableStack, shopPort: number): Promise<Stack> {
  const folder = folderOfTest();
  const dataDirectory = join(folder, 'shop');
  const shopUrl = localUrl(shopPort);
  const stack = resources.use(
    await startTicketing({
      dataDirectory,
      external: { redisUrl: resources.use(await startRedisCluster()).url },
      brokers: 3,
      apis: 3,
      workers: 2,
      seatMap: true,
      paymentSimulator: {},
      events: [createVenue(EVENT, SEATS).event],
      browserUrls: { 'booking-api': shopUrl, 'seat-projector': shopUrl },
      appEnvironment: { WAITING_ROOM: 'auto', WAITING_ROOM_THRESHOLD: '10', CLIENT_ADDRESS_HEADER: 'x-forwarded-for' },
    }),
  );
  const { apps, brokers: BROKERS, databaseUrl: DATABASE_URL, redisUrl: REDIS_URL } = stack.endpoints;
  const environment = { BROKERS, DATABASE_URL, REDIS_URL, SHOP_URL: shopUrl, CONSUMER_GROUP: 'seat-map-2' };
  const map = resources.use(
    await startApp({ app: 'seat-projector', name: 'seat-projector-2', dataDirectory, environment }),
  );
  const urls = ['booking-api', VICTIM, 'booking-api-3', 'seat-projector'].map((name) => apps[name] ?? '');
  resources.use(await startNginx(folder, shopPort, [...urls, map.url]));
  return stack;
}

async function countSoldSeats(api: BookingApi): Promise<number> {
  const rows = ((await api.seats(EVENT)).body['rows'] ?? []) as readonly ListedRow[];
  return rows.reduce((sum, { states }) => sum + states.split('s').length - 1, 0);
}

/** Returns null if no queue is open. */
async function numberOf(api: BookingApi, session: string): Promise<unknown> {
  const place = await until('a place', async () => {
    const { status, body } = await api.place('PUT', session, EVENT);
    return status === 200 && body;
  });
  return place['number'];
}

/** Returns how many of the witnesses have kept their number. */
async function crashInTheMiddle({ endpoints, processes }: Stack, shopUrl: string, ended: AbortSignal): Promise<number> {
  await using resources = new AsyncDisposableStack();
  const connect = (url = '') => resources.adopt(new BookingApi(url, WITNESSES), (api) => api.destroy());
  const shop = connect(shopUrl);
  const victim = connect(endpoints.apps[VICTIM]);
  const sessions = await Promise.all(
    Array.from({ length: WITNESSES }, async () => String((await victim.createSession()).body['session'])),
  );
  while ((await countSoldSeats(shop)) < SEATS / 2) await systemSleep(POLL_MS, ended);
  const before = await Promise.all(sessions.map((session) => numberOf(victim, session)));
  expect(before).not.toContain(null);
  processes.get(VICTIM)?.kill('SIGKILL');
  // In reverse order, so that new places would have other numbers.
  let kept = 0;
  for (const [index, session] of [...sessions.entries()].reverse()) {
    const number = await numberOf(shop, session);
    if (number === before[index]) kept += 1;
    await shop.place('DELETE', session, EVENT);
  }
  return kept;
}

/** Fails unless the audit of all stores passes. A busy machine may miss a threshold. */
async function rehearse({ endpoints }: Stack, shopUrl: string): Promise<LoadResult['figures']> {
  isolateLab();
  vi.stubEnv('BROKERS', endpoints.brokers);
  vi.stubEnv('DATABASE_URL', endpoints.databaseUrl);
  vi.stubEnv('REDIS_URL', endpoints.redisUrl);
  vi.stubEnv('PAYMENT_SIMULATOR_URL', endpoints.paymentSimulatorUrl);
  vi.stubEnv('OPERATOR_SECRET', endpoints.operatorSecret);
  const fans = `--fans ${SEATS} --seconds 10 --think 2s --mix leaving=0 --event ${EVENT}`;
  const args = `load --target ${shopUrl} ${fans} --check full --json`.split(' ');
  const { code, output } = await runCommand('apps/cli/src/main.ts', args);
  expect([0, ExitCode.THRESHOLD], output).toContain(code);
  return JSON.parse(output.split('\n').findLast((line) => line.startsWith('{')) ?? '').figures;
}

it('T33: the hall sells out although an API is killed halfway, and the places that it gave out stay the same', {
  tags: ['linux', 'nginx'],
  timeout: 600_000,
}, async () => {
  await using resources = new AsyncDisposableStack();
  const shopPort = await freePort();
  const stack = await startShop(resources, shopPort);
  const ended = new AbortController();
  const sale = rehearse(stack, localUrl(shopPort)).finally(() => ended.abort());
  const [figures, keptPlaces] = await Promise.all([sale, crashInTheMiddle(stack, localUrl(shopPort), ended.signal)]);
  expect(figures).toMatchObject({ soldOutMs: expect.any(Number), failedBuyers: 0 });
  expect(keptPlaces).toBe(WITNESSES);
});
