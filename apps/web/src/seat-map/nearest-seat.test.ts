import { HallLayout } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { galaPlan } from '../../testing/plans.ts';
import { findNearestSeat } from './nearest-seat.ts';
import type { SeatLook } from './seat-shapes.ts';

const layout = new HallLayout(galaPlan);
const seat = (label: string): number => layout.seatOf(`spring-gala:${label}`) ?? -1;

/** A hall in which only these seats are free. */
const onlyFree = (...free: readonly string[]) => {
  const seats = new Set(free.map(seat));
  return { layout, lookOf: (each: number): SeatLook => (seats.has(each) ? 'free' : 'sold') };
};

it('prefers the same row', () => {
  const hall = onlyFree('A-4-17', 'A-4-22', 'A-5-18', 'A-3-17');
  expect(findNearestSeat(hall, [seat('A-4-18'), seat('A-4-19')])).toBe(seat('A-4-17'));
});

it('returns null if everything is taken', () => {
  expect(findNearestSeat(onlyFree(), [0])).toBeNull();
});
