import { MAX_AMOUNT } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { seedEvent } from '@seatlog/provisioning';
import { plainSeat } from '@seatlog/seating-plans';
import { describe, expect, it } from 'vitest';
import { parkedKeyOf, parkedKeys, parkRecords } from '../dead-letters/parked-records.ts';
import { created, databaseFixture, EVENT, NOW, orderOf, seat } from '../testing/database-fixture.ts';
import { readEvents, readLiveReservations, readSeats } from './read-catalogue.ts';

describe('catalogue', () => {
  const fixture = fixtureOfSuite(databaseFixture);

  const matinee = {
    eventId: 'matinee',
    name: 'Matinée',
    startsAt: new Date(NOW - 1000),
    currency: 'EUR',
    sections: [{ name: 'B', rows: 11, seatsPerRow: 2, price: 1000 }],
  };

  it('seeds an event once, and never changes it', async () => {
    await seedEvent(fixture.database, matinee);
    await seedEvent(fixture.database, matinee);
    const wider = { ...matinee, name: 'Other', sections: [{ name: 'B', rows: 11, seatsPerRow: 3, price: 1000 }] };
    await seedEvent(fixture.database, wider);
    expect(await readSeats(fixture.database, 'matinee')).toHaveLength(22);
    const events = await readEvents(fixture.database, { includeOver: true });
    expect(events.map(({ eventId, revision }) => [eventId, revision])).toEqual([
      ['matinee', 1],
      [EVENT, 1],
    ]);
    expect(events[0]?.name).toBe(matinee.name);
  });

  it('sorts rows by number: row 2 before row 10', async () => {
    await seedEvent(fixture.database, matinee);
    const seats = await readSeats(fixture.database, 'matinee');
    const rows = [...new Set(seats.map((each) => each.row))];
    expect(rows).toEqual(Array.from({ length: 11 }, (_, index) => String(index + 1)));
    expect(seats[0]).toEqual(plainSeat('matinee', { section: 'B', row: '1', number: 1, price: 1000 }));
  });

  it('seeds the titles and aisles of sections', async () => {
    const stalls = { name: 'A', title: 'Stalls', aisles: [-1, 1] };
    const sections = [{ ...stalls, rows: 3, seatsPerRow: 4, price: 1000 }];
    await seedEvent(fixture.database, { ...matinee, eventId: 'soiree', sections });
    const events = await readEvents(fixture.database, { includeOver: true });
    expect(events.find(({ eventId }) => eventId === 'soiree')?.sections).toEqual([stalls]);
  });

  it('rejects an event id that is not valid in a seat id', async () => {
    await expect(seedEvent(fixture.database, { ...matinee, eventId: 'a:b' })).rejects.toThrow('letters, digits');
  });

  it('rejects sections whose seats cannot be sold', async () => {
    const section = { name: 'B', rows: 1, seatsPerRow: 1, price: 1000 };
    const withSection = (change: object) => ({ ...matinee, sections: [{ ...section, ...change }] });
    await expect(seedEvent(fixture.database, withSection({ name: 'Balcony left' }))).rejects.toThrow('invalid seat id');
    await expect(seedEvent(fixture.database, withSection({ price: MAX_AMOUNT + 1 }))).rejects.toThrow(
      String(MAX_AMOUNT),
    );
  });

  it('returns the sold seats with their reservations', async () => {
    const order = orderOf('ann', 1, 1);
    await fixture.apply(...created(order), ...created(orderOf('bob', 2, 1)));
    expect(await readLiveReservations(fixture.database, [seat(1), seat(2)])).toMatchObject([
      { seatId: seat(1), orderId: order.orderId, epoch: 1 },
    ]);
    expect(await readLiveReservations(fixture.database, [seat(2)])).toEqual([]);
  });

  it('T7: parks a record once, and its key until it is replayed', async () => {
    const { database } = fixture;
    const [keyBytes, valueBytes] = [Buffer.from('gala:A-1-1'), Buffer.from([0, 255, 1])];
    const poison = { topic: 't', partition: 3, offset: 9, keyBytes, valueBytes };
    const cause = { code: 'DECODE_FAILED', message: 'the bytes are not JSON', attempts: 1 };
    await parkRecords(database, [{ record: poison, ...cause }]);
    await parkRecords(database, [{ record: poison, ...cause }]);
    await parkRecords(database, [{ record: { ...poison, offset: 8, keyBytes: null }, ...cause }]);
    expect([...(await parkedKeys(database, 't'))]).toEqual([parkedKeyOf(keyBytes)]);
    const rows = await database.selectFrom('parked_records').selectAll().orderBy('record_offset').execute();
    expect(rows).toMatchObject([
      { record_offset: 8, record_key: null },
      { ...cause, topic: 't', partition: 3, record_offset: 9, record_key: keyBytes, record_value: valueBytes },
    ]);
    await database.updateTable('parked_records').set({ replayed_at: new Date() }).execute();
    expect((await parkedKeys(database, 't')).size).toBe(0);
  });
});
