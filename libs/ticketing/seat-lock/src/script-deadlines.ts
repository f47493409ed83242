/**
 * Gives a script a deadline, after which it changes nothing.
 *
 * A paused Redis, or a cut network, still executes a command long after the command has timed out, and in any order with the
 * commands of newer connections. A late script would move seats into an attempt that nobody pays for, or replace a basket
 * by its older contents.
 */
import type { RedisClient } from './redis-connection.ts';
import { type DeadlineScriptName, runScript } from './redis-scripts.ts';
import { seatLockError } from './seat-lock-error.ts';

/** Lets a busy process write its command late. A refused buyer waits longer than this before the next request. */
const MARGIN_MS = 1000;
const MAX_TRIES = 3;

export class ScriptDeadlines {
  /** How long after its call a script may start. */
  readonly allowanceMs: number;
  readonly #redis: RedisClient;
  /** Redis's clock minus `performance.now()`. It begins too low, so that the first script is refused and reports the time. */
  #offsetMs = -Infinity;

  constructor(redis: RedisClient, commandTimeoutMs: number) {
    this.#redis = redis;
    this.allowanceMs = commandTimeoutMs + MARGIN_MS;
  }

  /** Sets the clock, which saves the first scripts a repetition. */
  async synchronize(): Promise<void> {
    const sentAt = performance.now();
    this.#adjust(Number(await runScript(this.#redis, 'read-time', ['seatlog:time'], [])), sentAt);
  }

  /** Repeats a late script whose response has arrived in time: Redis's clock has jumped, or this process has stalled. */
  async run(name: DeadlineScriptName, keys: readonly string[], values: readonly (string | number)[]): Promise<unknown> {
    for (let tries = 1; tries <= MAX_TRIES; tries += 1) {
      const sentAt = performance.now();
      const deadline = Math.max(0, Math.round(sentAt + this.#offsetMs + tries * this.allowanceMs));
      const [now, result] = (await runScript(this.#redis, name, keys, [...values, deadline])) as [number, unknown?];
      this.#adjust(now, sentAt);
      if (result !== undefined) return result;
    }
    throw seatLockError(new Error(`The script ${name} has missed its deadline ${MAX_TRIES} times`));
  }

  /** Redis has read its clock between `sentAt` and this moment, so the offset must lie between these two bounds. */
  #adjust(redisNow: number, sentAt: number): void {
    this.#offsetMs = Math.min(Math.max(this.#offsetMs, redisNow - performance.now()), redisNow - sentAt);
  }
}
