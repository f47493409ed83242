import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { chooseSeats, type ListedRow } from './choose-seats.ts';

/** Rows of one section: `s` is sold, `.` is free. */
const hall = (...rows: readonly string[]): readonly ListedRow[] =>
  rows.map((states, index) => ({ section: 'A', row: String(index + 1), from: 1, states }));

describe('chooseSeats', () => {
  const random = new SeededRandom(1);

  it('chooses adjacent free seats of one row', () => {
    expect(chooseSeats(hall('.s.s.', 's..ss'), 2, random)).toEqual(['A-2-2', 'A-2-3']);
  });

  it('returns null if there are none', () => {
    expect(chooseSeats(hall('.s.s.', 's.s.s'), 2, random)).toBeNull();
  });

  it('prefers the front and the middle', () => {
    const seats = hall(...Array.from({ length: 20 }, () => '.'.repeat(20)));
    const chosen = Array.from({ length: 200 }, () => chooseSeats(seats, 1, random)?.[0] ?? '');
    const isPreferred = (seatId: string) => {
      const [, row, number] = seatId.split('-').map(Number);
      return (row ?? 0) <= 10 && Math.abs((number ?? 0) - 10.5) < 5;
    };
    expect(new Set(chosen).size).toBeGreaterThan(20);
    expect(chosen.filter(isPreferred).length).toBeGreaterThan(100);
  });
});
