import type { NodeState } from '../node-options.ts';
import type { DescribedQuorum } from '../raft/metadata-quorum.ts';
import type { LoadProgress } from '../replicas/broker-metadata-publisher.ts';
import type { BrokerServices } from '../requests/services.ts';
import { partitionState } from './partition-state.ts';
import { quorumState } from './quorum-state.ts';

export interface BrokerStatus {
  readonly state: NodeState;
  readonly brokerEpoch: number;
  readonly fenced: boolean;
  readonly loading?: LoadProgress;
}

export function brokerState(services: BrokerServices, quorum: DescribedQuorum, status: BrokerStatus): object {
  const { config, metadata, replicas, groups } = services;
  return {
    broker: {
      nodeId: metadata.nodeId,
      clusterId: metadata.clusterId,
      roles: config.values['process.roles'],
      ...status,
      controllerId: metadata.controllerId,
      metadataOffset: metadata.image.lastOffset,
      listeners: services.advertisedListeners(),
    },
    quorum: quorumState(quorum),
    partitions: Array.from(replicas.partitions(), (partition) => partitionState(partition, services)),
    fetchers: replicas.fetchers,
    groups: groups.summaries(),
  };
}

/** Whether this broker is in the ISR of each partition of which it has a replica. */
export function isInSync({ metadata: { image, nodeId } }: BrokerServices): boolean {
  return Array.from(image.topics.values()).every(({ partitions }) =>
    partitions.every(({ replicas, isr }) => !replicas.includes(nodeId) || isr.includes(nodeId)),
  );
}
