/** What a broker reports with each heartbeat about its replicas of partitions without a leader (KIP-966). */
import type { LogDirectory, PartitionLog } from '@seatlog/commit-log';
import type { apis, RequestOf } from '@seatlog/kafka-protocol';
import { isActive, leaderlessPartitions, type MetadataImage, type ReplicaLog } from '@seatlog/metadata-quorum';
import type { ReplicaService } from './replica-service.ts';

/** Limits the size of a heartbeat. Logs diverge only in their last few epochs. */
const MAX_EPOCHS = 10;
const UNOPENED: ReplicaLog = { logEndOffset: -1, epochs: [], isSynced: false };

export type LeaderlessLog = NonNullable<RequestOf<typeof apis.brokerHeartbeat>['leaderlessLogs']>[number];

/** A log does not change while its partition has no leader. Logs that are still being opened are left out. */
export function leaderlessLogs(
  image: MetadataImage,
  replicas: Pick<ReplicaService, 'partition'>,
  { failures }: Pick<LogDirectory, 'failures'>,
): readonly LeaderlessLog[] {
  return leaderlessPartitions(image).flatMap(({ topic, partition: { index, leaderEpoch } }) => {
    const replica = replicas.partition(topic.name, index);
    const isOpen = replica?.topicId === topic.id && replica.leaderEpoch === leaderEpoch;
    if (!isOpen && !failures.has(`${topic.name}-${index}`)) return [];
    const log = isOpen ? describeLog(replica.log) : UNOPENED;
    return [{ topicId: topic.id, partitionIndex: index, leaderEpoch, ...log, epochs: [...log.epochs] }];
  });
}

/** Whether a replica of this broker has lost its leader between the two images. A fenced broker cannot take over. */
export function hasLostLeader(brokerId: number, image: MetadataImage, previous: MetadataImage): boolean {
  if (!isActive(image.brokers.get(brokerId))) return false;
  return leaderlessPartitions(image).some(
    ({ topic, partition: { index, replicas, leaderEpoch } }) =>
      replicas.includes(brokerId) && previous.topics.get(topic.name)?.partitions[index]?.leaderEpoch !== leaderEpoch,
  );
}

function describeLog({ logEndOffset, leaderEpochs, config, failure, hadDamagedEnd }: PartitionLog): ReplicaLog {
  return {
    logEndOffset,
    epochs: leaderEpochs.filter(({ startOffset }) => startOffset < logEndOffset).slice(-MAX_EPOCHS),
    isSynced: config.flushMessages === 1 && !hadDamagedEnd && failure === null,
  };
}
