import { Injectable } from '@nestjs/common';
import { config } from './config.js';
import { Redis } from './redis.js';

/** Even the lock of a sold seat expires, so that a wrong lock cannot block a seat for ever. */
const SOLD_MS = 3_600_000;

/** Redis runs a script as one command, so no other buyer can get in between. */
const LOCK = `
  local id, milliseconds = ARGV[1], ARGV[2]
  for _, seat in ipairs(KEYS) do
    local owner = redis.call('GET', seat)
    if owner and owner ~= id then return 0 end
  end
  for _, seat in ipairs(KEYS) do redis.call('SET', seat, id, 'PX', milliseconds, 'NX') end
  return 1`;

const UNLOCK = `
  for _, seat in ipairs(KEYS) do
    if redis.call('GET', seat) == ARGV[1] then redis.call('DEL', seat) end
  end`;

const keyOf = (seat: string): string => `seat:${seat}`;

/** The lock of a seat has the id of its order. Locks are only a filter, because they expire and Redis may lose them. */
@Injectable()
export class SeatLocks {
  constructor(private readonly redis: Redis) {}

  /** Locks all seats, or none if another order has one of them. */
  async lock(id: string, seats: readonly string[]): Promise<boolean> {
    return (await this.redis.eval(LOCK, seats.length, ...seats.map(keyOf), id, config.RETRY_WINDOW_MS)) === 1;
  }

  /** Frees the seats that this order still has. */
  async unlock(id: string, seats: readonly string[]): Promise<void> {
    await this.redis.eval(UNLOCK, seats.length, ...seats.map(keyOf), id);
  }

  async markSold(id: string, seat: string): Promise<void> {
    await this.redis.set(keyOf(seat), id, 'PX', SOLD_MS);
  }
}
