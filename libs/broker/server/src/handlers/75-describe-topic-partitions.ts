/**
 * DescribeTopicPartitions 0: the listed topics, or all topics, sorted by name and split into pages. The client and
 * this broker limit the number of partitions per page; a cursor marks the start of the next page. An unknown topic
 * gets UNKNOWN_TOPIC_OR_PARTITION. If the cursor is negative, all topics get INVALID_REQUEST.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput, ZERO_UUID } from '@seatlog/kafka-protocol';
import { type MetadataImage, isInternalTopic, type TopicImage, validateTopicName } from '@seatlog/metadata-quorum';
import { topicOperations } from '../metadata/authorized-operations.ts';
import { reachableBrokers } from '../metadata/listener-endpoints.ts';
import { partitionMetadata, type TopicView } from '../metadata/topic-metadata.ts';
import { defineHandler } from '../requests/handler.ts';

/** Kafka's default of `max.request.partition.size.limit`. */
const MAX_PARTITIONS_PER_PAGE = 2000;
/** Metadata version whose partition fields the response contains. */
const METADATA_VERSION = 12;

type DescribeTopicPartitionsRequest = RequestOf<typeof apis.describeTopicPartitions>;
type DescribeTopicPartitionsResponse = ResponseInput<typeof apis.describeTopicPartitions>;
type DescribedTopic = DescribeTopicPartitionsResponse['topics'][number];

export const describeTopicPartitions = defineHandler(
  apis.describeTopicPartitions,
  ({ metadata }) =>
    (request, { listenerName }, respond) => {
      const { image } = metadata;
      const view: TopicView = {
        image,
        apiVersion: METADATA_VERSION,
        reachable: new Set(reachableBrokers(image, listenerName).map(({ id }) => id)),
        includeOperations: true,
      };
      const hasNegativeCursor = (request.cursor?.partitionIndex ?? 0) < 0;
      respond(hasNegativeCursor ? invalidRequest(request) : page(request, view));
    },
);

function page(request: DescribeTopicPartitionsRequest, view: TopicView): DescribeTopicPartitionsResponse {
  const topics: DescribedTopic[] = [];
  let remaining = Math.max(1, Math.min(request.responsePartitionLimit, MAX_PARTITIONS_PER_PAGE));
  for (const name of namesFrom(request, view.image)) {
    const first = request.cursor?.topicName === name ? request.cursor.partitionIndex : 0;
    if (remaining === 0) return { topics, nextCursor: { topicName: name, partitionIndex: first } };
    const topic = view.image.topics.get(name);
    if (topic === undefined) {
      topics.push(unknownTopic(name));
      continue;
    }
    const end = Math.min(topic.partitions.length, first + remaining);
    topics.push(describedTopic(topic, first, end, view));
    remaining -= Math.max(0, end - first);
    if (end < topic.partitions.length) {
      return { topics, nextCursor: { topicName: name, partitionIndex: end } };
    }
  }
  return { topics };
}

/** Returns the topic names from the cursor on, sorted and without duplicates. */
function namesFrom({ topics, cursor }: DescribeTopicPartitionsRequest, image: MetadataImage): readonly string[] {
  const names = topics.length === 0 ? image.topics.keys() : new Set(topics.map(({ name }) => name));
  const from = cursor?.topicName ?? '';
  return [...names].filter((name) => name >= from).sort((one, other) => (one < other ? -1 : 1));
}

function describedTopic(topic: TopicImage, first: number, end: number, view: TopicView): DescribedTopic {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.slice(first, end).map((partition) => ({
      ...partitionMetadata(partition, view),
      eligibleLeaderReplicas: partition.elr,
      lastKnownElr: partition.lastKnownElr,
    })),
    topicAuthorizedOperations: topicOperations,
  };
}

function unknownTopic(name: string): DescribedTopic {
  const isValidName = validateTopicName(name) === null;
  return {
    errorCode: isValidName ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.INVALID_TOPIC_EXCEPTION,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: topicOperations,
  };
}

function invalidRequest({ topics }: DescribeTopicPartitionsRequest): DescribeTopicPartitionsResponse {
  return {
    topics: topics.map(({ name }) => ({
      errorCode: ErrorCode.INVALID_REQUEST,
      name,
      topicId: ZERO_UUID,
      partitions: [],
    })),
  };
}
