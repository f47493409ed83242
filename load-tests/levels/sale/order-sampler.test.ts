import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { MAX_SAMPLED_ORDERS, OrderSampler } from './order-sampler.ts';

/** Responds with these statuses in turn and repeats the last one. */
async function samplerOf(statuses: readonly string[]) {
  let polls = 0;
  const server = createServer((_, response) => {
    const status = statuses[Math.min(polls, statuses.length - 1)];
    polls += 1;
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ status }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const sampler = new OrderSampler(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, 'gala');
  const follow = (orderId: string): void => {
    const statusUrl = `/reservations/${orderId}`;
    sampler.follow({ orderId, statusUrl, userId: 'u', idempotencyKey: 'k', acceptedAt: Date.now() });
  };
  return { sampler, follow };
}

describe('sampled orders', () => {
  it('are polled until they have ended, and recorded for the audit', async () => {
    const { sampler, follow } = await samplerOf(['PENDING', 'PENDING', 'CONFIRMED']);
    follow('a');
    await sampler.close();
    expect(sampler.entries).toMatchObject([{ request: 'status', orderId: 'a', status: 'CONFIRMED' }]);
    expect(sampler.confirmMs.figures().count).toBe(1);
  });

  it('do not count as latencies if they were not confirmed', async () => {
    const { sampler, follow } = await samplerOf(['REJECTED']);
    follow('a');
    await sampler.close();
    expect(sampler.entries).toMatchObject([{ status: 'REJECTED' }]);
    expect(sampler.confirmMs.figures().count).toBe(0);
  });

  it('are limited in number', async () => {
    const { sampler, follow } = await samplerOf(['CONFIRMED']);
    for (let order = 0; order < MAX_SAMPLED_ORDERS + 3; order += 1) follow(String(order));
    await sampler.close();
    expect(sampler.entries).toHaveLength(MAX_SAMPLED_ORDERS);
    expect(sampler.skipped).toBe(3);
  });
});
