import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiResponse } from '@seatlog/shop-client';
import { afterEach, expect, it, vi } from 'vitest';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import { statusInShop } from './order-status.ts';
import { OrderWatcher } from './order-watcher.ts';

afterEach(() => vi.useRealTimers());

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

/** Sells for six seconds of virtual time to a service that decides nothing until `stallMs`, and then everything at once. */
async function sellToService(rate: number, stallMs: number, responseMs: number) {
  vi.useFakeTimers();
  const beganAt = performance.now();
  let requests = 0;
  using watcher = new OrderWatcher(async ({ orderId }) => {
    requests += 1;
    const status = performance.now() - beganAt < stallMs ? 'PENDING' : 'CONFIRMED';
    await new Promise((resolve) => setTimeout(resolve, responseMs));
    return { status, seats: [{ seatId: orderId, status }] };
  }, 'unordered');
  for (let number = 0; number < 6 * rate; number += 1) {
    const [id, at] = [String(number), steadyNow()];
    const order = { orderId: id, statusUrl: '', userId: id, idempotencyKey: id, orderedAt: at, acceptedAt: at };
    watcher.add({ ...order, seatIds: [id] });
    if ((number + 1) % (rate / 10) === 0) await vi.advanceTimersByTimeAsync(100);
  }
  await vi.advanceTimersByTimeAsync(1500);
  return { backlog: watcher.backlog, requests };
}

it('L19 sees within 1.5 s that a service has cleared a backlog of 2,400 orders', async () => {
  expect(await sellToService(400, 6000, 5)).toMatchObject({ backlog: 0 });
});

it('L19 keeps up with 500 orders per second, although each status takes 200 ms', async () => {
  expect(await sellToService(500, 0, 200)).toEqual({ backlog: 0, requests: 3000 });
});

it('L19 limits its requests to a service that decides nothing', async () => {
  const { backlog, requests } = await sellToService(400, Infinity, 5);
  expect(backlog).toBe(2400);
  expect(requests).toBeLessThanOrEqual(150 * 7.5 + 2 * 2400);
});
