// @module-tag long
/** The mistakes that end a study before its sale. The commands are real, and the limits are shorter than usual. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { freePort, startBroker } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import type { Plan } from '../../run/plan/plan.ts';
import { defaultSettings } from '../../run/plan/settings.ts';
import { SetUpError } from '../../run/runner/subject.ts';
import { startGenerator } from '../buyers/start-generator.ts';
import { ServiceStack } from '../shop/service-stack.ts';
import { StartSteps } from '../shop/start-steps.ts';
import { ServiceTrial } from './service-trial.ts';

const DRIVER = `export default { order: async ({ key }) => key, status: async () => 'CONFIRMED' };`;
const API = `node -e "require('net').createServer().listen(process.env.PORT, 'localhost', () => console.log('ready'))"`;

const dataDirectory = folderOfSuite();
const newFolder = (): string => mkdtempSync(join(dataDirectory, 'study-'));
const broker = fixtureOfSuite(() => startBroker({ dataDirectory }));

interface Study {
  readonly names?: { readonly topic: string; readonly group?: string };
  readonly driver?: string;
  readonly commands?: Record<string, string>;
  readonly signal?: AbortSignal;
  readonly folder?: string;
  readonly limitMs?: number;
}

/** Returns the message with which the start fails. Without `commands`, the service is a target that the driver never calls. */
async function start({
  names,
  driver = DRIVER,
  commands,
  signal = new AbortController().signal,
  folder = newFolder(),
  limitMs = 1000,
}: Study) {
  writeFileSync(join(folder, 'driver.mjs'), driver);
  const service = commands && { folder, commands };
  const target = service ? undefined : 'http://127.0.0.1:1';
  const plan = {
    load: { driver: join(folder, 'driver.mjs'), service, target, ...names, thresholds: [], settleMs: 0 },
  } as unknown as Plan;
  const context = { plan, runDirectory: folder, dataDirectory: folder, external: {}, signal, onProgress() {} };
  const settings = { ...defaultSettings, rate: 1, seats: 20, service: 'api' };
  const endpoints = { brokers: broker.address, databaseUrl: '', redisUrl: '' };
  const servers = { processes: new Map(), cluster: null, endpoints, async [Symbol.asyncDispose]() {} };
  const stack = service ? new ServiceStack(context, settings, service, servers, [await freePort()]) : null;
  const options = { context, settings, seed: 1, generator: startGenerator(false, true) };
  await using trial = new ServiceTrial(options, stack, new StartSteps(context, limitMs));
  return await trial.open().catch((error: unknown) => (error instanceof SetUpError ? error.message : error));
}

it.concurrent.each([
  ['lacks a function', 'status:', 'state:', /has no function status/],
  [
    'never loads',
    'export',
    'setInterval(() => {}, 1000); await new Promise(() => {}); export',
    /for the driver to load/,
  ],
  ['returns no id', '=> key', '=> ({ key })', /order\(\) returned \{ key: .* Return the id/],
  ['returns a huge id', '=> key', '=> key.repeat(100)', /order\(\) returned '.*an id of at most 1000 characters/],
  ['refuses a free seat', '=> key', '=> null', /trial order failed, because the service refused a seat that no other/],
  [
    'leaves a rejection unhandled',
    '=> key',
    "=> new Promise(() => void Promise.reject('forgotten'))",
    /^The process of the driver has ended \(code 1\)/,
  ],
  ['throws', '=> key', "=> { throw new Error('status 404') }", /trial order failed, .* order\(\) threw "status 404"/],
  ['hangs', '=> key', '=> new Promise(() => {})', /order\(\) did not return within 1 s/],
  ['hangs in its status', "'CONFIRMED'", 'new Promise(() => {})', /trial order .*, but status\(\) did not return/],
  ['returns no status', 'CONFIRMED', 'sold', /status\(\) returned 'sold'/],
])('L30 names the cause if the driver %s', async (_, from, to, message) => {
  expect(await start({ driver: DRIVER.replace(from, to) })).toMatch(message);
});

it.concurrent.each<[string, Study, RegExp]>([
  [
    'the set-up fails',
    { commands: { 'set-up': 'echo no table; exit 4', api: API } },
    /set-up exited with code 4.*no table/s,
  ],
  [
    'the set-up hangs',
    { commands: { 'set-up': 'echo migrated; sleep 600', api: API } },
    /for set-up to exit.*migrated/s,
  ],
  ['the port never opens', { commands: { api: 'echo on 3000; sleep 600' } }, /api to listen .* PORT.*on 3000/s],
  [
    'the trial order stays pending',
    { driver: DRIVER.replace('CONFIRMED', 'PENDING'), commands: { api: API } },
    /trial order .* is pending.*last lines of api:\n {2}ready/s,
  ],
])('L30 names the cause and the last lines of the log if %s', async (_, study, message) => {
  expect(await start(study)).toMatch(message);
});

it.concurrent('L30 refuses a topic or a group that the service does not use', async () => {
  await using client = createClient({ brokers: broker.address });
  await client.admin().createTopics([{ name: 'orders' }, { name: 'mails' }]);
  await client.producer().send({ topic: 'orders', value: 'the trial order' });
  const messages = await Promise.all(
    [{ topic: 'order' }, { topic: 'mails' }, { topic: 'orders', group: 'workers' }].map((names) =>
      start({ names, commands: { api: API }, limitMs: 60_000 }),
    ),
  );
  expect(messages).toEqual([
    expect.stringMatching(/order has no record\. .* The brokers have: .*orders/),
    expect.stringContaining('mails has no record'),
    expect.stringContaining('there is no group workers'),
  ]);
});

it.concurrent('loads a driver that was compiled to CommonJS', async () => {
  const folder = newFolder();
  writeFileSync(
    join(folder, 'compiled.cjs'),
    DRIVER.replace('export default', 'exports.__esModule = true; exports.default ='),
  );
  expect(await start({ folder, driver: "export { default } from './compiled.cjs';" })).toBeUndefined();
});

it.concurrent('L30 waits beyond the limit for a command that is working', async () => {
  const compile = `node -e "while (performance.now() < 2500);"`;
  expect(await start({ commands: { api: `${compile} && ${API}` } })).toBeUndefined();
});

it.concurrent('L31 an interruption during the start leaves no process behind', async ({ expect }) => {
  const [stopping, folder] = [new AbortController(), newFolder()];
  const setUp = `node -e "require('fs').writeFileSync('pid', String(process.pid)); for (;;);" & wait`;
  const starting = start({ commands: { 'set-up': setUp, api: API }, signal: stopping.signal, folder });
  const pid = (): number => Number(readFileSync(join(folder, 'pid'), 'utf8'));
  await expect.poll(pid, { timeout: 60_000 }).toBeGreaterThan(0);
  stopping.abort();
  expect(await starting).toBe(stopping.signal.reason);
  await expect
    .poll(() => Promise.try(() => process.kill(pid(), 0)).catch(() => false), { timeout: 60_000 })
    .toBe(false);
});
