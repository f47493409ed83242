import type { QuorumReplicaInfo } from '@seatlog/metadata-quorum';
import type { NodeState } from '../node-options.ts';
import type { DescribedQuorum } from '../raft/metadata-quorum.ts';

export function quorumState(quorum: DescribedQuorum): object {
  const { role, isVoter, leader, votedId, highWatermark, logEndOffset, voters, observers } = quorum.description;
  const memberState = ({
    id,
    logEndOffset: memberEndOffset,
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
  }: QuorumReplicaInfo) => ({
    nodeId: id,
    logEndOffset: memberEndOffset,
    lag: Math.max(0, logEndOffset - memberEndOffset),
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
  });
  return {
    role,
    isVoter,
    leaderId: leader.leaderId,
    leaderEpoch: leader.epoch,
    votedId,
    isActiveController: quorum.term !== null,
    highWatermark,
    logEndOffset,
    voters: voters.map(memberState),
    observers: observers.map(memberState),
  };
}

export function controllerState(
  quorum: DescribedQuorum,
  lifecycleState: NodeState,
  listeners: readonly object[],
): object {
  return {
    broker: {
      nodeId: quorum.nodeId,
      clusterId: quorum.clusterId,
      roles: ['controller'],
      state: lifecycleState,
      controllerId: quorum.controllerId,
      metadataOffset: quorum.image.lastOffset,
      listeners,
    },
    quorum: quorumState(quorum),
    fetchers: [],
    partitions: [],
    groups: [],
  };
}
