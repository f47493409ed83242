import { ErrorCode } from '@seatlog/kafka-protocol';
import { brokerError } from '../broker-error.ts';
import { KafkaClientError } from '../errors.ts';
import type { TopicMetadata } from './metadata-cache.ts';

/** Returns why a topic cannot be read or written, or null if it can. It needs at least `minPartitions` partitions. */
export function topicProblem(topic: TopicMetadata, minPartitions: number): KafkaClientError | null {
  const { name, errorCode, partitions, available } = topic;
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
    return new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', `topic ${name} does not exist`, {
      retriable: true,
      hint: `check its name, or create it with admin.createTopics() or \`seatlog topics create ${name}\``,
    });
  }
  if (errorCode !== ErrorCode.NONE) return brokerError(errorCode, { summary: `topic ${name}` });
  if (partitions.length < minPartitions) {
    return new KafkaClientError('UNKNOWN_TOPIC_OR_PARTITION', `topic ${name} has no partition ${minPartitions - 1}`, {
      retriable: true,
      hint: `use a partition from 0 to ${partitions.length - 1}, or add partitions`,
    });
  }
  if (available.length === partitions.length) return null;
  const offline = partitions.filter(({ leader }) => leader < 0);
  const brokers = [...new Set(offline.flatMap(({ replicas }) => replicas))].join(', ');
  const message = `topic ${name} has no leader for ${offline.length} of its ${partitions.length} partitions`;
  return new KafkaClientError('LEADER_NOT_AVAILABLE', message, {
    retriable: true,
    hint: `check the brokers that have the replicas: ${brokers}`,
  });
}
