/**
 * TxnOffsetCommit: like OffsetCommit, but the offsets take effect only if the producer's transaction commits. They are
 * verified like a batch of the producer (X31).
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { existingPartitions, topicResponse } from './08-offset-commit.ts';
import { defineHandler } from '../requests/handler.ts';

const ABORTABLE_ERROR_FROM = 4;
const ADDS_PARTITION_FROM = 5;

export const txnOffsetCommit = defineHandler(apis.txnOffsetCommit, (services) => (request, { apiVersion }, respond) => {
  const { groups, metadata, transactions } = services;
  const topics = request.topics.map((topic) => existingPartitions(metadata.image, topic));
  const verify = transactions.verifier.forClient({
    transactionalId: request.transactionalId,
    addsPartitions: apiVersion >= ADDS_PARTITION_FROM,
    supportsAbortableError: apiVersion >= ABORTABLE_ERROR_FROM,
    retriableError: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  });
  groups.commitInTransaction(
    { ...request, topics, retentionTimeMs: -1, supportsGroupIdNotFound: false },
    verify,
    (response) =>
      respond({ topics: request.topics.map((topic, index) => topicResponse(topic, response.topics[index])) }),
  );
});
