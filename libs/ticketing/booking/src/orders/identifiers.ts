/**
 * Derived ids: the same session, event and idempotency key always result in the same order id, and the same order and
 * seat in the same reservation id. A duplicate record therefore has the same ids.
 */
import { hash } from 'node:crypto';

/** Possible first digits of a UUID's fourth group: two bits are fixed, two are free. */
const VARIANTS = ['8', '9', 'a', 'b'] as const;

/** Idempotency keys are scoped to the buyer's session, so two buyers can use the same key. */
export interface RequestIdentity {
  readonly sessionId: string;
  readonly eventId: string;
  readonly idempotencyKey: string;
}

export function orderIdOf(request: RequestIdentity): string {
  return deriveUuid(['order', request.sessionId, request.eventId, request.idempotencyKey]);
}

export function reservationIdOf(orderId: string, seatId: string): string {
  return deriveUuid(['reservation', orderId, seatId]);
}

/** `paymentReference` distinguishes the refund of a payment that is not the order's own. */
export function refundIdOf(reservationId: string, paymentReference: string | null = null): string {
  return deriveUuid(['refund', reservationId, ...(paymentReference === null ? [] : [paymentReference])]);
}

/** Identifies a message or a refund of a payment. */
export function paymentMessageIdOf(orderId: string, paymentReference: string, subject: string): string {
  return deriveUuid(['payment', orderId, paymentReference, subject]);
}

/**
 * Returns a hash that distinguishes a retry from a different request with the same idempotency key. `parts` must be in
 * canonical form.
 */
export function requestFingerprint(parts: readonly string[]): string {
  return hash('sha256', joinParts(parts), 'base64url');
}

// Unambiguous, because input validation ensures that no part contains a line feed.
function joinParts(parts: readonly string[]): string {
  return parts.join('\n');
}

/** Returns a UUID of version 8 (application-defined, RFC 9562) from the first 16 bytes of the digest. */
function deriveUuid(parts: readonly string[]): string {
  // Hexadecimal text from the start, because converting from bytes would take three times as long.
  const hex = hash('sha256', joinParts(parts), 'hex');
  const variant = VARIANTS[Number.parseInt(hex.charAt(16), 16) & 3] ?? '';
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
