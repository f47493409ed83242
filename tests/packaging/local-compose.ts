/**
 * Runs the services of a Compose file as local processes, in the order of `depends_on`, with their commands and their
 * environment. Only addresses and the folders of volumes are replaced: each port of a container becomes a free port on
 * loopback. The embedded PostgreSQL and Redis stand for their images. Limits and read-only mounts do not apply.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  childEnvironment,
  CommandError,
  freePort,
  type ManagedProcess,
  type ProcessExit,
  StackProcess,
  startPostgres,
  startRedis,
  until,
} from '@seatlog/local-stack';
import { type ComposeFile, parseMount, parsePublishedPort, type Service } from '../repository/compose-file.ts';

export interface LocalImage {
  readonly workingDirectory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Used by services without a `command`. */
  readonly command: readonly string[];
}

export interface LocalComposeOptions {
  /** For volumes and logs. */
  readonly folder: string;
  readonly imageOf: (service: Service) => LocalImage | undefined;
  readonly signal?: AbortSignal;
  readonly print?: (line: string) => void;
}

const LOOPBACK = '127.0.0.1';
const READY_WITHIN_MS = 120_000;
/** More than the containers of the file listen on. */
const MAX_PORTS = 64;

export class LocalCompose {
  readonly #compose: ComposeFile;
  readonly #options: LocalComposeOptions;
  readonly #freePorts: number[];
  /** By `container:port`. The first container of a service has the name of the service. */
  readonly #ports = new Map<string, number>();
  readonly #starting = new Map<string, Promise<void>>();
  readonly #processes: ManagedProcess[] = [];

  private constructor(compose: ComposeFile, options: LocalComposeOptions, freePorts: number[]) {
    this.#compose = compose;
    this.#options = options;
    this.#freePorts = freePorts;
  }

  static async create(compose: ComposeFile, options: LocalComposeOptions): Promise<LocalCompose> {
    const ports = new Set<number>();
    while (ports.size < MAX_PORTS) ports.add(await freePort());
    return new LocalCompose(compose, options, [...ports]);
  }

  /** Resolves when the services and their dependencies are healthy, or have completed. */
  async up(names: readonly string[] = Object.keys(this.#compose.services)): Promise<void> {
    for (const name of names) if (!this.#starting.has(name)) this.#starting.set(name, this.#startService(name));
    await Promise.all(names.flatMap((name) => this.#starting.get(name) ?? []));
  }

  /** Stops the containers in the reverse order of their start, and returns how each has ended. */
  async down(): Promise<Readonly<Record<string, ProcessExit>>> {
    await Promise.allSettled(this.#starting.values());
    const exits: Record<string, ProcessExit> = {};
    for (const child of this.#processes.toReversed()) exits[child.name] = await child.stop();
    return exits;
  }

  portOf(container: string, port: number): number {
    const key = `${container}:${port}`;
    const local = this.#ports.get(key) ?? this.#freePorts.pop();
    if (local === undefined) throw new CommandError(`The containers use more than ${MAX_PORTS} ports`);
    this.#ports.set(key, local);
    return local;
  }

  /** Replaces the addresses in a text. `localhost` means a published port, and an IP address the container itself. */
  toLocal(text: string, container = ''): string {
    return text.replaceAll(/([a-z][\w.-]*|\d+(?:\.\d+){3}):(\d+)\b/g, (address, host: string, port: string) => {
      if (host === '0.0.0.0' || host === LOOPBACK) return `${LOOPBACK}:${this.portOf(container, Number(port))}`;
      if (host in this.#compose.services) return `${LOOPBACK}:${this.portOf(host, Number(port))}`;
      for (const [name, { ports = [] }] of Object.entries(this.#compose.services)) {
        const target = ports.map(parsePublishedPort).find(({ published }) => published === Number(port))?.target;
        if (host === 'localhost' && target !== undefined) return `${LOOPBACK}:${this.portOf(name, target)}`;
      }
      throw new CommandError(`${address} is neither a service nor a published port`);
    });
  }

  async #startService(name: string): Promise<void> {
    const service = this.#compose.services[name];
    if (service === undefined) throw new CommandError(`Unknown service ${name}`);
    await this.up(Object.keys(service.depends_on ?? {}));
    for (let number = 1; number <= (service.scale ?? 1); number += 1) {
      const container = number === 1 ? name : `${name}-${number}`;
      this.#processes.push(await this.#startContainer(container, service));
      this.#options.print?.(`  ✓ ${container}`);
    }
  }

  async #startContainer(name: string, service: Service): Promise<ManagedProcess> {
    const dataDirectory = this.#options.folder;
    const { image, environment = {}, command = [] } = service;
    if (image.startsWith('postgres:')) {
      const database = environment['POSTGRES_DB'] ?? 'postgres';
      return (await startPostgres({ dataDirectory, port: this.portOf(name, 5432), database })).process;
    }
    if (image.startsWith('redis:')) {
      const settings = Object.fromEntries(
        command.flatMap((word, index) =>
          word.startsWith('--') ? [[word.slice(2), command[index + 1] ?? ''] as const] : [],
        ),
      );
      return (await startRedis({ dataDirectory, port: this.portOf(name, 6379), settings })).process;
    }
    return this.#startOwn(name, service);
  }

  async #startOwn(name: string, service: Service): Promise<ManagedProcess> {
    const { folder, imageOf, signal } = this.#options;
    const image = imageOf(service);
    if (image === undefined) throw new CommandError(`Nothing stands for the image ${service.image}`);
    const local = (text: string): string => this.#withVolumes(this.toLocal(text, name), service);
    const [command = '', ...args] = (service.command ?? image.command).map(local);
    const variables = Object.entries(service.environment ?? {}).flatMap(([variable, value]) => {
      if (value === null) return [];
      if (variable.endsWith('_PORT')) return [[variable, String(this.portOf(name, Number(value)))] as const];
      return [[variable, value === '0.0.0.0' ? LOOPBACK : local(value)] as const];
    });
    const healthUrl = service.healthcheck?.test?.map(local).find((word) => word.startsWith('http://'));
    const isHealthy = async (): Promise<boolean> => healthUrl === undefined || (await fetch(healthUrl)).ok;
    const child = new StackProcess({
      name,
      command: command === 'node' ? process.execPath : command,
      args,
      environment: childEnvironment({ ...image.environment, ...Object.fromEntries(variables) }),
      dataDirectory: folder,
      workingDirectory: image.workingDirectory,
      ready: (_, aborted) => until(`${name} is healthy`, isHealthy, { signal: aborted }),
      readyWithinMs: READY_WITHIN_MS,
    });
    await child.start(signal);
    if (service.restart === 'no' && (await child.exited).code !== 0) {
      throw new CommandError(`${name} failed:\n${child.logTail()}`);
    }
    return child;
  }

  #withVolumes(text: string, { volumes = [] }: Service): string {
    let result = text;
    for (const { volume, folder } of volumes.map(parseMount)) {
      const local = join(this.#options.folder, 'volumes', volume);
      mkdirSync(local, { recursive: true });
      result = result.replaceAll(folder, local);
    }
    return result;
  }
}
