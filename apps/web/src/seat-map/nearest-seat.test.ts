import { HallLayout } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { galaPlan } from '../../testing/plans.ts';
import { hallTexts } from './hall-texts.ts';
import { findAlternative } from './nearest-seat.ts';
import type { SeatLook } from './seat-shapes.ts';

const plan = structuredClone(galaPlan);
plan.sections[0]!.rows[0]!.flags = { wheelchair: [1, 2] };
const layout = new HallLayout(plan);
const seat = (label: string): number => layout.seatOf(`spring-gala:${label}`) ?? -1;

/** Returns what a visitor is offered if only these seats are free. */
function offer(free: readonly string[], taken: string, ...own: readonly string[]): string | null {
  const lookOf = (each: number): SeatLook => (free.map(seat).includes(each) ? 'free' : 'sold');
  const found = findAlternative({ layout, lookOf }, seat(taken), own.map(seat));
  return found === null ? null : hallTexts.take(layout, found, seat(taken));
}

it('W4: prefers the same row, beside the seats that the visitor has there', () => {
  expect(offer(['A-4-17', 'A-4-22', 'A-5-18', 'A-3-17'], 'A-4-20', 'A-4-18', 'A-4-19')).toBe('Take seat 17');
  expect(offer(['A-1-4', 'A-3-2'], 'A-3-3', 'A-1-1')).toBe('Take seat 2');
});

it('W4: names another row, section or price', () => {
  expect(offer(['A-1-4'], 'A-3-3', 'A-1-1')).toBe('Take row 1, seat 4');
  expect(offer(['B-1-4'], 'A-3-3')).toBe('Take Rear stalls, row 1, seat 4 (€65)');
});

it('W4: offers a wheelchair place only instead of another', () => {
  expect(offer(['A-1-2'], 'A-1-1')).toBeNull();
  expect(offer(['A-1-2'], 'A-1-3')).toBe('Take seat 2 (wheelchair place)');
});
