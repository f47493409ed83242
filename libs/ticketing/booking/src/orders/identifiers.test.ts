import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { orderIdOf, refundIdOf, requestFingerprint, reservationIdOf } from './identifiers.ts';

const request = { sessionId: 'ann', eventId: 'gala', idempotencyKey: 'k1' };

describe('ids', () => {
  it('are UUIDs, and the same for the same request', () => {
    const orderId = orderIdOf(request);
    expect(orderIdOf({ ...request })).toBe(orderId);
    // Fixed, because a change would turn a retry during a deployment into a second order.
    expect(orderId).toBe('dae9bb9e-9d68-8b6b-843e-4ce88117d020');
    for (const id of [orderId, reservationIdOf(orderId, 'gala:A-1-1'), refundIdOf(orderId)]) {
      expect(z.uuid().safeParse(id).success).toBe(true);
    }
  });

  it('differ if any part differs', () => {
    const ids = [
      orderIdOf(request),
      orderIdOf({ ...request, sessionId: 'bob' }),
      orderIdOf({ ...request, eventId: 'matinee' }),
      orderIdOf({ ...request, idempotencyKey: 'k2' }),
      // The parts are separated: moving a letter from one to the next makes a different request.
      orderIdOf({ ...request, sessionId: 'anng', eventId: 'ala' }),
      reservationIdOf('a', 'b'),
      reservationIdOf('b', 'a'),
    ];
    expect(new Set(ids).size).toBe(ids.length);
  });

  it('fingerprints distinguish requests', () => {
    expect(requestFingerprint(['POST', '/a'])).toBe(requestFingerprint(['POST', '/a']));
    expect(requestFingerprint(['POST', '/a'])).not.toBe(requestFingerprint(['POST/a']));
  });
});
