import { batchBaseOffset, batchLastOffset, batchPartitionLeaderEpoch, scanBatches } from '@seatlog/kafka-protocol';
import type { EncodedBatch } from './metadata-log.ts';

/**
 * Returns the complete and valid batches at the start of a fetch response. Drops the first incomplete or corrupt batch
 * and everything after it, because the next fetch returns them again.
 */
export function fetchedBatches(records: Uint8Array): readonly EncodedBatch[] {
  const batches: EncodedBatch[] = [];
  scanBatches(
    records,
    (position, size) => {
      const bytes = records.subarray(position, position + size);
      batches.push({
        baseOffset: batchBaseOffset(bytes),
        lastOffset: batchLastOffset(bytes),
        epoch: batchPartitionLeaderEpoch(bytes),
        sizeInBytes: size,
        bytes,
      });
    },
    { verifyCrc: true },
  );
  return batches;
}
