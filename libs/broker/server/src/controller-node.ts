/**
 * A node with only the controller role: a voter of the metadata quorum without client listeners and partitions. It is
 * ready once it knows the leader of the quorum.
 */
import type { LogDirectory } from '@seatlog/commit-log';
import { closeDirectory, ignoreLogEvents, type NodeStorage, openNodeStorage } from './lifecycle/node-directory.ts';
import type { BrokerPorts } from './broker-ports.ts';
import { controllerMetricsText } from './http/controller-metrics-text.ts';
import { shortageHealth } from './http/http-endpoints.ts';
import { listenHttp, type NodeHttp } from './http/node-http.ts';
import { readProcessMetrics } from './http/process-metrics.ts';
import { controllerState } from './http/quorum-state.ts';
import { waitForControlledShutdowns } from './lifecycle/controlled-shutdowns.ts';
import { type BrokerMetrics, createMetrics } from './metrics.ts';
import type { BoundListener } from './network/socket-server.ts';
import type { HttpAddress, NodeOptions, NodeState, RunningNode } from './node-options.ts';
import type { DescribedQuorum } from './raft/metadata-quorum.ts';
import { QuorumMember } from './raft/quorum-member.ts';
import { watchUncleanElections } from './metadata/unclean-elections.ts';
import { topicCreationContext } from './controller/topic-creation.ts';

const NO_BROKER_EPOCH = -1;

export async function startController(options: NodeOptions): Promise<RunningNode> {
  const { log } = options;
  const storage = openNodeStorage(options, ignoreLogEvents, () =>
    log.error('The disk is full; the metadata log is using the reserved space'),
  );
  let controller: Controller | null = null;
  try {
    controller = new Controller({ ...options, ...storage });
    await controller.start();
    return controller;
  } catch (error) {
    controller?.abandon();
    await closeDirectory(storage.directory, NO_BROKER_EPOCH, log);
    throw error;
  }
}

class Controller implements RunningNode {
  readonly listeners = [];
  readonly #options: NodeOptions;
  readonly #ports: BrokerPorts;
  readonly #directory: LogDirectory;
  readonly #metrics: BrokerMetrics = createMetrics();
  readonly #member: QuorumMember;
  readonly #startedAt: number;
  #boundListeners: readonly BoundListener[] = [];
  #http: NodeHttp | null = null;
  #state: NodeState = 'starting';
  #stopping: Promise<void> | null = null;

  constructor(options: NodeOptions & NodeStorage) {
    this.#options = options;
    this.#ports = options.ports;
    this.#directory = options.directory;
    this.#startedAt = options.ports.clock.monotonic();
    const { config, log, ports, onFatal } = options;
    this.#member = new QuorumMember({
      ...options,
      metrics: this.#metrics,
      topicCreation: topicCreationContext(config, ports.random, options.directory.ignoresCase),
      fatal: (error) => onFatal?.(error),
    });
    watchUncleanElections(this.#member.quorum, log, this.#metrics);
  }

  get http(): HttpAddress | null {
    return this.#http?.address ?? null;
  }

  get quorum(): DescribedQuorum {
    return this.#member.quorum;
  }

  async start(): Promise<void> {
    const { config, log } = this.#options;
    const { quorum } = this.#member;
    this.#boundListeners = await this.#member.start();
    const handlers = {
      health: () => ({
        ready: this.#state === 'running' && quorum.leader.id !== -1 && quorum.shortage === null,
        state: this.#state,
        ...shortageHealth([quorum.shortage]),
      }),
      metrics: () => controllerMetricsText(quorum, this.#metrics, this.#processMetrics()),
      state: () => controllerState(quorum, this.#state, this.#boundListeners),
    };
    this.#http = await listenHttp(config, handlers, log);
    this.#state = 'running';
    log.info('Controller started', {
      nodeId: quorum.nodeId,
      clusterId: quorum.clusterId,
      logDirectory: this.#directory.path,
      listeners: this.#boundListeners.map(({ name, host, port }) => `${name}://${host}:${port}`),
      ...(this.http === null ? {} : { http: `${this.http.host}:${this.http.port}` }),
    });
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  abandon(): void {
    this.#state = 'stopped';
    this.#http?.close();
    this.#member.abandon();
  }

  async #stop(): Promise<void> {
    const { log } = this.#options;
    const { nodeId } = this.#member.quorum;
    this.#state = 'stopping';
    log.info('Stopping controller', { nodeId });
    await waitForControlledShutdowns(this.#member.quorum, this.#ports.timers);
    await this.#member.stop();
    this.#http?.close();
    await closeDirectory(this.#directory, NO_BROKER_EPOCH, log);
    this.#state = 'stopped';
    log.info('Controller stopped', { nodeId });
  }

  #processMetrics() {
    return readProcessMetrics(this.#ports.clock.monotonic() - this.#startedAt, this.#member.connections);
  }
}
