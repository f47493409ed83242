/**
 * Reads and writes the fixed header of a record batch in place, without allocations. Callers must ensure that
 * RECORD_BATCH_OVERHEAD bytes are available at `position`.
 *
 *      0 baseOffset int64          21 attributes int16        43 producerId int64
 *      8 batchLength int32         23 lastOffsetDelta int32   51 producerEpoch int16
 *     12 partitionLeaderEpoch      27 baseTimestamp int64     53 baseSequence int32
 *     16 magic int8                35 maxTimestamp int64      57 recordsCount int32
 *     17 crc uint32 (of all bytes from 21 on)                 61 records
 *
 * The checksum does not cover the base offset and the leader epoch, so both can be changed without recomputing it.
 */
import { crc32c } from '../crc32c.ts';
import { ProtocolError } from '../protocol-error.ts';

export const RECORD_BATCH_OVERHEAD = 61;
/** Size of the base offset and length fields, which `batchLength` does not include. */
export const LOG_OVERHEAD = 12;
export const CURRENT_MAGIC_VALUE = 2;

export const BASE_OFFSET_OFFSET = 0;
export const LENGTH_OFFSET = 8;
export const PARTITION_LEADER_EPOCH_OFFSET = 12;
export const MAGIC_OFFSET = 16;
export const CRC_OFFSET = 17;
export const ATTRIBUTES_OFFSET = 21;
export const LAST_OFFSET_DELTA_OFFSET = 23;
export const BASE_TIMESTAMP_OFFSET = 27;
export const MAX_TIMESTAMP_OFFSET = 35;
export const PRODUCER_ID_OFFSET = 43;
export const PRODUCER_EPOCH_OFFSET = 51;
export const BASE_SEQUENCE_OFFSET = 53;
export const RECORDS_COUNT_OFFSET = 57;

export const COMPRESSION_CODEC_MASK = 0x07;
export const TIMESTAMP_TYPE_MASK = 0x08;
export const TRANSACTIONAL_FLAG_MASK = 0x10;
export const CONTROL_FLAG_MASK = 0x20;
export const DELETE_HORIZON_FLAG_MASK = 0x40;

const TWO_POW_32 = 0x1_0000_0000;

function readInt16(bytes: Uint8Array, at: number): number {
  return (((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16)) >> 16;
}

export function readInt32(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

function readInt64(bytes: Uint8Array, at: number): number {
  const value = readInt32(bytes, at) * TWO_POW_32 + (readInt32(bytes, at + 4) >>> 0);
  if (Number.isSafeInteger(value)) return value;
  throw new ProtocolError('INT64_OUT_OF_RANGE', '64-bit integer in a batch header is outside ±(2^53 − 1)');
}

export function writeInt16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >> 8;
  bytes[at + 1] = value;
}

export function writeInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

export function writeInt64(bytes: Uint8Array, at: number, value: number): void {
  if (!Number.isSafeInteger(value)) {
    throw new ProtocolError('VALUE_OUT_OF_RANGE', `${value} is not an integer within ±(2^53 − 1)`);
  }
  const high = Math.floor(value / TWO_POW_32);
  writeInt32(bytes, at, high);
  writeInt32(bytes, at + 4, value - high * TWO_POW_32);
}

export function batchBaseOffset(bytes: Uint8Array, position = 0): number {
  return readInt64(bytes, position + BASE_OFFSET_OFFSET);
}

/** Returns the size of the whole batch, header included, according to its length field. The field is not validated. */
export function batchSizeInBytes(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + LENGTH_OFFSET) + LOG_OVERHEAD;
}

export function batchPartitionLeaderEpoch(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + PARTITION_LEADER_EPOCH_OFFSET);
}

export function batchMagic(bytes: Uint8Array, position = 0): number {
  return ((bytes[position + MAGIC_OFFSET] as number) << 24) >> 24;
}

export function batchCrc(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + CRC_OFFSET) >>> 0;
}

/** Computes the checksum from the bytes of the batch, which must be complete. */
export function computeBatchCrc(bytes: Uint8Array, position = 0): number {
  return crc32c(bytes, position + ATTRIBUTES_OFFSET, position + batchSizeInBytes(bytes, position));
}

