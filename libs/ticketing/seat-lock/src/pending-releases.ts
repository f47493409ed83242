/**
 * Repeats the releases that an outage of Redis has interrupted. Without a release, the seats would stay in an attempt that
 * has ended, instead of returning to their basket. A release is safe at any time, because it changes nothing once another
 * request has resumed the attempt.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';
import { SeatLockError } from './seat-lock-error.ts';

/** Further releases are tried only once. If that fails, their locks expire. */
const MAX_PENDING = 10_000;
const RETRY_MS = 250;

/** The arguments of lua/release.lua. */
export interface Release {
  readonly keys: readonly string[];
  readonly values: readonly (string | number)[];
}

export class PendingReleases {
  readonly #redis: RedisClient;
  /** A script that is still on its way to Redis can lock seats for this long. */
  readonly #lateScriptMs: number;
  readonly #pending = new Set<Release>();

  constructor(redis: RedisClient, lateScriptMs: number) {
    this.#redis = redis;
    this.#lateScriptMs = lateScriptMs;
  }

  /** Never rejects. */
  async add(release: Release): Promise<void> {
    if (await this.#send(release)) return;
    // The first try has followed the lock on its connection. A repetition has another connection, and could overtake it.
    await pause(this.#lateScriptMs, undefined, { ref: false });
    if (this.#pending.size >= MAX_PENDING) return;
    this.#pending.add(release);
    if (this.#pending.size === 1) await this.#drain();
  }

  /** While Redis is unavailable, only the oldest release is repeated. */
  async #drain(): Promise<void> {
    for (const release of this.#pending) {
      while (!(await this.#send(release))) await pause(RETRY_MS, undefined, { ref: false });
      this.#pending.delete(release);
    }
  }

  /** Returns false if the release should be repeated. */
  async #send({ keys, values }: Release): Promise<boolean> {
    try {
      await runScript(this.#redis, 'release', keys, values);
      return true;
    } catch (error) {
      return !(error instanceof SeatLockError && error.retriable) || this.#redis.status === 'end';
    }
  }
}
