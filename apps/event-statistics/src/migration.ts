import { decodeOrNull, type ReservationEvent, reservationEvents, totalsOf } from '@seatlog/booking';
import { batchesUntil, type KafkaClient } from '@seatlog/kafka-client';
import { listPartitions } from '@seatlog/recovery';
import type { StatisticsTable } from './statistics-table.ts';

/**
 * Yields the records that the totals of version 1 contain, as far as retention has kept them: those before the offsets of
 * the group. Where an offset has expired, the latest stored minute is the limit.
 */
export async function* countedInVersion1(
  kafka: KafkaClient,
  groupId: string,
  table: StatisticsTable,
  signal: AbortSignal,
): AsyncGenerator<ReservationEvent> {
  const admin = kafka.admin();
  const partitions = await listPartitions(admin, [reservationEvents.name], { signal });
  for (const { topic, partition, offset: committed } of await admin.fetchOffsets(groupId, { partitions, signal })) {
    const [last] = await admin.listOffsets([{ topic, partition }], 'latest', { signal });
    const end = Math.min(committed ?? Infinity, last?.offset ?? 0);
    await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
    consumer.assign([{ topic, partition }]);
    for await (const { records } of batchesUntil(consumer, [{ topic, partition, offset: end }], { signal })) {
      for (const { offset, valueBytes } of records) {
        // Invalid records were not counted.
        const event = offset < end ? decodeOrNull(reservationEvents, valueBytes) : null;
        if (event === null) continue;
        const latestMinute = table.version1MinutesOf(event.eventId)?.get(partition) ?? -1;
        if (committed !== null || totalsOf(event, 'ordered').minute <= latestMinute) yield event;
      }
    }
  }
}
