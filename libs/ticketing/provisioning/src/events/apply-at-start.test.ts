import type { ShopChange } from '@seatlog/booking';
import { applyShopChanges, cancelEvent, readEvent, readEvents, readSeats } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { packEvent } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { applyAtStart, type StartFiles, type StartOptions } from './apply-at-start.ts';
import { applyEventDefinitions } from './apply-event-definitions.ts';
import { rememberFile } from './last-files.ts';
import { SEATS_PER_TRANSACTION } from './write-seats.ts';

const MAY = '2999-05-18 20:00';
const SEPTEMBER = '2999-09-21 20:00';
const STALLS = { name: 'Stalls', rows: 'A', seats: '1-3', price: 80 };
const SETTINGS = { id: 'jazz', name: 'Jazz', timeZone: 'UTC', startsAt: MAY, currency: 'EUR', sections: [STALLS] };
/** One pixel. */
const LOGO = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);
/** What an organiser changes in the console. */
const LATER = { startsAt: SEPTEMBER, prices: { 'Stalls/A/2': 95 }, blocked: ['Stalls/A/1'] };
const AS_IN_FILE = { name: 'Jazz', day: '05-18', seats: '80 80 80' };
const AS_CHANGED = { name: 'Jazz', day: '09-21', seats: 'blocked 95 80' };

const BOTH_COMMANDS = expect.stringMatching(/changed in another way.*events apply.*events export jazz/);

const fileOf = (changes: object = {}) =>
  parseEvent({ name: 'jazz.json', bytes: Buffer.from(JSON.stringify({ ...SETTINGS, ...changes })) }, (name) => ({
    name,
    bytes: LOGO,
  }));

