import { beforeEach, describe, expect, it } from 'vitest';
import type { ReservationEvent } from '../records/reservation-events.ts';
import { NOW, InMemoryReservationStore } from '../testing/reservation-store.ts';
import { orderIdOf } from './identifiers.ts';
import {
  reservationCancelledEvents,
  reservationCreatedEvents,
  type PlacedOrder,
  seatReturnedEvents,
} from './order-request.ts';
import { ReservationLedger } from './reservation-ledger.ts';

const SEATS = ['gala:A-1-1', 'gala:A-1-2', 'gala:A-1-3'];
const [FIRST, SECOND, THIRD] = SEATS as [string, string, string];

function orderOf(userId: string, epoch: number, ...seatIds: readonly string[]): PlacedOrder {
  const orderId = orderIdOf({ sessionId: userId, eventId: 'gala', idempotencyKey: seatIds.join() });
  const seats = seatIds.map((seatId) => ({ seatId, epoch, amount: 4500 }));
  return { orderId, eventId: 'gala', userId, currency: 'EUR', seats };
}

function created(order: PlacedOrder): ReservationEvent[] {
  const payment = { paymentReference: `pay-${order.userId}`, lockedUntil: NOW, occurredAt: NOW };
  return reservationCreatedEvents(order, payment);
}

function cancelled(order: PlacedOrder): ReservationEvent[] {
  return reservationCancelledEvents(order, NOW);
}

