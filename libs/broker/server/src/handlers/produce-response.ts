import { type apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import type { ProduceOutcome } from '@seatlog/replication';
import type { BrokerServices } from '../requests/services.ts';
import { leaderEndpoints } from '../metadata/leader-endpoints.ts';

type TopicData = RequestOf<typeof apis.produce>['topicData'];
export type ProduceResponse = ResponseInput<typeof apis.produce>;
type PartitionResponse = ProduceResponse['responses'][number]['partitionResponses'][number];

/** First version in which NOT_LEADER_OR_FOLLOWER contains the current leader. */
const LEADER_HINT_FROM = 10;

/** Only a fallback: there is an outcome for each batch. */
const UNKNOWN_OUTCOME: ProduceOutcome = {
  errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
  errorMessage: null,
  recordErrors: [],
  baseOffset: -1,
  logAppendTime: -1,
  logStartOffset: -1,
};

export function produceResponse(
  { metrics, metadata: { image } }: BrokerServices,
  topicData: TopicData,
  outcomes: readonly ProduceOutcome[],
  context: { readonly apiVersion: number; readonly listenerName: string },
): ProduceResponse {
  const responses: { readonly name: string; readonly partitionResponses: PartitionResponse[] }[] = [];
  const leaders: number[] = [];
  let batchIndex = 0;
  for (const { name, partitionData } of topicData) {
    const partitionResponses: PartitionResponse[] = [];
    responses.push({ name, partitionResponses });
    for (const { index } of partitionData) {
      const outcome = outcomes[batchIndex++] ?? UNKNOWN_OUTCOME;
      if (outcome.errorCode !== ErrorCode.NONE) metrics.failedProduceRequests += 1;
      let response = partitionResponse(index, outcome);
      // Adds the current leader to the error if this version has a field for it.
      if (outcome.errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER && context.apiVersion >= LEADER_HINT_FROM) {
        const currentLeader = currentLeaderOf(image, name, index);
        leaders.push(currentLeader.leaderId);
        response = { ...response, currentLeader };
      }
      partitionResponses.push(response);
    }
  }
  const nodeEndpoints = leaders.length === 0 ? [] : leaderEndpoints(image, context.listenerName, leaders);
  return { responses, nodeEndpoints };
}

function currentLeaderOf(
  image: MetadataImage,
  topic: string,
  index: number,
): { leaderId: number; leaderEpoch: number } {
  const partition = image.topics.get(topic)?.partitions[index];
  return { leaderId: partition?.leader ?? -1, leaderEpoch: partition?.leaderEpoch ?? -1 };
}

function partitionResponse(index: number, outcome: ProduceOutcome): PartitionResponse {
  const { errorCode, errorMessage, recordErrors, baseOffset, logAppendTime, logStartOffset } = outcome;
  return {
    index,
    errorCode,
    errorMessage,
    baseOffset,
    logAppendTimeMs: logAppendTime,
    logStartOffset,
    recordErrors,
  };
}
