/**
 * A cluster of one real broker. Its disk and its network are in memory and survive a restart. Its time is real or
 * virtual.
 */
import { createLogger, type RunningBroker, silentLogger, startBroker } from '@seatlog/broker-server/embedded';
import { type ClientOptions, createClient } from '@seatlog/kafka-client';
import {
  type Clock,
  type Network,
  systemClock,
  systemTimers,
  systemTurns,
  type Timers,
  type Turns,
} from '@seatlog/runtime';
import { MemoryFileSystem, MemoryNetwork, SeededRandom } from '@seatlog/runtime/testing';
import { brokerSettings, LOOPBACK, MEMORY_HOST, MEMORY_PORT, NODE_ID } from './broker-settings.ts';
import { ClusterAliases } from './deprecated.ts';
import { RunScheduler } from './run-scheduler.ts';
import { type LoggedRecord, loggedRecords, type RecordsOptions } from './logged-records.ts';
import { withSockets } from './loopback-network.ts';
import { type ApiName, type HookResult, type RequestHook, RequestHooks } from './request-hooks.ts';
import type { ClusterBroker, RestartOptions, TestCluster, TestClusterOptions, TestTopic } from './types.ts';
import { VirtualTime } from './virtual-time.ts';

const INTERNAL_CLIENT_ID = 'seatlog-testkit';
const DEFAULT_TIMEOUT_MS = 600_000;

/** Starts a broker in memory. Close it, or declare it with `await using`. */
export async function createTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = new EmbeddedCluster(options);
  try {
    await cluster.start();
    for (const topic of options.topics ?? []) await cluster.createTopic(topic);
    return cluster;
  } catch (error) {
    await cluster.close();
    throw error;
  }
}

interface EmbeddedRun {
  readonly broker: RunningBroker;
  readonly scheduler: RunScheduler;
}

class EmbeddedCluster extends ClusterAliases implements TestCluster {
  readonly clientOptions: ClientOptions;
  readonly #options: TestClusterOptions;
  readonly #virtual: VirtualTime | null;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #turns: Turns;
  readonly #random: SeededRandom;
  readonly #disk: MemoryFileSystem;
  readonly #memory: MemoryNetwork;
  readonly #network: Network;
  readonly #hooks = new RequestHooks(INTERNAL_CLIENT_ID, (error) => this.#failures.push(error));
  /** Errors in the background. The next `advance`, `waitFor` or `close` throws them. */
  readonly #failures: unknown[] = [];
  readonly #host: string;
  /** 0 until the first socket is bound. */
  #port: number;
  #run: EmbeddedRun | null = null;
  #brokers: readonly ClusterBroker[] = [];

  constructor(options: TestClusterOptions) {
    super();
    const { clock = 'real', listen = false, seed = 1 } = options;
    this.#options = options;
    this.#virtual = clock === 'virtual' ? new VirtualTime() : null;
    this.#clock = this.#virtual?.clock ?? systemClock;
    this.#timers = this.#virtual?.clock ?? systemTimers;
    this.#turns = this.#virtual?.turns ?? systemTurns;
    this.#random = new SeededRandom(seed);
    this.#disk = new MemoryFileSystem({ random: this.#random });
    this.#memory = new MemoryNetwork(this.#turns);
    this.#network = listen ? withSockets(this.#memory) : this.#memory;
    this.#host = listen ? LOOPBACK : MEMORY_HOST;
    this.#port = listen ? 0 : MEMORY_PORT;
    const bootstrapServers = (): string => this.bootstrapServers;
    this.clientOptions = {
      get brokers() {
        return bootstrapServers();
      },
      ports: {
        clock: this.#clock,
        timers: this.#timers,
        turns: this.#turns,
        random: this.#random,
        connector: this.#memory,
      },
    };
  }

  get brokers(): readonly ClusterBroker[] {
    return this.#brokers;
  }

  get bootstrapServers(): string {
    return this.#brokers.map(({ address }) => address).join();
  }

  now(): number {
    return this.#clock.now();
  }

  async advance(milliseconds: number): Promise<void> {
    if (this.#virtual === null) {
      throw new Error("advance() requires clock: 'virtual'");
    }
    await this.#virtual.advance(milliseconds);
    this.#throwFailure();
  }

  async waitFor<T>(promise: Promise<T>, { timeoutMs = DEFAULT_TIMEOUT_MS } = {}): Promise<T> {
    try {
      return await (this.#virtual === null ? promise : this.#virtual.waitFor(promise, timeoutMs));
    } finally {
      this.#throwFailure();
    }
  }

  async createTopic(topic: string | TestTopic): Promise<void> {
    const { name, partitions = 1, configs = {} } = typeof topic === 'string' ? { name: topic } : topic;
    const client = createClient({ ...this.clientOptions, clientId: INTERNAL_CLIENT_ID });
    try {
      await this.waitFor(client.admin().createTopics([{ name, partitions, replicationFactor: 1, configs }]));
    } finally {
      await client.close();
    }
  }

  records(topic: string, options?: RecordsOptions): LoggedRecord[] {
    return loggedRecords(this.#requireRun().broker.services.replicas, topic, options);
  }

  onRequest<Name extends ApiName>(api: Name, hook: RequestHook<Name> | HookResult): () => void {
    return this.#hooks.add(api, hook);
  }

  async start(): Promise<void> {
    const { brokerConfig = {}, log } = this.#options;
    const config = brokerSettings(brokerConfig, { host: this.#host, port: this.#port });
    const scheduler = new RunScheduler(this.#timers, this.#turns);
    const { timers, turns } = scheduler;
    const starting = startBroker({
      config,
      log: log === undefined ? silentLogger : createLogger(this.#clock, config.values['seatlog.log.level'], log),
      ports: {
        fileSystem: this.#disk,
        clock: this.#clock,
        timers,
        turns,
        random: this.#random,
        network: this.#network,
      },
      interceptor: this.#hooks.interceptor(NODE_ID, timers),
      onFatal: (error) => this.#failures.push(error),
    });
    const broker = await this.waitFor(starting);
    this.#run = { broker, scheduler };
    this.#brokers = broker.listeners.map(({ host, port }) => ({
      nodeId: NODE_ID,
      host,
      port,
      address: `${host}:${port}`,
    }));
    this.#port = this.#brokers[0]?.port ?? this.#port;
  }

  async restart({ crash = false }: RestartOptions = {}): Promise<void> {
    const run = this.#requireRun();
    if (crash === false) await this.#stop(run);
    else this.#crash(run, crash === 'process' ? 'process' : 'power');
    await this.start();
  }

  /** Does not wait for a clean shutdown, because the disk is no longer needed. */
  close(): Promise<void> {
    if (this.#run !== null) this.#abandon(this.#run);
    return new Promise((resolve) => {
      this.#throwFailure();
      resolve();
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #stop({ broker, scheduler }: EmbeddedRun): Promise<void> {
    this.#run = null;
    await this.waitFor(broker.stop());
    scheduler.end();
  }

  #crash(run: EmbeddedRun, type: 'process' | 'power'): void {
    this.#disk.crash({ type, unsynced: 'lost' });
    this.#abandon(run);
  }

  #abandon({ broker, scheduler }: EmbeddedRun): void {
    this.#run = null;
    scheduler.end();
    broker.abandon();
  }

  #throwFailure(): void {
    if (this.#failures.length > 0) throw this.#failures.shift();
  }

  #requireRun(): EmbeddedRun {
    if (this.#run === null) throw new Error('the cluster is closed');
    return this.#run;
  }
}
