import { expect, it } from 'vitest';
import { moveBetween } from './schedule.ts';

const startsAt = '2020-05-18T17:30:00Z';

it.each([
  [{ venue: 'Hall' }, { venue: 'Hall', startsAt: '2020-05-18T17:30:00.000Z' }, false, false],
  [{ venue: 'Hall' }, { venue: 'Hall', startsAt: '2020-05-25T17:30:00Z' }, true, false],
  [{ venue: 'Hall' }, { venue: 'Hall, 1 Mill Lane' }, false, true],
  [{ venue: null }, { venue: 'Hall' }, false, true],
  [{ venue: 'Hall' }, { venue: null }, false, false],
  // The tickets that release 0.15.0 has stored have no venue.
  [{}, { venue: 'Hall' }, false, false],
  [{ venue: 'Hall' }, {}, false, false],
])('from %j to %j, the date is new: %s, and the venue: %s', (from, to, hasNewDate, hasNewVenue) => {
  expect(moveBetween({ startsAt, ...from }, { startsAt, ...to })).toEqual({ hasNewDate, hasNewVenue });
});
