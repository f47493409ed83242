/**
 * OffsetCommit: the group coordinator commits the offsets of existing partitions; other partitions get
 * UNKNOWN_TOPIC_OR_PARTITION. The response is sent when the offsets are replicated.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import { defineHandler } from '../requests/handler.ts';

type OffsetCommitRequestBody = RequestOf<typeof apis.offsetCommit>;
type OffsetCommitResponseBody = ResponseInput<typeof apis.offsetCommit>;
type OffsetCommitRequestTopic = OffsetCommitRequestBody['topics'][number];
type OffsetCommitTopicResponse = OffsetCommitResponseBody['topics'][number];

const GROUP_ID_NOT_FOUND_FROM = 9;

export const offsetCommit = defineHandler(apis.offsetCommit, ({ groups, metadata }) => (request, context, respond) => {
  const topics = request.topics.map((topic) => existingPartitions(metadata.image, topic));
  if (topics.every(({ partitions }) => partitions.length === 0)) {
    respond({ topics: request.topics.map((topic) => topicResponse(topic, undefined)) });
    return;
  }
  groups.handleRequest(
    'commit-offsets',
    {
      groupId: request.groupId,
      memberId: request.memberId,
      generationId: request.generationIdOrMemberEpoch,
      groupInstanceId: request.groupInstanceId,
      retentionTimeMs: request.retentionTimeMs,
      supportsGroupIdNotFound: context.apiVersion >= GROUP_ID_NOT_FOUND_FROM,
      topics,
    },
    (response) => {
      respond({
        topics: request.topics.map((topic, index) => topicResponse(topic, response.topics[index])),
      });
    },
  );
});

export function existingPartitions(image: MetadataImage, { name, partitions }: OffsetCommitRequestTopic) {
  const topic = image.topics.get(name);
  return {
    name,
    topicId: topic?.id ?? ZERO_UUID,
    partitions: partitions.filter(({ partitionIndex }) => topic?.partitions[partitionIndex] !== undefined),
  };
}

/**
 * Builds the response for one topic. The coordinator receives only existing partitions, so a partition without a
 * result does not exist.
 */
export function topicResponse(
  { name, partitions }: { readonly name: string; readonly partitions: readonly { readonly partitionIndex: number }[] },
  response: OffsetCommitTopicResponse | undefined,
) {
  const codes = new Map(response?.partitions.map((each) => [each.partitionIndex, each.errorCode]));
  return {
    name,
    partitions: partitions.map(({ partitionIndex }) => ({
      partitionIndex,
      errorCode: codes.get(partitionIndex) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    })),
  };
}
