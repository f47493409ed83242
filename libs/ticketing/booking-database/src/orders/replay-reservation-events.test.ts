import { type PaymentEvent, type PlacedOrder, type ReservationEvent, reservationIdOf } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { cancelled, created, databaseFixture, NOW, orderOf, seat } from '../testing/database-fixture.ts';
import { readOrder } from './read-order.ts';
import { recordOutcomes, replayReservationEvents } from './replay-reservation-events.ts';

describe.each(['has', 'lacks'])('a published ending of an order that the backup %s', (backup) => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(async () => {
    await fixture.reset();
    await fixture.database.updateTable('events').set({ cancelled_at: null }).execute();
  });

  it.each([
    ['cancels its event again', 1, 'EVENT_CANCELLED', Date.now() + 3_600_000, true],
    ['does not cancel a later event with the same id', 2, 'EVENT_CANCELLED', 1, false],
    ['does not cancel its event for another reason', 3, 'OPERATOR', Date.now() + 3_600_000, false],
  ])('T19: %s', async (_, seat, reason, occurredAt, isCancelled) => {
    const { database } = fixture;
    const order = orderOf('ann', 1, seat);
    if (backup === 'has') await fixture.apply(...created(order));
    const seats = order.seats.map(({ seatId }) => ({ seatId, reason }));
    const ending = { type: 'ReturnRequested', orderId: order.orderId, occurredAt, seats };
    await recordOutcomes(database, [ending as PaymentEvent]);
    if (backup === 'lacks') {
      const records = created(order).map((event, offset) => ({ event, source: { partition: 0, offset } }));
      await replayReservationEvents(database, records, { now: occurredAt });
    }
    const event = await database.selectFrom('events').select('cancelled_at').executeTakeFirstOrThrow();
    expect(event.cancelled_at !== null).toBe(isCancelled);
  });
});

describe('a replay', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(async () => {
    await fixture.reset();
    for (const table of ['published_outcomes', 'admissions', 'undone_admissions'] as const)
      await fixture.database.deleteFrom(table).execute();
  });

  const [ann, bob] = [orderOf('ann', 1, 1, 2), orderOf('bob', 2, 1)];
  const reservation_id = reservationIdOf(ann.orderId, seat(1));
  const publish = (type: string, { orderId }: PlacedOrder, seats?: object[]) =>
    recordOutcomes(fixture.database, [{ type, orderId, occurredAt: NOW, seats } as PaymentEvent]);
  const replay = (...events: ReservationEvent[]) =>
    replayReservationEvents(
      fixture.database,
      events.map((event, offset) => ({ event, source: { partition: 0, offset } })),
      { now: NOW },
    );
  const stateOf = async ({ orderId }: PlacedOrder) => {
    const order = await readOrder(fixture.database, orderId);
    return [order?.status, ...(order?.seats.map(({ reason }) => reason) ?? [])];
  };

  it('T19: gives a published confirmation its seat, and ends the whole order that the backup has there', async () => {
    await fixture.apply(...created(ann));
    await publish('CaptureRequested', bob, [{ seatId: seat(1) }]);
    await replay(...created(bob));
    expect([await stateOf(ann), await stateOf(bob)]).toEqual([
      ['CANCELLED', 'OPERATOR', 'OPERATOR'],
      ['CONFIRMED', null],
    ]);
  });

  it('T19: also does so for a confirmation that names no seats', async () => {
    await fixture.apply(...created(ann));
    await publish('CaptureRequested', bob);
    await replay(...created(bob));
    expect(await stateOf(bob)).toEqual(['CONFIRMED', null]);
  });

  it.each(['ReturnRequested', 'PaymentReturned'])('T19: does not take %s for a confirmation', async (type) => {
    await fixture.apply(...created(ann));
    await publish(type, bob);
    await replay(...created(bob));
    expect([await stateOf(ann), await stateOf(bob)]).toEqual([
      ['CONFIRMED', null, null],
      ['REJECTED', 'SEAT_SOLD'],
    ]);
  });

  it('T19: keeps a seat for the later order whose confirmation was published', async () => {
    await publish('CaptureRequested', bob, [{ seatId: seat(1) }]);
    await replay(...created(ann));
    expect((await stateOf(ann))[0]).toBe('REJECTED');
    await replay(...created(bob));
    expect(await stateOf(bob)).toEqual(['CONFIRMED', null]);
  });

  it.each(['has', 'lacks'])('T19: ends an order that the backup %s for its published reason', async (backup) => {
    if (backup === 'has') await fixture.apply(...created(bob));
    await publish('ReturnRequested', bob, [{ seatId: seat(1), reason: 'OPERATOR' }]);
    if (backup === 'lacks') await replay(...created(bob));
    expect(await stateOf(bob)).toEqual(['CANCELLED', 'OPERATOR']);
  });

  it('T19: refuses a cancellation again if a ticket has been admitted', async () => {
    const admission = { reservation_id, scan_id: 'scan', gate: 'east', admitted_at: new Date(NOW) };
    await fixture.database.insertInto('admissions').values(admission).execute();
    await replay(...created(ann), ...cancelled(ann));
    expect((await stateOf(ann))[0]).toBe('CONFIRMED');
  });

  it.each([
    ['before', NOW + 500, 'CANCELLED'],
    ['after', NOW + 1500, 'CONFIRMED'],
  ])('T19: repeats the outcome of a cancellation if an admission was undone %s it', async (_, undoneAt, status) => {
    const undone = { reservation_id, gate: 'east', admitted_at: new Date(NOW), undone_at: new Date(undoneAt) };
    await fixture.database.insertInto('undone_admissions').values(undone).execute();
    await replay(...created(ann), ...cancelled(ann));
    expect((await stateOf(ann))[0]).toBe(status);
  });
});
