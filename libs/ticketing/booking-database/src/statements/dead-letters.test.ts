import { randomBytes } from 'node:crypto';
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

  async function parkChange(keyBytes: Buffer | null, value: string): Promise<void> {
    const record = { topic: 'shop-changes', partition: 0, offset: 0, keyBytes, valueBytes: Buffer.from(value) };
    await parkRecord(fixture.database, { record, code: 'X', message: value, attempts: 1 });
  }

  it.each([
    ['no key', null],
    ['an empty key', Buffer.alloc(0)],
    ['the key -', Buffer.from('-')],
    ['a long binary key', Buffer.concat([Buffer.alloc(1), randomBytes(10_000)])],
  ])('T7: parks, lists and discards a binary record with %s', async (_, keyBytes) => {
    await parkChange(keyBytes, '\0');
    const [letter] = await readDeadLetters(fixture.database);
    expect(letter).toMatchObject({ topic: 'shop-changes', type: null });
    await resolveDeadLetters(fixture.database, letter!.key, { action: 'discard', now: NOW });
    expect(await readDeadLetters(fixture.database)).toEqual([]);
  });

  it('T7: replays a record of another topic by publishing it, and can leave the same key parked elsewhere', async () => {
    const change = { type: 'EventCancelled', version: 1, eventId: 'gala', cancelledAt: NOW };
    await parkChange(Buffer.from(seat(1)), JSON.stringify(change));
    await park(0, null);
    await resolveDeadLetters(fixture.database, seat(1), { action: 'replay', topic: 'shop-changes', now: NOW });
    expect(await fixture.database.selectFrom('outbox').selectAll().orderBy('id').execute()).toMatchObject([
      { payload: { type: 'ParkedRecordResolved', topic: 'shop-changes' } },
      { topic: 'shop-changes', record_key: seat(1), payload: change },
    ]);
    expect(await readDeadLetters(fixture.database)).toMatchObject([{ topic: reservationEvents.name }]);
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
