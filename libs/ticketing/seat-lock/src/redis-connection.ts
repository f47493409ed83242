/**
 * Creates a connection that fails fast. While Redis is unavailable, commands are rejected immediately instead of
 * queued. Commands time out, and are never resent automatically.
 *
 * The connection also follows a failover. It is replaced if the server stops responding without closing it, or if the
 * server has become a replica. The address is then resolved again.
 */
import type { EventEmitter } from 'node:events';
import { isIP } from 'node:net';
import { peerTimers } from '@seatlog/runtime';
import { Cluster, type Command, Redis, type RedisOptions } from 'ioredis';
import { isReply, replyCodeOf, SeatLockError, seatLockError } from './seat-lock-error.ts';

/** 6.0 is the version of Ubuntu 22.04, and the first with RESP3. */
const OLDEST_MAJOR_VERSION = 6;
/** Stays below one second, including one retry by the caller. */
export const COMMAND_TIMEOUT_MS = 400;
/** After a command has timed out, its connection is closed if it receives no data for this many further timeouts. */
const MAX_SILENT_TIMEOUTS = 1.5;
const CONNECT_TIMEOUT_MS = 2000;
const MAX_RECONNECT_PAUSE_MS = 500;
/** A node that has failed sends no redirection, so the client has to ask the others for its successor. */
const SLOTS_REFRESH_MS = 2000;
const KEYS_PER_SCAN = 1000;

export type RedisClient = Redis | Cluster;

export interface RedisConnectionOptions {
  /** A single server, or a node of a Redis Cluster. Each parameter `addr=host:port` names another node to start from. */
  readonly url: string;
  /** Shown in CLIENT LIST. */
  readonly clientName: string;
  readonly commandTimeoutMs?: number;
  /** Called when the connection fails, for logging. It reconnects automatically. */
  readonly onConnectionError?: (error: Error) => void;
}

/** Asks the server whether it is a node of a cluster. Every error is a `SeatLockError`. */
export async function connectRedis(options: RedisConnectionOptions): Promise<RedisClient> {
  const commandTimeout = options.commandTimeoutMs ?? COMMAND_TIMEOUT_MS;
  const settings = {
    connectionName: options.clientName,
    connectTimeout: CONNECT_TIMEOUT_MS,
    autoResendUnfulfilledCommands: false,
    maxRetriesPerRequest: 0,
  } satisfies RedisOptions;
  const report = options.onConnectionError ?? (() => {});
  const otherNodes = new URL(options.url).searchParams.getAll('addr');
  const server = new Redis(options.url, {
    ...settings,
    lazyConnect: true,
    enableOfflineQueue: false,
    reconnectOnError: (error: Error) => replyCodeOf(error.message) === 'READONLY',
    retryStrategy: reconnectPause,
  }).on('error', report);
  const prepare = (node: Redis): void => {
    sendServerName(node);
    wrapCommands(node, commandTimeout);
  };
  prepare(server);
  let redis: RedisClient = server;
  try {
    if (otherNodes.length === 0) await connect(server);
    if (otherNodes.length > 0 || (await server.info('cluster')).includes('cluster_enabled:1')) {
      server.disconnect();
      redis = createCluster(server, otherNodes, settings)
        .on('+node', prepare)
        .on('error', report)
        .on('node error', report);
      await connect(redis);
    }
    await Promise.all(primariesOf(redis).map(assertSuitable));
    return redis;
  } catch (error) {
    redis.disconnect();
    throw seatLockError(error);
  }
}

/**
 * ioredis reports the cause of a failed connection only as an event. It even continues on database 0 if the server
 * rejects the database in the URL.
 */
async function connect(redis: RedisClient): Promise<void> {
  const errors: Error[] = [];
  const collect = (error: Error): void => void errors.push(error);
  const event = redis.isCluster ? 'node error' : 'error';
  const events: EventEmitter = redis;
  events.on(event, collect);
  try {
    await redis.connect();
  } catch (error) {
    throw errors.find(isReply) ?? errors[0] ?? error;
  } finally {
    events.off(event, collect);
  }
  const refusal = errors.find(isReply);
  if (refusal !== undefined && !redis.isCluster) throw refusal;
}

/** Proxies of managed services route by the server name (SNI), which ioredis omits. It must not be an IP address. */
function sendServerName({ options }: Redis): void {
  const { tls, host = '' } = options;
  if (tls) options.tls = isIP(host) === 0 ? { servername: host } : {};
}

