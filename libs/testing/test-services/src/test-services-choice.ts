/**
 * Selects the PostgreSQL and Redis servers for tests: `TEST_SERVICES=auto|containers|embedded|external`. `auto` uses
 * containers if they can be started, otherwise embedded servers. `external` uses DATABASE_URL and
 * REDIS_URL. `auto` never does, because they may refer to data that must be kept.
 */
import { errorMessage } from '@seatlog/runtime';
import { LocalStackError } from '@seatlog/local-stack';

export type TestServicesType = 'containers' | 'embedded' | 'external';

export interface TestServicesChoice {
  readonly type: TestServicesType;
  readonly reason: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

export async function chooseTestServices(
  environment: Environment,
  /** Returns null if a container engine is available, otherwise the reason why not. */
  probeEngine: () => Promise<string | null>,
): Promise<TestServicesChoice> {
  const requested = environment['TEST_SERVICES'] ?? 'auto';
  switch (requested) {
    case 'embedded':
      return { type: 'embedded', reason: 'TEST_SERVICES=embedded' };
    case 'external':
      requireExternal(environment);
      return { type: 'external', reason: 'TEST_SERVICES=external' };
    case 'containers': {
      const missing = await probeEngine();
      if (missing === null) return { type: 'containers', reason: 'TEST_SERVICES=containers' };
      throw new LocalStackError('NO_CONTAINER_ENGINE', `No container engine available: ${missing}`, {
        hint: 'Start Docker or Podman, or use TEST_SERVICES=embedded.',
      });
    }
    case 'auto': {
      const missing = await probeEngine();
      return missing === null
        ? { type: 'containers', reason: 'a container engine is available' }
        : { type: 'embedded', reason: `no container engine: ${missing}` };
    }
    default:
      throw new LocalStackError('TEST_SERVICES_INVALID', `Unknown value: TEST_SERVICES=${requested}`, {
        hint: 'Use auto, containers, embedded or external.',
      });
  }
}

/** Starts the chosen servers. An engine that responds may still fail to pull an image or to run a container. */
export async function startTestServices<T>(
  environment: Environment,
  probeEngine: () => Promise<string | null>,
  start: (type: TestServicesType) => Promise<T>,
): Promise<TestServicesChoice & { readonly running: T }> {
  const choice = await chooseTestServices(environment, probeEngine);
  try {
    return { ...choice, running: await start(choice.type) };
  } catch (cause) {
    if (choice.type !== 'containers') throw cause;
    const reason = `containers could not start: ${errorMessage(cause)}`;
    if (environment['TEST_SERVICES'] !== 'containers')
      return { type: 'embedded', reason, running: await start('embedded') };
    throw new LocalStackError('NO_CONTAINER_ENGINE', `The ${reason}`, { hint: 'Use TEST_SERVICES=embedded.', cause });
  }
}

export interface ExternalUrls {
  readonly databaseUrl: string;
  readonly redisUrl: string;
}

export function requireExternal(environment: Environment): ExternalUrls {
  const databaseUrl = environment['DATABASE_URL'];
  const redisUrl = environment['REDIS_URL'];
  if (databaseUrl === undefined || redisUrl === undefined) {
    const missing = databaseUrl === undefined ? 'DATABASE_URL' : 'REDIS_URL';
    throw new LocalStackError('TEST_SERVICES_INVALID', `TEST_SERVICES=external requires ${missing}`, {
      hint: 'Set both DATABASE_URL and REDIS_URL. The user in DATABASE_URL must be allowed to create databases.',
    });
  }
  return { databaseUrl, redisUrl };
}
