/**
 * PostgreSQL and Redis for a test file:
 *
 *     const services = await testServices({ template: { name: 'booking', prepare: migrate } });
 *     // services.databaseUrl and services.redisUrl belong to this caller only.
 *     await services.stop();
 *
 * With the global setup (`vitest-global-setup.ts`), all callers of a Vitest run share one pair of servers. Without it,
 * each process starts its own pair, which ends with the process.
 */
import { LocalStackError, type LocalStackErrorCode } from '@seatlog/local-stack';
import type { TestServicesType } from './test-services-choice.ts';
import { ServiceHost, type SharedServers } from './service-host.ts';
import { createTestDatabase, type DatabaseTemplate, dropTestDatabase } from './test-database.ts';
import { claimRedisDatabase, releaseRedisDatabase } from './test-redis.ts';

/** Environment variable with the URL of the service host. The global setup sets it for the workers. */
export const HOST_VARIABLE = 'SEATLOG_TEST_SERVICES';

export interface TestServicesOptions {
  /** Initial state of the database. Default: empty. */
  readonly template?: DatabaseTemplate;
}

export interface TestServices extends AsyncDisposable {
  readonly type: TestServicesType;
  /** Database that belongs to this caller only. */
  readonly databaseUrl: string;
  /** Numbered Redis database that belongs to this caller only. */
  readonly redisUrl: string;
  /** Drops both databases and closes open connections to them. */
  stop(): Promise<void>;
}

export async function testServices(options: TestServicesOptions = {}): Promise<TestServices> {
  const servers = await sharedServers();
  const databaseUrl = await createTestDatabase(servers, options.template);
  const redisUrl = await claimRedisDatabase(servers);
  const stop = async (): Promise<void> => {
    await Promise.all([dropTestDatabase(servers, databaseUrl), releaseRedisDatabase(redisUrl)]);
  };
  return { type: servers.type, databaseUrl, redisUrl, stop, [Symbol.asyncDispose]: stop };
}

/** For a caller that needs no PostgreSQL database, whose creation takes most of the time of `testServices`. */
export async function testRedis(): Promise<Omit<TestServices, 'databaseUrl'>> {
  const servers = await sharedServers();
  const redisUrl = await claimRedisDatabase(servers);
  const stop = (): Promise<void> => releaseRedisDatabase(redisUrl);
  return { type: servers.type, redisUrl, stop, [Symbol.asyncDispose]: stop };
}

/** HTTP response of the service host. */
export type HostResponse =
  | { readonly servers: SharedServers }
  | { readonly code: LocalStackErrorCode; readonly problem: string; readonly hint: string }
  | { readonly message: string };

let ownHost: ServiceHost | undefined;

async function sharedServers(): Promise<SharedServers> {
  const address = process.env[HOST_VARIABLE];
  if (address === undefined) {
    // The exit guard ends the servers with this process.
    ownHost ??= new ServiceHost((line) => process.stderr.write(`${line}\n`));
    return ownHost.servers();
  }
  const response = await fetch(address);
  const body = (await response.json()) as HostResponse;
  if ('servers' in body) return body.servers;
  if ('message' in body) throw new Error(body.message);
  throw new LocalStackError(body.code, body.problem, { hint: body.hint });
}
