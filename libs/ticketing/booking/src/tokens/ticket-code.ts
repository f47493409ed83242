/**
 * The text in the QR code of a seat: `T1`, the reservation id, and 80 bits of a signature. The reservation id is a hash
 * of the order id and the seat, so the code cannot open or cancel the order. It is derived, so every stored reservation
 * has one.
 *
 * Hexadecimal digits in upper case make a small QR code, and are the same on QWERTY and QWERTZ keyboard scanners.
 */
import { timingSafeEqual } from 'node:crypto';
import { type AcceptedSecrets, createSignature } from './signature.ts';

const PREFIX = 'T1';
const SIGNATURE_BYTES = 10;
const CODE = /^T1([0-9A-F]{8})([0-9A-F]{4})([0-9A-F]{4})([0-9A-F]{4})([0-9A-F]{12})[0-9A-F]{20}$/;

export function signTicketCode(reservationId: string, secret: string): string {
  const signature = Buffer.from(createSignature(`ticket\n${reservationId}`, secret), 'base64url');
  return `${PREFIX}${reservationId.replaceAll('-', '')}${signature.toString('hex', 0, SIGNATURE_BYTES)}`.toUpperCase();
}

/** Returns the reservation id, or null if the code was not signed with one of the secrets. Ignores case and spaces. */
export function verifyTicketCode(text: string, secrets: AcceptedSecrets): string | null {
  const code = text.replace(/\s/g, '').toUpperCase();
  const reservationId = CODE.exec(code)?.slice(1).join('-').toLowerCase();
  if (reservationId === undefined) return null;
  const isSignedWith = (secret: string): boolean =>
    timingSafeEqual(Buffer.from(code), Buffer.from(signTicketCode(reservationId, secret)));
  return [secrets].flat().some(isSignedWith) ? reservationId : null;
}

/** The number that tickets and mails show, and that staff search for. */
export function orderNumberOf(orderId: string): string {
  return orderId.slice(0, 8);
}
