/** Moves positions without applying the records in between. */
import type { KafkaClient } from '@seatlog/kafka-client';
import type { ConsumerIdentity } from './consumers.ts';
import { gapsBetween } from './gaps.ts';
import type { PositionRepository } from './position-repository.ts';
import { compareWithLog } from './record-ids.ts';

/**
 * `deleted` gives up the missing records that are no longer in the log, which the services treat like records that the
 * brokers have lost. `all` ignores every missing record.
 */
export async function skipMissingRecords(
  positions: PositionRepository,
  client: KafkaClient,
  consumer: ConsumerIdentity,
  which: 'deleted' | 'all',
): Promise<void> {
  const { log } = await compareWithLog(positions, client, consumer);
  const before = await positions.read(consumer.name);
  const after = gapsBetween(before, log).flatMap(({ partition, from, until, deleted }) => {
    const offset = which === 'all' ? until : from + deleted;
    return offset > from ? [{ partition, topicId: log.topicId, offset }] : [];
  });
  if (which === 'all') await positions.replace(consumer.name, before, after);
  else await positions.replaceAfterLoss(consumer, before, after);
}
