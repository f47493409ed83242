/**
 * Publishes dead letters unchanged, with their cause and origin in the headers. If a record is too large for the dead
 * letter topic, only its headers and a short key are published, so that it cannot block its partition.
 */
import { type Admin, KafkaClientError, type Producer } from '@seatlog/kafka-client';
import { type FailedRecord, type KafkaHandlerOptions, topicNameOf } from './kafka-handler.ts';

const MAX_HEADER_LENGTH = 1000;
/** Error codes for the client's own limit and for the topic's limit. */
const TOO_LARGE_CODES: readonly string[] = ['RECORD_TOO_LARGE', 'MESSAGE_TOO_LARGE'];

type Header = [string, string | Uint8Array | null];

export function deadLetterTopicOf(options: KafkaHandlerOptions): string {
  return options.deadLetterTopic ?? `${topicNameOf(options)}.dlq`;
}

/** Returns whether the topic does not exist, and the first dead letter is not known to create it. Never rejects. */
export async function isMissing(
  admin: Admin,
  topic: string,
  mayCreate: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const isUnknown = await admin.describeTopics([topic], { signal }).then(
    () => false,
    (error: KafkaClientError) => error.code === 'UNKNOWN_TOPIC_OR_PARTITION',
  );
  // The client may lack the permission to read the configs of a broker.
  return isUnknown && !(mayCreate && (await brokersCreateTopics(admin, signal).catch(() => false)));
}

async function brokersCreateTopics(admin: Admin, signal: AbortSignal): Promise<boolean> {
  const { brokers } = await admin.describeCluster({ signal });
  const resource = { type: 'broker', name: String(brokers[0]?.id), names: ['auto.create.topics.enable'] } as const;
  const [description] = await admin.describeConfigs([resource], { signal });
  return description?.entries[0]?.value === 'true';
}

/** Sends a record as `onFailure: 'dead-letter'` does. Resolves when all in-sync replicas have it. */
export async function publishDeadLetter(producer: Producer, topic: string, failed: FailedRecord): Promise<void> {
  const { keyBytes, valueBytes, headers } = failed.record;
  const causeHeaders = toCauseHeaders(failed);
  const recordHeaders = headers.map(({ key, value }): Header => [key, value]);
  try {
    await producer.send({ topic, key: keyBytes, value: valueBytes, headers: [...recordHeaders, ...causeHeaders] });
  } catch (error) {
    if (!(error instanceof KafkaClientError && TOO_LARGE_CODES.includes(error.code))) throw error;
    const size = (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
    const key = keyBytes !== null && keyBytes.length <= MAX_HEADER_LENGTH ? keyBytes : null;
    await producer.send({ topic, key, value: null, headers: [...causeHeaders, ['dlq.left-out-bytes', String(size)]] });
  }
}

function toCauseHeaders({ record, code, message, attempts }: FailedRecord): Header[] {
  return [
    ['dlq.topic', record.topic],
    ['dlq.partition', String(record.partition)],
    ['dlq.offset', String(record.offset)],
    ['dlq.timestamp', String(record.timestamp)],
    ['dlq.code', code],
    ['dlq.message', message.slice(0, MAX_HEADER_LENGTH)],
    ['dlq.attempts', String(attempts)],
  ];
}
