import { expect, it } from 'vitest';
import { searchEvents } from './event-search.ts';

const events = [
  'Les Misérables, Tuesday 1 May 2035, 18:00',
  'Les Misérables, Friday 18 May 2035, 19:30 GMT+1',
  'Winter’s Tale (歌舞伎), Friday 1 June 2035, 19:30',
];

it.each([
  [' ', [0, 1, 2]],
  ['MISERA', [0, 1]],
  ['1 may', [0]],
  ['May 18th', [1]],
  ['01. Jun', [2]],
  ['fri 19:30 les', [1]],
  ["winter's (", [2]],
  ['舞', [2]],
  ['hamlet may', []],
])('finds the events for %j', (search, found) => {
  expect(searchEvents(events, search, String)).toEqual(found.map((index) => events[index]));
});
