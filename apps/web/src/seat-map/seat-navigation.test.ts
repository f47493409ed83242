import { expect, it } from 'vitest';
import { galaPlan } from '../../testing/plans.ts';
import { HallLayout } from '@seatlog/seating-plans';
import { seatAfterKey } from './seat-navigation.ts';

const layout = new HallLayout(galaPlan);
const move = (from: string, key: string): string | null => {
  const next = seatAfterKey(layout, layout.seatOf(`spring-gala:${from}`) ?? -1, key);
  return next === null ? null : (layout.seatIdOf(next).split(':')[1] ?? null);
};

it.each([
  ['A-4-18', 'ArrowLeft', 'A-4-17'],
  ['A-4-18', 'ArrowRight', 'A-4-19'],
  ['A-4-18', 'Home', 'A-4-1'],
  ['A-4-18', 'End', 'A-4-36'],
  // Row 3 has two seats fewer than row 4, one on each side.
  ['A-4-18', 'ArrowUp', 'A-3-17'],
  ['A-3-17', 'ArrowDown', 'A-4-18'],
  ['A-2-16', 'PageDown', 'A-7-19'],
  ['A-2-16', 'PageUp', 'A-1-15'],
  // At the edges of a section.
  ['A-1-1', 'ArrowLeft', 'A-1-1'],
  ['A-4-1', 'ArrowUp', 'A-3-1'],
  ['A-9-5', 'ArrowDown', 'A-9-5'],
  ['A-4-18', 'x', null],
])('W3: from %s, %s moves to %s', (from, key, to) => {
  expect(move(from, key)).toBe(to);
});
