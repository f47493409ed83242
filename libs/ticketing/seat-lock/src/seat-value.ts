import { eventIdOf, sectionOf } from '@seatlog/booking';
import { seatKey } from './keys.ts';
import type { RedisClient } from './redis-connection.ts';
import { newerKeysError, rethrow } from './seat-lock-error.ts';

/** Parsed value of a seat key. lua/prelude.lua defines the format. */
export type SeatState =
  | { readonly state: 'FREE' }
  | {
      readonly state: 'HELD';
      /** 0 if the seat is in a basket. */
      readonly epoch: number;
      /** null if the seat is in a basket. */
      readonly orderId: string | null;
      readonly sessionId: string;
      /** Milliseconds since the epoch, by the Redis clock. */
      readonly lockedUntil: number;
    }
  | {
      readonly state: 'SOLD';
      readonly epoch: number;
      readonly orderId: string;
      readonly reservationId: string;
    };

const FREE: SeatState = { state: 'FREE' };

export function parseSeatValue(value: string | null): SeatState {
  if (value === null) return FREE;
  const [type, epoch, orderId = '', owner = '', heldUntil, , lockedUntil] = value.split('|');
  if (type === 'S') return { state: 'SOLD', epoch: Number(epoch), orderId, reservationId: owner };
  if (type === 'B') return { state: 'HELD', epoch: 0, orderId: null, sessionId: owner, lockedUntil: Number(heldUntil) };
  if (type !== 'H') throw newerKeysError('A seat in Redis has a state that this release of Seatlog does not know');
  return {
    state: 'HELD',
    epoch: Number(epoch),
    orderId,
    sessionId: owner,
    lockedUntil: Number(lockedUntil),
  };
}

/** Number of seats per command: enough to make round trips cheap, but not so large that Redis is blocked for long. */
export const SEATS_PER_READ = 2000;

/**
 * Returns the raw values in the order of `seatIds`, null for free seats. Reads one batch after the other, so that the
 * commands of buyers can run in between, even in a large venue.
 */
export async function readSeatValues(redis: RedisClient, seatIds: readonly string[]): Promise<(string | null)[]> {
  if (!redis.isCluster) return readSlot(redis, eventIdOf(seatIds[0] ?? ''), seatIds);
  const values = new Map<string, string | null>();
  for (const [section, ofSection] of Map.groupBy(seatIds, sectionOf)) {
    const read = await readSlot(redis, section, ofSection);
    for (const [index, seatId] of ofSection.entries()) values.set(seatId, read[index] ?? null);
  }
  return seatIds.map((seatId) => values.get(seatId) ?? null);
}

async function readSlot(redis: RedisClient, tag: string, seatIds: readonly string[]): Promise<(string | null)[]> {
  const values: (string | null)[] = [];
  for (let from = 0; from < seatIds.length; from += SEATS_PER_READ) {
    const keys = seatIds.slice(from, from + SEATS_PER_READ).map((seatId) => seatKey(tag, seatId));
    values.push(...(await redis.mget(keys).catch(rethrow)));
  }
  return values;
}
