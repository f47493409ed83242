/**
 * Metadata of the cluster and connections to its brokers. Each purpose has its own connection to a broker, because a
 * broker handles the requests of a connection in order: a fetch that waits for data would delay a commit behind it.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { brokerError } from '../broker-error.ts';
import { KafkaClientError } from '../errors.ts';
import type { BrokerConnection, ConnectionSettings } from '../network/broker-connection.ts';
import { within, type TimeLimit } from '../time-limit.ts';
import type { BrokerAddress } from './broker-addresses.ts';
import { FailoverWatch } from './failover-watch.ts';
import { ManagedConnection, type ManagedConnectionListener } from './managed-connection.ts';
import { MetadataCache, type TopicMetadata } from './metadata-cache.ts';
import {
  ATTEMPT_TIMEOUT_MS,
  MetadataRefresher,
  requestTopics,
  type MetadataListener,
  type RefresherSettings,
} from './metadata-refresher.ts';
import { SilenceWatch, type WatchedCluster } from './silence-watch.ts';
import { TopicUsage } from './topic-usage.ts';

/** If a broker has not connected after this time, the next one is tried in parallel. */
const CONNECT_STAGGER_MS = 1000;
const CONTROL = 'control';

export interface ClusterSettings extends ConnectionSettings, RefresherSettings {
  readonly bootstrap: readonly BrokerAddress[];
  readonly isFailingOver?: () => boolean;
}

export class Cluster {
  readonly settings: ClusterSettings;
  readonly metadata = new MetadataCache();
  readonly topics = new TopicUsage(this.metadata);
  readonly #refresher: MetadataRefresher;
  readonly #silence: SilenceWatch;
  readonly #failover: FailoverWatch;
  readonly #connections = new Map<string, ManagedConnection>();
  readonly #bootstrap: readonly ManagedConnection[];
  #closed: KafkaClientError | null = null;

  constructor(settings: ClusterSettings) {
    const { initialMs, maxMs } = settings.retryBackoff;
    const isFailingOver = (): boolean => this.#failover.isFailingOver;
    this.settings = {
      ...settings,
      retryBackoff: {
        initialMs,
        get maxMs() {
          return isFailingOver() ? Math.min(initialMs, maxMs) : maxMs;
        },
      },
      isFailingOver,
      onLost: (connection) => this.#failover.onLost(connection),
      onWaiting: (overdueAt) => this.#silence.expect(overdueAt),
      onTimeout: (connection, waitedMs) => this.#silence.onTimeout(connection, waitedMs),
    };
    this.#bootstrap = settings.bootstrap.map((address) => new ManagedConnection(() => address, this.settings));
    this.#refresher = new MetadataRefresher(this.metadata, this.topics, settings, () => this.anyConnection());
    const watched: WatchedCluster = {
      metadata: this.metadata,
      bootstrapCount: this.#bootstrap.length,
      connections: () => this.#managedConnections().flatMap(({ current }) => current ?? []),
      isRefreshing: () => this.#refresher.isRunning,
      requestRefresh: () => this.requestRefresh(),
    };
    this.#silence = new SilenceWatch(watched, settings.ports);
    this.#failover = new FailoverWatch(watched, settings.ports.clock);
    this.onMetadata((failure) => {
      if (failure !== null) return;
      this.#silence.onMetadata();
      this.#failover.onMetadata();
    });
  }

