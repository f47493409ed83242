/**
 * What the checkout keeps beside the locks, so that any instance of the API can continue for a buyer: the recent orders of
 * a session, and payments that wait for the bank or for 3-D Secure. Values are opaque texts. Times are in milliseconds since the epoch.
 */
import { CHALLENGE_SCHEDULE_KEY, challengeKey, recentKey } from './keys.ts';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import { rethrow } from './seat-lock-error.ts';

const MAX_RECENT = 20;
const TTL_MS = 24 * 60 * 60 * 1000;
/** The longest pause between two checks is five minutes. A later check was scheduled while the clock was ahead. */
const MAX_CHECK_DELAY_MS = 6 * 60_000;

export type RecentList = 'orders' | 'challenges';

export interface StoredChallenge {
  readonly orderId: string;
  /** Of the payment, or the token of its attempt. An order gets another one if its idempotency key is used again after a failure. */
  readonly reference: string;
  readonly value: string;
}

export class CheckoutStore {
  readonly #redis: RedisClient;

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  /** The clock of Redis, by which the seats of a challenge are held. The clock of one API must not end a payment (T34). */
  async now(): Promise<number> {
    return Number(await runScript(this.#redis, 'read-time', [CHALLENGE_SCHEDULE_KEY], []));
  }

  async addRecent(sessionId: string, list: RecentList, entry: string): Promise<void> {
    await runScript(this.#redis, 'push-recent', [recentKey(sessionId, list)], [entry, MAX_RECENT, TTL_MS]);
  }

  /** Latest first, without duplicates. */
  async readRecent(sessionId: string, list: RecentList): Promise<string[]> {
    return [...new Set(await this.#redis.lrange(recentKey(sessionId, list), 0, -1).catch(rethrow))];
  }

  async openChallenge({ orderId, reference, value }: StoredChallenge, checkAt: number): Promise<void> {
    const keys = [challengeKey(orderId), CHALLENGE_SCHEDULE_KEY];
    await runScript(this.#redis, 'save-challenge', keys, [orderId, reference, value, TTL_MS, checkAt]);
  }

  /** Only the first call for a payment has an effect. */
  async endChallenge({ orderId, reference, value }: StoredChallenge): Promise<void> {
    const keys = [challengeKey(orderId), CHALLENGE_SCHEDULE_KEY];
    await runScript(this.#redis, 'save-challenge', keys, [orderId, reference, value, TTL_MS]);
  }

  readChallenge(orderId: string): Promise<string | null> {
    return this.#redis.hget(challengeKey(orderId), 'value').catch(rethrow);
  }

  /** Moves the next check of an open challenge. With null, there is none. */
  async scheduleCheck(orderId: string, at: number | null): Promise<void> {
    const key = CHALLENGE_SCHEDULE_KEY;
    await (at === null ? this.#redis.zrem(key, orderId) : this.#redis.zadd(key, 'XX', at, orderId)).catch(rethrow);
  }

  /** Returns the ids of orders whose check is due, and moves their next check to `nextAt`. */
  async claimDueChecks(now: number, nextAt: number, limit: number): Promise<string[]> {
    return (await runScript(
      this.#redis,
      'claim-challenges',
      [CHALLENGE_SCHEDULE_KEY],
      [now, nextAt, limit, now + MAX_CHECK_DELAY_MS],
    )) as string[];
  }
}
