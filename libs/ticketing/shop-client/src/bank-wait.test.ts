import { expect, it } from 'vitest';
import { type BankTimes, BankWait } from './bank-wait.ts';

const response = (status: number, body = {}) => ({ status, body, retryAfterMs: null });
const working = response(503, { code: 'RESERVATION_UNKNOWN', reason: 'payment_processing' });

it.each([
  ['others are paid at once', 10_000, 50, 10_000],
  ['the bank is slow for others too', 10_000, 8000, 24_000],
  ['no order has been accepted', 10_000, undefined, 90_000],
])('a buyer gives up on an undecided payment in time if %s', (_, patienceMs, otherMs, limitMs) => {
  const times: BankTimes = { patienceMs };
  if (otherMs !== undefined) new BankWait(times, 0).observe(response(202), otherMs);
  const wait = new BankWait(times, 0);
  expect([wait.observe(working, limitMs - 1), wait.observe(working, limitMs)]).toEqual(['working', 'given-up']);
});

it.each([
  [3, 'given-up'],
  [4, 'working'],
])('after %d undecided orders in a row, a buyer who has waited for 15 s is in the state %s', (count, state) => {
  const times: BankTimes = { patienceMs: 10_000 };
  new BankWait(times, 0).observe(response(202), 50);
  const waits = Array.from({ length: count }, (_, index) => new BankWait(times, 100 + index));
  for (const wait of waits) wait.observe(working, 3000);
  expect(waits[0]!.observe(working, 15_000)).toBe(state);
});

it('the patience of a buyer begins again when the provider is back', () => {
  const times: BankTimes = { patienceMs: 10_000 };
  new BankWait(times, 0).observe(response(202), 50);
  const wait = new BankWait(times, 100);
  const unavailable = response(503, { code: 'PAYMENT_UNAVAILABLE' });
  for (const startedAt of [200, 300, 400, 500]) new BankWait(times, startedAt).observe(unavailable, 600);
  new BankWait(times, 19_950).observe(response(202), 20_000);
  expect([wait.observe(working, 29_999), wait.observe(working, 30_000)]).toEqual(['working', 'given-up']);
});

it('an accepted order has the time for which its earlier requests waited for the bank', () => {
  const wait = new BankWait({ patienceMs: undefined }, 0);
  const accepted = { ...response(202), tookMs: 600 };
  expect(wait.withBankTime(accepted, 700)).not.toHaveProperty('bankMs');
  wait.observe({ ...working, tookMs: 3000 }, 3100);
  expect(wait.withBankTime(accepted, 3950)).toMatchObject({ bankMs: 3250 });
});

it('the payment stays undecided until a response is about its outcome', () => {
  const wait = new BankWait({ patienceMs: undefined }, 0);
  const busy = response(503, { code: 'OVERLOADED' });
  const states = [busy, working, busy, response(402, { code: 'PAYMENT_DECLINED' })].map((one) => wait.observe(one, 1));
  expect(new BankWait({ patienceMs: undefined, slowestMs: 50 }, 0).observe(working, 200_000)).toBe('working');
  expect(states).toEqual(['not-working', 'working', 'working', 'not-working']);
});
