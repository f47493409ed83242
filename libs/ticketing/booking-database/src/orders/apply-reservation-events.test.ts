import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeEach, describe, expect, it } from 'vitest';
import { cancelled, created, databaseFixture, NOW, orderOf, PRICE, seat } from '../testing/database-fixture.ts';
import { CONSISTENT, countSale } from '../testing/sale-counts.ts';
import { applyReservationEvents } from './apply-reservation-events.ts';
import { readOrder } from './read-order.ts';
import { findPendingOrders, rejectIncompleteOrders } from './reject-incomplete-orders.ts';

describe('applying reservation events', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  const statusOf = async (order: { orderId: string }) => {
    const state = await readOrder(fixture.database, order.orderId);
    return state && { status: state.status, seats: state.seats.map((each) => each.status) };
  };
  const outbox = () =>
    fixture.database.selectFrom('outbox').where('topic', '=', 'refund-events').selectAll().orderBy('id').execute();

  it('T3: records an order of one seat once, even if it is delivered repeatedly', async () => {
    const order = orderOf('ann', 1, 1);
    const first = await fixture.apply(...created(order));
    expect(first.decisions).toEqual([{ type: 'confirm' }]);
    const second = await fixture.apply(...created(order), ...created(order));
    expect(second.decisions).toEqual([
      { type: 'duplicate', status: 'CONFIRMED' },
      { type: 'duplicate', status: 'CONFIRMED' },
    ]);
    expect(second.seatUpdates).toEqual(first.seatUpdates);
    expect(first.seatUpdates).toMatchObject([{ type: 'sold', seatId: seat(1), orderId: order.orderId, epoch: 1 }]);
    expect(await readOrder(fixture.database, order.orderId)).toMatchObject({
      status: 'CONFIRMED',
      seats: [{ seatId: seat(1), source: { partition: 0, offset: 0 } }],
    });
    expect(await fixture.database.selectFrom('reservations').select(['user_id', 'price']).execute()).toEqual([
      { user_id: 'ann', price: PRICE },
    ]);
  });

  it('T3: rejects and refunds the second buyer of a seat, and returns its owner', async () => {
    const [first, second] = [orderOf('ann', 1, 1), orderOf('bob', 2, 1)];
    const applied = await fixture.apply(...created(first), ...created(second));
    expect(applied.decisions).toEqual([{ type: 'confirm' }, { type: 'reject', reason: 'SEAT_SOLD' }]);
    expect(applied.seatUpdates[1]).toMatchObject({
      type: 'rejected',
      owner: { orderId: first.orderId, epoch: 1 },
    });
    expect(await statusOf(second)).toEqual({ status: 'REJECTED', seats: ['REJECTED'] });
    expect(await outbox()).toMatchObject([
      { topic: 'refund-events', record_key: seat(1), payload: { userId: 'bob', reason: 'SEAT_SOLD' } },
    ]);
  });

  it('T4: created, cancelled and created by another buyer, in one batch and in three', async () => {
    const [first, second] = [orderOf('ann', 1, 1), orderOf('bob', 2, 1)];
    const scenario = [...created(first), ...cancelled(first), ...created(second)];
    await fixture.apply(...scenario);
    const inOne = [await statusOf(first), await statusOf(second)];
    await fixture.reset();
    for (const event of scenario) await fixture.apply(event);
    expect([await statusOf(first), await statusOf(second)]).toEqual(inOne);
    expect(inOne).toEqual([
      { status: 'CANCELLED', seats: ['CANCELLED'] },
      { status: 'CONFIRMED', seats: ['CONFIRMED'] },
    ]);
    // Repeat everything, as after a crash before the offsets were committed.
    await fixture.apply(...scenario);
    expect([await statusOf(first), await statusOf(second)]).toEqual(inOne);
    expect(await outbox()).toHaveLength(1);
  });

  it('F61: rejects a stale epoch although the seat is free', async () => {
    const [late, between] = [orderOf('ann', 1, 1), orderOf('bob', 2, 1)];
    await fixture.apply(...created(between), ...cancelled(between));
    const { decisions } = await fixture.apply(...created(late));
    expect(decisions).toEqual([{ type: 'reject', reason: 'STALE_EPOCH' }]);
  });

  it('confirms an order when its last seat is recorded', async () => {
    const order = orderOf('ann', 1, 1, 2, 3);
    const [first, ...rest] = created(order);
    if (first === undefined) throw new Error('no event');
    await fixture.apply(first);
    expect(await statusOf(order)).toEqual({ status: 'PENDING', seats: ['CONFIRMED'] });
    await fixture.apply(...rest);
    expect(await statusOf(order)).toEqual({
      status: 'CONFIRMED',
      seats: ['CONFIRMED', 'CONFIRMED', 'CONFIRMED'],
    });
  });

  it('writes an order only once if all its seats arrive together', async () => {
    const events = created(orderOf('ann', 1, 1, 2, 3)).map((event) => ({ event, source: null }));
    const { rows } = await fixture.database.transaction().execute(async (transaction) => {
      const updates = sql<{ count: number }>`SELECT pg_stat_get_xact_tuples_updated('orders'::regclass) AS count`;
      const before = (await updates.execute(transaction)).rows[0]?.count;
      await applyReservationEvents(transaction, events, { now: NOW });
      return sql`SELECT status, (${updates}) - ${before} AS updates FROM orders`.execute(transaction);
    });
    expect(rows).toEqual([{ status: 'CONFIRMED', updates: 0 }]);
  });

  it('rejects a whole order if one of its seats is REJECTED, in any order of events', async () => {
    const winner = orderOf('ann', 1, 2);
    const order = orderOf('bob', 2, 1, 2, 3);
    const [one, two, three] = created(order);
    if (!one || !two || !three) throw new Error('three events were expected');
    await fixture.apply(...created(winner), one);
    const { seatUpdates } = await fixture.apply(two);
    expect(seatUpdates.map(({ type, seatId }) => [type, seatId])).toEqual([
      ['freed', seat(1)],
      ['rejected', seat(2)],
    ]);
    const late = await fixture.apply(three);
    expect(late.decisions).toEqual([{ type: 'compensate', reason: 'ORDER_REJECTED' }]);
    expect(await statusOf(order)).toEqual({
      status: 'REJECTED',
      seats: ['CANCELLED', 'REJECTED', 'CANCELLED'],
    });
    expect(await outbox()).toHaveLength(3);
    // The seats that it released are available.
    const next = await fixture.apply(...created(orderOf('eve', 3, 1, 3)));
    expect(next.decisions.map((decision) => decision.type)).toEqual(['confirm', 'confirm']);
  });

  it('T6: cancelling updates the row and adds the refund to the outbox in one transaction', async () => {
    const order = orderOf('ann', 1, 1);
    await fixture.apply(...created(order));
    await sql`ALTER TABLE outbox ADD CONSTRAINT closed CHECK (false) NOT VALID`.execute(fixture.database);
    try {
      await expect(fixture.apply(...cancelled(order))).rejects.toThrow('closed');
      expect(await statusOf(order)).toEqual({ status: 'CONFIRMED', seats: ['CONFIRMED'] });
    } finally {
      await sql`ALTER TABLE outbox DROP CONSTRAINT closed`.execute(fixture.database);
    }
    await fixture.apply(...cancelled(order));
    expect(await statusOf(order)).toEqual({ status: 'CANCELLED', seats: ['CANCELLED'] });
    expect(await outbox()).toMatchObject([{ payload: { paymentReference: 'pay-ann', price: { amount: PRICE } } }]);
  });

  it('a cancellation that arrives before its creation wins', async () => {
    const order = orderOf('ann', 1, 1);
    const early = await fixture.apply(...cancelled(order));
    expect(early.decisions).toEqual([{ type: 'record-cancelled' }]);
    const late = await fixture.apply(...created(order));
    expect(late.decisions).toEqual([{ type: 'duplicate', status: 'CANCELLED' }]);
    expect(await outbox()).toHaveLength(1);
  });

  it('ignores the cancellation of a ticket that has been admitted', async () => {
    const order = orderOf('inside', 1, 1);
    await fixture.apply(...created(order));
    await fixture.database
      .updateTable('reservations')
      .set({ admitted_at: new Date(NOW) })
      .execute();
    await fixture.apply(...cancelled(order));
    expect(await statusOf(order)).toEqual({ status: 'CONFIRMED', seats: ['CONFIRMED'] });
  });

  it('stores the trace of an order with its messages', async () => {
    const traceContext = { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01` };
    const events = created(orderOf('ann', 1, 1)).map((event) => ({ event, source: null, traceContext }));
    await applyReservationEvents(fixture.database, events, { now: NOW });
    const messages = await fixture.database.selectFrom('outbox').select('trace_context').execute();
    expect(messages).toEqual([{ trace_context: traceContext }]);
  });

  it('ignores a cancellation by another user', async () => {
    const order = orderOf('ann', 1, 1);
    await fixture.apply(...created(order));
    const { decisions } = await fixture.apply(...cancelled({ ...order, userId: 'bob' }));
    expect(decisions).toEqual([{ type: 'ignore', reason: 'NOT_THE_OWNER' }]);
  });

  it('T7: an event for an unknown seat is rejected and refunded, and does not block the others', async () => {
    const odd = orderOf('ann', 1, 501);
    const { decisions } = await fixture.apply(...created(odd), ...created(orderOf('bob', 1, 1)));
    expect(decisions).toEqual([{ type: 'reject', reason: 'UNPROCESSABLE' }, { type: 'confirm' }]);
    expect(await statusOf(odd)).toEqual({ status: 'REJECTED', seats: ['REJECTED'] });
    expect(await outbox()).toMatchObject([{ payload: { reason: 'UNPROCESSABLE', paymentReference: 'pay-ann' } }]);
  });

  it('T6: an order is cancelled and refunded after its seat has been deleted', async () => {
    const order = orderOf('ann', 1, 500);
    await fixture.apply(...created(order));
    await fixture.database.deleteFrom('seats').where('id', '=', seat(500)).execute();
    expect((await fixture.apply(...cancelled(order))).decisions).toEqual([{ type: 'cancel' }]);
    expect(await outbox()).toMatchObject([{ payload: { reason: 'BUYER' } }]);
  });

  it('T3: the database allows only one live reservation per seat, whatever inserts it', async () => {
    await fixture.apply(...created(orderOf('ann', 1, 1)));
    const copy = sql`INSERT INTO reservations SELECT gen_random_uuid(), order_id, event_id, seat_id, 'bob', 99, status,
      reason, price, currency, occurred_at FROM reservations`;
    await expect(copy.execute(fixture.database)).rejects.toThrow('reservations_one_live_per_seat');
  });

  it('two workers with the same events and overlapping orders cause neither duplicates nor a deadlock', async () => {
    const orders = Array.from({ length: 40 }, (_, index) => orderOf(`u${index}`, index + 1, index + 1, index + 2, 42));
    const events = orders.flatMap(created);
    const forwards = events.filter((_, index) => index % 2 === 0).map((event) => ({ event, source: null }));
    const backwards = events.toReversed().map((event) => ({ event, source: null }));
    const chunk = <T>(list: readonly T[]) => Array.from({ length: 12 }, (_, at) => list.slice(at * 10, at * 10 + 10));
    const run = async (list: readonly (typeof forwards)[]) => {
      for (const part of list) await applyReservationEvents(fixture.database, part, { now: NOW });
    };
    await Promise.all([run(chunk(forwards)), run(chunk(backwards)), run(chunk(backwards))]);
    const totals = await countSale(fixture.database);
    expect(totals).toMatchObject(CONSISTENT);
    // All orders include seat 42, so at most one of them can be confirmed.
    expect(totals.confirmedOrders).toBeLessThanOrEqual(1);
    expect(totals.confirmedOrders + totals.rejectedOrders).toBe(40);
    expect(await outbox()).toHaveLength(120 - totals.sold);
  });

  it('rejects an order whose missing seats do not arrive, and refunds all of it', async () => {
    const order = orderOf('ann', 1, 1, 2);
    const [first, second] = created(order);
    if (first === undefined || second === undefined) throw new Error('two events were expected');
    await fixture.apply(first);
    const sweep = async (olderThanMs: number) => {
      const candidates = await findPendingOrders(fixture.database, { olderThanMs, limit: 10 });
      return rejectIncompleteOrders(fixture.database, candidates, { readUntil: NOW, now: NOW });
    };
    expect((await sweep(60_000)).orderIds).toEqual([]);
    const { orderIds, seatUpdates } = await sweep(0);
    expect(orderIds).toEqual([order.orderId]);
    expect(seatUpdates.map(({ type, seatId }) => [type, seatId])).toEqual([
      ['freed', seat(1)],
      ['rejected', seat(2)],
    ]);
    expect((await outbox()).map((row) => row.payload)).toMatchObject([
      { seatId: seat(2), reason: 'INCOMPLETE', paymentReference: 'pay-ann' },
      { seatId: seat(1), reason: 'ORDER_REJECTED' },
    ]);
    expect((await fixture.apply(second)).decisions).toEqual([{ type: 'duplicate', status: 'REJECTED' }]);
    expect((await sweep(0)).orderIds).toEqual([]);
  });

  it('T13: keeps an overdue order that was completed while the log was read', async () => {
    const events = created(orderOf('ann', 1, 1, 2));
    await fixture.apply(...events.slice(0, 1));
    const candidates = await findPendingOrders(fixture.database, { olderThanMs: 0, limit: 10 });
    expect(candidates).toHaveLength(1);
    await fixture.apply(...events.slice(1));
    const result = await rejectIncompleteOrders(fixture.database, candidates, { readUntil: NOW, now: NOW });
    expect([result.orderIds, await outbox()]).toEqual([[], []]);
  });
});
