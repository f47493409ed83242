import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';

export function partitionState(partition: ReadablePartition, { metadata }: BrokerServices): object {
  const { log } = partition;
  const partitionImage = metadata.image.topics.get(partition.topic)?.partitions[partition.index];
  const { lag, ...replication } = partition.describeReplication();
  return {
    topic: partition.topic,
    partition: partition.index,
    topicId: partition.topicId,
    leader: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
    replicas: partition.replicas,
    isr: partition.isr,
    elr: partitionImage?.elr ?? [],
    lastKnownElr: partitionImage?.lastKnownElr ?? [],
    ...replication,
    ...(lag === null ? {} : { lag }),
    isUnderMinIsr: partition.isUnderMinIsr,
    logStartOffset: partition.logStartOffset,
    highWatermark: partition.highWatermark,
    lastStableOffset: partition.lastStableOffset,
    logEndOffset: partition.logEndOffset,
    sizeBytes: log.sizeBytes,
    recoveryPoint: log.recoveryPoint,
    leaderEpochs: log.leaderEpochs,
    segments: log.describeSegments(),
    failure: log.failure === null ? null : { code: log.failure.code, message: log.failure.message },
  };
}