export function batchAttributes(bytes: Uint8Array, position = 0): number {
  return readInt16(bytes, position + ATTRIBUTES_OFFSET);
}

/** Returns the compression type: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. Other values are undefined. */
export function batchCompression(bytes: Uint8Array, position = 0): number {
  return batchAttributes(bytes, position) & COMPRESSION_CODEC_MASK;
}

export function batchHasLogAppendTime(bytes: Uint8Array, position = 0): boolean {
  return (batchAttributes(bytes, position) & TIMESTAMP_TYPE_MASK) !== 0;
}

export function batchIsTransactional(bytes: Uint8Array, position = 0): boolean {
  return (batchAttributes(bytes, position) & TRANSACTIONAL_FLAG_MASK) !== 0;
}

export function batchIsControl(bytes: Uint8Array, position = 0): boolean {
  return (batchAttributes(bytes, position) & CONTROL_FLAG_MASK) !== 0;
}

export function batchHasDeleteHorizon(bytes: Uint8Array, position = 0): boolean {
  return (batchAttributes(bytes, position) & DELETE_HORIZON_FLAG_MASK) !== 0;
}

export function batchLastOffsetDelta(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + LAST_OFFSET_DELTA_OFFSET);
}

export function batchLastOffset(bytes: Uint8Array, position = 0): number {
  return batchBaseOffset(bytes, position) + batchLastOffsetDelta(bytes, position);
}

/** Returns the timestamp of the first record, or the delete horizon if that bit is set. */
export function batchBaseTimestamp(bytes: Uint8Array, position = 0): number {
  return readInt64(bytes, position + BASE_TIMESTAMP_OFFSET);
}

export function batchMaxTimestamp(bytes: Uint8Array, position = 0): number {
  return readInt64(bytes, position + MAX_TIMESTAMP_OFFSET);
}

/** Returns −1 if the producer is not idempotent. */
export function batchProducerId(bytes: Uint8Array, position = 0): number {
  return readInt64(bytes, position + PRODUCER_ID_OFFSET);
}

export function batchProducerEpoch(bytes: Uint8Array, position = 0): number {
  return readInt16(bytes, position + PRODUCER_EPOCH_OFFSET);
}

export function batchBaseSequence(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + BASE_SEQUENCE_OFFSET);
}

/**
 * Returns the sequence number of the last record, or −1 if the batch has none. Sequence numbers wrap to 0 after 2^31 −
 * 1.
 */
export function batchLastSequence(bytes: Uint8Array, position = 0): number {
  const base = batchBaseSequence(bytes, position);
  if (base < 0) return -1;
  return (base + batchLastOffsetDelta(bytes, position)) % 0x8000_0000;
}

/**
 * Returns the number of records. After compaction it can be lower than the number of offsets that the batch covers,
 * even 0.
 */
export function batchRecordCount(bytes: Uint8Array, position = 0): number {
  return readInt32(bytes, position + RECORDS_COUNT_OFFSET);
}

export function setBaseOffset(bytes: Uint8Array, position: number, offset: number): void {
  writeInt64(bytes, position + BASE_OFFSET_OFFSET, offset);
}

export function setPartitionLeaderEpoch(bytes: Uint8Array, position: number, epoch: number): void {
  writeInt32(bytes, position + PARTITION_LEADER_EPOCH_OFFSET, epoch);
}

/** Sets one timestamp for all records (`message.timestamp.type=LogAppendTime`) and recomputes the checksum. */
export function setLogAppendTime(bytes: Uint8Array, position: number, timestamp: number): void {
  writeInt16(bytes, position + ATTRIBUTES_OFFSET, batchAttributes(bytes, position) | TIMESTAMP_TYPE_MASK);
  writeInt64(bytes, position + MAX_TIMESTAMP_OFFSET, timestamp);
  updateBatchCrc(bytes, position);
}

export function updateBatchCrc(bytes: Uint8Array, position = 0): void {
  writeInt32(bytes, position + CRC_OFFSET, computeBatchCrc(bytes, position));
}
