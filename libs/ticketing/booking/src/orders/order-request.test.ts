import { describe, expect, it } from 'vitest';
import { refundEvents, reservationEvents } from '../records/topics.ts';
import { orderIdOf, reservationIdOf } from './identifiers.ts';
import { normalizeSeatIds, reservationCancelledEvents, reservationCreatedEvents } from './order-request.ts';

const order = {
  orderId: orderIdOf({ sessionId: 'ann', eventId: 'gala', idempotencyKey: 'k' }),
  eventId: 'gala',
  userId: 'ann',
  currency: 'EUR',
  seats: [
    { seatId: 'gala:A-1-1', epoch: 7, amount: 4500 },
    { seatId: 'gala:A-1-2', epoch: 9, amount: 5000 },
  ],
};
const payment = { paymentReference: 'pay-1', lockedUntil: 2000, occurredAt: 1000 };

describe('events of an order', () => {
  it('have one seat each, and also list all seats of the order', () => {
    const events = reservationCreatedEvents(order, payment);
    expect(events.map(({ seatId, epoch, price }) => ({ seatId, epoch, amount: price.amount }))).toEqual(order.seats);
    expect(events[1]).toMatchObject({
      reservationId: reservationIdOf(order.orderId, 'gala:A-1-2'),
      orderSeats: order.seats,
      ...payment,
    });
  });

  it('survive serialization', () => {
    for (const event of [...reservationCreatedEvents(order, payment), ...reservationCancelledEvents(order, 3000)]) {
      const encoded = reservationEvents.value.encode(event);
      expect(reservationEvents.value.decode(Buffer.from(String(encoded)))).toEqual(event);
    }
  });

  it('are rejected by the decoder if they are invalid', () => {
    const [event] = reservationCreatedEvents(order, payment);
    for (const damage of [{ version: 3 }, { type: 'Other' }, { seatId: 'x' }, { epoch: 0 }, { userId: 'a|b' }]) {
      const bytes = Buffer.from(JSON.stringify({ ...event, ...damage }));
      expect(() => reservationEvents.value.decode(bytes)).toThrow(expect.objectContaining({ code: 'DECODE_FAILED' }));
    }
    expect(() => reservationEvents.value.decode(null)).toThrow('null');
    expect(() => refundEvents.value.decode(Buffer.from('{'))).toThrow('JSON');
  });
});

describe('seats of a request', () => {
  it('are sorted, so that the same seats make the same request', () => {
    expect(normalizeSeatIds(['b', 'a'])).toEqual(['a', 'b']);
  });

  it('are rejected if there are none, too many or duplicates', () => {
    expect(normalizeSeatIds([])).toBeNull();
    expect(normalizeSeatIds(['a', 'a'])).toBeNull();
    expect(normalizeSeatIds(['a', 'b', 'c', 'd', 'e', 'f'])).toHaveLength(6);
    expect(normalizeSeatIds(Array.from({ length: 21 }, (_, index) => `seat-${index}`))).toBeNull();
  });
});
