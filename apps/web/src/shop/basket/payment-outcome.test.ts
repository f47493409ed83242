import { expect, it } from 'vitest';
import { classifyFailure } from './payment-outcome.ts';

const refusals = ['PAYMENT_DECLINED', 'SEAT_TAKEN', 'BASKET_GONE', 'IDEMPOTENCY_IN_FLIGHT', 'A_REFUSAL_OF_THE_FUTURE'];
const failure = (code: string | null) => ({
  ok: false as const,
  status: code !== null && refusals.includes(code) ? 409 : 503,
  problem: code === null ? null : { code, detail: '', hint: '' },
  retryAfterMs: 1000,
});

it.each([
  ['PAYMENT_DECLINED', 'final'],
  ['SEAT_TAKEN', 'final'],
  ['BASKET_GONE', 'final'],
  ['A_REFUSAL_OF_THE_FUTURE', 'final'],
  ['PAYMENT_RATE_LIMITED', 'busy'],
  ['PAYMENT_UNAVAILABLE', 'retry'],
  ['SEAT_LOCK_UNAVAILABLE', 'retry'],
  ['RESERVATION_NOT_WRITTEN', 'retry'],
  ['SHUTTING_DOWN', 'retry'],
  ['OVERLOADED', 'busy'],
  ['RESERVATION_UNKNOWN', 'unknown'],
  ['IDEMPOTENCY_IN_FLIGHT', 'unknown'],
  ['INTERNAL', 'unknown'],
  ['A_CODE_OF_THE_FUTURE', 'unknown'],
  [null, 'unknown'],
])('W8: %s is %s', (code, type) => {
  expect(classifyFailure(failure(code), false)).toBe(type);
});

it('W8: an order whose outcome is unknown stays unknown until there is a final response', () => {
  for (const code of ['OVERLOADED', 'SHUTTING_DOWN', 'SEAT_LOCK_UNAVAILABLE']) {
    expect(classifyFailure(failure(code), true)).toBe('unknown');
  }
  expect(classifyFailure(failure('PAYMENT_DECLINED'), true)).toBe('final');
});
