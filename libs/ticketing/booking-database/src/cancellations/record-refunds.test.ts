import { refundRequestedSchema, type RefundRequested } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { requestMissingRefunds } from '../log-loss/request-missing-refunds.ts';
import { cancelled, created, databaseFixture, orderOf } from '../testing/database-fixture.ts';
import { cancelEventOfRefund } from './cancel-orders.ts';
import { pruneInbox, recordRefunds } from './record-refunds.ts';

describe('recording refunds', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  async function requested(...seats: readonly number[]): Promise<RefundRequested[]> {
    const order = orderOf('ann', 1, ...seats);
    await fixture.apply(...created(order), ...cancelled(order));
    const rows = await fixture.database
      .selectFrom('outbox')
      .where('topic', '=', 'refund-events')
      .select('payload')
      .orderBy('id')
      .execute();
    return rows.map((row) => refundRequestedSchema.parse(row.payload));
  }
  const stored = () => fixture.database.selectFrom('refunds').selectAll().execute();

  it('T6: records no refund twice after the inbox was pruned, and prunes no other inbox', async () => {
    const { database } = fixture;
    const refunds = await requested(1, 2);
    await recordRefunds(database, 'notifier', refunds);
    expect(await pruneInbox(database, 'notifier', new Date(0), 10)).toBe(0);
    expect(await pruneInbox(database, 'another', new Date('2999'), 10)).toBe(0);
    expect(await pruneInbox(database, 'notifier', new Date('2999'), 10)).toBe(2);
    expect(await recordRefunds(database, 'notifier', refunds)).toEqual({ recorded: [], duplicates: 2 });
  });

  it('T19: cancels the event of a refund, but not a later event with the same id', async () => {
    const { eventId } = (await requested(1))[0]!;
    expect(await cancelEventOfRefund(fixture.database, { eventId, occurredAt: 0 })).toBe(false);
    expect(await cancelEventOfRefund(fixture.database, { eventId, occurredAt: Date.now() })).toBe(true);
    await fixture.database.updateTable('events').set({ cancelled_at: null }).execute();
  });

  it('T6: records a refund once: in one batch, in two, and with two concurrent consumers', async () => {
    const refunds = await requested(1, 2, 3);
    const first = await recordRefunds(fixture.database, 'fulfilment', [...refunds, ...refunds]);
    expect(first.recorded.toSorted()).toEqual(refunds.map((refund) => refund.refundId).toSorted());
    expect(first.duplicates).toBe(3);
    const [second, third] = await Promise.all([
      recordRefunds(fixture.database, 'fulfilment', refunds),
      recordRefunds(fixture.database, 'fulfilment', refunds.toReversed()),
    ]);
    expect([second, third]).toEqual([
      { recorded: [], duplicates: 3 },
      { recorded: [], duplicates: 3 },
    ]);
    expect(await stored()).toHaveLength(3);
  });

  it('F60: records the refund of a second payment for the same reservation', async () => {
    const order = orderOf('ann', 1, 1);
    const again = created(order).map((event) => ({ ...event, paymentReference: 'pay-again' }));
    await fixture.apply(...created(order), ...cancelled(order), ...again);
    // The outbox may still contain the message when the event is applied again.
    await fixture.apply(...again);
    const rows = await fixture.database
      .selectFrom('outbox')
      .where('topic', '=', 'refund-events')
      .select('payload')
      .orderBy('id')
      .execute();
    const refunds = rows.map((row) => refundRequestedSchema.parse(row.payload));
    await recordRefunds(fixture.database, 'fulfilment', refunds);
    expect(new Set((await stored()).map((refund) => refund.payment_reference))).toEqual(
      new Set(['pay-ann', 'pay-again']),
    );
  });

  it('T14: requests exactly the refunds again that were published but never recorded', async () => {
    const [recorded, lost] = await requested(1, 2);
    await fixture.apply(...created(orderOf('bob', 1, 3)));
    await fixture.database.deleteFrom('outbox').execute();
    await recordRefunds(fixture.database, 'fulfilment', [recorded!]);
    expect(await requestMissingRefunds(fixture.database, 'seat')).toBe(1);
    await requestMissingRefunds(fixture.database, 'seat');
    expect(
      await fixture.database
        .selectFrom('outbox')
        .where('topic', '=', 'refund-events')
        .select(['record_key', 'payload'])
        .execute(),
    ).toEqual([{ record_key: lost!.seatId, payload: { ...lost, occurredAt: expect.any(Number) } }]);
  });

  it('T21: requests a missing refund although the database refuses another, and names that one', async () => {
    const [refused, other] = await requested(1, 2);
    await fixture.database.deleteFrom('outbox').execute();
    const allow = await fixture.refuse('outbox', `record_key = '${refused!.seatId}'`);
    await expect(requestMissingRefunds(fixture.database, 'seat')).rejects.toThrow(refused!.reservationId);
    await allow();
    expect(await fixture.database.selectFrom('outbox').selectAll().execute()).toMatchObject([
      { record_key: other!.seatId },
    ]);
  });

  it('stores the details of the refund', async () => {
    const [refund] = await requested(7);
    if (refund === undefined) throw new Error('no refund was requested');
    await recordRefunds(fixture.database, 'fulfilment', [refund]);
    expect(await stored()).toMatchObject([
      {
        id: refund.refundId,
        reservation_id: refund.reservationId,
        amount: refund.price.amount,
        currency: 'EUR',
        payment_reference: 'pay-ann',
        requested_at: new Date(refund.occurredAt),
      },
    ]);
  });
});
