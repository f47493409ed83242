import { plainSeat } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { compareSeats } from './compare-seats.ts';

const seats = [1, 2].map((number) => ({
  ...plainSeat('gala', { section: 'A', row: '1', number, price: 100 }),
  sectionLabel: 'Stalls',
}));
const copy = (...states: readonly [isSold: boolean, ageMs: number][]) =>
  new Map(states.map(([isSold, ageMs], index) => [`gala:A-1-${index + 1}`, { isSold, ageMs }]));

it('counts a seat without a row as in flight for ten seconds, and then as stuck', () => {
  const lock = [{ state: 'HELD' }, { state: 'HELD' }] as const;
  expect(compareSeats(seats, { log: copy([true, 9999], [true, 10_000]), database: copy(), lock })).toMatchObject({
    sold: { log: 2, database: 0, lock: 0 },
    inFlight: 1,
    differences: [{ label: 'A-1-2', place: 'Stalls 1-2', log: 'sold', database: 'free', lock: 'held' }],
    latest: [{ label: 'A-1-2' }, { label: 'A-1-1' }],
  });
});

it('counts the recent cancellation of an old sale as in flight', () => {
  const copies = { log: copy([true, 60_000]), database: copy([false, 5]), lock: [] };
  expect(compareSeats(seats, copies)).toMatchObject({ inFlight: 1, stuck: 0 });
});

it('finds differences although the counts are equal', () => {
  const sold = copy([true, 60_000]);
  const comparison = compareSeats(seats, { log: sold, database: sold, lock: [{ state: 'FREE' }, { state: 'SOLD' }] });
  expect(comparison).toMatchObject({ sold: { log: 1, database: 1, lock: 1 }, stuck: 2 });
});

it('does not take an unavailable copy for an empty one', () => {
  const comparison = compareSeats(seats, { log: copy([true, 60_000]), database: null, lock: null });
  expect(comparison).toMatchObject({ sold: { log: 1, database: null, lock: null }, stuck: 0 });
});
