/**
 * Owns the PostgreSQL and Redis servers of a test run. They start with the first request, so a run that contains only
 * unit tests starts none.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  endOrphans,
  isLock,
  layoutDirectory,
  startPostgres,
  startRedis,
  tryLock,
  wipeDataDirectory,
} from '@seatlog/local-stack';
import { requireExternal, startTestServices, type TestServicesType } from './test-services-choice.ts';
import { probeContainerEngine, startContainers } from './containers.ts';
import { dropDatabases } from './test-database.ts';

/** Each caller gets one numbered Redis database. A run cannot have more callers than this. */
export const REDIS_DATABASES = 4096;

export interface RunningServers {
  readonly adminUrl: string;
  readonly redisUrl: string;
  /** Where the servers come from, for messages. */
  readonly description: string;
  stop(): Promise<void>;
}

/** Connection details for callers in other processes. */
export interface SharedServers {
  readonly type: TestServicesType;
  readonly adminUrl: string;
  readonly redisUrl: string;
  /** Part of the name of every database in this run. */
  readonly runId: string;
}

export class ServiceHost {
  readonly #runId = randomUUID().replaceAll('-', '').slice(0, 12);
  readonly #log: (line: string) => void;
  readonly #environment: Readonly<Record<string, string | undefined>>;
  #starting: Promise<{ shared: SharedServers; running: RunningServers }> | undefined;

  constructor(log: (line: string) => void, environment: Readonly<Record<string, string | undefined>> = process.env) {
    this.#log = log;
    this.#environment = environment;
  }

  async servers(): Promise<SharedServers> {
    this.#starting ??= this.#start();
    return (await this.#starting).shared;
  }

  async stop(): Promise<void> {
    const started = await this.#starting?.catch(() => undefined);
    this.#starting = undefined;
    if (started === undefined) return;
    if (started.shared.type === 'external') await dropDatabases(started.shared);
    await started.running.stop();
  }

  async #start(): Promise<{ shared: SharedServers; running: RunningServers }> {
    const start = (chosen: TestServicesType): Promise<RunningServers> => this.#run(chosen);
    const { type, reason, running } = await startTestServices(this.#environment, probeContainerEngine, start);
    this.#log(`test services: ${type} (${reason}): ${running.description}`);
    const { adminUrl, redisUrl } = running;
    return { shared: { type, adminUrl, redisUrl, runId: this.#runId }, running };
  }

  #run(type: TestServicesType): Promise<RunningServers> {
    switch (type) {
      case 'containers':
        return startContainers(REDIS_DATABASES);
      case 'embedded':
        return startEmbedded(join(layoutDirectory('test-services'), this.#runId), this.#log);
      case 'external': {
        const { databaseUrl, redisUrl } = requireExternal(this.#environment);
        const stop = (): Promise<void> => Promise.resolve();
        return Promise.resolve({ adminUrl: databaseUrl, redisUrl, description: 'external servers', stop });
      }
      default:
        return Promise.reject(new Error(`unknown type of test services: ${String(type satisfies never)}`));
    }
  }
}

async function startEmbedded(folder: string, log: (line: string) => void): Promise<RunningServers> {
  await removeKilledRuns(join(folder, '..'));
  const lock = tryLock(`${folder}.lock`);
  if (!isLock(lock)) throw new Error(`${folder} is in use`);
  mkdirSync(folder, { recursive: true });
  const outcomes = await Promise.allSettled([
    startPostgres({ dataDirectory: folder, durable: false }),
    startRedis({ dataDirectory: folder, durable: false, databases: REDIS_DATABASES, onProgress: log }),
  ]);
  const [postgres, redis] = outcomes;
  const stop = async (): Promise<void> => {
    const started = outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    await Promise.all(started.map((server) => server.stop()));
    wipeDataDirectory(folder);
    lock.release();
  };
  if (postgres.status === 'fulfilled' && redis.status === 'fulfilled') {
    return {
      adminUrl: postgres.value.adminUrl,
      redisUrl: redis.value.url,
      description: `PostgreSQL from npm, Redis: ${redis.value.origin}`,
      stop,
    };
  }
  await stop();
  throw outcomes.find((outcome) => outcome.status === 'rejected')?.reason;
}

/** Removes the servers and folders of runs whose process was killed. */
async function removeKilledRuns(parent: string): Promise<void> {
  mkdirSync(parent, { recursive: true });
  for (const file of readdirSync(parent).filter((name) => name.endsWith('.lock'))) {
    const lock = tryLock(join(parent, file));
    if (!isLock(lock)) continue;
    const folder = join(parent, file.slice(0, -'.lock'.length));
    await endOrphans(folder);
    wipeDataDirectory(folder);
    lock.release();
  }
}
