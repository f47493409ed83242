import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_SEATS_PER_ORDER } from '../limits.ts';
import { orderIdOf } from '../orders/identifiers.ts';
import { type PlacedOrder, reservationCancelledEvents } from '../orders/order-request.ts';
import { MAX_AMOUNT } from '../payments/money.ts';
import { reservationEvents } from '../records/topics.ts';
import { createSignature } from './signature.ts';
import { signStatusToken, MAX_TOKEN_LENGTH, verifyStatusToken } from './status-token.ts';

const SECRET = 'a secret of thirty-two characters';

function orderOf(seatCount: number, length: number): PlacedOrder {
  const eventId = 'e'.repeat(length);
  const userId = 'u'.repeat(length);
  const seats = Array.from({ length: seatCount }, (_, index) => ({
    seatId: `${eventId}:SECTIONNAMES-ROWROW-${99_900 + index}`,
    epoch: 9_000_000_000_000_000 + index,
    amount: MAX_AMOUNT,
  }));
  const orderId = orderIdOf({ sessionId: userId, eventId, idempotencyKey: 'k' });
  return { orderId, eventId, userId, currency: 'EUR', seats };
}

describe('status tokens', () => {
  it('contain the order, and are the same for the same order', () => {
    const order = orderOf(2, 5);
    const token = signStatusToken(order, SECRET);
    expect(verifyStatusToken(token, SECRET)).toEqual(order);
    expect(signStatusToken(structuredClone(order), SECRET)).toBe(token);
    expect(token).toMatch(/^[A-Za-z0-9._-]+$/);
  });

  it('stay below the limit for the largest order', () => {
    const token = signStatusToken(orderOf(MAX_SEATS_PER_ORDER, 48), SECRET);
    expect(token.length).toBeLessThanOrEqual(MAX_TOKEN_LENGTH);
  });

  it('have version 2, like their records, only for orders that earlier releases cannot read', () => {
    for (const [seats, version] of [
      [6, 1],
      [7, 2],
      [MAX_SEATS_PER_ORDER, 2],
    ] as const) {
      const order = orderOf(seats, 48);
      const token = signStatusToken(order, SECRET);
      expect([token[0], verifyStatusToken(token, SECRET)]).toEqual([String(version), order]);
      const { value } = reservationEvents;
      for (const event of reservationCancelledEvents(order, 0)) {
        expect(value.decode(Buffer.from(String(value.encode(event))))).toMatchObject({
          version,
          orderSeats: order.seats,
        });
      }
    }
  });

  it('are refused with the reason if a newer release has signed them', () => {
    const [, payload] = signStatusToken(orderOf(1, 5), SECRET).split('.');
    const body = `3.${payload}`;
    const token = `${body}.${createSignature(body, SECRET)}`;
    expect(() => verifyStatusToken(token, SECRET)).toThrow('The token has format version 3');
    expect(verifyStatusToken(token, SECRET.toUpperCase())).toBeNull();
  });

  it('are rejected with another secret', () => {
    const token = signStatusToken(orderOf(1, 5), SECRET);
    expect(verifyStatusToken(token, SECRET.toUpperCase())).toBeNull();
  });

  it('are rejected if a single character has changed', async () => {
    const token = signStatusToken(orderOf(1, 5), SECRET);
    // Without the last character, because some of its bits have no meaning in base64url.
    const positions = fc.integer({ min: 0, max: token.length - 2 });
    await fc.assert(
      fc.property(positions, fc.constantFrom('A', 'a', '0', '-', '_', '.'), (position, letter) => {
        const changed = token.slice(0, position) + letter + token.slice(position + 1);
        fc.pre(changed !== token);
        expect(verifyStatusToken(changed, SECRET)).toBeNull();
      }),
    );
  });

  it('are rejected if they are malformed', async () => {
    await fc.assert(fc.property(fc.string(), (text) => verifyStatusToken(text, SECRET) === null));
    expect(verifyStatusToken(`${signStatusToken(orderOf(1, 5), SECRET)}.A`, SECRET)).toBeNull();
    expect(verifyStatusToken('1.'.padEnd(MAX_TOKEN_LENGTH + 1, 'A'), SECRET)).toBeNull();
  });
});
