import { lastCaughtUpTime, type PartitionReplica, type ReplicaState } from '@seatlog/replication';
import type { ClockReading } from '@seatlog/runtime';
import type { FollowerDescription, ReplicationDescription } from './readable-partition.ts';

export function describeReplica(replica: PartitionReplica, clock: ClockReading): ReplicationDescription {
  const { role, leader, follower } = replica;
  return {
    role,
    maximalIsr: leader?.maximalIsr ?? [],
    isrState: leader?.isrState.type ?? null,
    followers: leader === null ? [] : Array.from(leader.followers, (state) => describeFollower(state, clock)),
    fetchState: follower?.state.type ?? null,
    lag: follower?.lag ?? null,
  };
}

/** Converts the monotonic time to wall-clock time, so that people can compare it with other times. */
function describeFollower(state: ReplicaState, clock: ClockReading): FollowerDescription {
  const { brokerId, logEndOffset, logStartOffset, brokerEpoch } = state;
  const lastCaughtUpTimeMs = lastCaughtUpTime(state);
  return {
    brokerId,
    logEndOffset,
    logStartOffset,
    lastCaughtUpTimeMs: Number.isFinite(lastCaughtUpTimeMs)
      ? Math.round(clock.wallClockMs - (clock.monotonicMs - lastCaughtUpTimeMs))
      : null,
    brokerEpoch,
  };
}
