import { expect, it } from 'vitest';
import type { EventDetails, Hall } from './hall.ts';
import { isSamePerformance, type Performance } from './same-performance.ts';

interface Bill {
  readonly name?: string;
  readonly venue?: string | null;
  readonly address?: string;
  readonly section?: string;
  readonly standing?: boolean;
}

function performanceOf(bill: Bill): Performance {
  const { name = 'Romeo & Juliet', venue = 'Großes Haus', address, section = 'Stalls', standing } = bill;
  const details = { name, venue: venue === null ? null : { name: venue, address }, startsAt: new Date(0), test: false };
  const seats = [{ sectionLabel: section, rowLabel: 'A', seatLabel: '1', standing }];
  return { details: details as EventDetails, readHall: async () => ({ seats }) as unknown as Hall };
}

async function compare(one: Bill, other: Bill): Promise<boolean[]> {
  const [first, second] = [performanceOf(one), performanceOf(other)];
  return [await isSamePerformance(first, second), await isSamePerformance(second, first)];
}

it.each<[Bill, Bill]>([
  [{}, { name: ' ROMÉO and\u00a0Juliet! ', section: 'Parkett' }],
  [{ name: 'Die Zauberflöte', venue: null }, { name: 'die zauberfloete' }],
  [{ name: 'The Winter’s Tale', venue: null }, { name: "Winter's tale" }],
  [{}, { venue: 'Grosses Haus, Hamburg' }],
  [{ venue: 'Blueroom' }, { venue: 'The Blue Room', address: 'Hamburg' }],
  [{ address: 'Hafenstr. 4' }, { address: 'Hafenstraße 4, 20359 Hamburg' }],
  [{}, { name: 'Romeo and Juliet, a ballet' }],
  [{ venue: null }, { name: 'Romeo & Juliet (corrected)', venue: null }],
  [{}, { name: 'Romeo & Juliet v2', venue: 'Großes Haus, Hamburg' }],
])('E27: %j is %j', async (one, other) => {
  expect(await compare(one, other)).toEqual([true, true]);
});

it.each<[Bill, Bill]>([
  [{ venue: 'Screen 1' }, { venue: 'Screen 12' }],
  [{ venue: 'Saal I' }, { venue: 'Saal II' }],
  [{ address: '1 Main Street, Leeds' }, { address: '1 Main Street, York' }],
  [{}, { name: 'Romeo & Juliet: parking', section: 'Car park' }],
  [{ standing: true }, { name: 'Pottery', standing: true }],
  [{ venue: null }, { name: 'Hamlet', venue: null }],
  [{ venue: 'Screen 1' }, { name: 'Romeo & Juliet 3D', venue: 'Screen 2' }],
  [{ venue: 'Odeon' }, { name: 'Hamlet', venue: 'Odeon 2' }],
  [{ name: '★', venue: null }, { name: '♥' }],
  [{ name: '第九', venue: null }, { name: '第五' }],
])('E27: %j is not %j', async (one, other) => {
  expect(await compare(one, other)).toEqual([false, false]);
});
