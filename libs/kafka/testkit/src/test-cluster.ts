/** A cluster of real brokers. Their disks and their network are in memory. Their time is real or virtual. */
import { createLogger, type RunningBroker, silentLogger } from '@seatlog/broker-server/embedded';
import { type ClientOptions, createClient } from '@seatlog/kafka-client';
import type { Clock, Timers } from '@seatlog/runtime';
import { realClock, realTimers, realTurns } from '@seatlog/runtime/real-time';
import { MemoryNetwork, SeededRandom } from '@seatlog/runtime/testing';
import { nodePlaces } from './broker-settings.ts';
import { EmbeddedNode, type NodeEnvironment } from './embedded-node.ts';
import { type LoggedRecord, loggedRecords, type RecordsOptions } from './logged-records.ts';
import { withSockets } from './loopback-network.ts';
import { ReplicationHold } from './replication-hold.ts';
import { type ApiName, type HookResult, type RequestHook, RequestHooks } from './request-hooks.ts';
import { isSettled } from './settled.ts';
import type { ClusterBroker, RestartOptions, TestCluster, TestClusterOptions, TestTopic } from './types.ts';
import { VirtualTime } from './virtual-time.ts';

const INTERNAL_CLIENT_ID = 'seatlog-testkit';
const DEFAULT_TIMEOUT_MS = 600_000;
const SETTLE_TIMEOUT_MS = 60_000;
const SETTLE_POLL_MS = 20;

/** Starts a cluster in memory. Close it, or declare it with `await using`. */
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

class EmbeddedCluster implements TestCluster {
  readonly clientOptions: ClientOptions;
  readonly #virtual: VirtualTime | null;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #nodes: readonly EmbeddedNode[];
  readonly #hooks = new RequestHooks(INTERNAL_CLIENT_ID, (error) => this.#failures.push(error));
  readonly #hold = new ReplicationHold();
  /** Errors in the background. The next `advance`, `waitFor` or `close` throws them. */
  readonly #failures: unknown[] = [];

  constructor(options: TestClusterOptions) {
    const { brokers = 1, brokerConfig = {}, listen = false, seed = 1, log } = options;
    if (![1, 3].includes(brokers)) throw new Error(`brokers is ${brokers}, but must be 1 or 3`);
    this.#virtual = options.clock === 'virtual' ? new VirtualTime() : null;
    this.#clock = this.#virtual?.clock ?? realClock;
    this.#timers = this.#virtual?.timers ?? realTimers;
    const turns = this.#virtual?.turns ?? realTurns;
    const ports = { clock: this.#clock, timers: this.#timers, turns, random: new SeededRandom(seed) };
    const memory = new MemoryNetwork(turns);
    const environment: NodeEnvironment = {
      ...ports,
      network: listen ? withSockets(memory) : memory,
      brokerConfig,
      logger: ({ values }) =>
        log === undefined ? silentLogger : createLogger(this.#clock, values['seatlog.log.level'], log),
      interceptor: (nodeId, timers) => this.#hold.interceptor(nodeId, this.#hooks.interceptor(nodeId, timers)),
      onFatal: (error) => void this.#failures.push(error),
    };
    this.#nodes = nodePlaces(brokers, listen).map((place) => new EmbeddedNode(place, environment));
    const bootstrapServers = (): string => this.bootstrapServers;
    this.clientOptions = {
      get brokers() {
        return bootstrapServers();
      },
      ports: { ...ports, connector: memory },
    };
  }

  get brokers(): readonly ClusterBroker[] {
    return this.#nodes.map(({ description }) => description);
  }

  get bootstrapServers(): string {
    return this.brokers.map(({ address }) => address).join();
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
    const described: TestTopic = typeof topic === 'string' ? { name: topic } : topic;
    const { name, partitions = 1, replicationFactor = this.#nodes.length, configs = {} } = described;
    const client = createClient({ ...this.clientOptions, clientId: INTERNAL_CLIENT_ID });
    try {
      await this.waitFor(client.admin().createTopics([{ name, partitions, replicationFactor, configs }]));
    } finally {
      await client.close();
    }
    await this.#settle();
  }

  records(topic: string, options?: RecordsOptions): LoggedRecord[] {
    return loggedRecords(
      this.#running().map(({ services }) => services.replicas),
      topic,
      options,
    );
  }

  onRequest<Name extends ApiName>(api: Name, hook: RequestHook<Name> | HookResult): () => void {
    return this.#hooks.add(api, hook);
  }

  leaderOf(topic: string, partition = 0): number | null {
    const brokers = this.#running().map(({ services }) => services);
    if (brokers.every(({ metadata }) => metadata.image.topics.get(topic)?.partitions[partition] === undefined)) {
      throw new Error(`${topic}-${partition} does not exist`);
    }
    return brokers.find(({ replicas }) => replicas.partition(topic, partition)?.isLeader)?.metadata.nodeId ?? null;
  }

  holdReplication(): () => void {
    this.#hold.hold();
    return () => this.#hold.release();
  }

  async killLeader(topic: string, partition = 0): Promise<number> {
    if (this.#nodes.length === 1) throw new Error('killLeader() requires brokers: 3');
    if (this.#running().length < this.#nodes.length) {
      throw new Error('a broker is down, and one of three cannot elect a leader; call restartKilled() first');
    }
    const nodeId = this.leaderOf(topic, partition);
    if (nodeId === null) throw new Error(`${topic}-${partition} has no leader`);
    this.#nodes[nodeId - 1]?.crash('process');
    this.#hold.release(nodeId);
    await this.#settle();
    return nodeId;
  }

  async restartKilled(): Promise<void> {
    if (this.#running().length < this.#nodes.length) await this.start();
  }

  /** Starts the nodes that are down. */
  async start(): Promise<void> {
    this.#hold.release();
    await this.waitFor(Promise.all(this.#nodes.filter(({ broker }) => broker === null).map((node) => node.start())));
    await this.#settle();
  }

  async restart({ crash = false }: RestartOptions = {}): Promise<void> {
    this.#running();
    this.#hold.release();
    if (crash === false) await this.waitFor(Promise.all(this.#nodes.map((node) => node.stop())));
    else for (const node of this.#nodes) node.crash(crash === 'process' ? 'process' : 'power');
    await this.start();
  }

  /** Does not wait for a clean shutdown, because the disks are no longer needed. */
  close(): Promise<void> {
    for (const node of this.#nodes) node.abandon();
    return new Promise((resolve) => {
      this.#throwFailure();
      resolve();
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #settle(): Promise<void> {
    const deadline = this.#clock.monotonic() + SETTLE_TIMEOUT_MS;
    while (this.#nodes.length > 1 && !isSettled(this.#running())) {
      if (this.#clock.monotonic() > deadline)
        throw new Error(`the brokers did not agree within ${SETTLE_TIMEOUT_MS} ms`);
      await this.waitFor(new Promise<void>((resolve) => void this.#timers.schedule(SETTLE_POLL_MS, resolve)));
    }
  }

  #throwFailure(): void {
    if (this.#failures.length > 0) throw this.#failures.shift();
  }

  /** Throws if the cluster is closed. */
  #running(): readonly RunningBroker[] {
    const running = this.#nodes.flatMap(({ broker }) => broker ?? []);
    if (running.length === 0) throw new Error('the cluster is closed');
    return running;
  }
}
