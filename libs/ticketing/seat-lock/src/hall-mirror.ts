/**
 * A copy of the seats of the halls that this process has read lately. Each read first asks the stream of changes which seats
 * have changed, so it is as current as a read of all keys, and costs in proportion to the sale instead of the hall.
 */
import { LRUCache } from 'lru-cache';
import { seatLabelOf } from '@seatlog/booking';
import { changesKey, LOADED_FIELD, tagOf } from './keys.ts';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import { rethrow } from './seat-lock-error.ts';
import { parseSeatValue, readSeatValues, type SeatState } from './seat-value.ts';

const SOLD = { state: 'SOLD' } as const;

/** A sold seat has no details, which would need most of the memory. */
export type HallSeat = Exclude<SeatState, typeof SOLD> | typeof SOLD;

/** The seats of one hash tag. */
interface Copy {
  /** By label. It lacks the seats that must be read. */
  readonly seats: Map<string, HallSeat>;
  /** The last entry of the stream that `seats` includes. Undefined if the stream was empty. */
  readonly position: string | undefined;
  /** When all seats were read, by `performance.now()`. */
  readonly createdAt: number;
}

/** This many seats are read directly, because one command costs less than following the stream. */
export const MAX_DIRECT_SEATS = 500;
/** Of all copies together. A seat needs about 100 bytes. */
const MAX_SEATS = 150_000;
/** Limits the effect of what no entry reports: a key that was edited by hand, or has expired while the clock was ahead. */
const MAX_AGE_MS = 60_000;
/** An entry of the stream costs as much as reading this many seats. */
const SEATS_PER_ENTRY = 4;

export class HallMirror {
  readonly #redis: RedisClient;
  /** By hash tag. A read waits for the previous one, so that an older state never replaces a newer one. */
  readonly #copies = new LRUCache<string, Promise<Copy | null>>({
    maxSize: MAX_SEATS,
    ttl: MAX_AGE_MS,
    ttlAutopurge: true,
  });

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  async read(seatIds: readonly string[]): Promise<HallSeat[]> {
    if (seatIds.length <= MAX_DIRECT_SEATS) return (await readSeatValues(this.#redis, seatIds)).map(toHallSeat);
    if (!this.#redis.isCluster) return this.#readTag(tagOf(this.#redis, seatIds[0] ?? ''), seatIds);
    const seats = new Map<string | undefined, HallSeat>();
    for (const [tag, ofTag] of Map.groupBy(seatIds, (seatId) => tagOf(this.#redis, seatId)))
      (await this.#readTag(tag, ofTag)).forEach((seat, index) => seats.set(ofTag[index], seat));
    return seatIds.map((seatId) => seats.get(seatId) ?? SOLD);
  }

  async #readTag(tag: string, seatIds: readonly string[]): Promise<HallSeat[]> {
    const previous = this.#copies.get(tag) ?? null;
    const { promise, resolve } = Promise.withResolvers<Copy | null>();
    this.#copies.set(tag, promise, { size: seatIds.length });
    try {
      const copy = (await this.#dropChanged(tag, await previous)) ?? (await this.#emptyCopy(tag));
      const known = seatIds.map((seatId) => copy.seats.get(seatLabelOf(seatId)));
      const missing = seatIds.filter((_, index) => known[index] === undefined);
      const read = (await readSeatValues(this.#redis, missing)).map(toHallSeat);
      read.forEach((seat, index) => copy.seats.set(seatLabelOf(missing[index] ?? ''), seat));
      resolve(copy);
      let next = 0;
      return known.map((seat) => seat ?? read[next++] ?? SOLD);
    } finally {
      // After a failure, the next read begins without a copy.
      resolve(null);
    }
  }

  /** Returns the copy without the seats that have changed or whose hold has ended, or null if any may have changed. */
  async #dropChanged(tag: string, copy: Copy | null): Promise<Copy | null> {
    if (copy?.position === undefined || performance.now() - copy.createdAt > MAX_AGE_MS) return null;
    const { seats, position } = copy;
    const limit = Math.ceil(seats.size / SEATS_PER_ENTRY) + 1;
    const [entries, now] = await Promise.all([
      this.#redis.xrange(changesKey(tag), position, '+', 'COUNT', limit).catch(rethrow),
      runScript(this.#redis, 'read-time', [changesKey(tag)], []),
    ]);
    // The stream lacks the entry at the position if it was trimmed, or if Redis has lost writes.
    if (entries[0]?.[0] !== position || entries.length === limit) return null;
    for (const [, fields] of entries.slice(1)) {
      if (fields.includes(LOADED_FIELD)) return null;
      for (let index = 0; index < fields.length; index += 2) seats.delete(fields[index] ?? '');
    }
    seats.forEach((seat, label) => seat.state === 'HELD' && seat.lockedUntil <= Number(now) && seats.delete(label));
    return { ...copy, position: entries.at(-1)?.[0] };
  }

  async #emptyCopy(tag: string): Promise<Copy> {
    const [last] = await this.#redis.xrevrange(changesKey(tag), '+', '-', 'COUNT', 1).catch(rethrow);
    return { seats: new Map(), position: last?.[0], createdAt: performance.now() };
  }
}

function toHallSeat(value: string | null): HallSeat {
  const seat = parseSeatValue(value);
  return seat.state === 'SOLD' ? SOLD : seat;
}
