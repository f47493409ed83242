/**
 * Starts all servers and apps of the ticketing system on this machine. The parts in one line start concurrently:
 *
 *     PostgreSQL, Redis, brokers
 *     migrations (when PostgreSQL is ready), topics (when the brokers are ready)
 *     seed
 *     apps
 *
 * Resolves when everything is ready. If a part fails or the signal fires, stops everything that has started and then
 * rejects. Only one stack can run on a data directory.
 */
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { shopServices } from '@seatlog/contracts';
import type { Simulated } from '@seatlog/view-contracts';
import {
  adoptExternalCluster,
  combinedNodes,
  findExternalCluster,
  forgetExternalCluster,
  freePort,
  layoutDirectory,
  LocalStackError,
  localUrl,
  type ManagedProcess,
  postgresVariables,
  securityVariables,
  separateNodes,
  startApp,
  startCluster,
  startPostgres,
  startRedis,
  waitForAll,
} from '@seatlog/local-stack';
import { checkApiCount, planApis } from './api-processes.ts';
import { borrowCluster } from './borrowed-cluster.ts';
import type { BrowserUrls } from './browser-urls.ts';
import { NOTHING_SIMULATED, simulatedFile, writeSimulated } from './simulated.ts';
import { StackFolder } from './stack-folder.ts';
import { removeStackFile, writeStackFile } from './stack-file.ts';
import { STOP_RANK, StackProcesses } from './stack-parts.ts';
import type { ServiceEndpoints, Stack, StackEndpoints, StackOptions, StackProgress } from './stack-types.ts';

const CONTROLLER_ID = 100;
const REPORT_SLOW_STEPS_MS = 30_000;

/** By service. */
type HttpPorts = Readonly<Record<string, number> & { 'booking-api': number }>;

export async function startStack(options: StackOptions): Promise<Stack> {
  const { brokers = 1, fresh = false, signal } = options;
  checkApiCount(options.apis ?? 1);
  // Each layout has its own directory, so that changing the number of brokers never affects existing data.
  const layout = brokers === 1 ? 'one-node' : `${brokers}-nodes`;
  const dataDirectory = resolve(options.dataDirectory ?? layoutDirectory(layout));
  const folder = StackFolder.claim(dataDirectory);
  const parts = new StackProcesses();
  let borrowed: AsyncDisposable | undefined;
  const release = async (): Promise<void> => {
    removeStackFile(dataDirectory);
    await parts.stop();
    await borrowed?.[Symbol.asyncDispose]();
    folder.release();
  };
  try {
    signal?.throwIfAborted();
    const { external, restores = false } = options;
    if (external?.isBorrowed && external.brokers !== undefined) {
      const warn = (detail: string): void => options.onProgress?.({ step: 'BROKERS', state: 'started', detail });
      borrowed = await borrowCluster(external.brokers, options.steps ? 'shop' : 'service', warn);
    }
    const report = (detail: string): void => options.onProgress?.({ step: 'PostgreSQL', state: 'started', detail });
    const kept = fresh ? findExternalCluster(dataDirectory) : undefined;
    if (kept !== undefined)
      report(`the database of an earlier release in ${kept} is outside the data folder, so it stays`);
    await folder.prepare(brokers, fresh);
    if (fresh) forgetExternalCluster(dataDirectory);
    if (external?.databaseUrl === undefined) {
      await adoptExternalCluster(dataDirectory, report);
      if (!restores) folder.checkDatabase(external?.brokers !== undefined);
    }
    const starter = new StackStarter(options, dataDirectory, folder, parts);
    starter.simulate(options.simulated ?? {});
    const endpoints = await starter.run();
    const pids = [...parts.processes].map(([name, process]) => [name, process.pid] as const);
    writeStackFile(dataDirectory, { endpoints, processes: Object.fromEntries(pids) });
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> => (stopping ??= release());
    return {
      dataDirectory,
      endpoints,
      processes: parts.processes,
      cluster: parts.cluster,
      get simulated() {
        return starter.simulated;
      },
      simulate: (change) => starter.simulate(change),
      addWorker: () => starter.addWorker(),
      stop,
      [Symbol.asyncDispose]: stop,
    };
  } catch (error) {
    await release();
    throw error;
  }
}

class StackStarter {
  simulated = NOTHING_SIMULATED;
  readonly #options: StackOptions;
  readonly #dataDirectory: string;
  readonly #folder: StackFolder;
  readonly #parts: StackProcesses;
  readonly #failure = new AbortController();
  /** Aborts when the caller cancels or a part has failed, so that the other parts stop starting. */
  readonly #signal: AbortSignal;
  #appEnvironment: Readonly<Record<string, string>> = {};
  #workers: number;
  readonly #stepsInFlight = new Set<string>();

