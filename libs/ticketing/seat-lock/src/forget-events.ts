import { type RedisClient, scanKeys } from './redis-connection.ts';

/** Every hash tag of an event begins with its id; see keys.ts. */
const EVENT_OF_KEY = /^seatlog:\{([^:}]+)/;

/**
 * Deletes all keys of these events, and returns their number. Sold seats have no TTL, so they would stay for good. If an
 * event goes on sale again, `reconcile` restores its seats from the database.
 */
export async function forgetEvents(
  redis: RedisClient,
  eventIds: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<number> {
  let deleted = 0;
  for await (const page of scanKeys(redis, { match: 'seatlog:{*' })) {
    signal.throwIfAborted();
    const keys = page.filter((key) => eventIds.has(EVENT_OF_KEY.exec(key)?.[1] ?? ''));
    // One command per key, because those of a command must be in the same slot of a cluster.
    for (const count of await Promise.all(keys.map((key) => redis.unlink(key)))) deleted += count;
  }
  return deleted;
}
