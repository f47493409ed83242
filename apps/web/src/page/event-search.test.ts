import { expect, it } from 'vitest';
import { searchEvents } from './event-search.ts';

const events = [
  'Les Misérables, Tuesday 1 May 2035, 18:00',
  'Les Misérables, Friday 18 May 2035, 19:30 GMT+1',
  'Winter’s Tale (歌舞伎), Friday 1 June 2035, 19:30',
].map((name) => ({ name }));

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
  ['the 18th of May', [1]],
  ['miserables on May 18 2035 at 19:30', [1]],
  ['18may2035', [1]],
  ['Jun1', [2]],
  ['18h', [0]],
  ['May-18-2035', [1]],
  ['May 18-19:30', [1]],
  ['18/19:30', [1]],
  ['18.May.2035.19:30', [1]],
  ['1/1', []],
  ['19/30', []],
  ['2035-19', []],
  ['the ', []],
])('finds the events for %j', (search, found) => {
  expect(searchEvents(events, search, ({ name }) => name)).toEqual(found.map((index) => events[index]));
});

it.each([
  ['1914-1918', 'Songs of 1914–1918', 'Songs of 1914–1919'],
  ['kids 3-6', 'Kids 3 – 6', 'Kids 13–6'],
  ['2026-27', 'Season 2026/27', 'Season 2026, 27 May'],
  ['2026/202', 'Season 2026/2027', 'Season 2025/2026'],
  ['1-2', 'Sonatas 1-2-3', 'Sonatas 1-23'],
  ['parts 1/2', 'Parts 1 & 2', 'Parts 1 & 3'],
  ['20.000', '20,000 Leagues', '120,000 Leagues'],
  ['Psalm 23:1-6', 'Psalm 23:1-6', 'Psalm 23:1-7'],
  ['1:59:40', 'Marathon 1:59:40', 'Marathon 2:59:40'],
  ['2:22', '2:22 AM', '12:22 AM'],
  ['2:22am', '2:22 AM', '2:22 PM'],
])('finds the numbers %j in %j, and not in %j', (search, name, other) => {
  expect(searchEvents([{ name }, { name: other }], search, (event) => event.name)).toEqual([{ name }]);
});

const season = [
  { name: 'Hamlet', startsAt: '2020-03-27T19:30-04:00' },
  { name: 'Hamlet', startsAt: '2020-04-03T07:30-04:00' },
  { name: 'Amadeus', startsAt: '2020-03-04T19:30-05:00' },
  { name: '2:22, open 24/7', startsAt: '2021-07-30T17:30-04:00' },
].map((event) => ({ ...event, timeZone: 'America/New_York' }));

it.each([
  [['2020-03-27', '27/3', '3/27', '27.3.', '27.03.2020', '27-3-20', 'hamlet 27/03 7:30'], [0]],
  [
    ['3/4', '04/03/2020'],
    [1, 2],
  ],
  [['27 3', '27. 3. 2020', '2020 03 27', '27 / 3 7.30', '7:30 27 3', '27 3 7 pm', '2020-03-27T19:30'], [0]],
  [['3 4'], [1, 2]],
  [['2020-03-04', '7:30 amadeus'], [2]],
  [['7:30'], [0, 1, 2]],
  [['7.30'], [0, 1, 2, 3]],
  [
    ['7:30 PM', '7.30p.m.', '7pm', '19.30', '19h30', '2020-03', '3/2020'],
    [0, 2],
  ],
  [['2:22', '24/7', '7/30'], [3]],
  [['9:30', '27/3/2021', '5/3', '31/2', '5am', '27 4', '27/3 at 9:30'], []],
])("finds the dates %j by the venue's clock", (searches, found) => {
  for (const search of searches) {
    expect(
      searchEvents(season, search, ({ name }) => name),
      search,
    ).toEqual(found.map((index) => season[index]));
  }
});
