/** What a replica has at an offset. Every page that shows a single offset gets its facts from here. Pure. */
import type { BatchCopy, PartitionSummary } from '@seatlog/view-contracts';
import { describeBatch } from './batch-anatomy.ts';
import type { RawBatch } from './log-files.ts';

type Bounds = Pick<PartitionSummary, 'logStartOffset' | 'highWatermark'>;

const REASONS = {
  compacted: 'Compaction keeps only the latest record of each key. The offsets of the others stay unused.',
  deleted: 'This offset is before the start of the log. Retention deletes whole segments, the oldest first.',
} as const;

/** A read returns the first batch that ends at or after the offset, so `raw` can have only other records. */
export function copyOf(brokerId: number, raw: RawBatch, offset: number): BatchCopy {
  const batch = describeBatch(raw.bytes, offset);
  return batch === null ? absent(brokerId, 'compacted') : { brokerId, batch: { ...batch, file: raw.file } };
}

/** For a read that has returned no batch. Within the bounds of the log, only its `reason` is known. */
export function missingCopy(brokerId: number, bounds: Bounds, offset: number, reason: string): BatchCopy {
  if (offset < bounds.logStartOffset) return absent(brokerId, 'deleted');
  return { brokerId, batch: null, reason, ...(offset >= bounds.highWatermark && { absence: 'unwritten' }) };
}

function absent(brokerId: number, absence: keyof typeof REASONS): BatchCopy {
  return { brokerId, batch: null, absence, reason: REASONS[absence] };
}
