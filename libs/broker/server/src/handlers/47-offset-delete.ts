/**
 * OffsetDelete: deletes committed offsets, unless members of the group subscribe to the topic
 * (GROUP_SUBSCRIBED_TO_TOPIC). An unknown partition gets UNKNOWN_TOPIC_OR_PARTITION; a partition without a committed
 * offset is not an error.
 */
import { apis, ErrorCode, type RequestOf } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import { defineHandler } from '../requests/handler.ts';
import { topicResponse } from './08-offset-commit.ts';

type OffsetDeleteRequestTopic = RequestOf<typeof apis.offsetDelete>['topics'][number];

export const offsetDelete = defineHandler(apis.offsetDelete, ({ groups, metadata }) => (request, _context, respond) => {
  const topics = request.topics.map((topic) => existingPartitions(metadata.image, topic));
  groups.handleRequest('delete-offsets', { groupId: request.groupId, topics }, (response) => {
    if (response.errorCode !== ErrorCode.NONE) {
      respond({ errorCode: response.errorCode, topics: [] });
      return;
    }
    respond({
      errorCode: ErrorCode.NONE,
      topics: request.topics.map((topic, index) => topicResponse(topic, response.topics[index])),
    });
  });
});

function existingPartitions(image: MetadataImage, { name, partitions }: OffsetDeleteRequestTopic) {
  const topic = image.topics.get(name);
  return {
    name,
    partitions: partitions
      .map(({ partitionIndex }) => partitionIndex)
      .filter((partitionIndex) => topic?.partitions[partitionIndex] !== undefined),
  };
}
