/**
 * DeleteRecords 0-2: raises the log start offset of partitions that this broker leads; offset -1 stands for the high
 * watermark. The response is sent when all partitions are complete. Internal topics get INVALID_TOPIC_EXCEPTION, and
 * topics that are only compacted get POLICY_VIOLATION.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { isInternalTopic } from '@seatlog/metadata-quorum';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

interface PartitionResult {
  readonly partitionIndex: number;
  readonly lowWatermark: number;
  readonly errorCode: number;
}

export const deleteRecords = defineHandler(apis.deleteRecords, (services) => (request, _context, respond) => {
  const results: { readonly name: string; readonly partitions: PartitionResult[] }[] = [];
  // Starts at 1, so that a partition that completes synchronously cannot complete the whole request.
  let pending = 1;
  const finishOne = (): void => {
    pending -= 1;
    if (pending === 0) respond({ throttleTimeMs: 0, topics: results });
  };
  for (const { name, partitions } of request.topics) {
    const topicResults: PartitionResult[] = [];
    results.push({ name, partitions: topicResults });
    for (const [index, { partitionIndex, offset }] of partitions.entries()) {
      pending += 1;
      deletePartition(services, name, partitionIndex, offset, request.timeoutMs, (errorCode, lowWatermark) => {
        topicResults[index] = { partitionIndex, errorCode, lowWatermark };
        finishOne();
      });
    }
  }
  finishOne();
});

function deletePartition(
  { replicas, metadata }: BrokerServices,
  topic: string,
  partition: number,
  offset: number,
  timeoutMs: number,
  done: (errorCode: number, lowWatermark: number) => void,
): void {
  if (isInternalTopic(topic)) done(ErrorCode.INVALID_TOPIC_EXCEPTION, -1);
  else if (metadata.image.topics.get(topic)?.partitions[partition] === undefined) {
    done(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1);
  } else replicas.deleteRecords(topic, partition, offset, timeoutMs, done);
}
