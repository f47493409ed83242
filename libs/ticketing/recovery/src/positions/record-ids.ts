/**
 * An offset does not name a record: brokers that come back from an older copy use their last offsets again, in a topic
 * with the same id. So a position also stores the id of the last record that its consumer has applied.
 */
import { crc32 } from 'node:zlib';
import { type Admin, type ConsumedRecord, type KafkaClient, KafkaClientError } from '@seatlog/kafka-client';
import { decodeRecords } from '@seatlog/kafka-protocol';
import { GroupOffsets } from '../group-offsets.ts';
import type { ConsumerIdentity } from './consumers.ts';
import { byPartition, type Position, type TopicLog } from './gaps.ts';
import type { PositionRepository } from './position-repository.ts';
import { refuseStaleEnds } from './stale-leader.ts';

const REQUEST_TIMEOUT_MS = 3000;

/** The offset, the timestamp and a checksum of the value. Databases store this text, so it must not change. */
export function recordIdOf(record: Pick<ConsumedRecord, 'offset' | 'timestamp' | 'valueBytes'>): string {
  return `${record.offset}/${record.timestamp}/${crc32(record.valueBytes ?? '')}`;
}

/** Reads the positions of a consumer, and then its log with the records that the positions name. */
export async function compareWithLog(
  repository: Pick<PositionRepository, 'read'>,
  client: KafkaClient,
  { name, topic, group }: ConsumerIdentity,
  isKnown?: IsKnown,
): Promise<{ readonly positions: readonly Position[]; readonly log: TopicLog }> {
  const positions = await repository.read(name);
  const log = await new GroupOffsets(client, group, topic).readLog();
  await refuseStaleEnds(client.admin(), topic, positions, log);
  const lostRecordIds = await findLostRecords(positions, log, recordIdReader(client.admin(), topic), isKnown);
  return { positions, log: { ...log, lostRecordIds } };
}

/** Whether the caller has recently seen this record in the log. */
type IsKnown = (partition: number, recordId: string) => boolean;

/** Returns the id of the record at this offset, or null if that cannot be found out. */
export type ReadRecordId = (partition: number, offset: number) => Promise<string | null>;

/**
 * Returns the ids of the positions' records that the log has lost. Those that retention has deleted are not among them.
 * `positions` must have been read before `log`.
 */
export async function findLostRecords(
  positions: readonly Position[],
  log: TopicLog,
  readRecordId: ReadRecordId,
  isKnown?: IsKnown,
): Promise<string[]> {
  const storedOf = byPartition(positions);
  const lost = await Promise.all(
    log.partitions.map(async ({ partition, start, end }) => {
      const { recordId, topicId } = storedOf.get(partition) ?? {};
      if (!recordId || topicId !== log.topicId) return [];
      const offset = Number.parseInt(recordId, 10);
      if (offset < start || (offset === end - 1 && isKnown?.(partition, recordId))) return [];
      return offset < end && ((await readRecordId(partition, offset)) ?? recordId) === recordId ? [] : [recordId];
    }),
  );
  return lost.flat();
}

/** A command that may only describe the topic learns of a loss from the topic's consumer, which resets its position. */
export function recordIdReader(admin: Admin, topic: string): ReadRecordId {
  return async (partition, offset) => {
    try {
      const options = { maxBytes: 1, timeoutMs: REQUEST_TIMEOUT_MS };
      const [batch] = await admin.fetchBatches({ topic, partition, offset }, options);
      const record = batch && decodeRecords(batch).find((each) => each.offset >= offset);
      return record
        ? recordIdOf({ offset: record.offset, timestamp: record.timestamp, valueBytes: record.value })
        : null;
    } catch (error) {
      if (!(error instanceof KafkaClientError) || error.code !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
      return null;
    }
  };
}