  constructor(options: StackOptions, dataDirectory: string, folder: StackFolder, parts: StackProcesses) {
    const { signal } = options;
    this.#options = options;
    this.#dataDirectory = dataDirectory;
    this.#folder = folder;
    this.#parts = parts;
    this.#workers = options.workers ?? 1;
    this.#signal = AbortSignal.any([this.#failure.signal, ...(signal === undefined ? [] : [signal])]);
  }

  async run(): Promise<StackEndpoints> {
    const reports = setInterval(() => this.#reportSlowSteps(), REPORT_SLOW_STEPS_MS);
    return this.#startAll().finally(() => clearInterval(reports));
  }

  async #startAll(): Promise<StackEndpoints> {
    const cluster = this.#brokersWithTopics();
    const [databaseUrl, redisUrl, { brokers, brokerHttpUrls }] = await this.#waitForAll([
      this.#migratedDatabase(async () => (await cluster).brokers),
      this.#redis(),
      cluster,
    ]);
    const services = { databaseUrl, redisUrl, brokers };
    const { steps } = this.#options;
    if (steps) await this.#step('seed', () => steps.seed(services, this.#dataDirectory));
    const { OPERATOR_SECRET, DOOR_SECRET } = this.#options.appEnvironment ?? {};
    const secrets = {
      operatorSecret: OPERATOR_SECRET ?? this.#folder.secret('operator'),
      doorSecret: DOOR_SECRET ?? this.#folder.secret('door'),
    };
    const ports = await this.#httpPorts();
    const apps = steps ? await this.#apps({ ...services, ...secrets }, brokerHttpUrls, ports) : {};
    const bookingApiUrl = localUrl(ports['booking-api']);
    const paymentSimulatorUrl = apps['payment-simulator'];
    const urls = { bookingApiUrl, apps, ...(paymentSimulatorUrl === undefined ? {} : { paymentSimulatorUrl }) };
    return { ...services, brokerHttpUrl: brokerHttpUrls[0] ?? null, brokerHttpUrls, ...urls, ...secrets };
  }

  simulate(change: Partial<Simulated>): void {
    const next = { ...this.simulated, ...change };
    if (next.replicaDistanceMs > 0 && !this.#hasDistance)
      throw new LocalStackError(
        'CANNOT_SIMULATE',
        'A replica distance needs several brokers that Seatlog has started',
        { hint: 'Start three brokers, and do not set BROKERS.' },
      );
    if (next.workPerSeatMs > 0 && this.#options.simulated?.workPerSeatMs === undefined)
      throw new LocalStackError('CANNOT_SIMULATE', 'The workers were started without work per seat', {
        hint: 'Pass simulated.workPerSeatMs at the start.',
      });
    writeSimulated(this.#dataDirectory, next);
    this.simulated = next;
    if (this.#parts.cluster !== null) this.#parts.cluster.faults.distanceMs = next.replicaDistanceMs;
  }

  get #hasDistance(): boolean {
    const { simulated, brokers = 1, external } = this.#options;
    return simulated?.replicaDistanceMs !== undefined && brokers > 1 && external?.brokers === undefined;
  }

  /** It is no static member, so that it hands its partitions over as soon as it stops. */
  async addWorker(): Promise<ManagedProcess> {
    const app = 'reservation-worker';
    const name = `${app}-${++this.#workers}`;
    const environment = { ...this.#appEnvironment, CLIENT_ID: name };
    const server = await startApp({ ...this.#child(), app, name, environment });
    this.#parts.add(server.process, STOP_RANK.app);
    return server.process;
  }

  async #migratedDatabase(waitForBrokers: () => Promise<string>): Promise<string> {
    const { external, ports, durable = true, syncs = durable, temporary = false, steps } = this.#options;
    let databaseUrl = external?.databaseUrl;
    if (databaseUrl === undefined) {
      const password = this.#options.storePassword ?? this.#folder.secret('postgres');
      const server = await this.#step('PostgreSQL', () =>
        startPostgres({ ...this.#child(ports?.postgres), durable, syncs, temporary, password }),
      );
      this.#parts.add(server.process, STOP_RANK.store);
      databaseUrl = server.url;
    }
    const url = databaseUrl;
    if (steps) await this.#step('migrations', () => steps.migrate({ databaseUrl: url }, waitForBrokers));
    return url;
  }

  async #redis(): Promise<string> {
    const { external, ports, durable = true, syncs = durable } = this.#options;
    if (external?.redisUrl !== undefined) return external.redisUrl;
    const onProgress = (detail: string): void => this.#report({ step: 'Redis', state: 'started', detail });
    const password = this.#options.storePassword ?? this.#folder.secret('redis');
    const options = {
      ...this.#child(ports?.redis),
      durable,
      password,
      onProgress,
      settings: syncs ? {} : { appendfsync: 'no' },
    };
    const server = await this.#step('Redis', () => startRedis(options));
    this.#parts.add(server.process, STOP_RANK.store);
    return server.url;
  }

  async #brokersWithTopics(): Promise<{ brokers: string; brokerHttpUrls: readonly string[] }> {
    const { external, steps } = this.#options;
    if (external?.brokers !== undefined) {
      const { brokers } = external;
      const replicationFactor = brokers.split(',').length;
      if (steps) await this.#step('topics', () => steps.createTopics({ brokers, replicationFactor }));
      return { brokers, brokerHttpUrls: [] };
    }
    const { brokers: count = 1, ports, proxied = false, durable = true, syncs = durable } = this.#options;
    // All replicas share this machine, so a power cut would take every copy that is only in the page cache.
    const properties = { ...(syncs && { 'log.flush.interval.messages': '1' }), ...this.#options.brokerProperties };
    const options = {
      ...this.#child(),
      nodes: this.#options.separateController
        ? separateNodes({ controllers: [CONTROLLER_ID], brokers: combinedNodes(count).map(({ nodeId }) => nodeId) })
        : combinedNodes(count),
      ports: ports?.brokers ?? [],
      properties,
      proxied: proxied || (this.#hasDistance && ('replication' as const)),
    };
    const cluster = await this.#step(count === 1 ? 'broker' : `${count} brokers`, () => startCluster(options));
    this.#parts.cluster = cluster;
    cluster.faults.distanceMs = this.simulated.replicaDistanceMs;
    for (const node of cluster.nodes) this.#parts.add(node.process, STOP_RANK.broker);
    const brokers = cluster.bootstrap;
    if (steps) await this.#step('topics', () => steps.createTopics({ brokers, replicationFactor: count }));
    return { brokers, brokerHttpUrls: cluster.nodes.map((node) => node.httpUrl) };
  }

  async #apps(
    services: ServiceEndpoints & Pick<StackEndpoints, 'operatorSecret' | 'doorSecret'>,
    brokerHttpUrls: readonly string[],
    ports: HttpPorts,
  ): Promise<Readonly<Record<string, string>>> {
    const { appEnvironment, console, simulated, workers = 1, seatMap = false } = this.#options;
    const apis = await planApis(this.#options.apis ?? 1, ports['booking-api']);
    const inBrowsers = (service: keyof BrowserUrls): string =>
      this.#options.browserUrls?.[service] ?? localUrl(ports[service]);
    const environment = {
      DATABASE_URL: services.databaseUrl,
      ...(this.#options.external?.databaseUrl !== undefined && postgresVariables()),
      SEATLOG_MIGRATED: 'true',
      REDIS_URL: services.redisUrl,
      BROKERS: services.brokers,
      ...securityVariables(),
      TOKEN_SECRET: this.#folder.secret('token'),
      OPERATOR_SECRET: services.operatorSecret,
      DOOR_SECRET: services.doorSecret,
      SHOP_URL: inBrowsers('booking-api'),
      ...(seatMap && { MAP_URL: inBrowsers('seat-projector'), SEAT_PROJECTOR_URL: localUrl(ports['seat-projector']) }),
      ...(console === undefined ? {} : { CONSOLE_URL: inBrowsers('console'), CONSOLE_KEY: randomUUID() }),
      ...(brokerHttpUrls.length === 0 ? {} : { BROKER_HTTP_URLS: brokerHttpUrls.join(',') }),
      ...(simulated?.workPerSeatMs === undefined ? {} : { SIMULATED_FILE: simulatedFile(this.#dataDirectory) }),
      ...this.#paymentVariables(ports),
      ...appEnvironment,
    };
    this.#appEnvironment = environment;
    const ofConsole = {
      BOOKING_API_URL: localUrl(ports['booking-api']),
      ...(seatMap && { MAP_URL: localUrl(ports['seat-projector']), PUBLIC_MAP_URL: inBrowsers('seat-projector') }),
      ...console,
    };
    const ofService: Readonly<Record<string, object>> = { console: ofConsole, 'booking-api': apis.environment };
    const start = async (service: string, index: number): Promise<readonly [string, string]> => {
      const name = index === 0 ? service : `${service}-${index + 1}`;
      const options = {
        ...this.#child(service === 'booking-api' ? apis.ports[index] : ports[service]),
        app: service,
        name,
        // With static membership, a process that is killed and restarted gets its partitions back immediately.
        environment: {
          GROUP_INSTANCE_ID: name,
          ...(service === 'reservation-worker' && { CLIENT_ID: name }),
          ...environment,
          ...ofService[service],
        },
      };
      const server = await this.#step(name, () => startApp(options));
      this.#parts.add(server.process, service === 'booking-api' ? STOP_RANK.api : STOP_RANK.app);
      return [name, server.url];
    };
    // Every other service has one process.
    const counts: Readonly<Record<string, number>> = {
      'booking-api': apis.ports.length,
      'reservation-worker': workers,
      'payment-simulator': Number('payment-simulator' in ports),
      'event-statistics': Number('event-statistics' in ports),
      'seat-projector': Number(seatMap),
      console: Number(console !== undefined),
    };
    const starts = shopServices.flatMap(({ name }) =>
      Array.from({ length: counts[name] ?? 1 }, (_, index) => start(name, index)),
    );
    return Object.fromEntries(await this.#waitForAll(starts));
  }

  /** For the simulated payment provider and for the apps that call it. */
  #paymentVariables(ports: Readonly<Record<string, number>>): Readonly<Record<string, string>> {
    const { paymentSimulator: settings, durable = true, syncs = durable } = this.#options;
    if (settings === undefined) return {};
    return {
      PAYMENT_SIMULATOR_URL: localUrl(ports['payment-simulator']),
      PAYMENT_SIMULATOR_PUBLIC_URL: this.#options.browserUrls?.['payment-simulator'] ?? '',
      PAYMENT_SIMULATOR_FOLDER: resolve(this.#dataDirectory, 'payment-simulator'),
      PAYMENT_SIMULATOR_FSYNC: String(syncs),
      PAYMENT_SIMULATOR_SETTINGS: JSON.stringify(settings),
      PAYMENT_RATE_LIMIT: String(settings['rateLimit'] ?? 0),
      PAYMENT_WEBHOOK_URL: `${localUrl(ports['booking-api'])}/webhooks/payments`,
    };
  }

  /** Selects the ports of the apps that browsers connect to. These apps know each other's URLs. */
  async #httpPorts(): Promise<HttpPorts> {
    const { bookingApi, seatProjector, console, eventStatistics, paymentSimulator } = this.#options.ports ?? {};
    const hasSimulator = this.#options.paymentSimulator !== undefined;
    return {
      ...(hasSimulator ? { 'payment-simulator': paymentSimulator ?? (await freePort()) } : {}),
      'booking-api': bookingApi ?? (await freePort()),
      ...(eventStatistics === undefined ? {} : { 'event-statistics': eventStatistics ?? (await freePort()) }),
      'seat-projector': seatProjector ?? (await freePort()),
      console: console ?? (await freePort()),
    };
  }

  /** Returns the options that all child processes have in common. An undefined port is omitted. */
  #child(port?: number): ChildOptions {
    return { dataDirectory: this.#dataDirectory, signal: this.#signal, ...(port === undefined ? {} : { port }) };
  }

  /** Waits for all promises. The first failure aborts the others and is passed to the caller. */
  #waitForAll<T extends readonly unknown[]>(promises: { readonly [K in keyof T]: Promise<T[K]> }): Promise<T>;
  #waitForAll<T>(promises: readonly Promise<T>[]): Promise<readonly T[]>;
  #waitForAll(promises: readonly Promise<unknown>[]): Promise<readonly unknown[]> {
    return waitForAll(promises, (error) => this.#failure.abort(error));
  }

  async #step<T>(step: string, action: () => Promise<T>): Promise<T> {
    this.#signal.throwIfAborted();
    const begin = performance.now();
    const elapsedMs = (): number => Math.round(performance.now() - begin);
    this.#report({ step, state: 'started' });
    this.#stepsInFlight.add(step);
    try {
      const result = await action();
      this.#report({ step, state: 'done', tookMs: elapsedMs() });
      return result;
    } catch (error) {
      this.#report({ step, state: 'failed', tookMs: elapsedMs() });
      throw error;
    } finally {
      this.#stepsInFlight.delete(step);
    }
  }

  #reportSlowSteps(): void {
    if (this.#stepsInFlight.size === 0) return;
    const detail = `not ready yet, still waiting. The logs are in ${join(this.#dataDirectory, 'logs')}`;
    this.#report({ step: [...this.#stepsInFlight].join(', '), state: 'started', detail });
  }

  #report(progress: StackProgress): void {
    this.#options.onProgress?.(progress);
  }
}

interface ChildOptions {
  readonly dataDirectory: string;
  readonly signal: AbortSignal;
  readonly port?: number;
}
