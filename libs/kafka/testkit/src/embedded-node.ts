/** One real broker of a test cluster. Its disk is in memory, and survives a restart. */
import {
  type BrokerOptions,
  type RequestInterceptor,
  type RunningBroker,
  startBroker,
} from '@seatlog/broker-server/embedded';
import type { Clock, Network, Timers, Turns } from '@seatlog/runtime';
import { MemoryFileSystem, type SeededRandom } from '@seatlog/runtime/testing';
import { brokerSettings, CLIENT_LISTENER, type NodePlace } from './broker-settings.ts';
import { RunScheduler } from './run-scheduler.ts';
import type { ClusterBroker } from './types.ts';

/** What the nodes of a cluster share. */
export interface NodeEnvironment {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly random: SeededRandom;
  readonly network: Network;
  readonly brokerConfig: Readonly<Record<string, string>>;
  logger(config: BrokerOptions['config']): BrokerOptions['log'];
  interceptor(nodeId: number, timers: Timers): RequestInterceptor;
  onFatal(error: unknown): void;
}

export class EmbeddedNode {
  readonly #environment: NodeEnvironment;
  readonly #disk: MemoryFileSystem;
  #place: NodePlace;
  #scheduler: RunScheduler | null = null;
  #broker: RunningBroker | null = null;

  constructor(place: NodePlace, environment: NodeEnvironment) {
    this.#place = place;
    this.#environment = environment;
    this.#disk = new MemoryFileSystem({ random: environment.random });
  }

  /** Null while the node is down. */
  get broker(): RunningBroker | null {
    return this.#broker;
  }

  get description(): ClusterBroker {
    const { nodeId, host, port } = this.#place;
    return { nodeId, host, port, address: `${host}:${port}` };
  }

  async start(): Promise<void> {
    const environment = this.#environment;
    const { clock, random, network } = environment;
    const config = brokerSettings(environment.brokerConfig, this.#place);
    this.#scheduler = new RunScheduler(environment.timers, environment.turns);
    const { timers, turns } = this.#scheduler;
    this.#broker = await startBroker({
      config,
      log: environment.logger(config),
      ports: { fileSystem: this.#disk, clock, timers, turns, random, network },
      interceptor: environment.interceptor(this.#place.nodeId, timers),
      onFatal: (error) => environment.onFatal(error),
    });
    // A restart binds the port that the system has chosen.
    const port = this.#broker.listeners.find(({ name }) => name === CLIENT_LISTENER)?.port;
    this.#place = { ...this.#place, port: port ?? this.#place.port };
  }

  async stop(): Promise<void> {
    const broker = this.#broker;
    this.#broker = null;
    await broker?.stop();
    this.#scheduler?.end();
  }

  crash(type: 'process' | 'power'): void {
    this.#disk.crash({ type, unsynced: 'lost' });
    this.abandon();
  }

  abandon(): void {
    const broker = this.#broker;
    this.#broker = null;
    this.#scheduler?.end();
    broker?.abandon();
  }
}
