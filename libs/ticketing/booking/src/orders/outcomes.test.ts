import { expect, it } from 'vitest';
import { orderEndingOf, statusAfter } from './outcomes.ts';
import type { EndReason } from './reservation-state.ts';

it('T19: a published reason says whether the seat was rejected or cancelled', () => {
  const reasons = ['SEAT_SOLD', 'INCOMPLETE', 'ORDER_REJECTED', 'RETURNED'] as const;
  expect(reasons.map(statusAfter)).toEqual(['REJECTED', 'REJECTED', 'CANCELLED', 'CANCELLED']);
});

it.for<[EndReason[], string | null]>([
  [[], null],
  [['RETURNED'], null],
  [['RETURNED', 'RETURNED'], 'CANCELLED BUYER ORDER_CANCELLED'],
  [['BUYER'], 'CANCELLED BUYER ORDER_CANCELLED'],
  [['ORDER_CANCELLED'], 'CANCELLED BUYER ORDER_CANCELLED'],
  [['RETURNED', 'OPERATOR'], 'CANCELLED OPERATOR OPERATOR'],
  [['EVENT_CANCELLED'], 'CANCELLED EVENT_CANCELLED EVENT_CANCELLED'],
  [['ORDER_REJECTED', 'SEAT_SOLD'], 'REJECTED SEAT_SOLD ORDER_REJECTED'],
  [['ORDER_REJECTED'], 'REJECTED ORDER_REJECTED ORDER_REJECTED'],
])('T19: an order of two seats with the endings %j is %s', ([reasons, expected]) => {
  const ending = orderEndingOf(reasons, 2);
  expect(ending && `${ending.status} ${ending.reason} ${ending.reasonForOthers}`).toBe(expected);
});
