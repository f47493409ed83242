// @module-tag long
/**
 * Uses the demo like a user: starts it, buys a seat, kills it, restarts it and stops it. Requires built apps (npm run
 * build).
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { readRunningStack, type RunningStack } from '@seatlog/ticketing-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import type { HallSummary } from '@seatlog/contracts';
import { afterAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { BookingApi } from '@seatlog/shop-client';
import { loggingProcessesIn, reportLogTails } from '../log-tails.ts';
import { Command, runCommand } from '../command.ts';
import { isLongRun } from '../long-run.ts';
import { stillRunning } from '../processes-of.ts';

const START_TIMEOUT_MS = 180_000;
const BROKERS = isLongRun ? [] : ['--brokers', '1'];
const EVENT_ID = 'spring-gala';
const SETTINGS = {
  REQUIRE_SESSION: 'true',
  PAYMENT_SIMULATOR_SECRET: 'sk_test_of_my_own',
  PAYMENT_RATE_LIMIT: '700',
  HTTP_PORT: '1',
  SHOP_URL: 'http://localhost:9080/',
  MAP_URL: 'http://localhost:9082',
};
const WAIT = { timeout: 60_000, interval: 100 };

async function getJson<T = unknown>(url: string): Promise<T> {
  return (await fetch(url)).json() as Promise<T>;
}

/** Buys a seat in the corner, which ghost buyers rarely choose. */
async function buySeat(bookingApiUrl: string): Promise<Readonly<Record<string, unknown>>> {
  const api = new BookingApi(bookingApiUrl, 1);
  const session = String((await api.createSession()).body['session']);
  const order = { userId: 'ada', eventId: EVENT_ID, seatIds: [`${EVENT_ID}:C-6-1`], card: 'good' } as const;
  const { status, body } = await api.reserve({ ...order, session, idempotencyKey: 'first' });
  await api.close();
  expect(status, JSON.stringify(body)).toBe(202);
  return body;
}

