/**
 * Dependencies of the request handlers: one immutable object per broker, created at startup.
 * - `metadata`: the cluster image (topics, partitions, brokers, configs) and the only way to change it;
 * - `replicas`: the partitions of this broker: append, read, wait for the high watermark;
 * - `groups`: group coordination, built on `replicas` and `metadata`;
 * - `transactions`: transaction coordination, and the verification of transactional batches;
 * - `controllerChannel`, `autoTopicCreationManager`: requests to the active controller.
 */
import type { AnyApi } from '@seatlog/kafka-protocol';
import type { CreateTopicsContext } from '@seatlog/metadata-quorum';
import type { FetchSessionCache } from '@seatlog/replication';
import type { Clock, FileSystem, Random, Timers, Turns } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import type { AutoTopicCreationManager } from '../controller/auto-topic-creation-manager.ts';
import type { ControllerRequests } from '../controller/controller-requests.ts';
import type { GroupCoordinator } from '../groups/group-coordinator.ts';
import type { MemberWatches } from '../groups/member-watches.ts';
import type { Logger } from '../logger.ts';
import type { MetadataService } from '../metadata/metadata-service.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { AdvertisedListener } from '../network/advertised-listeners.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import type { ReplicaService } from '../replicas/replica-service.ts';
import type { ProducerIdManager } from '../metadata/producer-id-manager.ts';
import type { TransactionCoordinator } from '../transactions/transaction-coordinator.ts';

export interface BrokerServices {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly random: Random;
  readonly fileSystem: FileSystem;
  readonly systemCalls?: SystemCalls | string;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  readonly metadata: MetadataService;
  readonly replicas: ReplicaService;
  readonly fetchSessions: FetchSessionCache;
  readonly groups: GroupCoordinator;
  readonly memberWatches: MemberWatches;
  readonly transactions: TransactionCoordinator;
  readonly producerIds: ProducerIdManager;
  readonly controllerChannel: ControllerRequests;
  readonly autoTopicCreationManager: AutoTopicCreationManager;
  readonly topicCreation: CreateTopicsContext;
  readonly handlers: readonly { readonly api: AnyApi }[];
  /** Unsent response bytes of all connections. Limits the size of large responses. */
  unsentBytes(): number;
  /** See `LogDirectory.afterQueuedWrites`. */
  afterQueuedWrites(action: () => void): void;
  /** Advertised addresses with resolved ports; empty until the sockets are bound. */
  advertisedListeners(): readonly AdvertisedListener[];
}
