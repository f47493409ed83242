/**
 * This node's part in the metadata quorum. Every node follows the log or votes. With the controller role, it also
 * serves the other nodes on the controller listener, and is the active controller while it leads.
 *
 * `start` binds the listener and joins the quorum; it resolves when the sockets are bound. `stop` resigns the
 * leadership first.
 */
import type { LogDirectory } from '@seatlog/commit-log';
import {
  type CreateTopicsContext,
  DEFAULT_QUORUM_LIMITS,
  DEFAULT_QUORUM_TIMING,
  type QuorumSettings,
} from '@seatlog/metadata-quorum';
import type { BrokerPorts } from '../broker-ports.ts';
import type { BrokerConfig } from '../config/broker-config.ts';
import { nodeRoles } from '../config/node-roles.ts';
import { ActiveControllerService } from '../controller/active-controller-service.ts';
import { ControllerChannel } from '../controller/controller-channel.ts';
import { readControllerFeatures } from '../controller/controller-features.ts';
import { CrashDetector } from '../controller/crash-detector.ts';
import { controllerHandlers } from '../controller/handlers/index.ts';
import { LocalController } from '../controller/local-controller.ts';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { PeerNetwork } from '../network/peer-channel.ts';
import { serverLimits } from '../network/server-limits.ts';
import { type BoundListener, SocketServer } from '../network/socket-server.ts';
import { peerChannel } from '../network/peer-connections.ts';
import { Router } from '../requests/router.ts';
import type { OpenFilesBudget } from '../resources/open-files-budget.ts';
import { controllerNetwork, securedListener } from '../security/channel-builders.ts';
import { controllerAuthorizer } from '../security/request-authorizer.ts';
import type { ControllerServices } from './controller-services.ts';
import { quorumHandlers } from './handlers/index.ts';
import { RaftManager } from './raft-manager.ts';

/** Timeout for in-flight responses when the node stops. */
const DRAIN_TIMEOUT_MS = 1000;
const DEFAULT_LISTENER_NAME = 'CONTROLLER';

export interface QuorumMemberOptions {
  readonly config: BrokerConfig;
  readonly ports: BrokerPorts;
  readonly directory: LogDirectory;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  readonly topicCreation: CreateTopicsContext;
  readonly openFiles: OpenFilesBudget;
  readonly fatal: (error: Error) => void;
}

export class QuorumMember {
  readonly quorum: RaftManager;
  readonly crashes: CrashDetector;
  readonly #options: QuorumMemberOptions;
  readonly #network: PeerNetwork;
  readonly #controller: ActiveControllerService | null = null;
  readonly #localController: LocalController | null = null;
  readonly #server: SocketServer | null = null;

  constructor(options: QuorumMemberOptions) {
    this.#options = options;
    const { config, ports, directory, log, metrics, topicCreation, fatal } = options;
    const { values } = config;
    const settings = quorumSettings(config, directory);
    this.#network = controllerNetwork(config, ports.network);
    this.quorum = new RaftManager({
      ...ports,
      network: this.#network,
      settings,
      directory,
      log,
      segmentBytes: values['metadata.log.segment.bytes'],
      snapshots: {
        maxBytes: values['metadata.log.max.record.bytes.between.snapshots'],
        maxIntervalMs: values['metadata.log.max.snapshot.interval.ms'],
      },
      fatal,
    });
    this.crashes = new CrashDetector({ ...ports, quorum: this.quorum, config });
    this.crashes.onFailure((nodeId) => this.quorum.handleCrash(nodeId));
    const { isController, controllerListeners } = nodeRoles(values);
    if (!isController) return;
    const { schema } = topicCreation;
    this.#controller = new ActiveControllerService({
      ...ports,
      quorum: this.quorum,
      crashes: this.crashes,
      config,
      schema,
      log,
    });
    const handlers = [...quorumHandlers, ...controllerHandlers];
    const services: ControllerServices = {
      ...ports,
      config,
      log,
      metrics,
      metadata: this.quorum,
      quorum: this.quorum.requests,
      controller: this.#controller,
      topicCreation,
      handlers,
      readControllerFeatures: (done) =>
        readControllerFeatures(this.quorum, { ...ports, network: this.#network, log }, done),
    };
    this.#localController = new LocalController(services);
    if (controllerListeners.length === 0) return;
    this.#server = new SocketServer({
      ...ports,
      listeners: controllerListeners.map((listener) => securedListener(listener, services)),
      limits: serverLimits(values, () => options.openFiles.maxConnections(directory.logCount)),
      log,
      processor: new Router(handlers, services, undefined, controllerAuthorizer(services)),
    });
  }

  get connections(): number {
    return this.#server?.connectionCount ?? 0;
  }

  /** Monotonic time of each broker's last heartbeat. Empty unless this node is the active controller. */
  get lastContacts(): ReadonlyMap<number, number> {
    return this.#controller?.lastContacts ?? new Map();
  }

  /** Creates a channel to the active controller, with its own connections. */
  controllerChannel(name: string): ControllerChannel {
    const { ports, log } = this.#options;
    const { quorum } = this;
    const clientId = `broker-${quorum.nodeId}-to-controller-${name}`;
    const peers = peerChannel({ ...ports, network: this.#network, log, clientId, name: `controller, ${name}` });
    return new ControllerChannel({ ...ports, name, quorum, peers, local: this.#localController, log });
  }

  async start(): Promise<readonly BoundListener[]> {
    const bound = (await this.#server?.listen()) ?? [];
    this.quorum.start();
    this.crashes.start();
    this.#server?.serve();
    return bound;
  }

  async stop(): Promise<void> {
    await new Promise<void>((resolve) => this.quorum.stop(resolve));
    this.crashes.stop();
    this.#controller?.stop();
    const server = this.#server;
    if (server === null) return;
    server.stopAccepting();
    await new Promise<void>((resolve) => server.drain(DRAIN_TIMEOUT_MS, resolve));
  }

  abandon(): void {
    this.#server?.stopAccepting();
    this.#server?.closeAll();
    this.quorum.abandon();
    this.crashes.stop();
    this.#controller?.stop();
  }
}

function quorumSettings({ values }: BrokerConfig, directory: LogDirectory): QuorumSettings {
  const { nodeId, directoryId, clusterId } = directory;
  const { voters, controllerListeners } = nodeRoles(values);
  return {
    nodeId,
    directoryId,
    clusterId,
    // A single-node quorum needs no address, because there are no other nodes.
    voters: voters.length === 0 ? [{ id: nodeId, host: '', port: 0 }] : voters,
    listenerName: controllerListeners[0]?.name ?? DEFAULT_LISTENER_NAME,
    timing: {
      ...DEFAULT_QUORUM_TIMING,
      electionTimeoutMs: values['controller.quorum.election.timeout.ms'],
      electionBackoffMaxMs: values['controller.quorum.election.backoff.max.ms'],
      fetchTimeoutMs: values['controller.quorum.fetch.timeout.ms'],
      requestTimeoutMs: values['controller.quorum.request.timeout.ms'],
      retryBackoffMs: values['controller.quorum.retry.backoff.ms'],
    },
    limits: DEFAULT_QUORUM_LIMITS,
  };
}
