import { type apis, ErrorCode, type ResponseData, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '../image/metadata-image.ts';
import { topicById } from '../image/metadata-image.ts';
import type { RemoveTopicRecord } from '../records/metadata-record.ts';
import type { ControllerResult } from './controller-result.ts';
import { catchApiError, ApiError, findDuplicates } from './controller-result.ts';

/** Identifies a topic by name, or by id if `topicId` is not `ZERO_UUID`. */
export interface TopicToDelete {
  readonly name: string | null;
  readonly topicId: string;
}

/** `name` is null if the request has an unknown topic id. */
export type DeletableTopicResult = ResponseData<typeof apis.deleteTopics>['responses'][number];

export function deleteTopics(
  image: MetadataImage,
  topics: readonly TopicToDelete[],
): ControllerResult<readonly DeletableTopicResult[]> {
  const duplicates = findDuplicates(topics.map((topic) => topicKey(image, topic)));
  const records: RemoveTopicRecord[] = [];
  const topicsByKey = new Map(topics.map((topic) => [topicKey(image, topic), topic]));
  const response = [...topicsByKey.values()].map((topic) =>
    catchApiError(
      () => {
        checkNameOrId(topic);
        const found = find(image, topic);
        if (duplicates.has(topicKey(image, topic))) {
          throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request contains this topic more than once.');
        }
        if (found === undefined) throw unknownTopic(topic);
        records.push({ type: 'RemoveTopicRecord', topicId: found.id });
        return { name: found.name, topicId: found.id, errorCode: ErrorCode.NONE, errorMessage: null };
      },
      (error): DeletableTopicResult => ({
        name: topic.name,
        topicId: topic.topicId,
        errorCode: error.errorCode,
        errorMessage: error.message,
      }),
    ),
  );
  return { records, response };
}

function topicKey(image: MetadataImage, topic: TopicToDelete): string {
  return find(image, topic)?.id ?? `${topic.name} ${topic.topicId}`;
}

function find(image: MetadataImage, { name, topicId }: TopicToDelete) {
  return topicId === ZERO_UUID ? image.topics.get(name ?? '') : topicById(image, topicId);
}

function checkNameOrId({ name, topicId }: TopicToDelete): void {
  if (name === null && topicId === ZERO_UUID) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request must contain the name or the id of the topic.');
  }
  if (name !== null && topicId !== ZERO_UUID) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      'The request must contain either the name or the id of the topic, not both.',
    );
  }
}

function unknownTopic({ name, topicId }: TopicToDelete): ApiError {
  return topicId === ZERO_UUID
    ? new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist.`)
    : new ApiError(ErrorCode.UNKNOWN_TOPIC_ID, `Topic id ${topicId} does not exist.`);
}
