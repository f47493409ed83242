/** testcontainers is imported dynamically, because it is large and most test runs do not need it. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { StartedTestContainer } from 'testcontainers';
import { REDIS_IMAGE } from '@seatlog/local-stack';
import type { RunningServers } from './service-host.ts';

const POSTGRES_IMAGE = 'postgres:18-alpine';
const POSTGRES_PORT = 5432;
const REDIS_PORT = 6379;

/**
 * Returns null if a container engine is available, otherwise the reason why not. testcontainers is loaded only if
 * there are signs of an engine.
 */
export async function probeContainerEngine(): Promise<string | null> {
  const runtimeFolder = process.env['XDG_RUNTIME_DIR'] ?? `/run/user/${process.getuid?.() ?? 0}`;
  const signsOfDocker = [
    '/var/run/docker.sock',
    join(homedir(), '.docker/run/docker.sock'),
    join(homedir(), '.docker/desktop/docker.sock'),
    join(runtimeFolder, 'docker.sock'),
    join(homedir(), '.testcontainers.properties'),
  ];
  const configured = ['DOCKER_HOST', 'TESTCONTAINERS_HOST_OVERRIDE'].some((name) => process.env[name] !== undefined);
  if (!configured && !signsOfDocker.some((file) => existsSync(file))) {
    const podman = join(runtimeFolder, 'podman/podman.sock');
    if (!existsSync(podman)) return 'no Docker or Podman socket found, and DOCKER_HOST is not set';
    // testcontainers does not look for this socket.
    process.env['DOCKER_HOST'] = `unix://${podman}`;
  }
  const { getContainerRuntimeClient } = await import('testcontainers');
  try {
    await getContainerRuntimeClient();
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

export async function startContainers(redisDatabases: number): Promise<RunningServers> {
  const { GenericContainer, Wait } = await import('testcontainers');
  const starting = [
    new GenericContainer(POSTGRES_IMAGE)
      .withEnvironment({ POSTGRES_USER: 'seatlog', POSTGRES_HOST_AUTH_METHOD: 'trust' })
      .withCommand(['-c', 'fsync=off', '-c', 'max_connections=200'])
      .withExposedPorts(POSTGRES_PORT)
      // The image starts the server twice and is ready after the second start.
      .withWaitStrategy(Wait.forLogMessage('database system is ready to accept connections', 2))
      .start(),
    new GenericContainer(REDIS_IMAGE)
      .withCommand([
        'redis-server',
        '--save',
        '',
        '--maxmemory-policy',
        'noeviction',
        '--databases',
        String(redisDatabases),
      ])
      .withExposedPorts(REDIS_PORT)
      .start(),
  ] as const;
  const outcomes = await Promise.allSettled(starting);
  const started = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
  const stop = async (): Promise<void> => void (await Promise.all(started.map((container) => container.stop())));
  const failed = outcomes.find((outcome) => outcome.status === 'rejected');
  const [postgres, redis] = started;
  if (failed !== undefined || postgres === undefined || redis === undefined) {
    await stop();
    throw failed?.reason;
  }
  return {
    adminUrl: `postgres://seatlog@${addressOf(postgres, POSTGRES_PORT)}/postgres`,
    redisUrl: `redis://${addressOf(redis, REDIS_PORT)}`,
    description: `${POSTGRES_IMAGE}, ${REDIS_IMAGE}`,
    stop,
  };
}

function addressOf(container: StartedTestContainer, port: number): string {
  return `${container.getHost()}:${container.getMappedPort(port)}`;
}
