/** Finds the coordinator of a group or a transactional id, and caches it until `markUnknown()`. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { backOff } from '../../backoff.ts';
import { brokerError } from '../../broker-error.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { asClientError, type KafkaClientError } from '../../errors.ts';
import type { BrokerConnection } from '../../network/broker-connection.ts';
import type { TimeLimit } from '../../time-limit.ts';

/** First version of FindCoordinator that takes a list of keys. */
const KEY_LIST_VERSION = 4;
const KEY_TYPES = { group: 0, 'transactional id': 1 };
/** Completing a transaction takes a few rounds of replication, much less than the usual backoff. */
const CONCURRENT_BACKOFF = { initialMs: 5, maxMs: 200 };
const MOVED_OR_UNREACHABLE: ReadonlySet<string> = new Set([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'CONNECTION_CLOSED',
  'CONNECTION_FAILED',
  'REQUEST_TIMEOUT',
]);

export class Coordinator {
  readonly #cluster: Cluster;
  readonly #key: string;
  readonly #type: keyof typeof KEY_TYPES;
  #brokerId: number | null = null;
  #finding: Promise<number> | null = null;

  constructor(cluster: Cluster, key: string, type: keyof typeof KEY_TYPES = 'group') {
    this.#type = type;
    this.#cluster = cluster;
    this.#key = key;
  }

  /** Clears the cached coordinator, so that it is looked up again. */
  markUnknown(): void {
    this.#brokerId = null;
  }

  /** Clears the cached coordinator if the error means that it has moved or cannot be reached. */
  onError({ code }: KafkaClientError): void {
    if (MOVED_OR_UNREACHABLE.has(code)) this.markUnknown();
  }

  /** Returns the connection to the coordinator for this purpose. Makes one attempt. */
  async connection(purpose: string): Promise<BrokerConnection> {
    const brokerId = await this.find();
    try {
      return await this.#cluster.managedConnection(purpose, brokerId).open();
    } catch (error) {
      if (this.#brokerId === brokerId) this.markUnknown();
      throw error;
    }
  }

  /**
   * Repeats an attempt until the deadline, and finds the coordinator again if it has moved. `canRetry` is called for
   * errors that are not transient.
   */
  async retry<Result>(
    purpose: string,
    limit: TimeLimit,
    attempt: (connection: BrokerConnection) => Promise<Result>,
    canRetry: (error: KafkaClientError) => boolean = () => false,
  ): Promise<Result> {
    const { settings } = this.#cluster;
    for (let failures = 1; ; failures++) {
      try {
        return await attempt(await this.connection(purpose));
      } catch (cause) {
        const error = asClientError(cause);
        this.onError(error);
        const retryBackoff = error.code === 'CONCURRENT_TRANSACTIONS' ? CONCURRENT_BACKOFF : settings.retryBackoff;
        const shouldRetry = error.retriable || canRetry(error);
        if (!shouldRetry || !(await backOff({ ports: settings.ports, retryBackoff }, failures, limit))) throw error;
      }
    }
  }

  find(): Promise<number> {
    if (this.#brokerId !== null) return Promise.resolve(this.#brokerId);
    this.#finding ??= this.#find().finally(() => {
      this.#finding = null;
    });
    return this.#finding;
  }

  async #find(): Promise<number> {
    const connection = await this.#cluster.anyConnection();
    const keyType = KEY_TYPES[this.#type];
    const response = await connection.request(apis.findCoordinator, (version) =>
      version >= KEY_LIST_VERSION
        ? { keyType, coordinatorKeys: [this.#key] }
        : { key: this.#key, ...(version >= 1 ? { keyType } : {}) },
    );
    const found = response.coordinators[0] ?? response;
    const { warnings } = this.#cluster.settings;
    const subject = `${this.#type} ${this.#key}`;
    if (found.errorCode !== ErrorCode.NONE) {
      const error = brokerError(found.errorCode, {
        summary: `cannot find the coordinator of ${subject}`,
        message: found.errorMessage,
      });
      warnings.onFailure(subject, error);
      throw error;
    }
    warnings.onSuccess(subject);
    const { nodeId, host, port } = found;
    this.#cluster.metadata.updateBroker({ id: nodeId, host, port, rack: null });
    this.#brokerId = nodeId;
    return nodeId;
  }
}

/** How long a member waits for a response of its coordinator. After one session timeout, it has lost its partitions. */
export function coordinatorTimeoutMs(cluster: Cluster, member: { readonly sessionTimeoutMs: number }): number {
  return Math.min(cluster.settings.requestTimeoutMs, member.sessionTimeoutMs);
}

/** Returns whether an error code means that the coordinator must be looked up again. */
export function hasCoordinatorMoved(errorCode: number): boolean {
  return errorCode === ErrorCode.NOT_COORDINATOR || errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE;
}
