/**
 * The signed token that an accepted reservation returns. It contains the whole order, so the API can return the status
 * before any row exists, and cancel without querying the database. Anyone who has the token can read and cancel the
 * order. The same order always has the same token. It never expires, because an order can wait in the log for any time.
 *
 * Format: `<version>.<base64url of a JSON array>.<HMAC-SHA256, base64url>`. Later versions must keep the first and
 * the last part.
 */
import { z } from 'zod';
import { MAX_SEATS_PER_ORDER, ORDER_VERSION, orderVersionOf } from '../limits.ts';
import type { PlacedOrder } from '../orders/order-request.ts';
import { amountSchema, currencySchema } from '../payments/money.ts';
import { userIdSchema } from '../records/reservation-events.ts';
import { eventIdSchema, seatIdSchema, seatLabelOf } from '../seats/seat-id.ts';
import { refuseNewerToken } from './newer-token.ts';
import { type AcceptedSecrets, createSignature, isSignatureValid } from './signature.ts';

/** Longer tokens are rejected. The largest order needs about 1,800 characters. */
export const MAX_TOKEN_LENGTH = 2048;

const payloadSchema = z.tuple([
  z.uuid(),
  eventIdSchema,
  userIdSchema,
  currencySchema,
  z
    .array(z.tuple([z.string(), z.int().positive(), amountSchema]))
    .min(1)
    .max(MAX_SEATS_PER_ORDER),
]);

export function signStatusToken(order: PlacedOrder, secret: string): string {
  const seats = order.seats.map((seat) => [seatLabelOf(seat.seatId), seat.epoch, seat.amount]);
  const payload = JSON.stringify([order.orderId, order.eventId, order.userId, order.currency, seats]);
  const body = `${orderVersionOf(seats)}.${Buffer.from(payload, 'utf8').toString('base64url')}`;
  return `${body}.${createSignature(body, secret)}`;
}

/** Returns the order, or null if the token is invalid or was signed with another secret. Throws `NEWER_VERSION`. */
export function verifyStatusToken(token: string, secrets: AcceptedSecrets): PlacedOrder | null {
  if (token.length > MAX_TOKEN_LENGTH) return null;
  refuseNewerToken('The token', token, (body, signature) => isSignatureValid(body, signature, secrets), ORDER_VERSION);
  const [version, payload, mac, ...rest] = token.split('.');
  if ((version !== '1' && version !== '2') || payload === undefined || mac === undefined || rest.length > 0)
    return null;
  return isSignatureValid(`${version}.${payload}`, mac, secrets) ? decodePayload(payload) : null;
}

/** Returns the order without checking the signature. Use it only for a token from the shop's own stores. */
export function readStatusToken(token: string): PlacedOrder | null {
  return decodePayload(token.split('.')[1] ?? '');
}

function decodePayload(payload: string): PlacedOrder | null {
  let json: unknown;
  try {
    json = JSON.parse(Buffer.from(payload, 'base64url').toString('utf8'));
  } catch {
    return null;
  }
  const parsed = payloadSchema.safeParse(json);
  if (!parsed.success) return null;
  const [orderId, eventId, userId, currency, rows] = parsed.data;
  const seats = rows.map(([label, epoch, amount]) => ({ seatId: `${eventId}:${label}`, epoch, amount }));
  if (!seats.every((seat) => seatIdSchema.safeParse(seat.seatId).success)) return null;
  return { orderId, eventId, userId, currency, seats };
}
