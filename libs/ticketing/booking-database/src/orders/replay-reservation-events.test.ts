import type { PaymentEvent } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { created, databaseFixture, orderOf } from '../testing/database-fixture.ts';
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
