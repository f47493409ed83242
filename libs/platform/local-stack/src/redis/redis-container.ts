/**
 * Runs Redis in a container, on machines that have Docker or Podman but no Redis. `docker run` stays in the foreground
 * and is the child process, so the server has a log file and an exit like any other.
 */
import { execFile, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import { errorMessage } from '@seatlog/runtime';
import { LocalStackError } from '../local-stack-error.ts';
import { type ProcessSpecification, StackProcess } from '../managed-process.ts';
import { until } from '../until.ts';
import { findOnPath } from './program-path.ts';

export const REDIS_IMAGE = 'docker.io/library/redis:7-alpine';
const ENGINE_TIMEOUT_MS = 30_000;
const PULL_TIMEOUT_MS = 180_000;

const run = promisify(execFile);

/** A container that only publishes ports. Servers that join it reach each other on 127.0.0.1, as their clients do. */
export interface ContainerNetwork {
  readonly name: string;
  stop(): Promise<unknown>;
}

interface ServerOptions {
  /** Arguments of redis-server. */
  readonly args: readonly string[];
  /** Both are mounted at the same path. */
  readonly folder: string;
  readonly passwordFile: string;
  readonly port: number;
  readonly network?: ContainerNetwork | undefined;
}

type ContainerProcess = Pick<ProcessSpecification, 'command' | 'args' | 'environment' | 'sendSignal'>;

export class RedisContainers {
  /** Path of `docker` or `podman`. */
  readonly engine: string;
  /** Clients come from outside the container. The port is published only on loopback. */
  readonly settings = { bind: '0.0.0.0', 'protected-mode': 'no' } as const;
  readonly #environment: NodeJS.ProcessEnv;
  readonly #isRootless: boolean;

  private constructor(engine: string, environment: NodeJS.ProcessEnv, isRootless: boolean) {
    this.engine = engine;
    this.#environment = environment;
    this.#isRootless = isRootless;
  }

  /** Returns the first engine on the PATH that responds, and pulls the image if it is missing. */
  static async find(
    env: NodeJS.ProcessEnv,
    onProgress: (message: string) => void,
  ): Promise<RedisContainers | undefined> {
    for (const name of ['docker', 'podman']) {
      const engine = findOnPath([name], env['PATH'] ?? '');
      if (engine === undefined) continue;
      const info = await outputOf(engine, ['info'], env);
      if (info === undefined) continue;
      if ((await outputOf(engine, ['image', 'inspect', REDIS_IMAGE], env)) === undefined) {
        onProgress(`pulling ${REDIS_IMAGE} (once)`);
        await pull(engine, env);
      }
      return new RedisContainers(engine, env, /^\s*rootless(: true)?$/m.test(info));
    }
    return undefined;
  }

  server({ args, folder, passwordFile, port, network }: ServerOptions): ContainerProcess {
    const options = [
      ...(network === undefined ? [publish(port)] : [`--network=container:${network.name}`]),
      `--volume=${folder}:${folder}`,
      `--volume=${passwordFile}:${passwordFile}:ro`,
      // SELinux would deny access to the folder.
      '--security-opt=label=disable',
      // The files must belong to this user. With a rootless engine, that is the container's root.
      ...(this.#isRootless ? [] : [`--user=${process.getuid?.()}:${process.getgid?.()}`]),
      // The entry point of the image would change the owner of the files.
      '--entrypoint=redis-server',
    ];
    return this.#container(newName(), options, args);
  }

  async startNetwork(ports: readonly number[], dataDirectory: string): Promise<ContainerNetwork> {
    const name = newName();
    const isRunning = async (): Promise<boolean> =>
      (await outputOf(this.engine, ['inspect', '--format={{.State.Running}}', name], this.#environment))?.trim() ===
      'true';
    const holder = await new StackProcess({
      name: 'redis-network',
      // A shell that waits, because `sleep` as the first process would ignore SIGTERM.
      ...this.#container(
        name,
        [...ports.map(publish), '--entrypoint=sh'],
        ['-c', 'trap exit TERM; while sleep 1; do :; done'],
      ),
      dataDirectory,
      ready: (_, signal) => until('the container runs', isRunning, { signal, timeoutMs: Infinity }),
    }).start();
    return { name, stop: () => holder.stop() };
  }

  #container(name: string, options: readonly string[], args: readonly string[]): ContainerProcess {
    const env = this.#environment;
    return {
      command: this.engine,
      args: ['run', '--rm', `--name=${name}`, ...options, REDIS_IMAGE, ...args],
      environment: env,
      // The client cannot forward SIGKILL and SIGSTOP.
      sendSignal: (signal) =>
        spawnSync(this.engine, ['kill', `--signal=${signal}`, name], { env, timeout: ENGINE_TIMEOUT_MS }).status === 0,
    };
  }
}

const newName = (): string => `seatlog-redis-${randomUUID()}`;
const publish = (port: number): string => `--publish=127.0.0.1:${port}:${port}`;

/** Returns undefined if the command fails. */
function outputOf(engine: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<string | undefined> {
  return run(engine, args, { env, timeout: ENGINE_TIMEOUT_MS }).then(
    ({ stdout }) => stdout,
    () => undefined,
  );
}

async function pull(engine: string, env: NodeJS.ProcessEnv): Promise<void> {
  try {
    await run(engine, ['pull', '--quiet', REDIS_IMAGE], { env, timeout: PULL_TIMEOUT_MS });
  } catch (cause) {
    throw new LocalStackError('REDIS_FETCH_FAILED', `Cannot pull ${REDIS_IMAGE}: ${errorMessage(cause)}`, {
      hint: 'Check the network, or install Redis or Valkey.',
      cause,
    });
  }
}
