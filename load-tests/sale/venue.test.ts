import { describe, expect, it } from 'vitest';
import { createTour, createVenue, eventIdsOf } from './venue.ts';

describe('a venue', () => {
  it.each([1, 49, 50, 5_000, 5_001, 20_000, 20_037])('with %d seats has as many distinct ids', (seats) => {
    const { seatIds, openingSeatId, event } = createVenue('gala', seats);
    expect(seatIds).toHaveLength(seats);
    expect(new Set([openingSeatId, ...seatIds]).size).toBe(seats + 1);
    const seeded = event.sections.reduce((sum, { rows, seatsPerRow }) => sum + rows * seatsPerRow, 0);
    expect(seeded).toBe(seats + 1);
  });

  it('has the same seat ids as the database', () => {
    const { openingSeatId, seatIds } = createVenue('gala', 5_001);
    expect([openingSeatId, seatIds[0], seatIds[51], seatIds.at(-1)]).toEqual([
      'gala:S1-1-1',
      'gala:S2-1-1',
      'gala:S2-2-2',
      'gala:S3-1-1',
    ]);
  });
});

it('the dates of a tour share the seats, and only the first has one for the opening order', () => {
  const tour = createTour('gala', 3, 20);
  const sizes = [tour, ...(tour.laterDates ?? [])].map(({ event }) => event.sections.map((one) => one.seatsPerRow));
  expect([eventIdsOf(tour), new Set(tour.seatIds).size, sizes]).toEqual([
    ['gala', 'gala-2', 'gala-3'],
    20,
    [[1, 7], [7], [6]],
  ]);
});
