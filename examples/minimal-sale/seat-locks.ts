import type { Redis } from 'ioredis';

/** Longer than an order usually waits in the log. If it waits longer, a second buyer is rejected by the database. */
const LOCK_MS = 120_000;

// Redis runs a script without interruption, so nobody can take the seat between the check and the write.
const LOCK = `
  local owner = redis.call('GET', KEYS[1])
  if not owner then redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) end
  return (not owner or owner == ARGV[1]) and 1 or 0`;
const RELEASE = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;

const keyOf = (seat: string): string => `minimal-sale:seat:${seat}`;

/** Turns most competing buyers away before they pay. It is only a filter: Redis may lose these keys. */
export class SeatLocks {
  readonly #redis: Redis;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Also succeeds if the same order has the seat, so that a retry continues. */
  async lock(seat: string, orderId: string): Promise<boolean> {
    return (await this.#redis.eval(LOCK, 1, keyOf(seat), orderId, LOCK_MS)) === 1;
  }

  async release(seat: string, orderId: string): Promise<void> {
    await this.#redis.eval(RELEASE, 1, keyOf(seat), orderId);
  }

  /** Gives the seat to its buyer, without an expiry. */
  async markSold(seat: string, orderId: string): Promise<void> {
    await this.#redis.set(keyOf(seat), orderId);
  }
}
