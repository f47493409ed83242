import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiResponse } from '@seatlog/shop-client';
import { expect, it } from 'vitest';
import { statusInShop } from './order-status.ts';
import { OrderWatcher } from './order-watcher.ts';

it('L19 finds the decided orders among 2,000 with a few requests, although the first one is lost', async () => {
  const readUpTo = [600, 100];
  let requests = 0;
  const status = (url: string) => {
    requests += 1;
    const number = Number(url);
    const isDecided = number > 0 && Math.floor(number / 2) < (readUpTo[number % 2] ?? 0);
    const seats = [{ seatId: url, status: isDecided ? 'CONFIRMED' : 'PENDING' }];
    return Promise.resolve({ status: 200, body: { status: seats[0]!.status, seats } } as unknown as ApiResponse);
  };
  using watcher = new OrderWatcher(statusInShop({ status }));
  for (let number = 0; number < 2000; number += 1) {
    const id = String(number);
    const order = { orderId: id, statusUrl: id, userId: id, idempotencyKey: id, orderedAt: 0, acceptedAt: 0 };
    watcher.add({ ...order, seatIds: [id], partitions: [number % 2] });
  }
  await expect.poll(() => watcher.backlog, { timeout: 60_000 }).toBe(1300);
  expect(requests).toBeLessThan(200);
  expect(['1198', '1200', '199', '201'].map((id) => watcher.read().has(id))).toEqual([true, false, true, false]);
  expect([1198, 1200].map((index) => watcher.orders[index]?.status)).toEqual(['CONFIRMED', 'PENDING']);
});

it('L19 sees a decision although its first two requests get no response', async () => {
  let requests = 0;
  const body = { status: 'CONFIRMED', seats: [{ seatId: 'a', status: 'CONFIRMED' }] };
  const confirmed = { status: 200, body, retryAfterMs: null };
  using watcher = new OrderWatcher(
    statusInShop({
      status: () => new Promise((resolve) => (requests += 1) > 2 && resolve(confirmed)),
    }),
  );
  const order = { orderId: 'a', statusUrl: 'a', userId: 'a', idempotencyKey: 'a', orderedAt: 0, acceptedAt: 0 };
  watcher.add({ ...order, seatIds: ['a'], partitions: [0] });
  await expect.poll(() => watcher.backlog, { timeout: 60_000 }).toBe(0);
  expect(requests).toBe(3);
});

it('L19 does not repeat its requests to a shop that is always slow', async () => {
  const requests: string[] = [];
  using watcher = new OrderWatcher(
    statusInShop({
      status(id) {
        requests.push(id);
        const body = { status: 'CONFIRMED', seats: [{ seatId: id, status: 'CONFIRMED' }] };
        return sleep(700, { status: 200, body, retryAfterMs: null });
      },
    }),
  );
  for (const id of ['a', 'b']) {
    const order = { orderId: id, statusUrl: id, userId: id, idempotencyKey: id, orderedAt: 0, acceptedAt: 0 };
    watcher.add({ ...order, seatIds: [id], partitions: [0] });
    await expect.poll(() => watcher.backlog, { timeout: 60_000 }).toBe(0);
  }
  expect(requests.filter((id) => id === 'b')).toEqual(['b']);
});
