import { type ShopChange, shopChanges } from '@seatlog/booking';
import { applyShopChanges, cancelEvent, readEvent, readLogo, readSeats } from '@seatlog/booking-database';
import { databaseFixture } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { createClient } from '@seatlog/kafka-client';
import { type BrokerServer, startBroker } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createTicketingTopics } from '../topics/ticketing-topics.ts';
import { applyAtStart, type StartFiles } from './apply-at-start.ts';
import { applyEventDefinitions } from './apply-event-definitions.ts';

const MAY = '2999-05-18 20:00';
const SEPTEMBER = '2999-09-21 20:00';
const STALLS = { name: 'Stalls', rows: 'A', seats: '1-3', price: 80 };
const SETTINGS = { name: 'Jazz', timeZone: 'UTC', startsAt: MAY, currency: 'EUR', sections: [STALLS] };
/** One pixel. */
const LOGO = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);
/** What an organiser changes in the console. */
const LATER = { startsAt: SEPTEMBER, prices: { 'Stalls/A/2': 95 }, blocked: ['Stalls/A/1'] };
const AS_IN_FILE = { name: 'Jazz', day: '05-18', seats: '80 80 80' };
const AS_CHANGED = { name: 'Jazz', day: '09-21', seats: 'blocked 95 80' };

