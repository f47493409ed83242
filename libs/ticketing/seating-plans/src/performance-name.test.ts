import { expect, it } from 'vitest';
import { performanceName, performanceWithZone } from './performance-name.ts';

it.each([
  ['2020-05-16T13:30:00Z', 'Europe/London', 'Hamlet (Sat 16 May 2020, 14:30)'],
  ['2019-12-31T18:30:00Z', 'Asia/Kolkata', 'Hamlet (Wed 1 Jan 2020, 00:00)'],
  [new Date('2020-09-05T09:05:00Z'), undefined, 'Hamlet (Sat 5 Sep 2020, 09:05)'],
])('names the performance at %s by the clock in %s', (startsAt, timeZone, expected) => {
  expect(performanceName({ name: 'Hamlet', startsAt, timeZone })).toBe(expected);
});

it('names the zone for a page', () => {
  const hamlet = { name: 'Hamlet (revival)', startsAt: '2020-05-16T13:30:00Z', timeZone: 'Europe/Berlin' };
  expect(performanceWithZone(hamlet)).toBe('Hamlet (revival) (Sat 16 May 2020, 15:30 CEST)');
});
