/**
 * A node with the broker role, running in this process.
 *
 * Start: open the log directory and the metadata log, bind the sockets and join the quorum; register with the active
 * controller; catch up with the metadata up to that registration; load and recover the partitions; wait to be
 * unfenced; serve requests. Connections that arrive earlier wait. Leaderships of an earlier run are never applied,
 * because the registration revoked them. A start that fails releases all resources.
 *
 * Stop: hand over leaderships; stop accepting connections and requests; finish the requests in progress; leave the
 * quorum once no other broker waits for its controlled shutdown; flush the logs; write the clean-shutdown marker.
 */
import type { LogDirectory } from '@seatlog/commit-log';
import { type BrokerCapacity, unfencedBrokers } from '@seatlog/metadata-quorum';
import { FetchSessionCache } from '@seatlog/replication';
import { abortable } from '@seatlog/runtime';
import { ClassicListener } from './classic-listener/classic-listener.ts';
import { type AdvertisedListener, advertisedListeners } from './network/advertised-listeners.ts';
import { interBrokerListener, SECURITY_PROTOCOLS, securityProtocolOf } from './config/security-protocol.ts';
import { closeDirectory, type NodeStorage, openNodeStorage, assertCompleteLogs } from './lifecycle/node-directory.ts';
import { type BrokerPorts, nodePorts } from './broker-ports.ts';
import { nodeRoles } from './config/node-roles.ts';
import { AutoTopicCreationManager } from './controller/auto-topic-creation-manager.ts';
import type { ControllerChannel } from './controller/controller-channel.ts';
import { GroupCoordinator } from './groups/group-coordinator.ts';
import { MemberWatches } from './groups/member-watches.ts';
import { handlerTable } from './handlers/index.ts';
import { brokerMetricsText } from './http/broker-metrics-text.ts';
import { BrokerEvents } from './http/broker-events.ts';
import { brokerState, type BrokerStatus, isInSync } from './http/broker-state.ts';
import { type Health, shortageHealth } from './http/http-endpoints.ts';
import { nodeReport } from './http/node-report.ts';
import { partitionReply } from './http/partition-routes.ts';
import { listenHttp, type NodeHttp } from './http/node-http.ts';
import { readProcessMetrics } from './http/process-metrics.ts';
import { BrokerLifecycle } from './lifecycle/broker-lifecycle.ts';
import { waitForControlledShutdowns } from './lifecycle/controlled-shutdowns.ts';
import { watchUncleanElections } from './metadata/unclean-elections.ts';
import { type BrokerMetrics, createMetrics } from './metrics.ts';
import { serverLimits } from './network/server-limits.ts';
import { SocketServer } from './network/socket-server.ts';
import type { HttpAddress, NodeOptions, NodeState, RunningNode } from './node-options.ts';
import type { DescribedQuorum } from './raft/metadata-quorum.ts';
import { QuorumMember } from './raft/quorum-member.ts';
import { BrokerMetadataPublisher, type LoadProgress } from './replicas/broker-metadata-publisher.ts';
import { leaderlessLogs } from './replicas/leaderless-logs.ts';
import { ReplicaManager } from './replicas/replica-manager.ts';
import { Router } from './requests/router.ts';
import type { BrokerServices } from './requests/services.ts';
import type { OpenFilesBudget } from './resources/open-files-budget.ts';
import { topicCreationContext } from './controller/topic-creation.ts';
import { ProducerIdManager } from './metadata/producer-id-manager.ts';
import { TransactionCoordinator } from './transactions/transaction-coordinator.ts';
import { interBrokerNetwork, securedListener } from './security/channel-builders.ts';
import { brokerAuthorizer } from './security/request-authorizer.ts';

const DRAIN_TIMEOUT_MS = 5000;

export type BrokerOptions = NodeOptions;

export interface RunningBroker extends RunningNode {
  readonly services: BrokerServices;
  readonly brokerEpoch: number;
}

