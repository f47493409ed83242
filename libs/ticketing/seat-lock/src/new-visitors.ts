import type { RedisClient } from './redis-connection.ts';
import { runScript } from './redis-scripts.ts';

/** Counts the new visitors of all API processes together, because a balancer shows each only its share of a rush. */
export class NewVisitors {
  readonly #redis: RedisClient;

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  /** Adds one, and returns how many have come in the current window of that counter. Every error is a `SeatLockError`. */
  async add(counter: string, windowMs: number): Promise<number> {
    return Number(await runScript(this.#redis, 'count-visitor', [`seatlog:new-visitors:${counter}`], [windowMs]));
  }
}
