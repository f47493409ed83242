import { expect, it } from 'vitest';
import { saleStateAt } from './sale-state.ts';

it('the sale starts and ends as planned, unless the event is cancelled', () => {
  const times = { saleStartsAt: new Date(1000).toISOString(), saleEndsAt: new Date(2000) };
  expect([999, 1000, 1999, 2000].map((now) => saleStateAt(times, now))).toEqual([
    'not-started',
    'open',
    'open',
    'ended',
  ]);
  expect(saleStateAt({ ...times, cancelledAt: new Date(500) }, 999)).toBe('cancelled');
  expect(saleStateAt({ saleStartsAt: null }, 0)).toBe('open');
});
