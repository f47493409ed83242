/**
 * One broker's replicas and their dependencies: an in-memory disk that outlives the process, a log directory,
 * in-memory sockets, and the handlers that replication uses. Its image comes from a `MemoryController`.
 */
import type { LogDirectory } from '@seatlog/commit-log';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { Cancel, Clock, Timers, Turns } from '@seatlog/runtime';
import { type ManualTurns, type MemoryFileSystem, type MemoryNetwork, SeededRandom } from '@seatlog/runtime/testing';
import { openNodeDirectory } from '../../lifecycle/node-directory.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { deleteRecords } from '../../handlers/21-delete-records.ts';
import { fetch } from '../../handlers/01-fetch.ts';
import { listOffsets } from '../../handlers/02-list-offsets.ts';
import { offsetForLeaderEpoch } from '../../handlers/23-offset-for-leader-epoch.ts';
import { produce } from '../../handlers/00-produce.ts';
import { createLogger, type Logger } from '../../logger.ts';
import { type BrokerMetrics, createMetrics } from '../../metrics.ts';
import { serverLimits } from '../../network/server-limits.ts';
import { SocketServer } from '../../network/socket-server.ts';
import { Router } from '../../requests/router.ts';
import type { BrokerServices } from '../../requests/services.ts';
import { BrokerMetadataPublisher } from '../broker-metadata-publisher.ts';
import type { Partition } from '../partition.ts';
import { ReplicaManager } from '../replica-manager.ts';
import type { BrokerAddress, MemoryController } from './memory-controller.ts';

const HANDLERS = [produce, fetch, listOffsets, deleteRecords, offsetForLeaderEpoch];

export interface ReplicatedBrokerOptions {
  readonly address: BrokerAddress;
  readonly config: BrokerConfig;
  readonly controller: MemoryController;
  readonly network: MemoryNetwork;
  readonly clock: Clock & Timers;
  readonly turns: ManualTurns;
  readonly disk: MemoryFileSystem;
  readonly previousBrokerEpoch: number;
  /** Epoch of a registration that is still valid, because the broker was stopped only briefly and never fenced. */
  readonly currentEpoch?: number;
}

export class ReplicatedBroker {
  readonly lines: string[] = [];
  readonly metrics: BrokerMetrics = createMetrics();
  readonly replicas: ReplicaManager;
  readonly directory: LogDirectory;
  brokerEpoch = -1;
  image: MetadataImage;
  readonly #options: ReplicatedBrokerOptions;
  readonly #log: Logger;
  readonly #application: BrokerMetadataPublisher;
  readonly #server: SocketServer;
  #unsubscribe: Cancel = () => {};
  #isDead = false;

  constructor(options: ReplicatedBrokerOptions) {
    this.#options = options;
    const { config, controller, network, clock, disk, address } = options;
    this.image = controller.image;
    this.#log = createLogger(clock, 'info', (line) => this.lines.push((JSON.parse(line) as { msg: string }).msg));
    const log = this.#log;
    const { timers, turns, metrics } = { ...this.#processPorts(), metrics: this.metrics };
    this.replicas = new ReplicaManager({ config, clock, timers, network, log, metrics });
    const random = new SeededRandom(address.id);
    const ports = { fileSystem: disk, clock, timers, turns, random, network };
    this.directory = openNodeDirectory(config, ports, this.replicas, log);
    this.#application = new BrokerMetadataPublisher({
      nodeId: address.id,
      directory: this.directory,
      replicas: this.replicas,
      config,
      clock,
      turns,
      log,
    });
    this.#server = this.#socketServer(timers);
  }

  async start(): Promise<void> {
    const { controller, address, turns, previousBrokerEpoch, currentEpoch } = this.#options;
    const loaded = this.#application.load(controller.image);
    turns.endAll();
    await loaded;
    await this.#server.listen();
    this.#server.serve();
    this.brokerEpoch = currentEpoch ?? controller.register(address, previousBrokerEpoch);
    this.replicas.connect({
      metadata: this.#metadata(),
      controller: controller.requestsOf((action) => turns.defer(() => this.#ifAlive(action))),
      brokerEpoch: () => this.brokerEpoch,
    });
    this.#unsubscribe = controller.subscribe((image) => turns.defer(() => this.#ifAlive(() => this.#apply(image))));
    turns.defer(() => this.#ifAlive(() => this.#apply(controller.image)));
    if (currentEpoch === undefined) controller.unfence(address.id);
  }

  /** SIGKILL. */
  kill(): void {
    this.#isDead = true;
    this.#unsubscribe();
    this.#server.stopAccepting();
    this.#server.closeAll();
    this.replicas.stop();
    this.#options.disk.crash({ type: 'process' });
  }

  /** SIGTERM: moves the leaderships, then closes the logs cleanly. */
  terminate(): void {
    this.#options.controller.beginShutdown(this.#options.address.id);
  }

  close(): void {
    this.replicas.stop();
    this.directory.close({ brokerEpoch: this.brokerEpoch }, () => {});
    this.#isDead = true;
    this.#unsubscribe();
    this.#server.stopAccepting();
    this.#server.closeAll();
  }

  partition(topic: string, index = 0): Partition {
    const partition = this.replicas.partition(topic, index);
    if (partition === undefined) throw new Error(`broker ${this.#options.address.id} has no ${topic}-${index}`);
    return partition;
  }

  #apply(image: MetadataImage): void {
    if (image.lastOffset < this.image.lastOffset || this.brokerEpoch === -1) return;
    this.image = image;
    this.#application.apply(image);
  }

  #ifAlive(action: () => void): void {
    if (!this.#isDead) action();
  }

  /** Timers and turns that end with the process. */
  #processPorts(): { readonly timers: Timers; readonly turns: Turns } {
    const { clock, turns } = this.#options;
    return {
      timers: { schedule: (delayMs, action) => clock.schedule(delayMs, () => this.#ifAlive(action)) },
      turns: { defer: (action) => turns.defer(() => this.#ifAlive(action)) },
    };
  }

  #metadata(): BrokerServices['metadata'] {
    const image = (): MetadataImage => this.image;
    // Handlers and replicas use only the image.
    return {
      get image() {
        return image();
      },
    } as BrokerServices['metadata'];
  }

  #socketServer(timers: Timers): SocketServer {
    const { config, clock, network, address } = this.#options;
    const metrics = this.metrics;
    const log = this.#log;
    // The handlers that replication uses need only these services.
    const services: Partial<BrokerServices> = {
      config,
      clock,
      timers,
      log,
      metrics,
      replicas: this.replicas,
      metadata: this.#metadata(),
      unsentBytes: () => this.#server.unsentBytes,
    };
    return new SocketServer({
      listeners: [{ name: 'PLAINTEXT', host: '', port: address.port }],
      limits: serverLimits(config.values),
      clock,
      timers,
      log,
      metrics,
      processor: new Router(HANDLERS, services as BrokerServices),
      network,
    });
  }
}
