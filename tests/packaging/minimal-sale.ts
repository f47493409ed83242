import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { testServices } from '@seatlog/test-services';
import { Redis } from 'ioredis';
import { expect, onTestFinished } from 'vitest';
import { runIn } from './install.ts';

export const MINIMAL_SALE = join(repositoryRoot, 'examples/minimal-sale');

/** Runs the example in a project that has the packed client, and sells one seat under the faults of its README. */
export async function sellMinimalSale(project: string, brokers: string): Promise<void> {
  await using services = await testServices();
  cpSync(MINIMAL_SALE, join(project, 'minimal-sale'), {
    recursive: true,
    filter: (file) => !file.includes('node_modules'),
  });
  const env = { BROKERS: brokers, DATABASE_URL: services.databaseUrl, REDIS_URL: services.redisUrl, PORT: '0' };
  const sale = runIn(project, process.execPath, ['minimal-sale/main.ts'], env);
  onTestFinished(() => void sale.child.kill('SIGKILL'));
  const line = new Promise<string>((resolve) => sale.child.stdout?.once('data', resolve));
  const [url] = /http\S+/.exec(await Promise.race([line, sale.then(() => '')])) ?? [];
  const get = async (path: string): Promise<object> => (await (await fetch(`${url}${path}`)).json()) as object;
  const buy = async (key: string, card = 'tok_ok') => {
    const body = JSON.stringify({ seat: 'A1', card });
    const response = await fetch(`${url}/orders`, { method: 'POST', headers: { 'idempotency-key': key }, body });
    return { key, status: response.status, ...((await response.json()) as { statusUrl: string }) };
  };
  const payments = async () => Object.values(await get('/payments'));

  expect([(await buy('')).status, (await buy('poor', 'tok_declined')).status]).toEqual([400, 402]);
  const rush = await Promise.all(Array.from({ length: 20 }, (_, index) => buy(`buyer-${index}`)));
  expect(rush.map(({ status }) => status).sort((a, b) => a - b)).toEqual([202, ...Array<number>(19).fill(409)]);
  const winner = rush.find(({ status }) => status === 202);
  expect(await buy(winner?.key ?? '')).toEqual(winner);
  await expect.poll(payments, { timeout: 60_000 }).toEqual(['captured']);

  // The worker may write the lock again for the winner's retry.
  const redis = new Redis(services.redisUrl);
  onTestFinished(() => redis.disconnect());
  const buyWithoutLock = () => redis.del('minimal-sale:seat:A1').then(() => buy('late'));
  await expect.poll(buyWithoutLock, { timeout: 60_000 }).toMatchObject({ status: 202 });
  await expect.poll(payments, { timeout: 60_000 }).toEqual(['captured', 'cancelled']);
  const [, late = ''] = Object.keys(await get('/payments'));
  expect(await get(winner?.statusUrl ?? '')).toEqual({ status: 'CONFIRMED' });
  expect(await get(`/orders/${late.slice('pay_'.length)}`)).toEqual({ status: 'REJECTED' });
  sale.child.kill();
  expect((await sale).stderr).toBe('');
}
