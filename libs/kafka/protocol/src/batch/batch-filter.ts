import { ProtocolError } from '../protocol-error.ts';
import {
  ATTRIBUTES_OFFSET,
  BASE_TIMESTAMP_OFFSET,
  batchAttributes,
  batchBaseTimestamp,
  batchCompression,
  batchHasDeleteHorizon,
  COMPRESSION_CODEC_MASK,
  DELETE_HORIZON_FLAG_MASK,
  LENGTH_OFFSET,
  LOG_OVERHEAD,
  RECORD_BATCH_OVERHEAD,
  RECORDS_COUNT_OFFSET,
  updateBatchCrc,
  writeInt16,
  writeInt32,
  writeInt64,
} from './batch-header.ts';
import { compressBatch } from './memory-records-builder.ts';
import { RecordCursor } from './record-cursor.ts';
import { RecordEncoder } from './record-encoder.ts';

/** Returns the time from which compaction may remove the tombstones or the marker of a batch, or null (KIP-534). */
export function batchDeleteHorizon(batch: Uint8Array): number | null {
  return batchHasDeleteHorizon(batch) ? batchBaseTimestamp(batch) : null;
}

/**
 * Returns a copy of the batch with only the records at `offsets`, which must be ascending. The copy covers the same
 * offsets and sequences, and has the same producer, leader epoch and largest timestamp. It has the same codec unless it
 * is empty. `deleteHorizon` is in epoch milliseconds; null keeps that of the batch.
 */
export function filterBatch(batch: Uint8Array, offsets: readonly number[], deleteHorizon: number | null): Uint8Array {
  const baseTimestamp = deleteHorizon ?? batchBaseTimestamp(batch);
  const isEmpty = offsets.length === 0;
  const filtered = isEmpty ? new Uint8Array(RECORD_BATCH_OVERHEAD) : copyRecords(batch, offsets, baseTimestamp);
  let attributes = batchAttributes(batch);
  if (isEmpty) attributes &= ~COMPRESSION_CODEC_MASK;
  if (deleteHorizon !== null) attributes |= DELETE_HORIZON_FLAG_MASK;
  filtered.set(batch.subarray(0, RECORD_BATCH_OVERHEAD));
  writeInt32(filtered, LENGTH_OFFSET, filtered.length - LOG_OVERHEAD);
  writeInt16(filtered, ATTRIBUTES_OFFSET, attributes);
  writeInt64(filtered, BASE_TIMESTAMP_OFFSET, baseTimestamp);
  writeInt32(filtered, RECORDS_COUNT_OFFSET, offsets.length);
  updateBatchCrc(filtered);
  return filtered;
}

/** Returns a batch whose header is not yet written. */
function copyRecords(batch: Uint8Array, offsets: readonly number[], baseTimestamp: number): Uint8Array {
  const encoder = new RecordEncoder(Buffer.allocUnsafe(batch.length), RECORD_BATCH_OVERHEAD);
  const cursor = new RecordCursor(batch);
  let copied = 0;
  while (copied < offsets.length && cursor.next()) {
    if (cursor.offset !== offsets[copied]) continue;
    const timestampDelta = cursor.timestamp - baseTimestamp;
    if (!Number.isSafeInteger(timestampDelta)) {
      throw new ProtocolError('VALUE_OUT_OF_RANGE', `timestamp ${cursor.timestamp} is too far from ${baseTimestamp}`);
    }
    encoder.copy(cursor, timestampDelta);
    copied += 1;
  }
  const compression = batchCompression(batch);
  return compression === 0 ? encoder.written() : compressBatch(compression, encoder.written());
}
