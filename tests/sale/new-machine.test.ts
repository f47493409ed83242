// @module-tag long
/** A demo starts from a backup and its secret alone, or from its log alone. Requires built apps (npm run build). */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntilIdle } from '@seatlog/audit';
import { isMarkedPublic, openDatabase, setPublicMark } from '@seatlog/booking-database';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { readRunningStack } from '@seatlog/ticketing-stack';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Command, runCommand } from '../command.ts';
import {
  EVENT,
  orderOf,
  placeOrder,
  scan,
  ticketCodesOf,
  untilStatus,
} from '../compatibility/releases/shop-requests.ts';

const CLI = 'apps/cli/src/main.ts';
const DEMO = ['demo', '--no-build', '--no-console', '--brokers=1', '--data'];

async function startDemo(data: string, ...flags: readonly string[]) {
  const command = new Command(CLI, [...DEMO, data, ...flags]);
  const stop = () => (command.kill('SIGTERM'), command.exited.then(() => {}));
  onTestFinished(stop);
  await command.waitForOutput('Press Ctrl-C to stop', 180_000);
  const { endpoints } = readRunningStack(data)!;
  const api = endpoints.bookingApiUrl;
  const buy = async (seat: string) => placeOrder(api, await orderOf(api, 'ada', [`${EVENT}:${seat}`]));
  const open = () => openDatabase({ url: endpoints.databaseUrl, applicationName: 'test' });
  return { endpoints, api, buy, stop, open };
}

it('T22: keeps the sold seats of a backup on a new machine, and admits their tickets', {
  tags: ['pg-dump', 'long'],
  timeout: 600_000,
}, async () => {
  const folder = folderOfTest();
  const [lost, data, file] = [join(folder, 'lost'), join(folder, 'new'), join(folder, 'shop.dump')];
  vi.stubEnv('WARM_UP_ORDERS', '0').stubEnv('WAITING_ROOM', 'off');
  onTestFinished(() => void vi.unstubAllEnvs());
  const first = await startDemo(lost);
  const statusUrl = `${first.api}${String((await first.buy('C-6-1')).body['statusUrl'])}`;
  await untilStatus(statusUrl, 'CONFIRMED');
  const [code] = await ticketCodesOf(statusUrl);
  await waitUntilIdle(first.endpoints);
  await using original = first.open();
  await setPublicMark(original, true);
  expect((await runCommand(CLI, ['backup', file, '--data', lost])).output).toContain(join(lost, 'token-secret'));
  await first.stop();

  const refusal = async () => (await runCommand(CLI, [...DEMO, data, '--restore', file])).output;
  expect(await refusal()).toContain('✗ invalid-tickets');
  vi.stubEnv('TOKEN_SECRET', readFileSync(join(lost, 'token-secret'), 'utf8'));
  const second = await startDemo(data, '--restore', file);
  expect([(await second.buy('C-6-1')).status, (await second.buy('C-6-2')).status]).toEqual([409, 202]);
  expect(await scan(second.endpoints, EVENT, code, 'first-scan')).toBe('ADMITTED');
  expect((await runCommand(CLI, ['recover', '--data', data])).output).toContain('✓ no violations');
  // With the mark of a public shop, a demo on a server of its own would not start again.
  await using restored = second.open();
  expect(await isMarkedPublic(restored)).toBe(false);
  expect(readFileSync(join(data, 'token-secret'), 'utf8')).toBe(process.env['TOKEN_SECRET']);
  await second.stop();
  expect(await refusal()).toContain('has orders already');
});

it('rebuilds a lost database from the log with the option that its refusal names', { timeout: 600_000 }, async () => {
  const data = join(folderOfTest(), 'demo');
  vi.stubEnv('WARM_UP_ORDERS', '0').stubEnv('WAITING_ROOM', 'off');
  onTestFinished(() => void vi.unstubAllEnvs());
  const first = await startDemo(data);
  const statusPath = String((await first.buy('C-6-1')).body['statusUrl']);
  await untilStatus(`${first.api}${statusPath}`, 'CONFIRMED');
  const [code] = await ticketCodesOf(`${first.api}${statusPath}`);
  await waitUntilIdle(first.endpoints);
  await first.stop();
  rmSync(join(data, 'postgres'), { recursive: true });

  expect((await runCommand(CLI, [...DEMO, data])).output).toContain('--rebuild');
  const second = await startDemo(data, '--rebuild');
  expect((await runCommand(CLI, ['recover', '--data', data])).output).toContain('✓ no violations');
  await untilStatus(`${second.api}${statusPath}`, 'CONFIRMED');
  expect([(await second.buy('C-6-1')).status, (await second.buy('C-6-2')).status]).toEqual([409, 202]);
  expect(await scan(second.endpoints, EVENT, code, 'first-scan')).toBe('ADMITTED');
});
