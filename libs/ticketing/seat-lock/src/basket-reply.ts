import { parseTakenSeats, toOverLimit } from './acquire-reply.ts';
import type { BasketPart, BasketRequest, BasketResult, ExtensionResult, Hold, Prices } from './types.ts';

export function parseBasketReply(reply: unknown, { eventId, holders = [] }: BasketRequest): BasketResult {
  const [type = '', token = '', heldUntil, now, extensionsLeft, kept = '', ...refused] = toTexts(reply);
  if (type === 'gone' || type === 'not-loaded') return { type };
  if (type === 'over-limit') return toOverLimit(holders, token);
  if (type !== 'held') throw new TypeError(`unknown result of the basket script: ${type}`);
  const hold = toHold(heldUntil, now, extensionsLeft);
  return { type, token, hold, refused: parseTakenSeats(refused, eventId), keptPrices: parsePrices(kept, eventId) };
}

export function parseExtensionReply(reply: unknown): ExtensionResult {
  const [type = '', heldUntil, now, extensionsLeft] = toTexts(reply);
  if (type === 'gone' || type === 'none-left') return { type };
  if (type !== 'extended') throw new TypeError(`unknown result of the extension script: ${type}`);
  return { type, hold: toHold(heldUntil, now, extensionsLeft) };
}

export function parseBasketPart(reply: unknown, tag: string): BasketPart {
  const [now, token, heldUntil = '0', extensionsLeft = '0', ...seats] = toTexts(reply);
  const [eventId = ''] = tag.split(':');
  const seatIds = seats.map((seat) => `${eventId}:${seat.split('|')[0]}`);
  const prices = parsePrices(seats.join('|'), eventId);
  return { tag, token, hold: toHold(heldUntil, now, extensionsLeft), seatIds, prices };
}

/** Parses `label|price|label|price`, in which a price can be empty. */
function parsePrices(text: string, eventId: string): Prices {
  const prices = new Map<string, number>();
  for (const [, label, price] of text.matchAll(/([^|]+)\|(\d*)\|?/g)) {
    if (price !== '') prices.set(`${eventId}:${label}`, Number(price));
  }
  return prices;
}

function toTexts(reply: unknown): readonly string[] {
  if (!Array.isArray(reply)) throw new TypeError('the script did not return a list');
  return reply.map(String);
}

function toHold(heldUntil?: string, now?: string, extensionsLeft?: string): Hold {
  return { heldUntil: Number(heldUntil), now: Number(now), extensionsLeft: Number(extensionsLeft) };
}
