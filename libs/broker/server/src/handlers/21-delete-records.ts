/**
 * DeleteRecords 0-2: raises the log start offset of partitions that this broker leads; offset -1 stands for the high
 * watermark. The response is sent when all partitions are complete. Internal topics get INVALID_TOPIC_EXCEPTION, and
 * topics that are only compacted get POLICY_VIOLATION.
 */
import { apis, ErrorCode, type RequestOf, type ResponseData } from '@seatlog/kafka-protocol';
import { isInternalTopic } from '@seatlog/metadata-quorum';
import { gather } from '../coordination/gather.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

type Topic = RequestOf<typeof apis.deleteRecords>['topics'][number];
type TopicResult = ResponseData<typeof apis.deleteRecords>['topics'][number];
type PartitionResult = TopicResult['partitions'][number];

export const deleteRecords = defineHandler(apis.deleteRecords, (services) => (request, _context, respond) => {
  const deleteTopic = ({ name, partitions }: Topic, topicDone: (result: TopicResult) => void): void => {
    const deleteOne = (
      { partitionIndex, offset }: Topic['partitions'][number],
      done: (result: PartitionResult) => void,
    ): void =>
      deletePartition(services, name, partitionIndex, offset, request.timeoutMs, (errorCode, lowWatermark) =>
        done({ partitionIndex, errorCode, lowWatermark }),
      );
    gather(partitions, deleteOne, (results) => topicDone({ name, partitions: results }));
  };
  gather(request.topics, deleteTopic, (topics) => respond({ throttleTimeMs: 0, topics }));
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
