import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import * as protocol from '@seatlog/kafka-protocol';
import { errorMessage } from '@seatlog/runtime';
import type { DumpEntry, Fields } from './dump-entry.ts';

export type StoredRecord = ReturnType<typeof protocol.decodeRecords>[number];
/** Returns the fields for the contents of a record. */
export type RecordDecoder = (record: StoredRecord) => Fields;

export interface SegmentOptions {
  readonly maxBytes: number;
  /** Without a decoder, only batches are dumped. */
  readonly decoder: RecordDecoder | null;
  readonly skipRecordMetadata: boolean;
}

const SEQUENCE_MODULUS = 2 ** 31;

/** Reads one batch at a time, because a segment can have a gigabyte. */
export function* dumpSegment(file: string, options: SegmentOptions): Generator<DumpEntry> {
  const descriptor = openSync(file, 'r');
  const read = (position: number, length: number): Buffer => {
    const bytes = Buffer.alloc(length);
    readSync(descriptor, bytes, { position });
    return bytes;
  };
  try {
    const { size } = fstatSync(descriptor);
    for (let position = 0; position < size;) {
      const header = read(position, protocol.RECORD_BATCH_OVERHEAD);
      if (protocol.batchStateAt(header, 0, size - position) !== 'whole') {
        yield { type: 'problem', message: `found ${size - position} invalid bytes at the end` };
        return;
      }
      const length = protocol.batchSizeInBytes(header);
      if (position + length > options.maxBytes) return;
      yield* dumpBatch(read(position, length), position, options);
      position += length;
    }
  } finally {
    closeSync(descriptor);
  }
}

function* dumpBatch(
  batch: Buffer,
  position: number,
  { decoder, skipRecordMetadata }: SegmentOptions,
): Generator<DumpEntry> {
  try {
    const fields = batchFields(batch, position);
    yield { type: 'batch', fields };
    if (!fields.isvalid) yield { type: 'problem', message: `the batch at position ${position} has a wrong checksum` };
    if (decoder === null) return;
    for (const record of protocol.decodeRecords(batch)) {
      const contents = fields.isControl ? controlFields(record) : decoder(record);
      yield { type: 'record', fields: skipRecordMetadata ? contents : { ...recordFields(batch, record), ...contents } };
    }
  } catch (error) {
    yield { type: 'problem', message: `cannot decode the batch at position ${position}: ${errorMessage(error)}` };
  }
}

const timestampType = (batch: Buffer) => (protocol.batchHasLogAppendTime(batch) ? 'LogAppendTime' : 'CreateTime');

function batchFields(batch: Buffer, position: number) {
  return {
    baseOffset: protocol.batchBaseOffset(batch),
    lastOffset: protocol.batchLastOffset(batch),
    count: protocol.batchRecordCount(batch),
    baseSequence: protocol.batchBaseSequence(batch),
    lastSequence: protocol.batchLastSequence(batch),
    producerId: protocol.batchProducerId(batch),
    producerEpoch: protocol.batchProducerEpoch(batch),
    partitionLeaderEpoch: protocol.batchPartitionLeaderEpoch(batch),
    isTransactional: protocol.batchIsTransactional(batch),
    isControl: protocol.batchIsControl(batch),
    deleteHorizonMs: protocol.batchHasDeleteHorizon(batch) ? protocol.batchBaseTimestamp(batch) : null,
    position,
    [timestampType(batch)]: protocol.batchMaxTimestamp(batch),
    size: batch.length,
    magic: protocol.batchMagic(batch),
    compresscodec: protocol.compressionName(protocol.batchCompression(batch)),
    crc: protocol.batchCrc(batch),
    isvalid: protocol.isBatchCrcValid(batch),
  };
}

function recordFields(batch: Buffer, { offset, timestamp, key, value, headers }: StoredRecord): Fields {
  const baseSequence = protocol.batchBaseSequence(batch);
  return {
    offset,
    [timestampType(batch)]: timestamp,
    keySize: key?.length ?? -1,
    valueSize: value?.length ?? -1,
    sequence: baseSequence < 0 ? -1 : (baseSequence + offset - protocol.batchBaseOffset(batch)) % SEQUENCE_MODULUS,
    headerKeys: headers.map((header) => header.key),
  };
}

function controlFields({ key, value }: StoredRecord): Fields {
  if (key === null || value === null) return {};
  const type = protocol.decodeControlRecordType(key);
  const { abort, commit, leaderChange } = protocol.ControlRecordType;
  if (type === abort || type === commit) {
    return { endTxnMarker: type === abort ? 'ABORT' : 'COMMIT', ...protocol.decodeEndTransactionMarker(value) };
  }
  if (type === leaderChange) {
    return { LeaderChange: protocol.leaderChangeMessage.decode(value, new protocol.ByteReader(value).int16()) };
  }
  const [name = 'unknown'] = Object.entries(protocol.ControlRecordType).find(([, id]) => id === type) ?? [];
  return { controlType: `${name}(${type})` };
}
