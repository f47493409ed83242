import { KafkaClientError } from '../errors.ts';
import { partitionKey } from './partition-sets.ts';
import type { TopicPartition } from './types.ts';

export function notAssigned(partition: TopicPartition): KafkaClientError {
  return new KafkaClientError('NOT_ASSIGNED', `${partitionKey(partition)} is not assigned to this consumer`, {
    retriable: false,
    hint: 'it moved to another member: stop processing its records; they are consumed again from the last committed offset',
  });
}

export function topicRecreated(partition: TopicPartition): KafkaClientError {
  return new KafkaClientError('NOT_ASSIGNED', `the topic of ${partitionKey(partition)} was deleted and created again`, {
    retriable: false,
    hint: 'stop processing its records; the consumer continues with the new topic',
  });
}

/** The partition has moved, or the group has gone on without this member, which then rejoins. */
const MEMBERSHIP_CHANGED: ReadonlySet<string> = new Set([
  'NOT_ASSIGNED',
  'REBALANCE_IN_PROGRESS',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'GROUP_ID_NOT_FOUND',
  'FENCED_MEMBER_EPOCH',
  'STALE_MEMBER_EPOCH',
]);

/**
 * Returns whether the commit of a group member has failed for a transient reason, such as a rebalance or an unreachable
 * coordinator. The loop can continue then; the records may be consumed again.
 */
export function isTransientCommitError(error: unknown): boolean {
  return error instanceof KafkaClientError && (error.retriable || MEMBERSHIP_CHANGED.has(error.code));
}

export function missingGroupId(): KafkaClientError {
  return invalidArgument('committing offsets requires a consumer group', 'set groupId on the consumer');
}

export function notSubscribed(topics: readonly string[]): KafkaClientError {
  const message = `the consumer of ${topics.join(', ')} gets no records, because it has no group and no partitions`;
  return invalidArgument(message, 'set groupId, or call assign()');
}

export function invalidArgument(message: string, hint: string): KafkaClientError {
  return new KafkaClientError('INVALID_ARGUMENT', message, { retriable: false, hint });
}

export function consumerClosed(): KafkaClientError {
  return new KafkaClientError('CLIENT_CLOSED', 'the consumer is closed', {
    retriable: false,
    hint: 'create a new consumer',
  });
}