describe('E26: a start', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  let warnings: string[];
  const loseEvents = () => sql`TRUNCATE events CASCADE`.execute(fixture.database);
  beforeEach(async () => {
    await fixture.reset();
    await loseEvents();
  });

  function startWith(files: StartFiles, onProgress?: StartOptions['onProgress']) {
    warnings = [];
    return applyAtStart(fixture.url, files, { warn: (message) => warnings.push(message), onProgress });
  }
  const start = async (changes: object = {}) => (await startWith({ events: [fileOf(changes)] }))[0];
  const apply = (changes: object = {}) => applyEventDefinitions(fixture.database, [fileOf(changes)]);
  async function shown() {
    const { name, startsAt } = (await readEvent(fixture.database, 'jazz'))!;
    const seats = (await readSeats(fixture.database, 'jazz')).map(({ blocked, price }) =>
      blocked ? 'blocked' : price / 100,
    );
    return { name, day: startsAt.toISOString().slice(5, 10), seats: seats.join(' ') };
  }

  // Release 0.13.0 starts like `seatlog events apply`.
  describe.each([
    ['after an earlier one', start],
    ['without an earlier one', apply],
  ])('%s', (_, first) => {
    it('applies an edited file, also one that goes back to an earlier value', async () => {
      await first();
      await start(LATER);
      expect(await shown()).toEqual(AS_CHANGED);
      await start();
      expect([await shown(), warnings]).toEqual([AS_IN_FILE, []]);
    });

    it('leaves an event that was changed in another way, whether or not its file is edited', async () => {
      await first();
      await apply(LATER);
      for (const file of [{}, {}, { name: 'Blues' }, { name: 'Blues' }]) {
        await start(file);
        expect([await shown(), warnings]).toEqual([AS_CHANGED, [BOTH_COMMANDS]]);
      }
    });

    it('follows the file again once a start has found both equal', async () => {
      await first();
      await apply(LATER);
      await start(LATER);
      await start({ ...LATER, name: 'Blues' });
      expect([await shown(), warnings]).toEqual([{ ...AS_CHANGED, name: 'Blues' }, []]);
    });

    it('does not repeat an edit that was applied and then taken back', { tags: 'long' }, async () => {
      await first();
      await apply(LATER);
      await apply();
      await start(LATER);
      expect([await shown(), warnings]).toEqual([AS_IN_FILE, [BOTH_COMMANDS]]);
    });

    it('keeps a change by SQL, and a cancellation', async () => {
      await first();
      await sql`UPDATE seats SET status = 'BLOCKED' WHERE number = 3`.execute(fixture.database);
      await start({ name: 'Blues' });
      expect(await shown()).toEqual({ ...AS_IN_FILE, seats: '80 80 blocked' });
      await cancelEvent(fixture.database, 'jazz');
      await start({ name: 'Swing' });
      expect(await readEvent(fixture.database, 'jazz')).toMatchObject({ name: 'Jazz', cancelledAt: expect.any(Date) });
    });

    it('keeps the changes that a rebuilt database gets from the log', async () => {
      await first();
      await apply(LATER);
      const log = await fixture.database.selectFrom('outbox').select('payload').orderBy('id').execute();
      await loseEvents();
      await start();
      await applyShopChanges(
        fixture.database,
        log.map(({ payload }) => payload as ShopChange),
      );
      await start();
      expect([await shown(), warnings]).toEqual([AS_CHANGED, [BOTH_COMMANDS]]);
    });

    it('finishes the change of a large hall that was interrupted', { tags: 'long' }, async () => {
      const large = (price: number) => ({
        sections: [{ ...STALLS, rows: 'A-B', seats: SEATS_PER_TRANSACTION, price }],
      });
      await first(large(80));
      const interrupted = startWith({ events: [fileOf(large(70))] }, ({ parts }) => {
        if (parts === 1) throw new Error('interrupted');
      });
      await expect(interrupted).rejects.toThrow('interrupted');
      expect(await start(large(70))).toMatchObject({ outcome: 'changed' });
      expect((await shown()).seats).not.toContain('80');
    });
  });

  it('keeps a change that a start of 0.14.0 has kept, also if the file is read differently', async () => {
    await start();
    await apply(LATER);
    // That release stores the file with the edition of the changed event.
    await rememberFile(fixture.database, packEvent(fileOf()));
    for (const file of [{}, { sections: [{ ...STALLS, seats: '3-1' }] }]) {
      await start(file);
      expect([await shown(), warnings]).toEqual([AS_CHANGED, [BOTH_COMMANDS]]);
    }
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
  ])('does to an untouched event what `events apply` does, for a file with %s', { tags: 'long' }, async (_, edited) => {
    await start(RICH);
    for (const file of [edited, RICH]) {
      expect([(await start(file))?.outcome, warnings]).toEqual(['changed', []]);
      expect(await applyEventDefinitions(fixture.database, [fileOf(file)])).toMatchObject([{ changes: [] }]);
    }
  });

  it('T15: applies no file during a replay, and applies it at the next start', async () => {
    await start();
    const setPending = (pending: string[]) => sql`UPDATE recovery SET pending = ${pending}`.execute(fixture.database);
    onTestFinished(async () => void (await setPending([])));
    await setPending(['changes']);
    expect([(await start())?.outcome, warnings]).toEqual(['unchanged', []]);
    await start(LATER);
    expect([await shown(), warnings]).toEqual([AS_IN_FILE, [expect.stringContaining('during a replay')]]);
    await setPending([]);
    await start(LATER);
    expect(await shown()).toEqual(AS_CHANGED);
  });

  it('reports each file that is unreadable or refused, and applies the others', async () => {
    await start();
    const seats = [{ seatId: 'jazz:STALLS-A-1', epoch: 1, amount: 8000 }];
    await fixture.apply(...created({ ...orderOf('ann', 1, 1), eventId: 'jazz', seats }));
    // The second file takes the date that the first one would have freed.
    const events = [LATER, { id: 'successor' }, { id: 'soul', name: 'Soul' }, { id: 'copy', name: 'Soul' }].map(fileOf);
    await startWith({ events, unreadable: [{ eventId: 'swing', error: new Error('swing.yaml is not UTF-8') }] });
    expect(warnings).toEqual([
      expect.stringMatching(/^swing: .*not UTF-8/),
      expect.stringMatching(/^jazz: .*cannot block 1 sold seat/),
      expect.stringMatching(/^copy: .*soul sells this performance/),
      expect.stringMatching(/^successor: .*jazz sells this performance/),
    ]);
    expect((await readEvents(fixture.database)).map(({ eventId }) => eventId)).toEqual(['jazz', 'soul']);
    expect(await shown()).toEqual(AS_IN_FILE);
  });
});
