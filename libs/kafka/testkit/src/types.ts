import type { ClientOptions } from '@seatlog/kafka-client';
import type { LoggedRecord, RecordsOptions } from './logged-records.ts';
import type { ApiName, HookResult, RequestHook } from './request-hooks.ts';

export interface TestTopic {
  readonly name: string;
  /** Default 1. */
  readonly partitions?: number;
  /** Default: the number of brokers. */
  readonly replicationFactor?: number;
  /** Kafka's topic configs. */
  readonly configs?: Readonly<Record<string, string>>;
}

export interface TestClusterOptions {
  /** With 3, topics are replicated, `min.insync.replicas` is 2, and a leader can fail over. Default 1. */
  readonly brokers?: 1 | 3;
  /** Topics to create at startup. */
  readonly topics?: readonly TestTopic[];
  /** Broker configs, as in `server.properties`. Unknown names are rejected. */
  readonly brokerConfig?: Readonly<Record<string, string>>;
  /**
   * `real` (default): the clock of the process. `virtual`: time passes only during `advance` and `waitFor`, for the
   * broker and for every client that uses `clientOptions`.
   */
  readonly clock?: 'real' | 'virtual';
  /** Also listens on loopback, for clients that need a real address. Default false. */
  readonly listen?: boolean;
  /** Seed for everything random, such as ids and backoff. Default 1. */
  readonly seed?: number;
  /** Called with each line of the broker's log, as JSON. Default: no log. */
  readonly log?: (line: string) => void;
}

export interface ClusterBroker {
  readonly nodeId: number;
  /** Advertised host. There is no socket behind it unless the cluster was created with `listen`. */
  readonly host: string;
  readonly port: number;
  /** `host:port`. */
  readonly address: string;
}

export interface RestartOptions {
  /**
   * How the broker stops. Absent or false: clean shutdown. `process`: killed, but the page cache survives. `power` or
   * true: power failure, which also loses everything that was not synced.
   */
  readonly crash?: boolean | 'process' | 'power';
}

export interface TestCluster extends AsyncDisposable {
  /** Options for `createClient`, which connect the client to this cluster in memory. */
  readonly clientOptions: ClientOptions;
  readonly brokers: readonly ClusterBroker[];
  /** `host:port` of all brokers, comma-separated. */
  readonly bootstrapServers: string;
  /** Returns the time of broker and clients in epoch milliseconds. */
  now(): number;
  /**
   * Advances virtual time. Runs every action that becomes due, in order, and everything in this process that follows
   * from it. Rejects with a real clock.
   */
  advance(milliseconds: number): Promise<void>;
  /**
   * Waits for the promise. With a virtual clock, time advances to the next due action whenever nothing else is left to
   * do, and the call rejects if the promise has not settled within `timeoutMs` of virtual time (default ten minutes).
   */
  waitFor<T>(promise: Promise<T>, options?: { readonly timeoutMs?: number }): Promise<T>;
  createTopic(topic: string | TestTopic): Promise<void>;
  /**
   * Returns all records in the topic's log, by partition and offset, including those that are not visible to consumers
   * yet.
   */
  records(topic: string, options?: RecordsOptions): LoggedRecord[];
  /**
   * Adds a hook for the requests of one API. Returns a function that removes it. If several hooks match, the first
   * result other than `pass` applies. The cluster's own requests (`createTopic`, replication) bypass all hooks.
   */
  onRequest<Name extends ApiName>(api: Name, hook: RequestHook<Name> | HookResult): () => void;
  /** Returns the node id of a partition's leader; null during an election. `partition` defaults to 0. */
  leaderOf(topic: string, partition?: number): number | null;
  /**
   * Keeps the followers of all partitions from receiving records, until the returned function is called or a broker is
   * killed or started. They stay in the ISR for `replica.lag.time.max.ms`.
   */
  holdReplication(): () => void;
  /**
   * Kills the broker that leads a partition, and resolves with its node id when the others have taken over. Requires
   * `brokers: 3`, all of them running. `partition` defaults to 0.
   */
  killLeader(topic: string, partition?: number): Promise<number>;
  /** Starts the killed broker, and resolves when it is in sync again. */
  restartKilled(): Promise<void>;
  /** Stops all brokers and starts them again with the same disks and addresses. Hooks remain. */
  restart(options?: RestartOptions): Promise<void>;
  close(): Promise<void>;
}
