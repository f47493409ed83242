import { requestFingerprint } from '@seatlog/booking';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import { rethrow } from './seat-lock-error.ts';

const WINDOW_MS = 24 * 60 * 60 * 1000;
const ADDRESS_PREFIX = 'seatlog:client-address:';

export interface MailLimit {
  /** `address` is that of the client. */
  readonly type: 'recipient' | 'address';
  readonly id: string;
  readonly maxMails: number;
}

/** Counts the mails of the last 24 hours by recipient and by client address. Every error is a `SeatLockError`. */
export class MailCounts {
  readonly #redis: RedisClient;

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  /** Keeps the client address of an order for 24 hours. It must not enter the log, which cannot forget. */
  async saveAddress(orderId: string, address: string): Promise<void> {
    await this.#redis.set(ADDRESS_PREFIX + orderId, address, 'PX', WINDOW_MS).catch(rethrow);
  }

  readAddress(orderId: string): Promise<string | null> {
    return this.#redis.get(ADDRESS_PREFIX + orderId).catch(rethrow);
  }

  /** Returns the first limit that is reached, and counts nothing then. Idempotent for a `messageId`. */
  async count(messageId: string, limits: readonly MailLimit[], now: number): Promise<MailLimit | null> {
    const keys = limits.map(({ type, id }) => `seatlog:{#mails}:${type}:${requestFingerprint([id])}`);
    const values = limits.map(({ maxMails }) => maxMails);
    const reached = await runScript(this.#redis, 'count-mail', keys, [messageId, now, WINDOW_MS, ...values]);
    return limits[Number(reached) - 1] ?? null;
  }
}
