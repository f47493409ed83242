/** A real Redis server or cluster with a seat lock, for a test file. */
import { orderIdOf, requestFingerprint } from '@seatlog/booking';
import { startRedisCluster } from '@seatlog/local-stack';
import { testRedis } from '@seatlog/test-services';
import { describe } from 'vitest';
import { connectRedis, primariesOf, type RedisClient } from '../redis-connection.ts';
import { SeatLock, type SeatLockOptions } from '../seat-lock.ts';
import type { AcquireRequest, Attempt } from '../types.ts';
import { salesOf } from '../testing.ts';

export const EVENT = 'gala';
/** On a cluster, each of the three sections is on another node. */
export const seatIds = ['gala:A-1-1', 'gala:B-1-2', 'gala:B-1-3', 'gala:C-1-4'];
export const [SEAT, OTHER_SEAT, THIRD_SEAT, LAST_SEAT] = seatIds as [string, string, string, string];

export const topologies = ['single server', 'cluster'] as const;

type Topology = (typeof topologies)[number];

/** Defines a suite for each topology. A cluster takes seconds to start, so its suite has tags of its own. */
export function describeTopologies(
  name: string,
  { clusterTags }: { readonly clusterTags: string },
  define: (topology: Topology) => void,
): void {
  for (const topology of topologies) {
    describe(`${name} (${topology})`, { tags: topology === 'cluster' ? clusterTags : [] }, () => {
      define(topology);
    });
  }
}

type ConnectOptions = Partial<Pick<SeatLockOptions, 'lockTtlMs' | 'leaseMs' | 'basketHoldMs' | 'commandTimeoutMs'>>;

export interface SeatLockFixture extends AsyncDisposable {
  readonly lock: SeatLock;
  /** Separate connection, for reading keys and injecting faults. */
  readonly redis: RedisClient;
  readonly url: string;
  /** Deletes all keys. */
  flush(): Promise<void>;
  /** Deletes all keys and loads the seats. */
  reset(): Promise<void>;
  connect(options?: ConnectOptions): Promise<SeatLock>;
}

export async function seatLockFixture(topology: Topology = 'single server'): Promise<SeatLockFixture> {
  const services = topology === 'cluster' ? await startRedisCluster() : await testRedis();
  const url = 'url' in services ? services.url : services.redisUrl;
  const redis = await connectRedis({ url, clientName: 'test', commandTimeoutMs: 60_000 });
  const flush = async () => void (await Promise.all(primariesOf(redis).map((node) => node.flushdb())));
  const locks: SeatLock[] = [];
  const connect = async (options: ConnectOptions = {}) => {
    const lock = await SeatLock.connect({
      url,
      clientName: 'test',
      lockTtlMs: 60_000,
      // The machine may be busy with other tests. Only the outage tests check deadlines.
      commandTimeoutMs: 60_000,
      ...options,
    });
    locks.push(lock);
    return lock;
  };
  const lock = await connect();
  return {
    lock,
    redis,
    url,
    connect,
    flush,
    async reset() {
      await flush();
      await lock.reconcile(EVENT, seatIds, salesOf([]));
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(locks.map((each) => each.close()));
      redis.disconnect();
      await services[Symbol.asyncDispose]();
    },
  };
}

export function requestOf(sessionId: string, seats: readonly string[], idempotencyKey = 'key-1'): AcquireRequest {
  return {
    eventId: EVENT,
    sessionId,
    idempotencyKey,
    fingerprint: requestFingerprint(['POST', ...seats]),
    orderId: orderIdOf({ sessionId, eventId: EVENT, idempotencyKey }),
    seatIds: seats,
  };
}

export async function acquired(lock: SeatLock, request: AcquireRequest): Promise<Attempt> {
  const result = await lock.acquire(request);
  if (result.type !== 'acquired' && result.type !== 'resumed') throw new Error(`unexpected result: ${result.type}`);
  return result.attempt;
}

export { until } from '@seatlog/test-services';
