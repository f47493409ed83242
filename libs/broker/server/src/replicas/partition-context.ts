import type { Clock } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { EffectQueue } from './effect-queue.ts';
import type { FetcherConnections } from './fetcher-connections.ts';
import type { ImageClusterView } from './image-cluster-view.ts';
import type { AlterPartitionSender } from './alter-partition-sender.ts';
import type { AssignmentsSender } from './assignments-sender.ts';
import type { PartitionObserver } from './partition-observer.ts';
import type { LeadershipChange } from './replica-service.ts';

/** Dependencies that all replicas of a broker share. */
export interface PartitionContext {
  readonly nodeId: number;
  readonly cluster: ImageClusterView;
  readonly clock: Clock;
  readonly effectQueue: EffectQueue;
  readonly fetchers: FetcherConnections;
  readonly alterPartitionSender: AlterPartitionSender;
  readonly assignmentsSender: AssignmentsSender;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  /** Value of `replica.lag.time.max.ms`. */
  readonly replicaLagTimeMaxMs: number;
  /** Value of `replica.fetch.backoff.ms`. */
  readonly fetchBackoffMs: number;
  readonly leadershipChanged: (change: LeadershipChange) => void;
  /** Null while nobody watches the broker's events. */
  observer: PartitionObserver | null;
}
