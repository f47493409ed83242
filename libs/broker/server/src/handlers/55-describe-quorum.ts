/**
 * DescribeQuorum 0-2: forwarded to the quorum's leader, because only the leader knows the progress of voters and
 * observers. If there is no response in time, every partition gets REQUEST_TIMED_OUT.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

/** Long enough for an election. */
const LEADER_TIMEOUT_MS = 5000;

export const describeQuorum = defineHandler(apis.describeQuorum, (services) => (request, context, respond) => {
  const { controllerChannel } = services;
  controllerChannel.send(
    apis.describeQuorum,
    context.apiVersion,
    request,
    { timeoutMs: LEADER_TIMEOUT_MS },
    (outcome) => respond(outcome.type === 'response' ? outcome.response : timeoutResponse(request, outcome.reason)),
  );
});

function timeoutResponse(
  request: RequestOf<typeof apis.describeQuorum>,
  errorMessage: string,
): ResponseInput<typeof apis.describeQuorum> {
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage,
      leaderId: -1,
      leaderEpoch: -1,
      highWatermark: -1,
      currentVoters: [],
      observers: [],
    })),
  }));
  return { errorCode: ErrorCode.NONE, topics, nodes: [] };
}
