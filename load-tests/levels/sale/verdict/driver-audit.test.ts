import { expect, it } from 'vitest';
import type { DrivenOrder } from '../buyers/status-watcher.ts';
import { auditDriven } from './driver-audit.ts';

function order(
  userId: string,
  seat: number,
  first?: 'CONFIRMED' | 'REJECTED',
  last: DrivenOrder['last'] = first ?? 'PENDING',
): DrivenOrder {
  return {
    id: `of-${userId}`,
    userId,
    seat,
    acceptedAt: 0,
    last,
    ...(first && { decision: { at: 1, status: first } }),
  };
}

const audit = (orders: DrivenOrder[], unreadRecords: number | null = null) =>
  auditDriven({ orders, unreadRecords, quietMs: 30_000, expectedLoss: 'none' });

it('passes a sale in which one of two competitors is rejected', () => {
  expect(audit([order('ann', 1, 'CONFIRMED'), order('bob', 1, 'REJECTED')])).toMatchObject({
    verdict: { lost: { found: 0 }, oversold: { found: 0 } },
    violations: [],
  });
});

it('finds a seat that two buyers have, even if both got the same id', () => {
  const orders = [order('ann', 1, 'CONFIRMED'), { ...order('bob', 1, 'CONFIRMED'), id: 'of-ann' }];
  expect(audit(orders).verdict.oversold).toMatchObject({ found: 1, examples: [expect.stringContaining('seat 1 ')] });
});

it.each([null, 0])('counts an order that stays pending as lost, with %s unread records', (unread) => {
  const { verdict, lostOrderIds } = audit([order('ann', 1)], unread);
  expect([verdict.lost?.found, lostOrderIds]).toEqual([1, new Set(['ann'])]);
  expect(verdict.lost?.examples[0]?.includes('the group')).toBe(unread === 0);
});

it('claims no loss while the group has records to read, or if a status cannot be read', () => {
  for (const { verdict, violations } of [
    audit([order('ann', 1)], 3),
    audit([order('ann', 1, undefined, { problem: 'x' })]),
  ])
    expect([verdict.lost?.found, violations.length]).toEqual([null, 1]);
});

it.each(['PENDING', 'REJECTED'] as const)('fails a confirmed order that is %s at the end', (last) => {
  expect(audit([order('ann', 1, 'CONFIRMED', last)])).toMatchObject({
    verdict: { lost: { found: 1 } },
    violations: [expect.stringContaining('1 order did not stay confirmed')],
  });
});
