import type { BookingApi } from '@seatlog/shop-client';
import { expect, it } from 'vitest';
import { outsideVerdict, readOrders } from './outside-check.ts';

it('counts an accepted order as lost if the shop rejects it as incomplete, and not if its seat was sold', async () => {
  const status = async (reason: string) => ({ status: 200, body: { status: 'REJECTED', reason, seats: [] } });
  const buyer = { userId: 'buyer', idempotencyKey: 'key', seatIds: [], orderedAt: 0, acceptedAt: 1 };
  const orders = await readOrders(
    [
      { ...buyer, orderId: 'lost', statusUrl: 'INCOMPLETE' },
      { ...buyer, orderId: 'late', statusUrl: 'SEAT_SOLD' },
    ],
    { api: { status } as unknown as BookingApi, settleMs: 60_000, waitMs: 0, signal: new AbortController().signal },
  );
  expect(outsideVerdict(orders, [])).toMatchObject({
    lostOrderIds: new Set(['lost']),
    verdict: { lost: { found: 1, examined: 2 } },
  });
});
