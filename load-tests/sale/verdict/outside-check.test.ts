import { expect, it } from 'vitest';
import type { ReadStatus, SeenOrder } from '../observers/order-status.ts';
import { outsideVerdict, readOrders } from './outside-check.ts';

function order(orderId: string, seatId: string, status: string, more: Partial<SeenOrder> = {}): SeenOrder {
  const request = { userId: orderId, idempotencyKey: orderId, statusUrl: '', orderedAt: 0, acceptedAt: 1 };
  return {
    ...request,
    orderId,
    seatIds: [seatId],
    status,
    soldSeatIds: status === 'CONFIRMED' ? [seatId] : [],
    ...more,
  };
}

const read = (orders: readonly SeenOrder[], readStatus: ReadStatus) =>
  readOrders(orders, readStatus, { waitMs: 0, silenceMs: 60_000, signal: new AbortController().signal });

it('counts an accepted order as lost if the shop rejects it as incomplete, and not if its seat was sold', async () => {
  const accepted = [order('INCOMPLETE', '1', 'PENDING'), order('SEAT_SOLD', '2', 'PENDING')];
  const orders = await read(accepted, async ({ orderId: reason }) => ({ status: 'REJECTED', reason, seats: [] }));
  expect(outsideVerdict(orders, [])).toMatchObject({
    lostOrderIds: new Set(['INCOMPLETE']),
    verdict: { lost: { found: 1, examined: 2 } },
  });
});

it('asks again for a status that it could not read', async () => {
  const responses = [{ problem: 'the API restarts' }, { status: 'CONFIRMED', seats: [] }];
  const [checked] = await read([order('ann', '1', 'PENDING')], async () => responses.shift()!);
  expect(checked).toMatchObject({ status: 'CONFIRMED', problem: undefined, decidedAt: expect.any(Number) });
});

it('L29 passes a sale in which one of two competitors is rejected', () => {
  expect(outsideVerdict([order('ann', '1', 'CONFIRMED'), order('bob', '1', 'REJECTED')], [])).toMatchObject({
    verdict: { lost: { found: 0 }, oversold: { found: 0 } },
    figures: { seatsSold: 1, lateRejections: 1 },
    violations: [],
  });
});

it('L29 finds a seat that two buyers have, even if both got the same id', () => {
  const orders = [order('ann', '1', 'CONFIRMED'), order('ann', '1', 'CONFIRMED', { userId: 'bob' })];
  const { oversold } = outsideVerdict(orders, []).verdict;
  expect(oversold).toMatchObject({ found: 1, examples: [expect.stringContaining('seat 1 ')] });
});

it('L29 claims no loss while an order may wait in the log, or if its status cannot be read', () => {
  for (const { verdict, violations } of [
    outsideVerdict([order('ann', '1', 'PENDING')], []),
    outsideVerdict([order('ann', '1', 'UNKNOWN')], []),
  ])
    expect([verdict.lost?.found, violations.length]).toEqual([null, 1]);
});

it.each(['PENDING', 'REJECTED'])('L29 fails a confirmed order that is %s at the end', (last) => {
  expect(outsideVerdict([order('ann', '1', last, { wasConfirmed: true })], [])).toMatchObject({
    verdict: { lost: { found: 1 } },
    violations: [expect.stringContaining('1 order did not stay confirmed')],
  });
});
