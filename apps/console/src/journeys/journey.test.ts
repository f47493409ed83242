import { expect, it } from 'vitest';
import { refundJourney } from './journey.ts';

it.each([
  [5000, ['refund']],
  [0, []],
])('W10: the cancellation of an order for %i has these steps at the provider: %j', (amount, steps) => {
  const [seatId, at] = ['gala:A-1-1', new Date(1000)];
  const refunds = [{ seatIds: [seatId], amount, status: 'SUCCEEDED', since: 2000 }];
  const { hops, complete } = refundJourney({
    timing: '',
    reservations: [{ seatId, occurredAt: at, endedAt: at, refundedAt: at }] as never,
    payment: { status: 'CAPTURED', amount, settledAt: at, refunds } as never,
    cancellation: [{ seatId, partition: 0, offset: 1, occurredAt: 900 }],
    seatMapAt: 1500,
    now: 2000,
  });
  expect(hops.map(({ what }) => what)).toEqual(['row', 'refund-notice', 'seat-free', ...steps]);
  expect(complete).toBe(true);
});
