import { ByteReader } from '../byte-reader.ts';
import { ByteWriter } from '../byte-writer.ts';
import { ProtocolError } from '../protocol-error.ts';
import { valueWithVersion } from '../schema/coordinator-record.ts';
import { array, int16, int32, uuid } from '../schema/field.ts';
import { defineRecord } from '../schema/record-schema.ts';
import { batchMaxTimestamp, batchProducerEpoch, batchProducerId } from './batch-header.ts';
import { MemoryRecordsBuilder } from './memory-records-builder.ts';
import { decodeRecords } from './record-view.ts';

export const ControlRecordType = Object.freeze({
  abort: 0,
  commit: 1,
  leaderChange: 2,
  snapshotHeader: 3,
  snapshotFooter: 4,
  kraftVersion: 5,
  voters: 6,
} as const);

const KEY_VERSION = 0;
const MARKER_VERSION = 0;

const endTransactionMarker = defineRecord({
  name: 'EndTransactionMarker',
  validVersions: '0',
  fields: { coordinatorEpoch: int32('0+') },
});

export const leaderChangeMessage = defineRecord({
  name: 'LeaderChangeMessage',
  validVersions: '0-1',
  flexibleVersions: '0+',
  fields: {
    version: int16('0+'),
    leaderId: int32('0+'),
    voters: array('0+', { voterId: int32('0+'), voterDirectoryId: uuid('1+') }),
    grantingVoters: array('0+', { voterId: int32('0+'), voterDirectoryId: uuid('1+') }),
  },
});

export function encodeControlRecordKey(type: number): Uint8Array {
  const writer = new ByteWriter(4);
  writer.int16(KEY_VERSION);
  writer.int16(type);
  return writer.toBytes();
}

/** Returns the type of a control record from its key. Readers must skip types that they do not know. */
export function decodeControlRecordType(key: Uint8Array): number {
  const reader = new ByteReader(key);
  reader.int16();
  return reader.int16();
}

export function decodeEndTransactionMarker(value: Uint8Array): { coordinatorEpoch: number } {
  const reader = new ByteReader(value);
  reader.int16();
  return endTransactionMarker.read(reader, MARKER_VERSION);
}

export interface TransactionMarker {
  readonly outcome: 'abort' | 'commit';
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly coordinatorEpoch: number;
  readonly timestamp: number;
}

export function encodeTransactionMarkerBatch(marker: TransactionMarker): Uint8Array {
  const writer = new MemoryRecordsBuilder({ initialBytes: 128 });
  writer.append(
    marker.timestamp,
    encodeControlRecordKey(ControlRecordType[marker.outcome]),
    valueWithVersion(MARKER_VERSION, endTransactionMarker, { coordinatorEpoch: marker.coordinatorEpoch }),
  );
  return writer.build({
    producerId: marker.producerId,
    producerEpoch: marker.producerEpoch,
    isTransactional: true,
    isControl: true,
  });
}

/**
 * Decodes the control batch at `position`. Returns null if it contains no valid marker, for example because compaction
 * has removed its record.
 */
export function decodeTransactionMarkerBatch(bytes: Uint8Array, position = 0): TransactionMarker | null {
  try {
    const { key = null, value = null } = decodeRecords(bytes, position)[0] ?? {};
    if (key === null || value === null) return null;
    const type = decodeControlRecordType(key);
    if (type !== ControlRecordType.abort && type !== ControlRecordType.commit) return null;
    return {
      outcome: type === ControlRecordType.abort ? 'abort' : 'commit',
      producerId: batchProducerId(bytes, position),
      producerEpoch: batchProducerEpoch(bytes, position),
      coordinatorEpoch: decodeEndTransactionMarker(value).coordinatorEpoch,
      timestamp: batchMaxTimestamp(bytes, position),
    };
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}
