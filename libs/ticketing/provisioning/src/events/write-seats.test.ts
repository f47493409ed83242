import { readSeats } from '@seatlog/booking-database';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { listPriceOf } from '@seatlog/seating-plans';
import { expect, it } from 'vitest';
import { applyEventDefinitions } from './apply-event-definitions.ts';

const SETTINGS = {
  id: 'closed',
  name: 'Jazz',
  timeZone: 'Europe/Berlin',
  startsAt: '2999-03-01 20:00',
  currency: 'EUR',
  sections: [{ name: 'Loge', rows: 'A', seats: 2 }],
  blocked: ['Loge'],
};
const fixture = fixtureOfSuite(databaseFixture);

async function apply(prices: object): Promise<readonly string[] | undefined> {
  const file = { name: 'jazz.json', bytes: Buffer.from(JSON.stringify({ ...SETTINGS, prices })) };
  const [outcome] = await applyEventDefinitions(fixture.database, [parseEvent(file, () => expect.unreachable())]);
  return outcome?.changes;
}

it('E21: stores whether a blocked seat is free, or has no price', async () => {
  await apply({});
  expect((await readSeats(fixture.database, 'closed')).map(listPriceOf)).toEqual([null, null]);
  expect(await apply({ 'Loge/A/1': 0 })).toEqual([
    'change the price from none to 0.00 for 1 seat (Loge, row A, seat 1)',
  ]);
  expect((await readSeats(fixture.database, 'closed')).map(listPriceOf)).toEqual([0, null]);
});
