/**
 * DescribeProducers 0: the producers that a replica knows, with the last batch of each. Followers also respond,
 * because Kafka's search for hanging transactions asks a broker about all its replicas.
 */
import { apis, ErrorCode, errorByCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { validateTopicName } from '@seatlog/metadata-quorum';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

type Topic = ResponseInput<typeof apis.describeProducers>['topics'][number];
type PartitionProducers = Topic['partitions'][number];

export const describeProducers = defineHandler(
  apis.describeProducers,
  ({ replicas }) =>
    (request, _context, respond) => {
      respond({
        throttleTimeMs: 0,
        topics: request.topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((index) => describePartition(replicas, name, index)),
        })),
      });
    },
);

function failedPartition(partitionIndex: number, errorCode: number): PartitionProducers {
  return { partitionIndex, errorCode, errorMessage: errorByCode(errorCode).message, activeProducers: [] };
}

function describePartition(
  replicas: BrokerServices['replicas'],
  topic: string,
  partitionIndex: number,
): PartitionProducers {
  if (validateTopicName(topic) !== null) return failedPartition(partitionIndex, ErrorCode.INVALID_TOPIC_EXCEPTION);
  const { partition, errorCode } = replicas.leaderPartition(topic, partitionIndex);
  if (partition === undefined) return failedPartition(partitionIndex, errorCode);
  return {
    partitionIndex,
    errorCode: ErrorCode.NONE,
    activeProducers: partition.log.producers.map((producer) => ({
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      lastSequence: producer.lastSequence,
      lastTimestamp: producer.lastTimestamp,
      coordinatorEpoch: producer.coordinatorEpoch,
      currentTxnStartOffset: producer.currentTransactionFirstOffset,
    })),
  };
}
