/**
 * Logs and counts unclean leader elections while this node is the active controller (F25, R20).
 *
 * The partition is then RECOVERING, because acknowledged records may be missing. Its new leader immediately proposes
 * the recovered state, in the same way as a change of the ISR.
 */
import { computeDelta, LeaderRecoveryState, type PartitionDelta, type PartitionImage } from '@seatlog/metadata-quorum';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics } from '../metrics.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';

const MAX_LOGGED_PARTITIONS = 50;

export function watchUncleanElections(quorum: MetadataQuorum, log: Logger, metrics: BrokerMetrics): void {
  quorum.subscribe((image, previous) => {
    if (quorum.term !== null) reportUncleanElections(computeDelta(previous, image).partitions, log, metrics);
  });
}

function reportUncleanElections(changed: readonly PartitionDelta[], log: Logger, metrics: BrokerMetrics): void {
  const elected = changed.filter(
    ({ before, after }) => isRecovering(after) && (before === undefined || !isRecovering(before)),
  );
  if (elected.length === 0) return;
  metrics.uncleanLeaderElections += elected.length;
  log.warn('Unclean leader election: acknowledged records may be missing', {
    count: elected.length,
    partitions: elected.slice(0, MAX_LOGGED_PARTITIONS).map(({ topic, after }) => ({
      partition: `${topic.name}-${after.index}`,
      leader: after.leader,
      leaderEpoch: after.leaderEpoch,
    })),
  });
}

function isRecovering(partition: PartitionImage): boolean {
  return partition.leaderRecoveryState === LeaderRecoveryState.RECOVERING;
}
