import { expect, it } from 'vitest';
import { refundProblem, saleProblem } from './event-times.ts';

const times = { saleStartsAt: new Date(10_000), saleEndsAt: new Date(20_000), refundableUntil: new Date(15_000) };

it('T10: seats are on sale from the start of the sale until just before its end', () => {
  const codes = [9_999, 10_000, 19_999, 20_000].map((now) => saleProblem(times, now)?.code);
  expect(codes).toEqual(['SALE_NOT_STARTED', undefined, undefined, 'SALE_ENDED']);
  expect(saleProblem(times, 7_500)?.retryAfterSeconds).toBe(3);
  expect(saleProblem({ ...times, saleStartsAt: null }, 0)).toBeNull();
});

it('T10: tickets can be cancelled until the refund deadline', () => {
  expect([15_000, 15_001].map((now) => refundProblem(times, now)?.code)).toEqual([undefined, 'NOT_REFUNDABLE']);
});
