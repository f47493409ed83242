import { expect, it } from 'vitest';
import { BankWait } from './bank-wait.ts';

const response = (status: number, body = {}) => ({ status, body, retryAfterMs: null });
const working = response(503, { code: 'RESERVATION_UNKNOWN', reason: 'payment_processing' });
const searching = response(503, { ...working.body, searching: true });

it('a buyer waits for a slow bank for longer than their patience', () => {
  expect(new BankWait(10_000, 0).observe(working, 80_000)).toBe('working');
});

it('a buyer gives up on a search when their patience ends, even if another API responds then', () => {
  const wait = new BankWait(10_000, 0);
  expect([wait.observe(searching, 9999), wait.observe(working, 10_000)]).toEqual(['working', 'given-up']);
  expect(new BankWait(undefined, 0).observe(searching, 200_000)).toBe('working');
});

it('an accepted order has the time for which its earlier requests waited for the bank', () => {
  const wait = new BankWait(undefined, 0);
  const accepted = { ...response(202), tookMs: 600 };
  expect(wait.withBankTime(accepted, 700)).not.toHaveProperty('bankMs');
  wait.observe({ ...working, tookMs: 3000 }, 3100);
  expect(wait.withBankTime(accepted, 3950)).toMatchObject({ bankMs: 3250 });
});

it('the payment stays undecided until a response is about its outcome', () => {
  const wait = new BankWait(undefined, 0);
  const busy = response(503, { code: 'OVERLOADED' });
  const states = [busy, working, busy, response(402, { code: 'PAYMENT_DECLINED' })].map((one) => wait.observe(one, 1));
  expect(states).toEqual(['not-working', 'working', 'working', 'not-working']);
});
