import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ShopObserver } from './shop-observer.ts';

it('gives several dates the limit under which most buyers wait', { tags: 'long' }, async () => {
  const queues = [
    ['popular', 'seats', 0, 200],
    ['other', 'workers', 5, 3],
    ['quiet', 'growth', 80, 0],
  ] as const;
  const lines = queues.flatMap(([event, limit, pace, waiting]) => [
    `booking_admission_limit{event="${event}",limit="${limit}"} 1`,
    `booking_admission_pace{event="${event}"} ${pace}`,
    `booking_waiting_buyers{event="${event}"} ${waiting}`,
  ]);
  const server = createServer((_, response) => response.end(['booking_producer_acks -1', ...lines].join('\n')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  await using observer = new ShopObserver(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, {});
  await observer.start();
  const limit = () => observer.admissionOf(queues.map(([event]) => event))?.limit;
  await expect.poll(limit, { timeout: 60_000 }).toBe('seats');
});
