import type { ShopChange } from '@seatlog/booking';
import { applyShopChanges, ContactRepository, readEvent, TicketRepository } from '@seatlog/booking-database';
import { created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { parseEvent } from '@seatlog/event-files';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it } from 'vitest';
import { applyEventDefinitions } from './apply-event-definitions.ts';

const KNOWN = { startsAt: '2999-05-18 20:00', venue: { name: 'Club' } };
const MISTYPED = { startsAt: '1999-05-18 20:00' };
const DEADLINE = '1990-01-01 00:00';

describe('E19: after a change that has put an event into the past', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  const order = { ...orderOf('ann', 1, 1), eventId: 'jazz', seats: [{ seatId: 'jazz:A-1-1', epoch: 1, amount: 4500 }] };

  async function apply(changes: object) {
    const sections = [{ name: 'A', rows: 1, seats: 2, price: 45 }];
    const settings = {
      id: 'jazz',
      name: 'Jazz',
      timeZone: 'UTC',
      currency: 'EUR',
      refundableUntil: DEADLINE,
      sections,
    };
    const bytes = Buffer.from(JSON.stringify({ ...settings, ...KNOWN, ...changes }));
    const file = parseEvent({ name: 'jazz.json', bytes }, () => expect.unreachable());
    return (await applyEventDefinitions(fixture.database, [file]))[0]!;
  }

  async function news() {
    const mails = await fixture.database.selectFrom('mails').select('request').execute();
    const [tickets] = await new TicketRepository(fixture.database).readOrders([order.orderId]);
    return {
      mailed: mails.flatMap(({ request }) => (request.kind === 'moved' ? request.previous.startsAt.slice(0, 10) : [])),
      onTicket: tickets!.earlierSchedules!.map(({ startsAt }) => startsAt.slice(0, 10)),
      canCancel: (await readEvent(fixture.database, 'jazz'))!.refundableUntil > new Date(),
    };
  }
  const NO_NEWS = { mailed: [], onTicket: [], canCancel: false };

  beforeEach(async () => {
    await fixture.reset();
    await sql`TRUNCATE events, mails CASCADE`.execute(fixture.database);
    await apply({});
    await fixture.apply(...created(order));
    await new ContactRepository(fixture.database).replace(order.orderId, { name: null, email: 'ann@example.org' });
    expect((await apply(MISTYPED)).move).toMatchObject({ endsEvent: true });
  });

  it.each<[string, object[]]>([
    ['at once', []],
    ['after another mistake', [{ startsAt: '1998-05-18 20:00', venue: { name: 'Barn' } }]],
    ['after another edit', [{ ...MISTYPED, name: 'Soul' }]],
  ])('a correction %s is no news', async (_, edits) => {
    for (const edit of edits) await apply(edit);
    expect(await apply({})).not.toHaveProperty('move');
    expect(await news()).toEqual(NO_NEWS);
  });

  it('another date is compared with the date that buyers know', async () => {
    expect((await apply({ startsAt: '2999-06-01 20:00' })).move).toMatchObject({ hasNewDate: true, notified: 1 });
    expect(await news()).toEqual({ mailed: ['2999-05-18'], onTicket: ['2999-05-18'], canCancel: true });
    await apply(MISTYPED);
    expect(await apply({ startsAt: '2999-06-01 20:00' })).not.toHaveProperty('move');
  });

  it('another venue on the known date does not reopen the refunds', async () => {
    expect((await apply({ venue: { name: 'Barn' } })).move).toMatchObject({ hasNewDate: false, hasNewVenue: true });
    expect(await news()).toMatchObject({ canCancel: false });
  });

  it('a replay brings back the date that buyers know, and sends no mail', async () => {
    const log = await fixture.database.selectFrom('outbox').select('payload').orderBy('id').execute();
    const changes = log.map(({ payload }) => payload as ShopChange).filter(({ type }) => type === 'EventEdited');
    await sql`UPDATE events SET edition = 0, known_schedule = NULL`.execute(fixture.database);
    await applyShopChanges(fixture.database, changes);
    await apply({});
    expect(await news()).toEqual(NO_NEWS);
  });
});
