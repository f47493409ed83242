import { describe, expect, it } from 'vitest';
import type { ReserveEntry } from '@seatlog/audit';
import { confirmationTimes } from './confirmation-times.ts';

const accepted = (orderId: string, at: number): ReserveEntry => ({
  at,
  userId: orderId,
  sessionId: orderId,
  eventId: 'gala',
  idempotencyKey: orderId,
  request: 'reserve',
  seatIds: ['gala:S1-1-1'],
  outcome: { type: 'accepted', orderId, reservationIds: [`r-${orderId}`] },
});
const refused: ReserveEntry = {
  ...accepted('x', 1_000),
  sessionId: 'x',
  request: 'reserve',
  seatIds: [],
  outcome: { type: 'refused', status: 409, code: 'SEAT_TAKEN' },
};

describe('confirmation times', () => {
  it('include only confirmed orders', () => {
    const journal = [accepted('a', 1_000), accepted('b', 1_100), refused, accepted('open', 1_200)];
    const settled = new Map([
      ['a', 1_020],
      ['b', 1_500],
      ['x', 1_600],
    ]);
    const { histogram, lastAt } = confirmationTimes(journal, settled);
    expect(histogram.figures()).toMatchObject({ count: 2 });
    expect(histogram.figures().p50).toBeCloseTo(20, 0);
    expect(histogram.figures().max).toBeCloseTo(400, -1);
    expect(lastAt).toBe(1_500);
  });

  it('are 0 for an order that was confirmed before its buyer received the response', () => {
    const { histogram } = confirmationTimes([accepted('a', 1_000)], new Map([['a', 990]]));
    expect(histogram.figures()).toMatchObject({ count: 1, max: 0 });
  });
});
