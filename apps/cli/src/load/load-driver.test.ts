// @module-tag long
/** Load tests through a driver. It keeps the orders in its own memory, so most tests need no server. */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { runSeatlog } from '../testing/run-seatlog.ts';

/** Accepts every order, and rejects it if its seat is sold. */
const DRIVER = `
const orders = new Map();
const sold = new Set();
export default {
  async order({ seat, buyer, key }) {
    if (!orders.has(key)) orders.set(key, sold.has(seat) ? 'REJECTED' : 'CONFIRMED');
    sold.add(seat);
    return key;
  },
  async status({ id }) {
    return orders.get(id) ?? 'PENDING';
  },
};`;
const TARGET = 'target: http://127.0.0.1:1';

async function load(driver: string, study: string) {
  const folder = folderOfTest();
  writeFileSync(join(folder, 'driver.mjs'), driver);
  writeFileSync(
    join(folder, 'study.yaml'),
    `driver: driver.mjs\nrate: 40\nseconds: 1\nsettle: 1s\nthreshold: confirmP99Ms<1m\n${study}`,
  );
  const { code, stdout, stderr } = await runSeatlog(`load ${folder}/study.yaml --json --results ${folder}/runs`);
  return { code, stderr, folder, result: JSON.parse(stdout.trimEnd().split('\n').at(-1) || 'null') };
}

it('L28 passes a correct service, whose rejected competitors are turned away, and claims nothing that it cannot see', async () => {
  const { code, result } = await load(DRIVER, TARGET);
  expect([code, result.buyers]).toEqual([0, { ticket: 36, turnedAway: 4, failed: 0, lost: 0, unfinished: 0 }]);
  expect(result).toMatchObject({ stages: [], workers: [], partitions: [], brokers: [] });
});

it('gives each shard seats of its own, and merges their buyers and their audits', async () => {
  const seats = join(folderOfTest(), 'seats');
  const recording = `import { appendFileSync } from 'node:fs';${DRIVER}`.replace(
    'return key',
    `appendFileSync(${JSON.stringify(seats)} + process.pid, seat + ' '); return key`,
  );
  const shared = `${TARGET}\nstart-at: ${Math.ceil(Date.now() / 1000)}`;
  const shards = await Promise.all([
    load(recording, `${shared}\nshard: 1/2`),
    load(recording.replace('sold.add(seat);', ''), `${shared}\nshard: 2/2`),
  ]);
  expect(shards.map(({ code }) => code)).toEqual([0, 1]);
  const [first = [], second = []] = globSync(`${seats}*`).map((file) => readFileSync(file, 'utf8').trim().split(' '));
  expect([first.length > 20, second.length > 20, first.filter((seat) => second.includes(seat))]).toEqual([
    true,
    true,
    [],
  ]);

  const folders = shards.map(({ result }) => result.folder).join(' ');
  const { code, stdout } = await runSeatlog(`load merge ${folders} --json --results ${folderOfTest()}`);
  expect([code, JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '')]).toMatchObject([
    1,
    { buyers: { ticket: 38, turnedAway: 2, failed: 0 }, orders: { accepted: 40, soldTwice: 2 }, stages: [] },
  ]);
});

it('L28 retries a failed request with its key', async () => {
  const flaky = DRIVER.replace('if (!orders.has(key))', 'const isNew = !orders.has(key); if (isNew)').replace(
    'return key',
    "if (isNew) throw new Error('503'); return key",
  );
  const { code, result } = await load(flaky, TARGET);
  expect([code, result.buyers.ticket, result.failures]).toMatchObject([
    0,
    36,
    [{ reason: 'DRIVER_ERROR', requests: 40, buyers: 0 }],
  ]);
});

it('sends a spike for a small hall, whose buyers wait for the Retry-After of the service', async () => {
  const busy = `const refusedAt = new Map();\n${DRIVER}`.replace(
    'if (!orders.has(key))',
    `if (!refusedAt.has(buyer)) {
      refusedAt.set(buyer, performance.now());
      throw Object.assign(new Error('status 503'), { retryAfter: '2' });
    }
    if (performance.now() - refusedAt.get(buyer) < 1500) throw new Error('too early');
    if (!orders.has(key) && sold.has(seat)) return null;
    if (!orders.has(key))`,
  );
  const { code, result } = await load(busy, `${TARGET}\ncrowd: true\nseats: 25`);
  expect([code, result.failures]).toMatchObject([0, [{ requests: 40, buyers: 0 }]]);
  expect(result).toMatchObject({
    buyers: { ticket: 25, turnedAway: 15, failed: 0 },
    spike: { seats: 25, unsoldSeats: 0 },
    figures: { soldOutBuyers: 15, soldOutMs: expect.any(Number) },
  });
});

it.each([
  ['sells a seat twice', 'sold.add(seat);', '', /4 seats were sold twice/],
  [
    'loses an order',
    'if (!orders',
    "if (!buyer.endsWith('-7') && !orders",
    /^1 order had no decision when nothing had moved for 1 s/,
  ],
  ['ignores the key', 'if (!orders', 'key = crypto.randomUUID(); if (!orders', /4 orders came from repeating/],
  [
    'refuses a repeated request',
    'if (!orders',
    'if (orders.has(key)) return null; if (!orders',
    /In 4 cases, the service refused a repeated request/,
  ],
])('L29 fails a service that %s', async (_, from, to, sentence) => {
  const { code, result } = await load(DRIVER.replace(from, to), TARGET);
  expect([code, result.problems]).toEqual([1, [expect.stringMatching(sentence)]]);
});

it('L29 fails the buyers whose free seats are refused', async () => {
  const { code, result } = await load(
    DRIVER.replace('if (!orders', "if (buyer.endsWith('-7')) return null; if (!orders"),
    TARGET,
  );
  expect([code, result.failures]).toMatchObject([99, [{ reason: 'FREE_SEAT_REFUSED', buyers: 1 }]]);
});

it('L30 ends before the sale if the driver blocks its process', async () => {
  const { code, stderr } = await load(DRIVER.replace('return key', 'for (;;);'), TARGET);
  expect([code, stderr]).toEqual([2, expect.stringContaining('The driver has blocked its process')]);
});

it('L27 L30 announces its commands, gives them no store of the shell, and ends the whole study with the log of one that exits', async () => {
  const service = `service:
  set-up: test ! -e ran && touch ran
  api: echo "no module, with $PARTITIONS partitions and acks=$ACKS in $PGHOST\${DATABASE_URL%%:*}"; exit 3
questions: { first: { partitions: 2 }, second: {} }`;
  // No server listens there, so the study would fail earlier if it used them.
  vi.stubEnv('DATABASE_URL', 'postgres://127.0.0.1:1/real').stubEnv('REDIS_URL', 'redis://127.0.0.1:1');
  vi.stubEnv('PGHOST', 'real');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, stderr, folder } = await load(DRIVER, service);
  expect([code, existsSync(join(folder, 'ran'))]).toEqual([2, true]);
  expect(stderr).toMatch(
    /^.*runs these commands.*api exited with code 3.*no module, with 2 partitions and acks=all in postgresql/s,
  );
});