describe('reservation rules', () => {
  let store: InMemoryReservationStore;
  beforeEach(() => {
    store = new InMemoryReservationStore(SEATS);
  });

  const decide = (...events: readonly ReservationEvent[]) =>
    store.apply(...events).decisions.map((decision) => {
      if ('reason' in decision) return `${decision.type} ${decision.reason}`;
      return 'status' in decision ? `${decision.type} ${decision.status}` : decision.type;
    });
  const [ann, bob] = [orderOf('ann', 1, FIRST), orderOf('bob', 2, FIRST)];

  it('P14: returns single seats, and cancels the order with its last one', () => {
    const order = orderOf('ann', 1, FIRST, SECOND);
    const returned = (seatId: string) => seatReturnedEvents(order, [seatId], NOW);
    store.apply(...created(order));
    expect(decide(...returned(FIRST), ...returned(FIRST))).toEqual(['return', 'ignore ALREADY_CANCELLED']);
    expect([store.orders.get(order.orderId)?.status, store.liveOf(SECOND).length]).toEqual(['CONFIRMED', 1]);
    expect(decide(...created(bob), ...returned(SECOND))).toEqual(['confirm', 'return']);
    expect(store.orders.get(order.orderId)).toMatchObject({ status: 'CANCELLED', reason: 'BUYER' });
    expect(store.refunds.map(({ seatId }) => seatId)).toEqual([FIRST, SECOND]);
  });

  it('P14: a buyer cannot give back a seat that was admitted, but the others', () => {
    const order = orderOf('ann', 1, FIRST, SECOND);
    store.apply(...created(order));
    const used = store.liveOf(FIRST)[0]!;
    store.reservations.set(used.reservationId, { ...used, isAdmitted: true });
    expect(decide(...cancelled(order))).toEqual(['ignore ADMITTED', 'ignore ADMITTED']);
    expect(decide(...seatReturnedEvents(order, [FIRST, SECOND], NOW))).toEqual(['ignore ADMITTED', 'return']);
  });

  // One entry for each path through `decide`.
  const paths: [string, readonly ReservationEvent[], readonly string[]][] = [
    ['a free seat', [...created(ann)], ['confirm']],
    ['the same event twice', [...created(ann), ...created(ann)], ['confirm', 'duplicate CONFIRMED']],
    ['a sold seat', [...created(ann), ...created(bob)], ['confirm', 'reject SEAT_SOLD']],
    [
      'a rejected event again',
      [...created(ann), ...created(bob), ...created(bob)],
      ['confirm', 'reject SEAT_SOLD', 'duplicate REJECTED'],
    ],
    ['a cancellation', [...created(ann), ...cancelled(ann)], ['confirm', 'cancel']],
    [
      'a cancellation twice',
      [...created(ann), ...cancelled(ann), ...cancelled(ann)],
      ['confirm', 'cancel', 'ignore ALREADY_CANCELLED'],
    ],
    [
      'a creation redelivered after its cancellation',
      [...created(ann), ...cancelled(ann), ...created(ann)],
      ['confirm', 'cancel', 'duplicate CANCELLED'],
    ],
    [
      'a seat sold again after a cancellation',
      [...created(ann), ...cancelled(ann), ...created(bob)],
      ['confirm', 'cancel', 'confirm'],
    ],
    [
      'a cancellation of a rejected reservation',
      [...created(ann), ...created(bob), ...cancelled(bob)],
      ['confirm', 'reject SEAT_SOLD', 'ignore ALREADY_REJECTED'],
    ],
    [
      'a cancellation before its creation',
      [...cancelled(ann), ...created(ann)],
      ['record-cancelled', 'duplicate CANCELLED'],
    ],
    ['F61: stale', [...created(bob), ...cancelled(bob), ...created(ann)], ['confirm', 'cancel', 'reject STALE_EPOCH']],
    [
      'a stale epoch after a rejection',
      [...created(ann), ...created(bob), ...cancelled(ann), ...created(orderOf('eve', 1, FIRST))],
      ['confirm', 'reject SEAT_SOLD', 'cancel', 'reject STALE_EPOCH'],
    ],
    [
      'a cancellation with an older epoch',
      [...created(bob), ...cancelled({ ...bob, seats: ann.seats })],
      ['confirm', 'ignore STALE_EPOCH'],
    ],
    [
      'a cancellation by another user',
      [...created(ann), ...cancelled({ ...ann, userId: 'bob' })],
      ['confirm', 'ignore NOT_THE_OWNER'],
    ],
    [
      'T7: an unknown seat',
      [...created(orderOf('ann', 1, 'gala:Z-1-1')), ...cancelled(orderOf('ann', 1, 'gala:Z-1-1'))],
      ['reject UNPROCESSABLE', 'ignore ALREADY_REJECTED'],
    ],
  ];

  it.each(paths)('%s', (_, events, expected) => {
    expect(decide(...events)).toEqual(expected);
    const inOne = [...store.reservations.values()];
    // One batch and single events have the same result.
    store = new InMemoryReservationStore(SEATS);
    expect(events.flatMap((event) => decide(event))).toEqual(expected);
    expect([...store.reservations.values()]).toEqual(inOne);
  });

  it('refunds each ended reservation once, with the reason and the payment', () => {
    decide(...created(ann), ...created(bob), ...created(bob), ...cancelled(ann), ...cancelled(ann));
    expect(store.refunds).toMatchObject([
      {
        userId: 'bob',
        reason: 'SEAT_SOLD',
        paymentReference: 'pay-bob',
        price: { amount: 4500, currency: 'EUR' },
      },
      { userId: 'ann', reason: 'BUYER', paymentReference: 'pay-ann' },
    ]);
    expect(new Set(store.refunds.map((refund) => refund.refundId)).size).toBe(2);
  });

  it('rejects an order of many seats with the first rejected seat', () => {
    const order = orderOf('eve', 5, FIRST, SECOND, THIRD);
    decide(...created(orderOf('ann', 1, SECOND)));
    expect(decide(...created(order))).toEqual(['confirm', 'reject SEAT_SOLD', 'compensate ORDER_REJECTED']);
    expect(store.orders.get(order.orderId)).toMatchObject({ status: 'REJECTED', reason: 'SEAT_SOLD' });
    expect(store.refunds.map((refund) => [refund.seatId, refund.reason])).toEqual([
      [SECOND, 'SEAT_SOLD'],
      [FIRST, 'ORDER_REJECTED'],
      [THIRD, 'ORDER_REJECTED'],
    ]);
    expect(decide(...created(orderOf('dan', 6, FIRST, THIRD)))).toEqual(['confirm', 'confirm']);
  });

  it('F60: rejects and refunds a seat that is not part of its recorded order, and keeps the order', () => {
    const order = orderOf('eve', 5, FIRST, SECOND);
    // The same buyer and key, after Redis has lost the key.
    const other = { ...orderOf('eve', 6, THIRD), orderId: order.orderId };
    const events = created(other).map((event) => ({ ...event, paymentReference: 'pay-again' }));
    expect(decide(...created(order), ...events)).toEqual(['confirm', 'confirm', 'reject NOT_IN_ORDER']);
    expect(decide(...events, ...cancelled(other))).toEqual(['duplicate REJECTED', 'ignore ALREADY_REJECTED']);
    expect(store.orders.get(order.orderId)).toMatchObject({ status: 'CONFIRMED', reason: null });
    expect(store.refunds).toMatchObject([{ seatId: THIRD, reason: 'NOT_IN_ORDER', paymentReference: 'pay-again' }]);
    expect(decide(...created(orderOf('dan', 7, THIRD)))).toEqual(['confirm']);
  });

  it('F60: refunds a second payment for the same order once, and keeps the order', () => {
    const order = orderOf('eve', 5, FIRST, SECOND);
    const again = created(order).map((event) => ({ ...event, paymentReference: 'pay-again' }));
    // The second payment is refunded completely, although one of its events was never published.
    decide(...created(order), ...again.slice(0, 1));
    decide(...again.slice(0, 1));
    expect(store.orders.get(order.orderId)).toMatchObject({ status: 'CONFIRMED', paymentReference: 'pay-eve' });
    const refund = { reason: 'DUPLICATE_PAYMENT', paymentReference: 'pay-again', price: { amount: 4500 } };
    expect(store.refunds).toMatchObject([
      { seatId: FIRST, ...refund },
      { seatId: SECOND, ...refund },
    ]);
    expect(store.refunds).toHaveLength(2);
  });

  it('F60: refunds the payment of a cancelled order that is bought again with the same key', () => {
    const again = created({ ...ann, seats: ann.seats.map((seat) => ({ ...seat, epoch: 9 })) });
    const events = again.map((event) => ({ ...event, paymentReference: 'pay-again' }));
    decide(...created(ann), ...cancelled(ann), ...events);
    expect(store.refunds.map(({ reason, paymentReference }) => [reason, paymentReference])).toEqual([
      ['BUYER', 'pay-ann'],
      ['DUPLICATE_PAYMENT', 'pay-again'],
    ]);
  });

  it('F60: refunds both payments if the second one finds a seat sold', () => {
    const order = orderOf('eve', 5, FIRST, SECOND);
    const again = created(order).map((event) => ({ ...event, paymentReference: 'pay-again' }));
    decide(...created(order).slice(0, 1), ...created(orderOf('bob', 6, SECOND)), ...again);
    const total = (reference: string) =>
      store.refunds
        .filter(({ paymentReference }) => paymentReference === reference)
        .reduce((sum, { price }) => sum + price.amount, 0);
    expect([total('pay-eve'), total('pay-again')]).toEqual([9000, 9000]);
  });

  it('cancels a whole order, including seats that arrive later', () => {
    const order = orderOf('eve', 5, FIRST, SECOND, THIRD);
    const [one, two, three] = created(order) as [ReservationEvent, ReservationEvent, ReservationEvent];
    expect(decide(one, two, ...cancelled(order).slice(0, 1), three)).toEqual([
      'confirm',
      'confirm',
      'cancel',
      'compensate ORDER_CANCELLED',
    ]);
    expect(store.orders.get(order.orderId)?.status).toBe('CANCELLED');
    expect(store.refunds).toHaveLength(3);
    expect(decide(...cancelled(order))).toEqual(Array(3).fill('ignore ALREADY_CANCELLED'));
  });

  it('keeps an order REJECTED if its other seats are cancelled before they are created', () => {
    const order = orderOf('eve', 5, FIRST, SECOND);
    decide(...created(orderOf('ann', 1, FIRST)), ...created(order).slice(0, 1));
    expect(decide(...cancelled(order))).toEqual(['ignore ALREADY_REJECTED', 'record-cancelled']);
    expect(store.orders.get(order.orderId)).toMatchObject({ status: 'REJECTED', reason: 'SEAT_SOLD' });
    expect(store.refunds).toHaveLength(2);
  });

  it('records the payment of an order whose cancellation arrived first', () => {
    decide(...cancelled(ann), ...created(ann));
    expect(store.orders.get(ann.orderId)).toMatchObject({ status: 'CANCELLED', paymentReference: 'pay-ann' });
    expect(store.refunds).toHaveLength(1);
  });

  it('records the position of the first event of a reservation', () => {
    const ledger = new ReservationLedger({ seatIds: SEATS, orders: [], reservations: [] }, NOW);
    for (const [offset, event] of [...created(ann), ...cancelled(ann)].entries()) {
      ledger.apply(event, { partition: 3, offset });
    }
    expect(ledger.changes().insertedReservations).toMatchObject([
      { status: 'CANCELLED', source: { partition: 3, offset: 0 } },
    ]);
  });

  it('frees the seat of a cancelled reservation', () => {
    const { seatUpdates } = store.apply(...created(ann), ...cancelled(ann));
    expect(seatUpdates).toMatchObject([{ type: 'freed', seatId: FIRST, epoch: 1 }]);
  });

  it('returns the seat updates again if an event is redelivered', () => {
    const events = [...created(ann), ...created(bob)];
    const first = store.apply(...events).seatUpdates;
    expect(first.map(({ type }) => type)).toEqual(['sold', 'rejected']);
    expect(store.apply(...events).seatUpdates).toEqual(first);
  });
});
