import type { Sale } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { headingOf } from './sale-texts.ts';

it('says that the copies agree only if their counts do', () => {
  const heading = (lock: number) =>
    headingOf({
      sold: { log: 505, database: 505, lock },
      stuck: 0,
      inFlight: 505 - lock,
      differences: [],
      latest: [],
      events: [],
    } as unknown as Sale);
  expect(heading(505)).toBe('505 seats are sold, and log, database and lock agree');
  expect(heading(504)).toBe('505 seats are sold, and 1 change is in flight');
});

it.each([
  [true, /^8 seats are sold/],
  [false, /^5 seats are sold/],
])('counts issued blocked seats in the heading if the event is over: %s', (isOver, expected) => {
  const sale = {
    event: { eventId: 'gala' },
    events: [{ eventId: 'gala', isOver }],
    sold: { log: 5, database: 5, lock: 5 },
    statistics: { issuedBlocked: 3 },
    stuck: 0,
    inFlight: 0,
    latest: [],
  };
  expect(headingOf(sale as unknown as Sale)).toMatch(expected);
});
