import type { Clock, Network, Timers } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { interBrokerListener } from '../config/security-protocol.ts';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import { EffectQueue } from './effect-queue.ts';
import { FetcherConnections } from './fetcher-connections.ts';
import { ImageClusterView } from './image-cluster-view.ts';
import { AlterPartitionSender } from './alter-partition-sender.ts';
import type { Partition } from './partition.ts';
import type { PartitionContext } from './partition-context.ts';
import { AssignmentsSender } from './assignments-sender.ts';
import type { FetcherDescription } from './replica-service.ts';

/** Timeout of an AlterPartition request. It is then sent again, possibly to another controller. */
const ALTER_PARTITION_TIMEOUT_MS = 5000;

export interface ReplicationOptions {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly network: Network;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
}

export function createPartitionContext(
  { config, clock, timers, network, log, metrics }: ReplicationOptions,
  findPartition: (topicId: string, index: number) => Partition | undefined,
  leadershipChanged: PartitionContext['leadershipChanged'],
): PartitionContext {
  const { values } = config;
  const nodeId = values['node.id'];
  const cluster = new ImageClusterView(nodeId);
  const effectQueue = new EffectQueue();
  const fetchers = new FetcherConnections({
    nodeId,
    cluster,
    effectQueue,
    network,
    clock,
    timers,
    log,
    listenerName: interBrokerListener(values),
    numReplicaFetchers: values['num.replica.fetchers'],
    settings: {
      waitMaxMs: values['replica.fetch.wait.max.ms'],
      minBytes: values['replica.fetch.min.bytes'],
      maxBytes: values['replica.fetch.max.bytes'],
      responseMaxBytes: values['replica.fetch.response.max.bytes'],
    },
    socketTimeoutMs: values['replica.socket.timeout.ms'],
  });
  const alterPartitionSender = new AlterPartitionSender({
    nodeId,
    cluster,
    effectQueue,
    timers,
    log,
    requestTimeoutMs: ALTER_PARTITION_TIMEOUT_MS,
    onResult: (proposal, result) =>
      findPartition(proposal.topicId, proposal.partition)?.notifyLeader({
        type: 'isr-response',
        proposal,
        result,
      }),
  });
  const assignmentsSender = new AssignmentsSender({ nodeId, cluster, timers, log });
  return {
    nodeId,
    cluster,
    clock,
    effectQueue,
    fetchers,
    alterPartitionSender,
    assignmentsSender,
    log,
    metrics,
    replicaLagTimeMaxMs: values['replica.lag.time.max.ms'],
    fetchBackoffMs: values['replica.fetch.backoff.ms'],
    leadershipChanged,
    observer: null,
  };
}

export function describeFetchers({ fetchers }: FetcherConnections): readonly FetcherDescription[] {
  return Array.from(fetchers, ({ identity, followers }) => ({
    name: identity.name,
    leaderId: identity.leaderId,
    partitions: Array.from(followers, (follower) => ({
      topic: follower.identity.topic,
      partition: follower.identity.partition,
      state: follower.state.type,
      lag: follower.lag,
    })),
  }));
}
