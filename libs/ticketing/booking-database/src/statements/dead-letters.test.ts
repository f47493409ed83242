import { reservationEvents, type ReservationEvent } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { cancelled, created, databaseFixture, NOW, orderOf, seat } from '../testing/database-fixture.ts';
import { readDeadLetters, resolveDeadLetters } from './dead-letters.ts';
import { parkedKeys, parkRecord } from './parked-records.ts';
import { readOrder } from './read-order.ts';

describe('dead letters', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  const order = orderOf('ann', 1, 1);

  async function park(offset: number, event: ReservationEvent | null, partition = 0): Promise<void> {
    const valueBytes = Buffer.from(event === null ? '{' : JSON.stringify(event));
    const record = { topic: reservationEvents.name, partition, offset, keyBytes: Buffer.from(seat(1)), valueBytes };
    await parkRecord(fixture.database, { record, code: 'X', message: 'failed', attempts: 1 });
  }
  const statusOf = async () => (await readOrder(fixture.database, order.orderId))?.status;
  const resolve = (action: 'replay' | 'discard') => resolveDeadLetters(fixture.database, seat(1), { action, now: NOW });

  it('F68: a replay applies the events and unparks the key', async () => {
    for (const [offset, event] of created(order).entries()) await park(offset, event);
    expect(await readDeadLetters(fixture.database)).toMatchObject([
      { key: seat(1), offset: 0, event: { userId: 'ann' } },
    ]);
    expect(await resolve('replay')).toMatchObject({ decisions: [{ type: 'confirm' }] });
    expect(await statusOf()).toBe('CONFIRMED');
    expect(await readDeadLetters(fixture.database)).toEqual([]);
    expect(await parkedKeys(fixture.database, reservationEvents.name)).toEqual(new Set());
  });

  it('T14: a replay keeps the order of a key that has moved to a lower partition', async () => {
    for (const event of created(order)) await park(7, event, 5);
    for (const event of cancelled(order)) await park(0, event, 1);
    expect((await resolve('replay')).decisions).toEqual([{ type: 'confirm' }, { type: 'cancel' }]);
  });

  it('F68: discarding rejects and refunds the orders, and reports records without one', async () => {
    await park(0, null);
    for (const event of created(order)) await park(1, event);
    await expect(resolve('replay')).rejects.toThrow('0@0 cannot be decoded');
    expect(await readDeadLetters(fixture.database)).toHaveLength(2);
    expect((await resolve('discard')).undecodable).toMatchObject([{ offset: 0 }]);
    expect(await statusOf()).toBe('REJECTED');
    const refunds = await fixture.database
      .selectFrom('outbox')
      .where('topic', '=', 'refund-events')
      .select('payload')
      .execute();
    expect(refunds).toMatchObject([{ payload: { reason: 'UNPROCESSABLE', paymentReference: 'pay-ann' } }]);
    expect(await readDeadLetters(fixture.database)).toEqual([]);
  });
});
