import type { ConsumerOptions, KafkaClient, TopicPartition } from '@seatlog/kafka-client';
import { listOffsets, type OffsetLookup, offsetLookup, partitionName } from '../partitions.ts';
import { readRecords } from './read-records.ts';

/** Limits the offsets that one step keeps in memory. */
const MAX_SPAN = 100_000;

export interface LastRecordsOptions {
  /** Records per partition. */
  readonly count: number;
  readonly end: OffsetLookup;
  readonly settings: ConsumerOptions;
  readonly signal: AbortSignal;
}

/**
 * Returns the offsets at which the last records of the partitions begin. It reads backwards in growing steps, because
 * markers of transactions, aborted records and compaction leave offsets without a record.
 */
export async function startOfLastRecords(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  { count, end, settings: { groupId: _groupId, ...settings }, signal }: LastRecordsOptions,
): Promise<OffsetLookup> {
  const earliest = await listOffsets(client.admin(), partitions, 'earliest');
  const searches = partitions.map((partition) => ({ ...partition, offset: end(partition) ?? 0, missing: count }));
  for (let span = Math.min(count, MAX_SPAN); !signal.aborted; span = Math.min(4 * span, MAX_SPAN)) {
    const open = searches.filter((search) => search.missing > 0 && search.offset > (earliest(search) ?? 0));
    if (open.length === 0) break;
    const stepStart = (search: (typeof open)[number]): number => Math.max(search.offset - span, earliest(search) ?? 0);
    const found = new Map(open.map((search): [string, number[]] => [partitionName(search), []]));
    await using consumer = client.consumer({ ...settings, autoOffsetReset: 'earliest' });
    consumer.assign(open.map((search) => ({ ...search, offset: stepStart(search) })));
    for await (const { records } of readRecords(consumer, { signal, ends: open })) {
      for (const record of records) found.get(partitionName(record))?.push(record.offset);
    }
    for (const search of open) {
      const offsets = found.get(partitionName(search)) ?? [];
      search.offset = offsets.at(-search.missing) ?? stepStart(search);
      search.missing -= offsets.length;
    }
  }
  return offsetLookup(searches);
}
