import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import { Redis } from 'ioredis';
import { config } from './config.js';
import type { Order } from './topics.js';

/** Longer than an order usually waits in the log. If it waits longer, the database rejects the second buyer. */
const LOCK_MS = 120_000;

const keyOf = (seat: string): string => `${config.SALE}:seat:${seat}`;

/** Turns competing buyers away before their orders reach the log. It is only a filter, because Redis may lose keys. */
@Injectable()
export class SeatLocks implements OnApplicationShutdown {
  private readonly redis = new Redis(config.REDIS_URL, { commandTimeout: 2000, maxRetriesPerRequest: 1 });

  constructor() {
    this.redis.on('error', (error: Error) => Logger.warn(error.message, 'Redis'));
  }

  /** Also succeeds if the same order has the seat, so that a repeated request continues. */
  async lock({ id, seat }: Order): Promise<boolean> {
    // One command takes a free seat or returns its owner, so nobody can get in between. It needs Redis 7.
    const owner = await this.redis.set(keyOf(seat), id, 'PX', LOCK_MS, 'NX', 'GET');
    return owner === null || owner === id;
  }

  /** Gives the seats to their buyers, without an expiry. */
  async markSold(sold: readonly Order[]): Promise<void> {
    if (sold.length > 0) await this.redis.mset(sold.flatMap(({ id, seat }) => [keyOf(seat), id]));
  }

  onApplicationShutdown(): void {
    this.redis.disconnect();
  }
}
