/**
 * AlterPartition 2-3 (R13): a leader proposes a new ISR. Version 2 has no broker epochs, so it accepts any incarnation
 * of a member.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import {
  type AlterPartitionResult,
  alterPartitions,
  type ProposedIsrMember,
  type AlterPartitionData,
} from '@seatlog/metadata-quorum';
import { defineControllerHandler } from '../../requests/handler.ts';

type AlterPartitionBody = RequestOf<typeof apis.alterPartition>;
type AlteredTopic = ResponseInput<typeof apis.alterPartition>['topics'][number];

const FIRST_VERSION_WITH_EPOCHS = 3;
const ANY_EPOCH = -1;

export const alterPartition = defineControllerHandler(
  apis.alterPartition,
  ({ metadata, topicCreation }) =>
    (request, { apiVersion }, respond) => {
      const { brokerId, brokerEpoch } = request;
      const proposal = { brokerId, brokerEpoch, partitions: proposals(request, apiVersion) };
      metadata.change(
        (image) => alterPartitions(image, proposal, topicCreation.schema),
        (outcome) => {
          if (outcome.type === 'failed') {
            respond({ throttleTimeMs: 0, errorCode: outcome.errorCode, topics: [] });
            return;
          }
          const { errorCode, partitions } = outcome.response;
          respond({ throttleTimeMs: 0, errorCode, topics: byTopic(partitions) });
        },
      );
    },
);

function proposals({ topics }: AlterPartitionBody, apiVersion: number): readonly AlterPartitionData[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({
      topicId,
      partitionIndex: partition.partitionIndex,
      leaderEpoch: partition.leaderEpoch,
      partitionEpoch: partition.partitionEpoch,
      isr: members(partition, apiVersion),
      leaderRecoveryState: partition.leaderRecoveryState,
    })),
  );
}

function members(
  { newIsr, newIsrWithEpochs }: AlterPartitionBody['topics'][number]['partitions'][number],
  apiVersion: number,
): readonly ProposedIsrMember[] {
  if (apiVersion >= FIRST_VERSION_WITH_EPOCHS) return newIsrWithEpochs;
  return newIsr.map((brokerId) => ({ brokerId, brokerEpoch: ANY_EPOCH }));
}

function byTopic(altered: readonly AlterPartitionResult[]): readonly AlteredTopic[] {
  const topics = Map.groupBy(altered, ({ topicId }) => topicId);
  return [...topics].map(([topicId, results]) => ({ topicId, partitions: results.map(partitionResult) }));
}

function partitionResult({ partitionIndex, errorCode, partition }: AlterPartitionResult) {
  return {
    partitionIndex,
    errorCode: partition === null && errorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_SERVER_ERROR : errorCode,
    leaderId: partition?.leader ?? 0,
    leaderEpoch: partition?.leaderEpoch ?? 0,
    isr: partition?.isr ?? [],
    leaderRecoveryState: partition?.leaderRecoveryState ?? 0,
    partitionEpoch: partition?.partitionEpoch ?? 0,
  };
}
