// @module-tag long
/** Load-tests a running shop. Requires built apps (npm run build). */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { BrokerObserver, steadyNow } from '@seatlog/load-tests/testing';
import { createVenue, type LoadResult } from '@seatlog/load-tests';
import { query, repositoryRoot } from '@seatlog/local-stack';
import { startTicketing } from '@seatlog/ticketing-stack';
import { expect, it, vi } from 'vitest';
import { isolateLab, runCommand } from '../command.ts';

/** A busy machine must not fail these tests. */
const LIMITS = '--threshold confirmP50Ms<2m --threshold failedBuyerShare<50%';

async function load(line: string) {
  const command = await runCommand('apps/cli/src/main.ts', `load ${line} ${LIMITS} --json`.split(' '));
  expect(command.code, command.output).toBe(0);
  return command.parseResult() as LoadResult & { folder: string };
}

it('L1 L2 L6 two shards from one address buy in a running shop, and their merge audits its stores', async () => {
  await using stack = await startTicketing({
    dataDirectory: `${isolateLab()}/shop`,
    durable: false,
    events: [createVenue('gala', 500).event],
    appEnvironment: { MAX_HELD_SEATS_PER_ADDRESS: '2' },
  });
  const { bookingApiUrl, operatorSecret, databaseUrl, redisUrl, brokers } = stack.endpoints;
  vi.stubEnv('OPERATOR_SECRET', operatorSecret);
  const line = `--target ${bookingApiUrl} --event gala --stages 1s:20 --think 200ms --start-at ${Date.now() + 1000}`;
  const shards = await Promise.all(['1/2', '2/2'].map((shard) => load(`${line} --shard ${shard}`)));
  vi.stubEnv('DATABASE_URL', databaseUrl).stubEnv('REDIS_URL', redisUrl).stubEnv('BROKERS', brokers);
  const acked = shards.reduce((sum, { orders }) => sum + orders.accepted, 0);
  const merged = await load(`merge ${shards.map(({ folder }) => folder).join(' ')}`);
  expect(merged).toMatchObject({
    check: 'full',
    orders: { accepted: acked, confirmed: acked, lost: 0, soldTwice: 0 },
    buyers: { ticket: acked, lost: 0, unfinished: 0 },
    figures: { buyers: 20 },
  });
  expect(JSON.stringify(merged)).not.toContain('HOLD_LIMIT_REACHED');
});

const startShop = (brokers: number) =>
  startTicketing({
    dataDirectory: `${isolateLab()}/shop`,
    durable: false,
    brokers,
    events: [createVenue('gala', 500).event],
  });

it('a crowd buys without sessions, and the observer of a test tells a paused broker from the others', async () => {
  await using stack = await startShop(3);
  const { bookingApiUrl, brokers } = stack.endpoints;
  const result = await load(`--crowd --target ${bookingApiUrl} --event gala --rate 10 --seconds 2 --patience 60s`);
  expect(result).toMatchObject({
    figures: { requests: 20, noResponseBuyers: 0, dropped: 0, acceptedAfterLeaving: 0 },
    stages: expect.arrayContaining([expect.objectContaining({ id: 'arrival' })]),
  });

  await using observer = new BrokerObserver(brokers);
  observer.start();
  const signs = (from = 0) => observer.signs(from, Infinity);
  await expect
    .poll(() => signs(), { timeout: 60_000 })
    .toMatchObject({ brokers: { length: 3 }, workerNames: { 0: 'reservation-worker' } });
  const broker = stack.processes.get('broker-2')!;
  broker.kill('SIGSTOP');
  const pausedAt = steadyNow();
  try {
    await expect.poll(() => signs(pausedAt).states?.at(-1)?.silent, { timeout: 60_000 }).toEqual([2]);
  } finally {
    broker.kill('SIGCONT');
  }
});

it('the script for k6 buys a seat for each buyer', { tags: 'k6' }, async () => {
  await using stack = await startShop(1);
  const { bookingApiUrl, databaseUrl } = stack.endpoints;
  const variables = [`TARGET=${bookingApiUrl}`, 'EVENT=gala', 'RATE=5', 'SECONDS=2'].flatMap((one) => ['-e', one]);
  const args = ['run', '--no-usage-report', '--no-thresholds', '--address=', ...variables, 'load-tests/k6-spike.js'];
  const { stdout } = await promisify(execFile)('k6', args, { cwd: repositoryRoot });
  const accepted = Number(/accepted_orders\.*: (\d+)/.exec(stdout)?.[1]);
  expect(accepted, stdout).toBeGreaterThan(0);
  const confirmed = async () => (await query(databaseUrl, "SELECT FROM orders WHERE status = 'CONFIRMED'")).rowCount;
  await expect.poll(confirmed, { timeout: 60_000 }).toBeGreaterThanOrEqual(accepted);
});
