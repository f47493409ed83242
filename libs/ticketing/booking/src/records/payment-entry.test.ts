import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { MAX_SEATS_PER_ORDER } from '../limits.ts';
import { MAX_AMOUNT } from '../payments/money.ts';
import { paymentEntrySchema } from './payment-entry.ts';

it('a payment can be as large as an order of the most expensive seats', () => {
  const total = { amount: MAX_SEATS_PER_ORDER * MAX_AMOUNT, currency: 'IDR' };
  const entry = { type: 'authorized', attemptId: 'a', reference: 'r', orderId: randomUUID(), total };
  expect(paymentEntrySchema.parse(entry)).toEqual(entry);
});
