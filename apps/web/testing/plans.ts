/** Seating plans for tests and development. */
import type { SeatingPlan } from '@seatlog/contracts';

type Section = SeatingPlan['sections'][number];

const rowsOf = (...counts: readonly number[]): Section['rows'] =>
  counts.map((count, index) => ({ name: String(index + 1), from: 1, count }));

const repeat = <T>(times: number, value: T): readonly T[] => Array.from({ length: times }, () => value);

function planOf(eventId: string, name: string, sections: readonly Section[]): SeatingPlan {
  const seats = sections.flatMap(({ rows }) => rows).reduce((sum, { count }) => sum + count, 0);
  const startsAt = '2030-05-18T19:30:00Z';
  const currency = 'EUR';
  return { eventId, revision: 1, name, startsAt, currency, seats, test: true, sections: [...sections] };
}

/** 1,000 seats in a theatre with curved rows. */
export const galaPlan = planOf('spring-gala', 'Spring Gala', [
  {
    name: 'A',
    title: 'Stalls',
    price: 9500,
    aisles: [-8, 8],
    rows: rowsOf(30, 32, 34, 36, 36, 38, 38, 38, 38),
  },
  { name: 'B', title: 'Rear stalls', price: 6500, aisles: [-8, 8], rows: rowsOf(...repeat(6, 40)) },
  { name: 'C', title: 'Circle', price: 4500, aisles: [-10, 10], rows: rowsOf(...repeat(6, 40)) },
  { name: 'D', title: 'Balcony', price: 2500, aisles: [-10, 10], rows: rowsOf(...repeat(5, 40)) },
]);

/** A hall of equal sections without titles and aisles. */
export function createPlan(eventId: string, sections: number, rows: number, seatsPerRow: number): SeatingPlan {
  const names = Array.from({ length: sections }, (_, index) => String.fromCharCode(65 + index));
  const priceOf = (index: number) => 9000 - 2000 * Math.floor((4 * index) / sections);
  const sectionOf = (name: string, index: number): Section => ({
    name,
    price: priceOf(index),
    rows: rowsOf(...repeat(rows, seatsPerRow)),
  });
  return planOf(eventId, eventId, names.map(sectionOf));
}
