import type { PlacedOrder, ShopChange } from '@seatlog/booking';
import {
  applyShopChanges,
  cancelEvent,
  EVENTS_LOCK,
  findSeats,
  readCatalogueDigest,
  readEvent,
  readEvents,
  readHall,
  readLogo,
  readMigrations,
  readPackedHalls,
  readSeats,
} from '@seatlog/booking-database';
import { cancelled, created, databaseFixture, orderOf, until } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { describeSeat } from '@seatlog/seating-plans';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { migrate } from '../migrating/migrate.ts';
import { type ApplyProgress, applyEventDefinitions, type DefinitionOptions } from './apply-event-definitions.ts';
import { MAX_CURRENT_EVENTS, MAX_CURRENT_SEATS } from './catalogue-limits.ts';
import { seedEvent } from './seed-event.ts';
import { SEATS_PER_TRANSACTION } from './write-seats.ts';
import { inYieldingTransaction } from './yielding-transaction.ts';

const SETTINGS = {
  id: 'jazz',
  name: 'Jazz',
  timeZone: 'Europe/Berlin',
  startsAt: '2999-03-01 20:00',
  currency: 'EUR',
  sections: [{ name: 'Loge Süd', rows: 'B, A', seats: '1-3', price: 80 }],
};
/** One pixel. */
const LOGO = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);
const withSeats = (seats: string) => ({ sections: [{ ...SETTINGS.sections[0], seats }] });
/** An event with another id is another performance, unless `changes` give it the same name. */
function fileOf(changes: object = {}) {
  const settings = { ...SETTINGS, ...('id' in changes && { name: changes.id }), ...changes };
  return parseEvent({ name: 'jazz.json', bytes: Buffer.from(JSON.stringify(settings)) }, (name) => ({
    name,
    bytes: LOGO,
  }));
}
const orderFor = (seat: string): PlacedOrder => ({
  ...orderOf(seat, 1, 1),
  eventId: 'jazz',
  seats: [{ seatId: `jazz:${seat}`, epoch: 1, amount: 8000 }],
});

