/** The topics that must exist before the first sale. Creating them is idempotent. */
import {
  eventStatistics,
  paymentEvents,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  seatStates,
  shopChanges,
  simulatedPayments,
  waitingRoom,
} from '@seatlog/booking';
import { createClient, type NewTopic, securityFromEnvironment } from '@seatlog/kafka-client';
import { createTopic } from './create-topic.ts';
import { FOR_EVER, upgradeOrderRetention } from './order-retention.ts';
import { QUEUE_RETENTION_MS, upgradeQueueRetention } from './queue-retention.ts';

/** Partitions of the event topics. Also the maximum number of workers in a group that can share the work. */
export const DEFAULT_PARTITIONS = 6;

/** With three replicas, the loss of one neither stops the sale nor loses acknowledged records. */
export function ticketingTopics(replicationFactor: number, partitions = DEFAULT_PARTITIONS): readonly NewTopic[] {
  const configs = { 'min.insync.replicas': String(Math.max(1, replicationFactor - 1)) };
  // Without the maximum lag, nothing would be compacted until a segment is full or a week old.
  const compacted = { ...configs, 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '600000' };
  const ofQueues = { ...configs, 'retention.ms': QUEUE_RETENTION_MS, 'segment.ms': '3600000' };
  const kept = { ...configs, 'retention.ms': FOR_EVER };
  return [
    { name: reservationEvents.name, partitions, replicationFactor, configs: kept },
    { name: refundEvents.name, partitions, replicationFactor, configs: kept },
    { name: paymentEvents.name, partitions, replicationFactor, configs: kept },
    { name: reservationDeadLetters.name, partitions: 1, replicationFactor, configs: kept },
    { name: simulatedPayments.name, partitions: 1, replicationFactor, configs: kept },
    { name: seatStates.name, partitions: 1, replicationFactor, configs: compacted },
    { name: eventStatistics.name, partitions, replicationFactor, configs: compacted },
    { name: waitingRoom.name, partitions: 1, replicationFactor, configs: ofQueues },
    { name: shopChanges.name, partitions: 1, replicationFactor, configs: kept },
  ];
}

/**
 * Creates missing topics, and keeps the partitions and replicas of existing ones. `warn` gets a message for each config
 * that the cluster refuses, and for each broker that cannot be reached.
 */
export async function createTicketingTopics(
  brokers: string,
  replicationFactor: number,
  partitions = DEFAULT_PARTITIONS,
  warn = (message: string): void => process.emitWarning(message),
): Promise<void> {
  await using client = createClient({
    brokers,
    clientId: 'seatlog-topics',
    ...securityFromEnvironment(),
    allowAutoTopicCreation: false,
    onWarning: ({ message, hint }) => warn(`${message}; ${hint}`),
  });
  const topics = ticketingTopics(replicationFactor, partitions);
  const admin = client.admin();
  // Waits for all, because a retry would find a topic of this attempt, and never report what it lacks.
  const results = await Promise.allSettled(topics.map((topic) => createTopic(admin, topic, warn)));
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  await upgradeQueueRetention(admin, warn);
  await upgradeOrderRetention(admin, warn);
}
