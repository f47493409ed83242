import { compress, decompress } from '../compression/codec.ts';
import {
  ATTRIBUTES_OFFSET,
  batchAttributes,
  batchCompression,
  COMPRESSION_CODEC_MASK,
  LENGTH_OFFSET,
  LOG_OVERHEAD,
  RECORD_BATCH_OVERHEAD,
  updateBatchCrc,
  writeInt16,
  writeInt32,
} from './batch-header.ts';

/** Returns the same records and header with another codec; the batch itself if it has that codec. */
export function recompressBatch(batch: Uint8Array, compression: number, maxDecompressedBytes: number): Uint8Array {
  if (batchCompression(batch) === compression) return batch;
  const records = decompress(batchCompression(batch), batch.subarray(RECORD_BATCH_OVERHEAD), maxDecompressedBytes);
  const result = Buffer.concat([batch.subarray(0, RECORD_BATCH_OVERHEAD), compress(compression, records)]);
  writeInt32(result, LENGTH_OFFSET, result.length - LOG_OVERHEAD);
  writeInt16(result, ATTRIBUTES_OFFSET, (batchAttributes(batch) & ~COMPRESSION_CODEC_MASK) | compression);
  updateBatchCrc(result);
  return result;
}