  /** Returns the connection to a broker for a purpose. `listener` is used only if this call creates it. */
  managedConnection(
    purpose: string,
    brokerId: number,
    listener: ManagedConnectionListener | null = null,
  ): ManagedConnection {
    const name = `${purpose}:${brokerId}`;
    let managedConnection = this.#connections.get(name);
    if (managedConnection === undefined) {
      managedConnection = new ManagedConnection(
        () => this.metadata.brokers.get(brokerId) ?? null,
        this.settings,
        listener,
      );
      this.#connections.set(name, managedConnection);
      if (this.#closed !== null) managedConnection.close(this.#closed);
    }
    return managedConnection;
  }

  /** Closes the connections of one purpose, for example when a consumer closes but the client stays open. */
  closeConnections(purpose: string, reason: KafkaClientError): void {
    for (const [name, managedConnection] of this.#connections) {
      if (!name.startsWith(`${purpose}:`)) continue;
      managedConnection.close(reason);
      this.#connections.delete(name);
    }
  }

  /** Returns a connection to this broker for short requests. */
  controlConnection(brokerId: number): Promise<BrokerConnection> {
    return this.managedConnection(CONTROL, brokerId).open();
  }

  /** Returns a connection to the active controller, or to any broker, because brokers forward its requests. */
  async controllerConnection(limit: TimeLimit): Promise<BrokerConnection> {
    if (!this.metadata.brokers.has(this.metadata.controllerId)) await this.refresh(limit);
    const { brokers, controllerId } = this.metadata;
    return brokers.has(controllerId) ? this.controlConnection(controllerId) : this.anyConnection();
  }

  /**
   * Returns a connection for short requests to any broker: a ready one, otherwise the first that connects. A broker with
   * an overdue response or a lost connection comes last.
   */
  async anyConnection(): Promise<BrokerConnection> {
    const known = [...this.metadata.brokers.keys()].map((id) => this.managedConnection(CONTROL, id));
    const candidates = [...known, ...this.#bootstrap];
    const ranked = candidates.map((managedConnection) => ({
      managedConnection,
      doubt: this.#doubt(managedConnection),
    }));
    const leastDoubt = Math.min(...ranked.map(({ doubt }) => doubt));
    for (const { managedConnection, doubt } of ranked) {
      const connection = doubt === leastDoubt ? managedConnection.connection : null;
      if (connection !== null) return connection;
    }
    const { random, timers } = this.settings.ports;
    const order = ranked
      .map((each) => ({ ...each, rank: each.managedConnection.failures + random.fraction() }))
      .sort((a, b) => a.doubt - b.doubt || a.rank - b.rank)
      .map(({ managedConnection }) => managedConnection);
    return firstToOpen(order, (action) => timers.schedule(CONNECT_STAGGER_MS, action));
  }

  requestRefresh(): void {
    this.#refresher.request();
  }

  onMetadata(listener: MetadataListener): () => void {
    return this.#refresher.listen(listener);
  }

  /**
   * Returns the topic if its partitions are known. Otherwise requests a metadata refresh, which may create the topic,
   * and returns null.
   */
  usableTopic(name: string): TopicMetadata | null {
    const topic = this.trackTopic(name);
    if (topic?.errorCode === ErrorCode.NONE || this.metadata.exists(name)) return topic;
    if (this.topics.allowCreation(name)) this.requestRefresh();
    return topic;
  }

  /** Like `usableTopic`, but never creates the topic. */
  trackTopic(name: string): TopicMetadata | null {
    const isNew = this.topics.use(name, this.settings.ports.clock.monotonic());
    const topic = this.metadata.topic(name);
    if (topic !== undefined && topic.partitions.length > 0) return topic;
    // After a denial or a timeout no refresh is in progress, and the topic may have been allowed or created since.
    if (isNew || topic !== undefined) this.requestRefresh();
    return null;
  }

  /**
   * Waits until all these topics are known, and creates none. Rejects at the deadline, or earlier if a topic has an
   * error that is not retriable.
   */
  async awaitTopics(names: readonly string[], limit: TimeLimit): Promise<void> {
    for (const name of names) this.topics.use(name, this.settings.ports.clock.monotonic());
    if (names.some((name) => this.#topicError(name) !== null)) {
      const release = this.topics.hold({ topics: () => names, createsTopics: false });
      await this.#awaitMetadata(() => names.every((name) => this.#isResolved(name)), limit, names).finally(release);
    }
    for (const name of names) {
      const problem = this.#topicError(name);
      if (problem !== null) throw problem;
    }
  }

  /** Waits for the next successful metadata response. */
  async refresh(limit: TimeLimit): Promise<void> {
    let isRefreshed = false;
    const stop = this.onMetadata((failure) => {
      isRefreshed ||= failure === null;
    });
    try {
      await this.#awaitMetadata(() => isRefreshed, limit, []);
    } finally {
      stop();
    }
  }

  /**
   * Requests these topics from every broker, because a single one may have stale metadata. For the same reason, only a
   * response with a newer leader is applied. Returns whether all brokers have responded, and never rejects.
   */
  async findNewerLeaders(names: readonly string[]): Promise<boolean> {
    const { ports } = this.settings;
    const limit = { deadline: ports.clock.monotonic() + ATTEMPT_TIMEOUT_MS };
    const results = await Promise.allSettled(
      Array.from(this.metadata.brokers.keys(), async (id) => {
        const request = this.controlConnection(id).then((connection) => requestTopics(connection, names, false));
        const response = await within(request, limit, ports, () => this.#metadataTimeout(names, null));
        if (!this.metadata.isBehind(response)) return;
        this.metadata.apply(response);
        // The listeners learn of new leaders after an ordinary refresh.
        this.requestRefresh();
      }),
    );
    return results.every(({ status }) => status === 'fulfilled');
  }

  close(): void {
    if (this.#closed !== null) return;
    const reason = new KafkaClientError('CLIENT_CLOSED', 'the client is closed', {
      retriable: false,
      hint: 'create one client and close it at shutdown',
    });
    this.#closed = reason;
    this.#refresher.close();
    this.#silence.close();
    for (const managedConnection of this.#managedConnections()) managedConnection.close(reason);
  }

  /**
   * Ranks a control connection; 0 is best. While a follower is silent, all leaders delay their responses to producers, so
   * only the control connection itself shows which broker is the silent one. After the failover, only that broker has
   * overdue requests.
   */
  #doubt({ address, current }: ManagedConnection): number {
    if (!this.#silence.isSuspect(address) && !this.#failover.isSuspect(address)) return 0;
    if (current !== null && current.overdueAt <= this.settings.ports.clock.monotonic()) return 3;
    return this.#silence.isOverdue(address) || !this.#silence.isListed(address) ? 2 : 1;
  }

  #managedConnections(): readonly ManagedConnection[] {
    return [...this.#connections.values(), ...this.#bootstrap];
  }

  #isResolved(name: string): boolean {
    const problem = this.#topicError(name);
    return problem === null || !problem.retriable;
  }

  #topicError(name: string): KafkaClientError | null {
    const topic = this.metadata.topic(name);
    if (topic === undefined) return brokerError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, { summary: `topic ${name}` });
    if (topic.partitions.length > 0) return null;
    const code = topic.errorCode === ErrorCode.NONE ? ErrorCode.LEADER_NOT_AVAILABLE : topic.errorCode;
    return brokerError(code, { summary: `topic ${name}` });
  }

  async #awaitMetadata(done: () => boolean, limit: TimeLimit, names: readonly string[]): Promise<void> {
    let lastFailure: KafkaClientError | null = this.#closed;
    let stop: (() => void) | null = null;
    const reached = new Promise<void>((resolve, reject) => {
      stop = this.onMetadata((failure) => {
        lastFailure = failure;
        if (done()) resolve();
        else if (failure?.retriable === false) reject(failure);
        else this.requestRefresh();
      });
      this.requestRefresh();
    });
    try {
      await within(reached, limit, this.settings.ports, () => this.#metadataTimeout(names, lastFailure));
    } finally {
      (stop as (() => void) | null)?.();
    }
  }

  #metadataTimeout(names: readonly string[], lastFailure: KafkaClientError | null): KafkaClientError {
    if (this.#closed !== null) return this.#closed;
    const cause = lastFailure ?? names.map((name) => this.#topicError(name)).find((problem) => problem !== null);
    const subject = names.length === 0 ? 'the cluster' : names.join(', ');
    return new KafkaClientError(
      'METADATA_TIMEOUT',
      `timed out waiting for metadata of ${subject}: ${cause?.message ?? ''}`,
      {
        retriable: true,
        hint: 'check that a broker can be reached and that the topic exists',
        cause: cause ?? undefined,
      },
    );
  }
}

/**
 * Opens the connections one after another, with a short delay between them. Resolves with the first that succeeds, or
 * rejects with the last error.
 */
function firstToOpen(
  connections: readonly ManagedConnection[],
  afterStagger: (action: () => void) => () => void,
): Promise<BrokerConnection> {
  return new Promise((resolve, reject) => {
    let next = 0;
    let pendingCount = 0;
    let cancel: (() => void) | null = null;
    const tryNext = (): void => {
      cancel?.();
      cancel = null;
      const managedConnection = connections[next];
      if (managedConnection === undefined) return;
      next += 1;
      pendingCount += 1;
      if (next < connections.length) cancel = afterStagger(tryNext);
      managedConnection.open().then(
        (connection) => {
          cancel?.();
          next = connections.length;
          resolve(connection);
        },
        (error: unknown) => {
          pendingCount -= 1;
          if (next < connections.length) tryNext();
          else if (pendingCount === 0) reject(error instanceof Error ? error : new Error(String(error)));
        },
      );
    };
    tryNext();
  });
}