function wrapCommands(redis: Redis, timeoutMs: number): void {
  const send = redis.sendCommand.bind(redis);
  const startTimeout = commandTimeouts(redis, timeoutMs);
  redis.sendCommand = (command, stream) => {
    corkForThisTurn(redis);
    startTimeout(command);
    return send(command, stream);
  };
}

/** Replaces the options `commandTimeout` and `socketTimeout` of ioredis, which also fire when this process lags. */
function commandTimeouts(redis: Redis, timeoutMs: number): (command: Command) => void {
  const silenceMs = Math.ceil(timeoutMs * MAX_SILENT_TIMEOUTS);
  let isWatching = false;
  const closeIfSilent = (): void => {
    if (isWatching || (redis.status !== 'ready' && redis.status !== 'connect')) return;
    const { stream } = redis;
    const { bytesRead } = stream;
    isWatching = true;
    peerTimers.schedule(silenceMs, () => {
      isWatching = false;
      if (stream.bytesRead === bytesRead) stream.destroy(new Error(`No data for ${timeoutMs + silenceMs} ms`));
    });
  };
  return (command) => {
    const cancel = peerTimers.schedule(timeoutMs, () => {
      command.reject(new Error('Command timed out'));
      closeIfSilent();
    });
    void command.promise.then(cancel, cancel);
  };
}

/** Writes the commands of one turn of the event loop together, which saves system calls here and in Redis. */
function corkForThisTurn({ status, stream }: Redis): void {
  if (status !== 'ready' || stream.writableCorked > 0) return;
  stream.cork();
  setImmediate(() => stream.uncork());
}

export function primariesOf(redis: RedisClient): readonly Redis[] {
  return redis instanceof Cluster ? redis.nodes('master') : [redis];
}

/** Yields the matching keys of all primaries in pages. A key can appear several times. */
export async function* scanKeys(redis: RedisClient, filter: { match: string; type?: string }): AsyncIterable<string[]> {
  for (const node of primariesOf(redis)) yield* node.scanStream({ ...filter, count: KEYS_PER_SCAN });
}

/** Uses the credentials of `seed` for all nodes. */
function createCluster(seed: Redis, otherNodes: readonly string[], settings: object): Cluster {
  const { host, port, username, password, tls } = seed.options;
  return new Cluster([{ host, port }, ...otherNodes], {
    redisOptions: { ...settings, username, password, tls },
    lazyConnect: true,
    enableOfflineQueue: false,
    // With the check, `connect` would neither resolve nor reject while the cluster is down.
    enableReadyCheck: false,
    // 0 rejects the command instead of sending it again.
    retryDelayOnFailover: 0,
    retryDelayOnClusterDown: 0,
    slotsRefreshInterval: SLOTS_REFRESH_MS,
    slotsRefreshTimeout: CONNECT_TIMEOUT_MS,
    clusterRetryStrategy: reconnectPause,
    // Keeps host names, because TLS verifies them.
    dnsLookup: (name, resolved) => resolved(null, name),
  });
}

function reconnectPause(attempt: number): number {
  return Math.min(50 * attempt, MAX_RECONNECT_PAUSE_MS);
}

async function assertSuitable(redis: Redis): Promise<void> {
  const info = await redis.info();
  assertSupportedVersion(info);
  assertNoEviction(info);
}

/** Valkey reports the version of Redis that it is compatible with. A server that hides its version is accepted. */
function assertSupportedVersion(info: string): void {
  const version = /^redis_version:(\S+)/m.exec(info)?.[1] ?? '';
  if (Number.parseInt(version, 10) < OLDEST_MAJOR_VERSION) {
    throw new SeatLockError(
      'REDIS_TOO_OLD',
      `Redis ${version} is too old: the oldest supported version is ${OLDEST_MAJOR_VERSION}.0`,
      'Install a newer Redis or Valkey, or set REDIS_URL to one.',
    );
  }
}

/**
 * A Redis server that evicts keys could silently remove seat locks, and two buyers could then pay for the same seat.
 */
function assertNoEviction(info: string): void {
  const policy = /^maxmemory_policy:(\S+)/m.exec(info)?.[1];
  if (policy === 'noeviction') return;
  throw new SeatLockError(
    'REDIS_EVICTS',
    `Redis has maxmemory-policy ${policy ?? 'unknown'} and may evict seat locks`,
    'Set maxmemory-policy to noeviction, or give the seat lock a Redis of its own.',
  );
}