describe('E26: a start', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  const folder = folderOfSuite();
  let broker: BrokerServer;
  let count = 0;
  let warnings: string[];
  let published: ShopChange[];
  beforeAll(async () => {
    broker = await startBroker({ dataDirectory: folder });
    await createTicketingTopics(broker.address, 1, 1);
  });
  afterAll(() => broker.stop());
  beforeEach(() => {
    count += 1;
    published = [];
  });

  const id = () => `jazz-${count}`;
  const fileOf = (changes: object) =>
    parseEvent(
      { name: 'jazz.json', bytes: Buffer.from(JSON.stringify({ id: id(), ...SETTINGS, ...changes })) },
      (name) => ({
        name,
        bytes: LOGO,
      }),
    );
  async function relay() {
    const rows = await fixture.database.deleteFrom('outbox').returning('payload').execute();
    await using client = createClient({ brokers: broker.address });
    for (const { payload } of rows) {
      published.push(payload as ShopChange);
      await client.producer().send({ topic: shopChanges.name, key: id(), value: JSON.stringify(payload) });
    }
  }
  async function startWith(files: StartFiles) {
    warnings = [];
    const endpoints = { databaseUrl: fixture.url, brokers: broker.address };
    const [outcome] = await applyAtStart(endpoints, files, { warn: (message) => warnings.push(message) });
    await relay();
    return outcome;
  }
  const start = (changes: object = {}) => startWith({ events: [fileOf(changes)] });
  async function apply(changes: object = {}) {
    await applyEventDefinitions(fixture.database, [fileOf(changes)]);
    await relay();
  }
  async function shown() {
    const { name, startsAt } = (await readEvent(fixture.database, id()))!;
    const seats = (await readSeats(fixture.database, id())).map(({ blocked, price }) =>
      blocked ? 'blocked' : price / 100,
    );
    return { name, day: startsAt.toISOString().slice(5, 10), seats: seats.join(' ') };
  }
  const loseDatabase = () => sql`TRUNCATE events CASCADE`.execute(fixture.database);
  const replay = () => applyShopChanges(fixture.database, published);

  // Release 0.13.0 starts like `seatlog events apply`.
  describe.each([
    ['after an earlier one', start],
    ['after an upgrade from 0.13.0', apply],
  ])('%s', (_, first) => {
    it('keeps later changes, and names them', async () => {
      await first();
      await apply(LATER);
      for (const _start of [1, 2]) {
        expect(await start()).toMatchObject({ outcome: 'unchanged' });
        expect(warnings).toEqual([expect.stringMatching(/does not change startsAt.*unblock 1 seat.*events apply/)]);
      }
      expect(await shown()).toEqual(AS_CHANGED);
      await apply();
      expect(await shown()).toEqual(AS_IN_FILE);
    });

    it('applies an edited file', async () => {
      await first();
      await first({ name: 'Blues' });
      await start({ ...LATER, name: 'Blues' });
      expect(await shown()).toEqual({ ...AS_CHANGED, name: 'Blues' });
      await start();
      expect([await shown(), warnings]).toEqual([AS_IN_FILE, []]);
    });

    it('applies only the edits of a file whose event has changed too', async () => {
      await first();
      const balcony = { name: 'Balcony', rows: 'A', seats: '1', price: 30 };
      await apply({ ...LATER, sections: [STALLS, balcony], organiser: { name: 'Club', logo: 'logo.png' } });
      const edits = { name: 'Blues', sections: [{ ...STALLS, seats: '1-4' }], prices: { 'Stalls/A/3': 70 } };
      expect(await start(edits)).toMatchObject({ outcome: 'changed' });
      expect(await start(edits)).toMatchObject({ outcome: 'unchanged' });
      expect(await shown()).toEqual({ name: 'Blues', day: '09-21', seats: 'blocked 95 70 80 30' });
      expect(await readLogo(fixture.database, id())).toMatchObject({ bytes: LOGO });
    });

    it('keeps a change that followed `events apply` of the edited file', async () => {
      await first();
      await apply({ startsAt: '2999-07-01 20:00' });
      await apply(LATER);
      await start({ startsAt: '2999-07-01 20:00' });
      expect(await shown()).toEqual(AS_CHANGED);
    });

    it('keeps a change by SQL, and a cancellation', async () => {
      await first();
      await sql`UPDATE seats SET status = 'BLOCKED' WHERE event_id = ${id()} AND number = 3`.execute(fixture.database);
      await start({ name: 'Blues' });
      expect(await shown()).toEqual({ ...AS_IN_FILE, name: 'Blues', seats: '80 80 blocked' });
      await cancelEvent(fixture.database, id());
      await start({ name: 'Swing' });
      expect(await readEvent(fixture.database, id())).toMatchObject({ name: 'Blues', cancelledAt: expect.any(Date) });
    });

    it('keeps the changes that a rebuilt database gets from the log', async () => {
      await first();
      await apply(LATER);
      await loseDatabase();
      await start({ name: 'Blues' });
      await replay();
      await start({ name: 'Blues' });
      expect(await shown()).toEqual({ ...AS_CHANGED, name: 'Blues' });
    });
  });

  const BALCONY = { name: 'Balcony', rows: 'A-B', seats: '1-2', price: 30 };
  const RICH = {
    sections: [STALLS, BALCONY],
    standing: [{ name: 'Floor', capacity: 3, price: 10 }],
    description: 'Late',
    venue: { name: 'Club' },
    organiser: { name: 'Club', email: 'club@example.org', logo: 'logo.png' },
    saleStartsAt: '2999-01-01 10:00',
    endsAt: '2999-05-18 23:00',
    blocked: ['Stalls/A/1'],
    flags: { wheelchair: ['Stalls/A/2'] },
  };
  it.each<[string, object]>([
    ['other settings', { ...RICH, currency: 'USD', test: true, maxSeatsPerOrder: 2, requireContact: true }],
    ['the settings left out', {}],
    ['no logo', { ...RICH, organiser: { name: 'Club' } }],
    ['the same times in another zone', { ...RICH, timeZone: 'Asia/Tokyo' }],
    ['a renamed section', { ...RICH, sections: [STALLS, { ...BALCONY, name: 'Circle' }] }],
    ['a section renamed by its id', { ...RICH, sections: [STALLS, { ...BALCONY, id: 'Balcony', name: 'Circle' }] }],
    ['sections in another order', { ...RICH, sections: [BALCONY, STALLS] }],
    ['a new first section', { ...RICH, sections: [{ ...BALCONY, name: 'Pit' }, STALLS, BALCONY] }],
    ['seats in another order', { ...RICH, sections: [{ ...STALLS, seats: '3-1' }, BALCONY] }],
    [
      'other rows, and an aisle',
      {
        ...RICH,
        sections: [
          { ...STALLS, rows: 'A-C', aisles: [0] },
          { ...BALCONY, rows: 'B' },
        ],
      },
    ],
    ['less standing room', { ...RICH, standing: [{ name: 'Floor', capacity: 2, price: 12 }] }],
  ])('does to an untouched event what `events apply` does, for a file with %s', async (_, edited) => {
    await start(RICH);
    for (const file of [edited, RICH]) {
      expect([(await start(file))?.outcome, warnings]).toEqual(['changed', []]);
      expect(await applyEventDefinitions(fixture.database, [fileOf(file)])).toMatchObject([{ changes: [] }]);
    }
  });

  it('leaves an edited file to the first start after the replay of a restored database', async () => {
    await start();
    await apply(LATER);
    await loseDatabase();
    await applyShopChanges(fixture.database, published.slice(0, 1));
    expect(await start({ name: 'Blues' })).toMatchObject({ outcome: 'unchanged' });
    expect(warnings).toEqual([expect.stringContaining('after the replay')]);
    await replay();
    await start({ name: 'Blues' });
    expect(await shown()).toEqual({ ...AS_CHANGED, name: 'Blues' });
  });

  it('changes nothing if neither an earlier start nor the log shows what the file was', async () => {
    await applyEventDefinitions(fixture.database, [fileOf({})]);
    await fixture.database.deleteFrom('outbox').execute();
    await apply(LATER);
    await start();
    expect([await shown(), warnings.length]).toEqual([AS_CHANGED, 1]);
  });

  it('moves the times with the zone, except those that were changed', async () => {
    await start();
    await start({ timeZone: 'America/Los_Angeles' });
    expect(await shown()).toMatchObject({ day: '05-19' });
    await apply({ startsAt: SEPTEMBER });
    await start({ timeZone: 'Europe/Berlin' });
    expect(await shown()).toMatchObject({ day: '09-21' });
  });

  it('refuses an edit that would end the event before its new start', async () => {
    await start();
    await apply(LATER);
    await expect(start({ endsAt: '2999-05-18 23:00' })).rejects.toThrow('do not fit those that were changed');
  });

  it('goes on without an unreadable file only if the shop has its event', async () => {
    const files = { events: [], unreadable: [{ eventId: id(), error: new Error('jazz.yaml is not UTF-8') }] };
    await expect(startWith(files)).rejects.toThrow('not UTF-8');
    await start();
    await startWith(files);
    expect(warnings).toEqual([expect.stringMatching(/stays as it is.*not UTF-8/)]);
  });
});