export async function startBroker(options: BrokerOptions): Promise<RunningBroker> {
  const { config, log, ports = nodePorts } = options;
  const metrics = createMetrics();
  const network = interBrokerNetwork(config, ports.network);
  const replicas = new ReplicaManager({ ...ports, network, config, log, metrics });
  const storage = openNodeStorage(options, replicas, () => replicas.disk.reportFull());
  const { directory } = storage;
  let broker: Broker | null = null;
  try {
    broker = new Broker({ ...options, ...storage }, replicas, metrics);
    await broker.start();
    return broker;
  } catch (error) {
    broker?.abandon();
    // The clean-shutdown marker is correct here: all logs are recovered and closed, and this is the last registered
    // epoch.
    const registered = broker?.brokerEpoch ?? -1;
    await closeDirectory(directory, registered === -1 ? (directory.previousBrokerEpoch ?? -1) : registered, log);
    throw error;
  }
}

class Broker implements RunningBroker {
  readonly services: BrokerServices;
  readonly #options: BrokerOptions;
  readonly #ports: BrokerPorts;
  readonly #directory: LogDirectory;
  readonly #member: QuorumMember;
  readonly #channels: readonly ControllerChannel[];
  readonly #lifecycle: BrokerLifecycle;
  readonly #replicas: ReplicaManager;
  readonly #metadataPublisher: BrokerMetadataPublisher;
  readonly #server: SocketServer;
  readonly #classic: ClassicListener | null;
  readonly #startedAt: number;
  readonly #failure = Promise.withResolvers<never>();
  #http: NodeHttp | null = null;
  #listeners: readonly AdvertisedListener[] = [];
  #state: NodeState = 'starting';
  #stopping: Promise<void> | null = null;

