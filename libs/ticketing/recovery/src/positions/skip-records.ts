/** Moves positions without applying the records in between. */
import type { KafkaClient } from '@seatlog/kafka-client';
import type { ConsumerIdentity } from './consumers.ts';
import { gapsBetween } from './gaps.ts';
import type { PositionRepository } from './position-repository.ts';
import { compareWithLog } from './record-ids.ts';

/** Gives up the missing records that the log has deleted. The services treat them like records that the brokers have lost. */
export async function skipMissingRecords(
  positions: PositionRepository,
  client: KafkaClient,
  consumer: ConsumerIdentity,
): Promise<void> {
  const { log } = await compareWithLog(positions, client, consumer);
  const before = await positions.read(consumer.name);
  const after = gapsBetween(before, log).flatMap(({ partition, from, deleted }) =>
    deleted > 0 ? [{ partition, topicId: log.topicId, offset: from + deleted }] : [],
  );
  await positions.replaceAfterLoss(consumer, before, after);
}
