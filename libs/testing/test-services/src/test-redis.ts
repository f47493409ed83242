/**
 * Assigns one numbered Redis database to each caller. On our own server, a counter assigns them. On an external
 * server, only empty databases are used, and existing data is never deleted. Publish/subscribe channels do not belong
 * to a database, so all callers of a run share them.
 */
import { Redis } from 'ioredis';
import { LocalStackError } from '@seatlog/local-stack';
import { REDIS_DATABASES, type SharedServers } from './service-host.ts';

const COUNTER = 'seatlog:test-databases';
const CLAIM = 'seatlog:test-claim';

export async function claimRedisDatabase(servers: SharedServers): Promise<string> {
  const redis = new Redis(servers.redisUrl, { maxRetriesPerRequest: 1 });
  try {
    const number = servers.type === 'external' ? await claimEmpty(redis) : await claimNext(redis);
    const url = new URL(servers.redisUrl);
    url.pathname = `/${number}`;
    return url.href;
  } finally {
    redis.disconnect();
  }
}

export async function releaseRedisDatabase(redisUrl: string): Promise<void> {
  const redis = new Redis(redisUrl, { maxRetriesPerRequest: 1 });
  try {
    await redis.flushdb();
  } finally {
    redis.disconnect();
  }
}

/** Database 0 contains the counter. */
async function claimNext(redis: Redis): Promise<number> {
  const number = await redis.incr(COUNTER);
  if (number >= REDIS_DATABASES) throw noFreeDatabase(`all ${REDIS_DATABASES} have been used in this run`);
  return number;
}

async function claimEmpty(redis: Redis): Promise<number> {
  const [, count = '16'] = (await redis.config('GET', 'databases')) as readonly string[];
  for (let number = 1; number < Number(count); number += 1) {
    await redis.select(number);
    if ((await redis.dbsize()) > 0) continue;
    const claimed = await redis.set(CLAIM, process.pid, 'NX');
    if (claimed === 'OK') return number;
  }
  throw noFreeDatabase('none of the numbered databases in REDIS_URL is empty');
}

function noFreeDatabase(reason: string): LocalStackError {
  return new LocalStackError('NO_FREE_REDIS_DATABASE', `No Redis database available: ${reason}`, {
    hint: 'Call stop() on services that are not needed, or start Redis with a larger --databases.',
  });
}
