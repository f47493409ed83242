import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import { Redis } from 'ioredis';
import { config } from './config.js';
import type { Order } from './topics.js';

/** Longer than an order usually waits in the log. If it waits longer, the database rejects the second buyer. */
const LOCK_MS = 120_000;
/** How long Redis remembers a request that has got its lock. */
const REQUEST_MS = 86_400_000;

/** Redis runs a script as one command, so no other buyer can get in between. */
const LOCK = `
  local seat, request, id, checksum = KEYS[1], KEYS[2], ARGV[1], ARGV[2]
  local known = redis.call('GET', request)
  if known then return known == checksum and 'granted' or 'key-reused' end
  local owner = redis.call('SET', seat, id, 'PX', ${LOCK_MS}, 'NX', 'GET')
  if owner and owner ~= id then return 'taken' end
  redis.call('SET', request, checksum, 'PX', ${REQUEST_MS})
  return 'granted'`;

const UNLOCK = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end`;

type LockResult = 'granted' | 'taken' | 'key-reused';

const keyOf = (seat: string): string => `${config.SALE}:seat:${seat}`;

/** Turns competing buyers away before their orders reach the log. It is only a filter, because Redis may lose keys. */
@Injectable()
export class SeatLocks implements OnApplicationShutdown {
  private readonly redis = new Redis(config.REDIS_URL, { commandTimeout: 2000, maxRetriesPerRequest: 1 });

  constructor() {
    this.redis.on('error', (error: Error) => Logger.warn(error.message, 'Redis'));
  }

  /** A repeated request is granted again, even if its lock has expired, because its order may be in the log. */
  async lock(order: Order, checksum: string): Promise<LockResult> {
    const keys = [keyOf(order.seat), `${config.SALE}:request:${order.id}`];
    return (await this.redis.eval(LOCK, 2, ...keys, order.id, checksum)) as LockResult;
  }

  /** Frees the seats that these orders still hold. */
  async unlock(ended: readonly Order[]): Promise<void> {
    await Promise.all(ended.map(({ id, seat }) => this.redis.eval(UNLOCK, 1, keyOf(seat), id)));
  }

  /** Gives the seats to their buyers, without an expiry. */
  async markSold(sold: readonly Order[]): Promise<void> {
    if (sold.length > 0) await this.redis.mset(sold.flatMap(({ id, seat }) => [keyOf(seat), id]));
  }

  onApplicationShutdown(): void {
    this.redis.disconnect();
  }
}
