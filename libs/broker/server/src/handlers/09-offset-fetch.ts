/**
 * OffsetFetch: returns the replicated committed offsets of a group, and from version 8 of several groups. `topics:
 * null` requests all topics. With `requireStable`, offsets in an open transaction cause UNSTABLE_OFFSET_COMMIT.
 */
import type { MemberEpoch } from '@seatlog/group-coordinator';
import { apis, ErrorCode, type RequestOf, type ResponseInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

type OffsetFetchRequestBody = RequestOf<typeof apis.offsetFetch>;
type OffsetFetchResponseBody = ResponseInput<typeof apis.offsetFetch>;
type RequestTopics = OffsetFetchRequestBody['topics'];
type OffsetFetchGroupResponse = NonNullable<OffsetFetchResponseBody['groups']>[number];

const MULTIPLE_GROUPS_FROM = 8;
const GROUP_ERROR_FROM = 2;

export const offsetFetch = defineHandler(apis.offsetFetch, (services) => (request, context, respond) => {
  if (context.apiVersion >= MULTIPLE_GROUPS_FROM) {
    const groups = request.groups.map(({ groupId, topics, ...member }) =>
      fetchGroup(services, groupId, topics, request.requireStable, member),
    );
    respond({ groups });
    return;
  }
  const { errorCode, topics } = fetchGroup(services, request.groupId, request.topics, request.requireStable);
  if (errorCode === ErrorCode.NONE) respond({ topics });
  else if (context.apiVersion >= GROUP_ERROR_FROM) respond({ errorCode, topics: [] });
  else respond({ topics: failedTopics(request.topics, errorCode ?? ErrorCode.NONE) });
});

function fetchGroup(
  services: BrokerServices,
  groupId: string,
  topics: RequestTopics,
  requireStable: boolean,
  member?: MemberEpoch,
): OffsetFetchGroupResponse {
  const { groups, metadata } = services;
  const requested =
    topics?.map(({ name, partitionIndexes }) => ({
      name,
      topicId: metadata.image.topics.get(name)?.id ?? ZERO_UUID,
      partitionIndexes,
    })) ?? null;
  const fetched = groups.fetchOffsets(groupId, requested, requireStable, member);
  return {
    groupId,
    errorCode: fetched.errorCode,
    topics: fetched.topics.map(({ name, partitions }) => ({ name, partitions })),
  };
}

/** Version 1 has no error field for the group, so every partition gets its error. */
export function failedTopics(topics: RequestTopics, errorCode: number): NonNullable<OffsetFetchResponseBody['topics']> {
  return (topics ?? []).map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: -1,
      committedLeaderEpoch: -1,
      metadata: '',
      errorCode,
    })),
  }));
}
