import type { ShopChange } from '@seatlog/booking';
import { applyShopChanges, cancelEvent, readEvent, readEvents, readSeats } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { applyAtStart } from './apply-at-start.ts';
import { applyEventDefinitions } from './apply-event-definitions.ts';
import { SEATS_PER_TRANSACTION } from './write-seats.ts';

const MAY = '2999-05-18 20:00';
const SEPTEMBER = '2999-09-21 20:00';
const STALLS = { name: 'Stalls', rows: 'A', seats: '1-3', price: 80 };
const SETTINGS = { id: 'jazz', name: 'Jazz', timeZone: 'UTC', startsAt: MAY, currency: 'EUR', sections: [STALLS] };
/** What an organiser changes in the console. */
const LATER = { startsAt: SEPTEMBER, prices: { 'Stalls/A/2': 95 }, blocked: ['Stalls/A/1'] };
const AS_IN_FILE = { name: 'Jazz', day: '05-18', seats: '80 80 80' };
const AS_CHANGED = { name: 'Jazz', day: '09-21', seats: 'blocked 95 80' };

const BOTH_COMMANDS = expect.stringMatching(/jazz.json differs .*seatlog events apply jazz.json`.*events export jazz/);

function fileOf(changes: object = {}) {
  const settings = { ...SETTINGS, ...changes };
  const path = `${settings.id}.json`;
  return {
    ...parseEvent({ name: path, bytes: Buffer.from(JSON.stringify(settings)) }, () => expect.unreachable()),
    path,
  };
}

describe('E26: a start', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  let warnings: string[];
  const loseEvents = () => sql`TRUNCATE events, unfinished_events CASCADE`.execute(fixture.database);
  beforeEach(async () => {
    await fixture.reset();
    await loseEvents();
  });

  function startWith(files: Parameters<typeof applyAtStart>[1]) {
    warnings = [];
    return applyAtStart(fixture.url, files, { warn: (message) => warnings.push(message) });
  }
  const start = async (changes: object = {}) => (await startWith([fileOf(changes)]))[0];
  const apply = (changes: object = {}) => applyEventDefinitions(fixture.database, [fileOf(changes)]);
  async function shown() {
    const { name, startsAt } = (await readEvent(fixture.database, 'jazz'))!;
    const seats = (await readSeats(fixture.database, 'jazz')).map(({ blocked, price }) =>
      blocked ? 'blocked' : price / 100,
    );
    return { name, day: startsAt.toISOString().slice(5, 10), seats: seats.join(' ') };
  }

  const stored = () => fixture.database.selectFrom('events').selectAll().execute();

  it('creates the event of a new file, and is silent while both agree', async () => {
    expect([(await start())?.outcome, await shown(), warnings]).toEqual(['created', AS_IN_FILE, []]);
    expect([(await start())?.outcome, warnings]).toEqual(['unchanged', []]);
    await apply(LATER);
    expect([(await start(LATER))?.outcome, warnings]).toEqual(['unchanged', []]);
  });

  it.each<[string, object]>([
    ['another date, price and blocked seat', LATER],
    ['a year in the past', { startsAt: '1999-05-18 20:00' }],
    ['another name', { name: 'Blues' }],
    ['one more seat', { sections: [{ ...STALLS, seats: '1-4' }] }],
  ])('names a file with %s, changes nothing, and creates the other events', async (_, edit) => {
    await start();
    const [before] = await stored();
    const outcomes = await startWith([edit, { id: 'soul', name: 'Soul' }].map(fileOf));
    expect(outcomes).toMatchObject([{ eventId: 'soul', outcome: 'created' }]);
    expect([await shown(), warnings]).toEqual([AS_IN_FILE, [BOTH_COMMANDS]]);
    expect(await stored()).toContainEqual(before);
  });

  it('does not undo `events apply`', async () => {
    await start();
    await apply(LATER);
    await start();
    expect([await shown(), warnings]).toEqual([AS_CHANGED, [BOTH_COMMANDS]]);
  });

  it('keeps a change by SQL, and a cancellation', async () => {
    await start();
    await sql`UPDATE seats SET status = 'BLOCKED' WHERE number = 3`.execute(fixture.database);
    await start();
    expect([await shown(), warnings]).toEqual([{ ...AS_IN_FILE, seats: '80 80 blocked' }, [BOTH_COMMANDS]]);
    await cancelEvent(fixture.database, 'jazz');
    await start({ name: 'Swing' });
    expect(await readEvent(fixture.database, 'jazz')).toMatchObject({ name: 'Jazz', cancelledAt: expect.any(Date) });
  });

  it.each([
    ['the first edition', false, AS_IN_FILE],
    ['a later edition', true, AS_CHANGED],
  ])('gives way to %s that a rebuilt database gets from the log', async (_, isChanged, expected) => {
    await start();
    if (isChanged) await apply(LATER);
    const log = await fixture.database.selectFrom('outbox').select('payload').orderBy('id').execute();
    await loseEvents();
    await start({ name: 'Blues' });
    await applyShopChanges(
      fixture.database,
      log.map(({ payload }) => payload as ShopChange),
    );
    await start({ name: 'Blues' });
    expect([await shown(), warnings]).toEqual([expected, [BOTH_COMMANDS]]);
  });

  it('names a change of a large hall that was interrupted', { tags: 'long' }, async () => {
    const large = (price: number) => ({ sections: [{ ...STALLS, rows: 'A-B', seats: SEATS_PER_TRANSACTION, price }] });
    await start(large(80));
    const interrupted = applyEventDefinitions(fixture.database, [fileOf(large(70))], {
      onProgress: ({ parts }) => {
        if (parts === 1) throw new Error('interrupted');
      },
    });
    await expect(interrupted).rejects.toThrow('interrupted');
    await start(large(70));
    expect(warnings).toEqual([expect.stringMatching(/finish an interrupted change.*events apply/)]);
  });

  it('T15: creates no event during a replay, and creates it at the next start', async () => {
    const setPending = (pending: string[]) => sql`UPDATE recovery SET pending = ${pending}`.execute(fixture.database);
    onTestFinished(async () => void (await setPending([])));
    await setPending(['changes']);
    await start();
    expect([await stored(), warnings]).toEqual([[], [expect.stringContaining('during a replay')]]);
    await setPending([]);
    await start();
    await setPending(['changes']);
    expect([(await start())?.outcome, warnings]).toEqual(['unchanged', []]);
  });

  it('reports each file that is refused, and creates the other events', async () => {
    await start();
    const seats = [{ seatId: 'jazz:STALLS-A-1', epoch: 1, amount: 8000 }];
    await fixture.apply(...created({ ...orderOf('ann', 1, 1), eventId: 'jazz', seats }));
    // The second file takes the date that the first one would have freed.
    const events = [LATER, { id: 'successor' }, { id: 'soul', name: 'Soul' }, { id: 'copy', name: 'Soul' }].map(fileOf);
    await startWith(events);
    expect(warnings).toEqual([
      expect.stringMatching(/jazz.json .*cannot block 1 sold seat/),
      expect.stringMatching(/successor.json .*jazz sells this performance/),
      expect.stringMatching(/copy.json .*soul sells this performance/),
    ]);
    expect((await readEvents(fixture.database)).map(({ eventId }) => eventId)).toEqual(['jazz', 'soul']);
    expect(await shown()).toEqual(AS_IN_FILE);
  });
});
