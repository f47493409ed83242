import type { Admin } from '@seatlog/kafka-client';
import { batchIsControl, batchLastOffset, decodeRecords } from '@seatlog/kafka-protocol';
import type { PartitionName } from '@seatlog/view-contracts';

export type StoredRecord = ReturnType<typeof decodeRecords>[number];

/** Yields the records from `from` up to `to`, without transaction markers. Throws if the range is not committed. */
export async function* readRange(
  admin: Admin,
  { topic, partition }: PartitionName,
  from: number,
  to: number,
): AsyncGenerator<StoredRecord> {
  for (let offset = from; offset < to;) {
    const batches = await admin.fetchBatches({ topic, partition, offset });
    if (batches.length === 0) throw new Error(`Offset ${offset} of ${topic}-${partition} is not committed yet.`);
    for (const batch of batches) {
      if (offset >= to) return;
      if (!batchIsControl(batch))
        yield* decodeRecords(batch).filter((record) => record.offset >= from && record.offset < to);
      offset = batchLastOffset(batch) + 1;
    }
  }
}
