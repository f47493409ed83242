/**
 * Starts a Redis (or Valkey) server as a child process on 127.0.0.1, and resolves when it is ready. It never evicts
 * keys (`noeviction`), because seat locks are not a cache. A server that a killed process left running on the same
 * directory is ended first.
 */
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { Redis } from 'ioredis';
import { portOrFree } from '../free-port.ts';
import { type ChildServer, childServer, StackProcess } from '../managed-process.ts';
import { type Machine, onMachine } from '../network/machines.ts';
import { endOrphans } from '../process-file.ts';
import { until } from '../until.ts';
import type { ContainerNetwork } from './redis-container.ts';
import { redisProgram } from './redis-program.ts';

const PROBE_DEADLINE_MS = 1_000;

export interface RedisOptions {
  /** The data is in `<dataDirectory>/redis`, the log in `<dataDirectory>/logs`. */
  readonly dataDirectory: string;
  readonly port?: number;
  /** Keeps an append-only file, which is synced before each response. Default true; tests disable it. */
  readonly durable?: boolean;
  /** Number of numbered databases. Default 16. */
  readonly databases?: number;
  readonly password?: string;
  /** Further directives of redis.conf. */
  readonly settings?: Readonly<Record<string, string | number>>;
  /** Listens on this machine instead of 127.0.0.1. Needs a password. */
  readonly machine?: Machine | undefined;
  /** Used if Redis runs in a container. Default: a network of its own. */
  readonly network?: ContainerNetwork | undefined;
  readonly onProgress?: (message: string) => void;
  readonly signal?: AbortSignal;
}

export interface RedisServer extends ChildServer {
  readonly url: string;
  readonly port: number;
  /** Where the program comes from, for messages. */
  readonly origin: string;
}

export async function startRedis(options: RedisOptions): Promise<RedisServer> {
  const { durable = true, databases = 16, password = '', machine } = options;
  const host = machine?.address ?? '127.0.0.1';
  const dataDirectory = resolve(options.dataDirectory);
  const program = await redisProgram(options.onProgress);
  const folder = join(dataDirectory, 'redis');
  mkdirSync(folder, { recursive: true });
  // Redis creates its files with the usual umask.
  chmodSync(folder, 0o700);
  await endOrphans(dataDirectory, 'redis');
  // Other users can read a command line. The file is outside the folder, so that Redis also restarts without its data.
  const passwordFile = join(dataDirectory, 'redis-password.conf');
  writeFileSync(passwordFile, `requirepass ${JSON.stringify(password)}\n`, { mode: 0o600 });
  const port = await portOrFree(options.port, 'Redis');
  const settings: Readonly<Record<string, string | number>> = {
    bind: host,
    port,
    dir: folder,
    databases,
    'maxmemory-policy': 'noeviction',
    appendonly: durable ? 'yes' : 'no',
    // Redis has the only copy of a buyer's address until a worker has stored the order.
    appendfsync: 'always',
    // No snapshots, because the append-only file is the only persistence.
    save: '',
    daemonize: 'no',
    'protected-mode': 'yes',
    ...options.settings,
    ...program.container?.settings,
  };
  // `redis-cli` would send an empty name of a user, which Redis refuses.
  const url = `redis://${password === '' ? '' : `default:${encodeURIComponent(password)}@`}${host}:${port}`;
  const args = [passwordFile, ...Object.entries(settings).flatMap(([name, value]) => [`--${name}`, String(value)])];
  const child = new StackProcess({
    name: 'redis',
    ...(program.container?.server({ args, folder, passwordFile, port, network: options.network }) ?? {
      ...onMachine(machine, program.command, args),
      environment: { PATH: process.env['PATH'], LC_ALL: 'C', LD_LIBRARY_PATH: program.libraryPath },
    }),
    dataDirectory,
    workingDirectory: folder,
    ready: (_, signal) => until('Redis responds', () => pingRedis(url), { signal, timeoutMs: Infinity }),
  });
  await child.start(options.signal);
  return childServer(child, { url, port, origin: program.origin });
}

/** Rejects if the server does not respond, or with LOADING while it reads its file. */
export async function pingRedis(url: string): Promise<'PONG'> {
  const probe = new Redis(url, {
    lazyConnect: true,
    retryStrategy: () => null,
    connectTimeout: PROBE_DEADLINE_MS,
    enableReadyCheck: false,
  });
  // connect() only rejects with 'Connection is closed.'
  let cause: unknown;
  probe.on('error', (error) => {
    cause = error;
  });
  try {
    await probe.connect();
    return await probe.ping();
  } catch (error) {
    throw cause ?? error;
  } finally {
    probe.disconnect();
  }
}
