import { randomBytes } from 'node:crypto';
import { reservationEvents, type ReservationEvent, type ShopChange } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { readOrder } from '../orders/read-order.ts';
import { applyShopChanges } from '../outbox/shop-changes.ts';
import { cancelled, created, databaseFixture, NOW, orderOf, seat } from '../testing/database-fixture.ts';
import { discardForeignRecords, planForeignRecords, resolveDeadLetters } from './dead-letters.ts';
import { isAnyKeyParked, parkedKeys, parkRecords } from './parked-records.ts';
import { readDeadLetterPages, readDeadLetters, summarizeDeadLetters } from './read-dead-letters.ts';

describe('dead letters', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  const order = orderOf('ann', 1, 1);

  async function park(offset: number, event: ReservationEvent | null, partition = 0): Promise<void> {
    const valueBytes = Buffer.from(event === null ? '{' : JSON.stringify(event));
    const record = { topic: reservationEvents.name, partition, offset, keyBytes: Buffer.from(seat(1)), valueBytes };
    await parkRecords(fixture.database, [{ record, code: 'X', message: 'failed', attempts: 1 }]);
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
    await parkRecords(fixture.database, [{ record, code: 'X', message: value, attempts: 1 }]);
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
      { payload: { type: 'DeadLettersResolved', topic: 'shop-changes' } },
      { topic: 'shop-changes', record_key: seat(1), payload: change },
    ]);
    expect(await readDeadLetters(fixture.database)).toMatchObject([{ topic: reservationEvents.name }]);
  });

  function flood(partition: number, values: readonly string[]): Promise<void> {
    const failures = values.map((value, offset) => ({
      record: {
        topic: reservationEvents.name,
        partition,
        offset,
        keyBytes: Buffer.from(`key-${offset}`),
        valueBytes: Buffer.from(value),
      },
      code: 'DECODE_FAILED',
      message: '',
      attempts: 1,
    }));
    return parkRecords(fixture.database, failures);
  }

  it('T7: discards the foreign records of a plan, and keeps valid, newer and damaged orders', async () => {
    const { database } = fixture;
    const event = created(order)[0]!;
    await flood(1, Array<string>(2500).fill('hello'));
    await flood(2, [JSON.stringify({ ...event, version: 99 }), JSON.stringify(event).slice(0, -1)]);
    await park(0, event, 3);
    const plan = await planForeignRecords(database);
    expect(plan).toMatchObject({ topics: [{ topic: reservationEvents.name, count: 2500, example: 'hello' }], kept: 3 });
    await flood(4, ['after the plan']);
    expect(await discardForeignRecords(database, { ...plan, topic: 'shop-changes', now: NOW })).toBe(0);
    expect(await discardForeignRecords(database, { ...plan, now: NOW })).toBe(2500);
    expect((await readDeadLetters(database)).map(({ partition }) => partition)).toEqual([2, 2, 3, 4]);
    expect(await statusOf()).toBeUndefined();
  });

  it('T19: a restored database gets a large discard back from a few records', async () => {
    const { database } = fixture;
    const values = Array<string>(2001).fill('hello');
    await flood(0, values);
    await discardForeignRecords(database, { ...(await planForeignRecords(database)), now: NOW });
    const changes = (await database.selectFrom('outbox').select('payload').execute()).map(
      ({ payload }) => payload as ShopChange,
    );
    expect(changes).toHaveLength(3);
    await fixture.reset();
    await flood(0, values.slice(0, 500));
    await applyShopChanges(database, changes);
    await flood(0, values);
    expect(await readDeadLetters(database)).toEqual([]);
  });

  it('T7: foreign keys neither hide a parked order nor reach the booking API', async () => {
    const { database } = fixture;
    for (const partition of [0, 1]) await flood(partition, Array<string>(50).fill('hello'));
    await park(0, created(order)[0]!, 2);
    expect(await summarizeDeadLetters(database, { maxKeys: 2, maxPerKey: 1 })).toMatchObject({
      count: 101,
      keyCount: 51,
      keys: [
        { key: seat(1), count: 1 },
        { key: 'key-0', count: 2, letters: [{ partition: 0 }] },
      ],
    });
    expect((await parkedKeys(database, reservationEvents.name)).size).toBe(1);
    const isParked = (key: string) => isAnyKeyParked(database, reservationEvents.name, [Buffer.from(key)]);
    expect([await isParked('key-49'), await isParked('key-50')]).toEqual([true, false]);
  });

  it('reads large values in short pages', { tags: 'long' }, async () => {
    await flood(0, Array<string>(6).fill('x'.repeat(1_000_000)));
    expect(await Array.fromAsync(readDeadLetterPages(fixture.database), ({ length }) => length)).toEqual([4, 2]);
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