describe('the demo', () => {
  const folder = folderOfSuite();
  const data = join(folder, 'data');
  const commands: Command[] = [];
  const start = async (): Promise<Command> => {
    const command = new Command('apps/cli/src/main.ts', ['demo', '--no-build', '--data', data, ...BROKERS]);
    commands.push(command);
    await command.waitForOutput('Press Ctrl-C to stop', START_TIMEOUT_MS);
    return command;
  };
  const runningStack = (): RunningStack => {
    const stack = readRunningStack(data);
    if (stack === undefined) throw new Error('no stack is running');
    return stack;
  };
  const audit = () => runCommand('apps/cli/src/main.ts', ['audit', '--data', data]);

  afterAll(async () => {
    for (const command of commands) command.kill('SIGTERM');
    await Promise.all(commands.map((command) => command.exited));
  });

  beforeEach(() => reportLogTails(() => loggingProcessesIn(data)));

  let running: Command;
  let statusUrl: string;
  const readOrder = () => getJson(`${runningStack().endpoints.bookingApiUrl}${statusUrl}`);

  it('sells seats, shows their journey, and protects its folder', async () => {
    // Other tests start the bundles of the services. The first start here runs them as a checkout does.
    vi.stubEnv('TEST_BUNDLES', 'false');
    onTestFinished(() => void vi.unstubAllEnvs());
    running = await start();
    const { apps, bookingApiUrl } = runningStack().endpoints;
    // The first address is the shop, and visitors see its pages.
    expect(/https?:\S+/.exec(running.output)?.[0]).toBe(bookingApiUrl);
    expect(await (await fetch(bookingApiUrl)).text()).toContain('<title>');
    // The console only knows when a seat was shown as sold if it was following the seat map by then.
    const sale = () => getJson(`${apps['console']}/api/sale/${EVENT_ID}`);
    await expect.poll(sale, WAIT).toEqual(expect.objectContaining({ building: null, unavailable: {} }));
    const order = await buySeat(bookingApiUrl);
    statusUrl = String(order['statusUrl']);
    await expect.poll(readOrder, WAIT).toMatchObject({ status: 'CONFIRMED' });
    // The console knows the journey of the order up to the seat map.
    const journeyUrl = `${apps['console']}/api/journeys/${String(order['orderId'])}`;
    const lastHop = { what: 'seat-map', at: expect.any(Number), by: 'seat-projector' };
    await expect
      .poll(() => getJson(journeyUrl), WAIT)
      .toMatchObject({
        complete: true,
        hops: expect.arrayContaining([expect.objectContaining({ what: 'row' }), lastHop]),
      });
    // Ghost buyers buy the other seats.
    const halls = () => getJson<HallSummary[]>(`${apps['seat-projector']}/halls`);
    const soldSeats = async () => (await halls()).find(({ eventId }) => eventId === EVENT_ID)?.counts.sold;
    await expect.poll(soldSeats, WAIT).toBeGreaterThan(1);

    const second = await runCommand('apps/cli/src/main.ts', ['demo', '--no-build', '--data', data, ...BROKERS]);
    expect(second.code).toBe(1);
    expect(second.output).toContain('FOLDER_IN_USE');

    // An order that the crash cuts off would stay unsettled until its timeout, and fail the audit below.
    const ghosts = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{"perMinute":0}' };
    expect((await fetch(`${apps['console']}/api/stage/ghosts`, ghosts)).status).toBe(200);
    expect((await audit()).code).toBe(0);
  }, 600_000);

  it('keeps all orders after a crash', async () => {
    const before = Object.values(runningStack().processes);
    running.kill('SIGKILL');
    await running.exited;
    expect((await audit()).code).toBe(2);

    // For the next test.
    for (const [name, value] of Object.entries(SETTINGS)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    running = await start();
    await expect.poll(() => stillRunning(before)).toEqual([]);
    expect(await readOrder()).toMatchObject({ status: 'CONFIRMED' });
    const report = await audit();
    expect(report.output).toContain('✓ no violations');
    expect(report.code).toBe(0);
  });

  it('takes the settings of the shell, and names the one that it ignores', async () => {
    const { apps, bookingApiUrl, operatorSecret } = runningStack().endpoints;
    expect(running.output).toContain('Ignoring HTTP_PORT:');
    const withoutSession = await fetch(`${bookingApiUrl}/events/${EVENT_ID}/reservations`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': 'second' },
      body: JSON.stringify({
        userId: 'bob',
        seats: [`${EVENT_ID}:C-6-2`],
        payment: { method: 'card', cardToken: 'tok_ok' },
      }),
    });
    expect(await withoutSession.json()).toMatchObject({ code: 'SESSION_REQUIRED' });
    // The control room reads the limit from the provider, which needs the new secret.
    const room = await fetch(`${apps['console']}/api/control`, {
      headers: { authorization: `Bearer ${operatorSecret}` },
    });
    expect(await room.json()).toMatchObject({ settings: { providerLimit: 700 } });
  });

  it('gives browsers the addresses of forwarded ports, and uses the real ones itself', async () => {
    const { apps, bookingApiUrl } = runningStack().endpoints;
    expect(running.output).toContain('http://localhost:9080/door#');
    expect(await getJson(`${bookingApiUrl}/shop.json`)).toMatchObject({ mapUrl: SETTINGS.MAP_URL });
    const sale = () => getJson(`${apps['console']}/api/sale/${EVENT_ID}`);
    await expect.poll(sale, WAIT).toEqual(expect.objectContaining({ building: null, unavailable: {} }));
    const mayStream = async (origin: string): Promise<boolean> => {
      const response = await fetch(`${apps['seat-projector']}/halls/${EVENT_ID}/stream`, { headers: { origin } });
      await response.body?.cancel();
      return response.headers.has('access-control-allow-origin');
    };
    expect(await mayStream('http://127.0.0.1:9999')).toBe(true);
    expect(await mayStream('http://localhost.other.test')).toBe(false);
  });

  it('leaves no processes behind after Ctrl-C', async () => {
    const pids = Object.values(runningStack().processes);
    expect(stillRunning(pids)).toEqual(pids);
    running.kill('SIGINT');
    expect(await running.exited).toEqual({ code: 0, signal: null });
    expect(running.lastLine).toBe('Stopped.');
    expect(stillRunning(pids)).toEqual([]);
    expect(readdirSync(join(data, 'processes'))).toEqual([]);
  });
});
