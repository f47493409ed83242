/**
 * Batches of the metadata log: Kafka record batches whose records have a framed metadata record as value and no key,
 * and control batches.
 *
 * All records of one controller operation are in one batch. The log contains the batch completely or not at all, so no
 * image contains half a topic.
 */
import {
  batchBaseOffset,
  batchesIn,
  batchIsControl,
  batchLastOffset,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  decodeControlRecordType,
  decodeRecords,
  encodeControlRecordKey,
  ProtocolError,
  MemoryRecordsBuilder,
} from '@seatlog/kafka-protocol';
import { MetadataError } from '../metadata-error.ts';
import type { QuorumControlRecord } from './control-records.ts';
import { decodeControlRecord, encodeControlRecord } from './control-records.ts';
import type { MetadataRecord } from './metadata-record.ts';
import { decodeMetadataRecord, encodeMetadataRecord } from './record-frame.ts';

interface BatchHeader {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly timestamp: number;
}

export interface RecordsBatch extends BatchHeader {
  readonly type: 'metadata';
  readonly records: readonly MetadataRecord[];
}

export interface ControlBatch extends BatchHeader {
  readonly type: 'control';
  readonly records: readonly QuorumControlRecord[];
}

export type MetadataBatch = RecordsBatch | ControlBatch;

export interface BatchStamp {
  readonly baseOffset: number;
  readonly epoch: number;
  /** Milliseconds since 1970. */
  readonly timestamp: number;
}

/** Readers keep a whole batch in memory. The limit is enough for a million changed partitions. */
const MAX_METADATA_BATCH_BYTES = 64 * 1024 * 1024;

export function encodeMetadataBatch(records: readonly MetadataRecord[], stamp: BatchStamp): Uint8Array {
  const writer = new MemoryRecordsBuilder({ maxBytes: MAX_METADATA_BATCH_BYTES });
  for (const record of records) {
    if (writer.append(stamp.timestamp, null, encodeMetadataRecord(record))) continue;
    throw new RangeError(
      `${records.length} metadata records exceed the maximum batch size of ${MAX_METADATA_BATCH_BYTES} bytes`,
    );
  }
  return writer.build({ baseOffset: stamp.baseOffset, partitionLeaderEpoch: stamp.epoch });
}

export function encodeControlBatch(records: readonly QuorumControlRecord[], stamp: BatchStamp): Uint8Array {
  const writer = new MemoryRecordsBuilder();
  for (const record of records) {
    const { type, value } = encodeControlRecord(record);
    writer.append(stamp.timestamp, encodeControlRecordKey(type), value);
  }
  return writer.build({ baseOffset: stamp.baseOffset, partitionLeaderEpoch: stamp.epoch, isControl: true });
}

/** Decodes the complete batches in a range of the log. The log has already verified their CRCs. */
export function decodeMetadataBatches(bytes: Uint8Array): readonly MetadataBatch[] {
  try {
    return [...batchesIn(bytes)].map(decodeBatch);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const code = error.code === 'UNSUPPORTED_VERSION' ? 'UNKNOWN_RECORD' : 'MALFORMED_RECORD';
    throw new MetadataError(code, `invalid metadata batch: ${error.message}`, error);
  }
}

function decodeBatch(batch: Uint8Array): MetadataBatch {
  const header: BatchHeader = {
    baseOffset: batchBaseOffset(batch),
    lastOffset: batchLastOffset(batch),
    epoch: batchPartitionLeaderEpoch(batch),
    timestamp: batchMaxTimestamp(batch),
  };
  const records = decodeRecords(batch);
  if (batchIsControl(batch)) {
    const control = records.map(({ key, value }) => {
      if (key === null || value === null) throw malformed(header, 'a control record without key or value');
      return decodeControlRecord(decodeControlRecordType(key), value);
    });
    return { type: 'control', ...header, records: control };
  }
  const metadata = records.map(({ value }) => {
    if (value === null) throw malformed(header, 'a record without value');
    return decodeMetadataRecord(value);
  });
  return { type: 'metadata', ...header, records: metadata };
}

function malformed(header: BatchHeader, what: string): MetadataError {
  return new MetadataError('MALFORMED_RECORD', `the metadata batch at offset ${header.baseOffset} contains ${what}`);
}