describe('applying an event file', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(async () => {
    await fixture.reset();
    await sql`TRUNCATE events CASCADE`.execute(fixture.database);
  });
  const apply = async (changes: object = {}, options?: DefinitionOptions) =>
    (await applyEventDefinitions(fixture.database, [fileOf(changes)], options))[0];
  const revision = async () => (await readEvent(fixture.database, 'jazz'))?.revision;
  const seats = () => readSeats(fixture.database, 'jazz');

  it('E17: stores the organiser with its logo, and names each change of it', async () => {
    const organiser = { name: 'Club', terms: 'https://example.org/terms', logo: 'logo.png' };
    const settings = { description: 'One\nTwo', organiser, requireContact: true };
    expect((await apply(settings))?.changes).toEqual(
      expect.arrayContaining(['description: One Two', 'organiser.name: Club']),
    );
    const { logoFile: _, ...details } = fileOf(settings).details;
    expect(await readEvent(fixture.database, 'jazz')).toMatchObject(details);
    expect(await readLogo(fixture.database, 'jazz')).toMatchObject({ format: 'png', bytes: LOGO });
    expect((await apply(settings))?.outcome).toBe('unchanged');
    expect((await apply({ organiser: { name: 'Band' } }))?.changes).toEqual([
      'change the description',
      'change organiser.name from Club to Band',
      'change organiser.terms from https://example.org/terms to none',
      expect.stringMatching(/^change organiser\.logo from png, 1 × 1 pixels, \w+ to none$/),
      'change requireContact from true to false',
    ]);
    expect(await readLogo(fixture.database, 'jazz')).toBeNull();
  });

  it('E1: stores what the file says, once, and nothing in a dry run', async () => {
    const settings = {
      venue: { name: 'Blue Room' },
      flags: { wheelchair: ['Loge Süd/A/1'] },
      blocked: ['Loge Süd/B/2'],
      standing: [{ name: 'Floor', capacity: 2, price: 1 }],
    };
    expect(await apply(settings, { dryRun: true })).toMatchObject({ outcome: 'created', seats: 7 });
    expect(await revision()).toBeUndefined();
    const results = await Promise.all([apply(settings), apply(settings)]);
    expect(new Set(results.map((result) => result?.outcome))).toEqual(new Set(['created', 'unchanged']));
    expect(await readEvent(fixture.database, 'jazz')).toMatchObject({ ...fileOf(settings).details, revision: 1 });
    expect(await readHall(fixture.database, 'jazz')).toEqual(fileOf(settings).hall);
  });

  it('E1: names each flag that a file adds or removes', async () => {
    await apply({ flags: { wheelchair: ['Loge Süd/A/1'], companion: ['Loge Süd/A/2'] } });
    const flags = { wheelchair: ['Loge Süd/A/1'], restrictedView: ['Loge Süd/A/1-2'] };
    expect((await apply({ flags }))?.changes).toEqual([
      expect.stringMatching(/^remove the flag "companion" from 1 seat \(.*2\)$/),
      expect.stringMatching(/^add the flag "restricted view" to 2 seats/),
    ]);
    expect((await apply({ flags }))?.outcome).toBe('unchanged');
  });

  it('E1: changes prices, times, texts and unsold seats, and lists each change', async () => {
    await apply();
    await fixture.apply(...created(orderFor('LOGESUD-A-1')));
    const settings = {
      name: 'Late Jazz',
      saleEndsAt: '2999-03-01 21:00',
      ...withSeats('1, 2, 4'),
      prices: { 'Loge Süd/A': 90 },
      blocked: ['Loge Süd/B/1'],
    };
    const { changes } = (await apply(settings, { dryRun: true })) ?? {};
    expect(changes).toEqual([
      'change name from Jazz to Late Jazz',
      expect.stringMatching(/^change saleEndsAt from .* 20:00 CET to .* 21:00 CET$/),
      'add 2 seats (Loge Süd, row B, seat 4; Loge Süd, row A, seat 4)',
      'remove 2 seats (Loge Süd, row B, seat 3; Loge Süd, row A, seat 3)',
      'block 1 seat (Loge Süd, row B, seat 1)',
      'change the price from 80.00 to 90.00 for 2 seats (Loge Süd, row A, seat 1; Loge Süd, row A, seat 2)',
    ]);
    expect(await revision()).toBe(1);
    expect(await apply(settings)).toMatchObject({ outcome: 'changed', changes });
    expect(await seats()).toEqual(fileOf(settings).hall.seats);
    expect(await apply(settings)).toMatchObject({ outcome: 'unchanged' });
    expect(await revision()).toBe(2);
  });

  it.each([
    [withSeats('2-3'), 'cannot remove 1 sold seat (Loge Süd, row A, seat 1)'],
    [{ blocked: ['Loge Süd'] }, 'cannot block 1 sold seat (Loge Süd, row A, seat 1)'],
    [{ currency: 'USD' }, 'cannot change the currency from EUR to USD after a sale'],
    [{ test: true }, expect.stringContaining('cannot change test')],
  ])('E1: refuses %j after a sale, and then stores no other event either', async (settings, refusal) => {
    await apply();
    await fixture.apply(...created(orderFor('LOGESUD-A-1')));
    const results = await applyEventDefinitions(fixture.database, [fileOf({ id: 'other' }), fileOf(settings)]);
    expect(results[1]).toMatchObject({ outcome: 'refused', refusals: [refusal] });
    expect(await readEvents(fixture.database)).toMatchObject([{ eventId: 'jazz', revision: 1 }]);
  });

  it.each([[withSeats('2-3')], [{ blocked: ['Loge Süd/A/1'] }], [{ currency: 'USD' }]])(
    'E1: an order that is still in the log is rejected after %j',
    async (settings) => {
      await apply();
      await apply(settings);
      expect((await fixture.apply(...created(orderFor('LOGESUD-A-1')))).decisions).toMatchObject([{ type: 'reject' }]);
    },
  );

  it('E1: waits for an order that the worker is recording, and then keeps its seat', async () => {
    await apply();
    const { database } = fixture;
    const waiting = async (count: number) => {
      const { rows } =
        await sql`SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`.execute(
          database,
        );
      return rows.length === count;
    };
    // The worker has locked the seat when it gets stuck at the orders.
    const blocker = await database.startTransaction().execute();
    await sql`LOCK orders IN EXCLUSIVE MODE`.execute(blocker);
    const worker = fixture.apply(...created(orderFor('LOGESUD-A-1')));
    await until(() => waiting(1));
    const applied = apply(withSeats('2-3'));
    await until(() => waiting(2));
    await blocker.rollback().execute();
    expect((await worker).decisions).toEqual([{ type: 'confirm' }]);
    expect(await applied).toMatchObject({ outcome: 'refused' });
  });

  it('E1: takes unsold places from a standing area that shrinks', async () => {
    const floor = (capacity: number) => ({ standing: [{ name: 'Floor', capacity, price: 80 }] });
    await apply(floor(5));
    await fixture.apply(...created(orderFor('FLOOR-1-4')), ...created(orderFor('FLOOR-1-5')));
    expect(await apply(floor(1))).toMatchObject({ refusals: ['cannot remove 1 sold place (Floor, standing)'] });
    await apply(floor(3));
    expect((await seats()).filter(({ standing }) => standing).map(({ number }) => number)).toEqual([1, 4, 5]);
    expect(await apply(floor(3))).toMatchObject({ outcome: 'unchanged' });
  });

  it('E3: keeps the ids of seats, and never gives the id of a removed seat to another one', async () => {
    await apply();
    const order = orderFor('LOGESUD-A-3');
    await fixture.apply(...created(order), ...cancelled(order));
    await apply(withSeats('1, 1a, 2'));
    const row = (await seats()).filter(({ rowLabel }) => rowLabel === 'A');
    expect(row.map(({ seatLabel, seatId }) => `${seatLabel} ${seatId}`)).toEqual([
      '1 jazz:LOGESUD-A-1',
      '1a jazz:LOGESUD-A-4',
      '2 jazz:LOGESUD-A-2',
    ]);
    expect([...(await findSeats(fixture.database, ['jazz:LOGESUD-A-3'])).values()].map(describeSeat)).toEqual([
      'Loge Süd, row A, seat 3',
    ]);
    expect(await apply(withSeats('1, 1a, 2'))).toMatchObject({ outcome: 'unchanged' });
  });

  it('E3: keeps the ids of an event of an earlier release, whose section can be renamed by its id', async () => {
    const sections = [{ name: 'A', title: 'Stalls', rows: 11, seatsPerRow: 2, price: 8000 }];
    await seedEvent(fixture.database, { ...fileOf().details, sections });
    const before = await seats();
    expect(await apply({ sections: [{ name: 'Stalls', rows: 11, seats: 2, price: 80 }] })).toMatchObject({
      outcome: 'unchanged',
    });
    await fixture.apply(...created(orderFor('A-1-1')));
    expect(await apply({ sections: [{ id: 'A', name: 'Parkett', rows: 11, seats: 2, price: 80 }] })).toMatchObject({
      outcome: 'changed',
    });
    expect(await seats()).toEqual(before.map((seat) => ({ ...seat, sectionLabel: 'Parkett', category: 'Parkett' })));
  });

  it('E13: a performance that is over keeps its sold seats, and the others get the new plan', async () => {
    const past = { startsAt: '2020-03-01 20:00' };
    await apply(past);
    await fixture.apply(...created(orderFor('LOGESUD-A-1')));
    const season = [past, { id: 'next' }].map((each) => fileOf({ ...each, ...withSeats('2-3') }));
    for (const outcome of ['created', 'unchanged']) {
      expect(await applyEventDefinitions(fixture.database, season)).toMatchObject([
        { outcome: 'unchanged', seats: 6, notes: [expect.stringContaining('is not applied')] },
        { outcome, seats: 4 },
      ]);
    }
    expect(await apply(withSeats('2-3'))).toMatchObject({ outcome: 'refused' });
    expect(await apply({ ...past, name: 'Soul' })).toMatchObject({ outcome: 'changed' });
  });

  describe('E25: during a sale', { tags: 'long' }, () => {
    const large = (price: number, rows = 'B, A') => ({
      sections: [{ name: 'Loge Süd', rows, seats: SEATS_PER_TRANSACTION, price }],
    });
    const packed = async () => (await readPackedHalls(fixture.database, await readEvents(fixture.database)))[0]?.hall;
    const sell = async (seat: string): Promise<void> =>
      expect((await fixture.apply(...created(orderFor(seat)))).decisions).toEqual([{ type: 'confirm' }]);
    /** Runs `meanwhile` when the files wait for the lock that `statement` takes. */
    async function applyBehind(statement: string, files: readonly object[], meanwhile: () => Promise<unknown>) {
      const blocker = await fixture.database.startTransaction().execute();
      onTestFinished(() => (blocker.isCommitted ? undefined : blocker.rollback().execute()));
      await sql.raw(statement).execute(blocker);
      const seen = new Set<string>();
      const applied = applyEventDefinitions(fixture.database, files.map(fileOf), {
        onProgress: ({ type }) => seen.add(type),
      });
      await until(async () => seen.has('waiting'));
      await meanwhile();
      await blocker.commit().execute();
      return applied;
    }

    it.each([withSeats('2-3'), { currency: 'USD' }])(
      'refuses only %j if a seat is sold after the check',
      async (settings) => {
        await apply();
        const lock = `SELECT pg_advisory_xact_lock(${EVENTS_LOCK})`;
        expect(await applyBehind(lock, [settings, { id: 'other' }], () => sell('LOGESUD-A-1'))).toMatchObject([
          { outcome: 'refused' },
          { outcome: 'created' },
        ]);
        expect(await seats()).toEqual(fileOf().hall.seats);
      },
    );

    it('waits longer for a lock with each attempt, up to a limit', async () => {
      const timeouts: unknown[] = [];
      await inYieldingTransaction(
        fixture.database,
        () => {},
        async ({ transaction }) => {
          const { rows } = await sql<{ lock_timeout: string }>`SHOW lock_timeout`.execute(transaction);
          timeouts.push(rows[0]?.lock_timeout);
          if (timeouts.length < 4) await sql`DO $$ BEGIN RAISE lock_not_available; END $$`.execute(transaction);
        },
      );
      expect(timeouts).toEqual(['500ms', '1s', '2s', '2s']);
    });

    it('sells a large hall at its old prices until all its seats are written', async () => {
      await apply(large(80));
      await applyBehind(`SELECT FROM seats WHERE id = 'jazz:LOGESUD-A-9' FOR UPDATE`, [large(70)], async () => {
        await sell('LOGESUD-B-1');
        await sell('LOGESUD-A-1');
        expect((await packed())?.prices.minPrice).toBe(8000);
      });
      expect([await revision(), (await packed())?.unpack()]).toEqual([2, fileOf(large(70)).hall]);
    });

    it('does not reopen an event that is cancelled during its change', async () => {
      await apply(large(80));
      const lock = `SELECT FROM seats WHERE id = 'jazz:LOGESUD-A-9' FOR UPDATE`;
      await applyBehind(lock, [large(70)], () => cancelEvent(fixture.database, 'jazz'));
      const event = await readEvent(fixture.database, 'jazz');
      expect(event?.saleEndsAt).toEqual(event?.cancelledAt);
    });

    it('stops offering the seats that it has removed if a sale prevents the rest', async () => {
      await apply(large(80, 'C, B, A'));
      const lock = `SELECT FROM seats WHERE id = 'jazz:LOGESUD-A-9' FOR UPDATE`;
      expect(await applyBehind(lock, [large(80, 'C')], () => sell('LOGESUD-A-1'))).toMatchObject([
        { outcome: 'refused' },
      ]);
      expect((await packed())?.size).toBe(2 * SEATS_PER_TRANSACTION);
    });

    it.each([
      [1, 70],
      [2, 70],
      [1, 80],
    ])('is interrupted after part %i, and ends with the next file, whose price is %i', async (last, price) => {
      await apply(large(80));
      const onProgress = ({ parts }: ApplyProgress): void => {
        if (parts === last) throw new Error('interrupted');
      };
      await expect(apply(large(70), { onProgress })).rejects.toThrow('interrupted');
      expect(await apply(large(price))).toMatchObject({ outcome: 'changed' });
      expect([await revision(), (await packed())?.unpack()]).toEqual([2, fileOf(large(price)).hall]);
      expect(await apply(large(price))).toMatchObject({ outcome: 'unchanged' });
    });
  });

  it.each(['changes', 'reservations'])('T15: accepts no change while %s are replayed', async (consumer) => {
    await apply();
    const setPending = (pending: string[]) => sql`UPDATE recovery SET pending = ${pending}`.execute(fixture.database);
    onTestFinished(async () => void (await setPending([])));
    await setPending([consumer]);
    for (const change of [
      () => apply({ name: 'Soul' }),
      () => apply({ id: 'other' }),
      () => cancelEvent(fixture.database, 'jazz'),
    ])
      await expect(change()).rejects.toMatchObject({ code: 'DATABASE_BEHIND' });
    expect(await apply()).toMatchObject({ outcome: 'unchanged' });
    expect(await apply({ name: 'Soul' }, { dryRun: true })).toMatchObject({ outcome: 'changed' });
    expect(await readEvents(fixture.database)).toMatchObject([{ revision: 1 }]);
  });

  describe('E27: a performance goes on sale once', () => {
    const COPY = { id: 'copy', name: 'Jazz' };
    const NEXT_DAY = { startsAt: '2999-03-02 20:00' };
    const outcomesOf = async (...files: object[]) =>
      (await applyEventDefinitions(fixture.database, files.map(fileOf))).map(({ outcome }) => outcome);

    it('refuses a copy, also in another zone, until the first event is cancelled', async () => {
      await apply();
      const inLondon = { ...COPY, timeZone: 'Europe/London', startsAt: '2999-03-01 19:00' };
      expect(await apply(inLondon, { dryRun: true })).toMatchObject({ outcome: 'refused', twinId: 'jazz' });
      expect(await outcomesOf(inLondon)).toEqual(['refused']);
      await cancelEvent(fixture.database, 'jazz');
      expect(await outcomesOf(inLondon)).toEqual(['created']);
    });

    it('refuses the same seats under another name', async () => {
      const venue = { name: 'Blue Room' };
      await apply({ venue });
      expect(await outcomesOf({ id: 'soul', venue })).toEqual(['refused']);
    });

    it('refuses one of two copies in one call, and in concurrent ones', async () => {
      expect(await outcomesOf({}, COPY)).toEqual(['created', 'refused']);
      expect(await readEvents(fixture.database)).toEqual([]);
      const outcomes = await Promise.all([outcomesOf({}), outcomesOf(COPY)]);
      expect(outcomes.flat().sort()).toEqual(['created', 'refused']);
    });

    it('refuses the edit that moves an event onto another, but lets two swap their dates', async () => {
      await outcomesOf({}, { ...COPY, ...NEXT_DAY });
      expect(await outcomesOf(COPY, withSeats('1-4'))).toEqual(['refused', 'changed']);
      expect(await outcomesOf(COPY, NEXT_DAY)).toEqual(['changed', 'changed']);
    });

    it('accepts a test event as a copy, but not that it becomes real', async () => {
      expect(await outcomesOf({}, { ...COPY, test: true })).toEqual(['created', 'created']);
      expect(await outcomesOf(COPY)).toEqual(['refused']);
    });

    it('lets twins that exist be edited and moved', async () => {
      await outcomesOf({}, { id: 'copy' });
      await sql`UPDATE events SET name = 'Jazz'`.execute(fixture.database);
      expect(await outcomesOf({ ...COPY, ...withSeats('1-4') })).toEqual(['changed']);
      expect(await outcomesOf(NEXT_DAY, { ...COPY, ...NEXT_DAY })).toEqual(['changed', 'changed']);
    });
  });

  it('does not reopen a cancelled event', async () => {
    await apply();
    await sql`UPDATE events SET cancelled_at = now(), sale_ends_at = now()`.execute(fixture.database);
    expect(await apply()).toMatchObject({ outcome: 'unchanged', notes: [expect.stringContaining('is cancelled')] });
  });

  it('E24: refuses more seats than the limit with a remedy, but no other change of a catalogue above it', async () => {
    const resizeOther = (seats: number) =>
      fixture.database.updateTable('packed_halls').set({ seats }).where('event_id', '=', 'other').execute();
    await apply({ id: 'other' });
    await resizeOther(MAX_CURRENT_SEATS - 6);
    expect(await apply()).toMatchObject({ outcome: 'created' });
    const refusal = /2,200,002 seats together, and the limit is 2,200,000; apply it when/;
    expect(await apply(withSeats('1-4'))).toMatchObject({
      outcome: 'refused',
      refusals: [expect.stringMatching(refusal)],
    });
    const swap = [fileOf({ id: 'new', ...withSeats('1') }), fileOf(withSeats('1-2'))];
    expect(await applyEventDefinitions(fixture.database, swap, { dryRun: true })).toMatchObject([
      { outcome: 'created' },
      { outcome: 'changed' },
    ]);
    await resizeOther(2 * MAX_CURRENT_SEATS);
    expect(await apply()).toMatchObject({ outcome: 'unchanged', seats: 6 });
    expect(await apply({ name: 'Renamed' })).toMatchObject({ outcome: 'changed' });
    expect(await apply(withSeats('1-2'))).toMatchObject({ outcome: 'changed' });
    expect(await apply({ id: 'past', startsAt: '2020-03-01 20:00' })).toMatchObject({ outcome: 'created' });
    expect(await apply({ id: 'past' })).toMatchObject({ outcome: 'refused' });
  });

  it('E24: packs a hall once for each revision, whoever has changed it', async () => {
    const { database } = fixture;
    const packed = async () => (await readPackedHalls(database, await readEvents(database)))[0]?.hall;
    await apply();
    expect((await packed())?.unpack()).toEqual(await readHall(database, 'jazz'));
    const digest = await readCatalogueDigest(database);
    await sql`UPDATE seats SET price = price`.execute(database);
    await fixture.apply(...created(orderFor('LOGESUD-A-1')));
    expect(await readCatalogueDigest(database)).toBe(digest);
    await sql`UPDATE seats SET price = 1`.execute(database);
    expect(await readCatalogueDigest(database)).not.toBe(digest);
    expect((await packed())?.prices.minPrice).toBe(1);
    expect(await database.selectFrom('packed_halls').select('revision').execute()).toEqual([{ revision: 2 }]);
    expect(await apply()).toMatchObject({ outcome: 'changed' });
    expect((await packed())?.prices.minPrice).toBe(8000);
  });

  it.each([
    `UPDATE seats SET status = 'BLOCKED' WHERE id = 'jazz:LOGESUD-A-1'`,
    `DELETE FROM seats WHERE id = 'jazz:LOGESUD-A-1'`,
    `INSERT INTO seats VALUES ('jazz:LOGESUD-A-9', 'jazz', 'LOGESUD', 'A', 9, 1)`,
    `UPDATE events SET sections = '[]' WHERE id = 'jazz'`,
    `SET LOCAL search_path = ''; UPDATE public.seats SET price = 1 WHERE event_id = 'jazz'`,
  ])('E1: notices and undoes %s', async (statement) => {
    await applyEventDefinitions(fixture.database, [fileOf(), fileOf({ id: 'other' })]);
    await sql.raw(statement).execute(fixture.database);
    expect(await readEvents(fixture.database)).toMatchObject([{ revision: 2 }, { revision: 1 }]);
    expect(await apply()).toMatchObject({ outcome: 'changed' });
    expect(await readHall(fixture.database, 'jazz')).toEqual(fileOf().hall);
  });

  it.each([
    // No service caches known_schedule. It is written after the hall is packed, so it must not raise the revision.
    ['events', 'seatlog_revise_event', [{ attname: 'known_schedule' }]],
    ['seats', 'seatlog_revise_events_of_seats', []],
  ])("E1: compares all the shop's columns of %s, and none of a fork", async (table, trigger, exempt) => {
    await apply();
    const { rows: ignored } = await sql`
      SELECT attname FROM pg_attribute, pg_proc
      WHERE attrelid = ${table}::regclass AND attnum > 0 AND NOT attisdropped AND proname = ${trigger}
        AND attname::text <> ALL(regexp_split_to_array(prosrc, '[^a-z_]'))`.execute(fixture.database);
    expect(ignored).toEqual(exempt);
    const changes = `ALTER TABLE ${table} ADD own json; UPDATE ${table} SET own = '1'; ALTER TABLE ${table} DROP own;
      UPDATE ${table} SET currency = currency`;
    await sql.raw(changes).execute(fixture.database);
    expect(await revision()).toBe(1);
  });

  it('T19: a replay gives an event the revision that it had', async () => {
    const { database } = fixture;
    await apply();
    await apply(withSeats('2-4'));
    const before = [await readEvents(database), await seats()];
    const { rows } = await sql<{ payload: ShopChange }>`SELECT payload FROM outbox ORDER BY id`.execute(database);
    await sql`TRUNCATE events CASCADE`.execute(database);
    for (const { payload } of [...rows, ...rows]) await applyShopChanges(database, [payload]);
    expect([await readEvents(database), await seats()]).toEqual(before);
  });

  it("E24: packs a hall again after a fork's migration, which need not raise the revision", async () => {
    await apply();
    const withoutTriggers = 'ALTER TABLE seats ALTER price TYPE integer USING 1';
    const own = { version: 19_999, name: 'discount', sql: withoutTriggers, checksum: 'discount' };
    await migrate(fixture.url, { migrations: [...readMigrations(), own] });
    await sql`DELETE FROM schema_migrations WHERE version = ${own.version}`.execute(fixture.database);
    const [packed] = await readPackedHalls(fixture.database, await readEvents(fixture.database));
    expect(packed?.hall.prices.minPrice).toBe(1);
  });

  it('E13: an event that is over is not listed and does not count for the limit, but its seats are found', async () => {
    await apply({ startsAt: '2020-03-01 20:00' });
    expect(await readEvents(fixture.database)).toEqual([]);
    expect((await findSeats(fixture.database, ['jazz:LOGESUD-A-1'])).size).toBe(1);
    await sql`
      INSERT INTO events (id, name, currency, starts_at, sale_ends_at, refundable_until)
      SELECT 'e' || number, '', 'EUR', now(), now(), now() FROM generate_series(2, ${MAX_CURRENT_EVENTS}) AS number`.execute(
      fixture.database,
    );
    expect(await apply({ id: 'last' })).toMatchObject({ outcome: 'created' });
    expect(await apply({ id: 'more' })).toMatchObject({
      refusals: [expect.stringContaining('cannot have more than 2,000 events that are not over')],
    });
    expect(await apply({ id: 'last', name: 'Renamed' })).toMatchObject({ outcome: 'changed' });
  });
});
