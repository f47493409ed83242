import { eventIdOf } from '@seatlog/booking';
import type { AcquireResult, Attempt, LimitedHolder, OverLimit, TakenSeat } from './types.ts';

interface AcquireContext {
  readonly tag: string;
  readonly seatIds: readonly string[];
  readonly claim: string;
  readonly requestKey: string;
  readonly basketKey: string;
  readonly holders: readonly LimitedHolder[];
}

export function parseAcquireReply(reply: unknown, context: AcquireContext): AcquireResult {
  if (!Array.isArray(reply)) throw new TypeError('the acquire script did not return a list');
  const [type = '', ...rest] = reply.map(String);
  switch (type) {
    case 'acquired':
    case 'resumed':
    case 'joined':
    case 'sold':
      return { type, attempt: toAttempt(rest, context) };
    case 'completed':
      return { type, response: rest[0] ?? '' };
    case 'declined':
      return { type, reason: rest[0] ?? '' };
    case 'in-flight':
      return { type, retryAfterMs: Number(rest[0]) };
    case 'mismatch':
    case 'not-loaded':
    case 'not-started':
    case 'basket-gone':
      return { type };
    case 'over-limit':
      return toOverLimit(context.holders, rest[0]);
    case 'taken':
      return { type, seats: parseTakenSeats(rest, eventIdOf(context.seatIds[0] ?? '')) };
    default:
      throw new TypeError(`unknown result of the acquire script: ${type}`);
  }
}

export function toOverLimit(holders: readonly LimitedHolder[], position: string | undefined): OverLimit {
  const holder = holders[Number(position) - 1];
  if (holder === undefined) throw new TypeError(`unknown holder: ${position}`);
  return { type: 'over-limit', holder };
}

function toAttempt(rest: readonly string[], context: AcquireContext): Attempt {
  const [orderId = '', token = '', lockedUntil, amounts = '', ...epochs] = rest;
  const { tag, claim, requestKey, basketKey } = context;
  const seats = context.seatIds.map((seatId, index) => ({ seatId, epoch: Number(epochs[index]) }));
  const prices = new Map<string, number>();
  if (amounts !== '') amounts.split('|').forEach((amount, at) => prices.set(context.seatIds[at] ?? '', Number(amount)));
  return { orderId, token, claim, seats, prices, lockedUntil: Number(lockedUntil), tag, requestKey, basketKey };
}

/** Parses pairs of a label and a mark. */
export function parseTakenSeats(rest: readonly string[], eventId: string): TakenSeat[] {
  const seats: TakenSeat[] = [];
  for (let index = 0; index + 1 < rest.length; index += 2) {
    const state = rest[index + 1] === 'S' ? 'SOLD' : 'HELD';
    seats.push({ seatId: `${eventId}:${rest[index]}`, state });
  }
  return seats;
}