  constructor(options: BrokerOptions & NodeStorage, replicas: ReplicaManager, metrics: BrokerMetrics) {
    const { config, log, ports, directory, openFiles } = options;
    const { directoryId, previousBrokerEpoch } = directory;
    this.#options = options;
    this.#ports = ports;
    this.#directory = directory;
    this.#replicas = replicas;
    this.#startedAt = ports.clock.monotonic();
    const topicCreation = topicCreationContext(config, ports.random, directory.ignoresCase);
    this.#member = new QuorumMember({
      ...options,
      metrics,
      topicCreation,
      fatal: (error) => {
        this.#failure.reject(error);
        options.onFatal?.(error);
      },
    });
    // `onFatal` reports failures after the start; this handler prevents an unhandled rejection.
    this.#failure.promise.catch(() => {});
    const { quorum } = this.#member;
    const heartbeats = this.#member.controllerChannel('heartbeat');
    const proposals = this.#member.controllerChannel('alter-partition');
    const forwarding = this.#member.controllerChannel('forwarding');
    this.#channels = [heartbeats, proposals, forwarding];
    this.#lifecycle = new BrokerLifecycle({
      ...ports,
      quorum,
      channel: heartbeats,
      config,
      log,
      directoryId,
      previousBrokerEpoch,
      capacity: () => this.#capacity(openFiles),
      leaderlessLogs: () => leaderlessLogs(quorum.image, replicas, directory),
    });
    const brokerEpoch = (): number => this.#lifecycle.brokerEpoch;
    replicas.connect({ metadata: quorum, controller: proposals, brokerEpoch });
    const { nodeId } = quorum;
    this.#metadataPublisher = new BrokerMetadataPublisher({
      ...ports,
      nodeId,
      directory,
      replicas,
      config,
      log,
    });
    watchUncleanElections(quorum, log, metrics);
    const baseServices = {
      ...ports,
      network: interBrokerNetwork(config, ports.network),
      config,
      log,
      metrics,
      metadata: quorum,
      replicas,
      fetchSessions: new FetchSessionCache(
        {
          maxSessions: config.values['max.incremental.fetch.session.cache.slots'],
          maxPartitions: config.values['seatlog.fetch.session.cache.partitions'],
        },
        ports.random,
      ),
      topicCreation,
      controllerChannel: forwarding,
      autoTopicCreationManager: new AutoTopicCreationManager({
        ...ports,
        metadata: quorum,
        controllerChannel: forwarding,
      }),
      producerIds: new ProducerIdManager(quorum, forwarding),
      handlers: handlerTable,
      unsentBytes: () => this.#server.unsentBytes,
      afterQueuedWrites: (action: () => void) => directory.afterQueuedWrites(action),
      advertisedListeners: () => this.#listeners,
    };
    const groups = new GroupCoordinator(baseServices);
    const transactions = new TransactionCoordinator({ ...baseServices, groups });
    const memberWatches = new MemberWatches({ ...ports, groups, otherNodes: this.#member.crashes, log });
    this.services = { ...baseServices, groups, memberWatches, transactions };
    const limits = serverLimits(config.values, () => openFiles.maxConnections(directory.logCount));
    this.#classic =
      config.values['seatlog.classic.listener'] === '' ? null : new ClassicListener(this.services, ports, limits);
    this.#server = new SocketServer({
      ...ports,
      listeners: nodeRoles(config.values).clientListeners.map((listener) => securedListener(listener, this.services)),
      limits,
      log,
      processor: new Router(handlerTable, this.services, options.interceptor, brokerAuthorizer(this.services)),
    });
  }

  get listeners(): readonly AdvertisedListener[] {
    return this.#listeners;
  }

  get http(): HttpAddress | null {
    return this.#http?.address ?? null;
  }

  get quorum(): DescribedQuorum {
    return this.#member.quorum;
  }

  get brokerEpoch(): number {
    return this.#lifecycle.brokerEpoch;
  }

  async start(): Promise<void> {
    const { config, log, startSignal } = this.#options;
    const controllerListeners = await this.#member.start();
    const bound = await this.#server.listen();
    await this.#classic?.listen();
    const { network } = this.#ports;
    this.#listeners = await advertisedListeners(config.values, bound, () => network.hostname());
    this.#http = await listenHttp(config, this.#httpHandlers(), log);
    await abortable(Promise.race([this.#join(), this.#failure.promise]), startSignal);
    this.#server.serve();
    this.#classic?.serve();
    this.#state = 'running';
    this.#reportCopying();
    log.info('Broker started', {
      nodeId: this.#member.quorum.nodeId,
      clusterId: this.#member.quorum.clusterId,
      logDirectory: this.#directory.path,
      cleanStart: this.#directory.hadCleanShutdown,
      brokerEpoch: this.brokerEpoch,
      listeners: [...this.#listeners, ...controllerListeners].map(
        ({ name, host, port }) => `${name}://${host}:${port}`,
      ),
      ...(this.http === null ? {} : { http: `${this.http.host}:${this.http.port}` }),
      startMs: Math.round(this.#ports.clock.monotonic() - this.#startedAt),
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
    this.#server.stopAccepting();
    this.#server.closeAll();
    this.#classic?.close();
    this.services.transactions.stop();
    this.#replicas.stop();
    this.#leaveCluster();
    this.#member.abandon();
  }

  async #stop(): Promise<void> {
    const { log } = this.#options;
    const { quorum } = this.#member;
    this.#state = 'stopping';
    log.info('Stopping broker', { nodeId: quorum.nodeId });
    const isOnlyBroker = quorum.term !== null && unfencedBrokers(quorum.image).length <= 1;
    if (!isOnlyBroker) await this.#lifecycle.beginControlledShutdown();
    this.#server.stopAccepting();
    const drained = new Promise<void>((resolve) => this.#server.drain(DRAIN_TIMEOUT_MS, resolve));
    this.services.groups.stop();
    this.services.memberWatches.stop();
    this.services.transactions.stop();
    this.#replicas.completeDelayedFetches();
    await Promise.all([
      drained,
      this.#classic?.drain(DRAIN_TIMEOUT_MS),
      waitForControlledShutdowns(quorum, this.#ports.timers),
    ]);
    this.#replicas.stop();
    this.#leaveCluster();
    await this.#member.stop();
    this.#http?.close();
    await closeDirectory(this.#directory, this.brokerEpoch, log);
    this.#state = 'stopped';
    log.info('Broker stopped', { nodeId: quorum.nodeId });
  }

  #leaveCluster(): void {
    this.#lifecycle.stop();
    this.#metadataPublisher.stop();
    for (const channel of this.#channels) channel.close();
  }

  async #join(): Promise<void> {
    const { values } = this.#options.config;
    // Controllers watch the first listener for a crash.
    const rank = ({ name }: AdvertisedListener): number => (name === interBrokerListener(values) ? 0 : 1);
    const endpoints = this.#listeners
      .toSorted((one, other) => rank(one) - rank(other))
      .map((listener) => ({
        ...listener,
        securityProtocol: SECURITY_PROTOCOLS.indexOf(securityProtocolOf(values, listener.name)),
      }));
    const brokerEpoch = await this.#lifecycle.register(endpoints);
    await this.#waitForRegistration(brokerEpoch);
    const { quorum } = this.#member;
    await this.#metadataPublisher.load(quorum.image);
    assertCompleteLogs(this.#directory);
    quorum.attach(this.#metadataPublisher.apply);
    this.#replicas.disk.start(this.#directory, () => this.#lifecycle.sendHeartbeatSoon());
    this.services.groups.start();
    this.services.transactions.start();
    await this.#lifecycle.unfence();
  }

  /** Resolves when the metadata image contains this registration, and therefore no leaderships of an earlier run. */
  #waitForRegistration(brokerEpoch: number): Promise<void> {
    const { quorum } = this.#member;
    const isRegistered = (): boolean => quorum.image.brokers.get(quorum.nodeId)?.epoch === brokerEpoch;
    return new Promise((resolve) => {
      if (isRegistered()) return resolve();
      const unsubscribe = quorum.subscribe(() => {
        if (!isRegistered()) return;
        unsubscribe();
        resolve();
      });
    });
  }

  #httpHandlers() {
    const { quorum } = this.#member;
    const events = new BrokerEvents(this.services, () => nodeReport(this.services, this.#member, this.#status()));
    return {
      health: () => this.#health(),
      isInSync: () => isInSync(this.services),
      refresh: (done: () => void) => this.#replicas.disk.refresh(done),
      metrics: () => brokerMetricsText(this.services, quorum, this.#processMetrics(), this.#directory),
      state: () => brokerState(this.services, quorum, this.#status()),
      events,
      partitions: (url: URL) => partitionReply(this.services, events, url),
    };
  }

  /** Says when consumers do not get the zero-copy that is configured (Z1). */
  #reportCopying(): void {
    const { config, log } = this.#options;
    const { systemCalls } = this.#ports;
    if (!config.values['seatlog.fetch.zero.copy'] || systemCalls === undefined) return;
    if (typeof systemCalls === 'string')
      return log.warn('Zero-copy is not available, so fetches copy their records', { reason: systemCalls });
    for (const { name } of this.#listeners) {
      if (securityProtocolOf(config.values, name).endsWith('SSL'))
        log.info('Fetches copy their records, because TLS must encrypt them', { listener: name });
    }
  }

  #health(): Health {
    const lacking = shortageHealth([
      this.#replicas.isDiskFull ? 'LOG_OUT_OF_SPACE' : null,
      this.#member.quorum.shortage,
      ...this.#metadataPublisher.shortages,
    ]);
    const ready = this.#state === 'running' && this.#isUnfenced() && Object.keys(lacking).length === 0;
    return { ready, state: this.#state, ...this.#loading(), ...lacking };
  }

  #capacity(openFiles: OpenFilesBudget): BrokerCapacity {
    // The metadata log is one of the logs.
    const maxReplicas = openFiles.maxLogs(this.#server.connectionCount) - 1;
    return { maxReplicas: maxReplicas < 2 ** 31 ? maxReplicas : -1, isDiskFull: this.#replicas.isDiskFull };
  }

  #status(): BrokerStatus {
    return { state: this.#state, brokerEpoch: this.brokerEpoch, fenced: !this.#isUnfenced(), ...this.#loading() };
  }

  #loading(): { readonly loading?: LoadProgress } {
    const { progress } = this.#metadataPublisher;
    return progress === null ? {} : { loading: progress };
  }

  #isUnfenced(): boolean {
    const { quorum } = this.#member;
    const registration = quorum.image.brokers.get(quorum.nodeId);
    return registration?.epoch === this.brokerEpoch && !registration.fenced;
  }

  #processMetrics() {
    const connections = this.#server.connectionCount + this.#member.connections;
    return readProcessMetrics(this.#ports.clock.monotonic() - this.#startedAt, connections);
  }
}
