import { describe, expect, it } from 'vitest';
import { Compression } from '../compression/codec.ts';
import { ErrorCode } from '../error-table.ts';
import * as header from './batch-header.ts';
import { type BatchRules, validateBatch } from './batch-validation.ts';
import { encodeTransactionMarkerBatch } from './control-record.ts';
import { MemoryRecordsBuilder, type BuildOptions } from './memory-records-builder.ts';

const NOW = 1_700_000_000_000;
const HOUR = 3_600_000;

const rules: BatchRules = {
  maxBatchBytes: 1_048_588,
  allowZstd: true,
  requireKeys: false,
  now: NOW,
  maxTimestampAheadMs: HOUR,
  maxTimestampBehindMs: 24 * HOUR,
};

function batch(options: BuildOptions = {}, key: string | null = 'k'): Uint8Array {
  const writer = new MemoryRecordsBuilder();
  for (let i = 0; i < 3; i++) writer.append(NOW + i, key, `value ${i}`);
  return writer.build(options);
}

function changed(change: (bytes: Uint8Array) => void, options: BuildOptions = {}): Uint8Array {
  const bytes = batch(options);
  change(bytes);
  header.writeInt32(bytes, header.CRC_OFFSET, header.computeBatchCrc(bytes));
  return bytes;
}

const codeOf = (bytes: Uint8Array, more: Partial<BatchRules> = {}): number | null =>
  validateBatch(bytes, { ...rules, ...more })?.errorCode ?? null;

describe('checkBatch', () => {
  it.each(Object.entries(Compression))('accepts a batch as producers write it: %s', (_name, compression) => {
    expect(validateBatch(batch({ compression }), rules)).toBeNull();
    expect(validateBatch(batch({ compression }), { ...rules, requireKeys: true })).toBeNull();
  });

  it.each([
    ['more headers than bytes', 2],
    ['a negative number of headers', 1],
  ])('rejects a record with %s', (_name, count) => {
    expect(codeOf(changed((bytes) => void (bytes[bytes.length - 1] = count)))).toBe(ErrorCode.INVALID_RECORD);
  });

  it('accepts the producer fields of idempotent and plain producers', () => {
    expect(codeOf(batch({ producerId: 5, producerEpoch: 0, baseSequence: 0 }))).toBeNull();
    expect(codeOf(batch({ producerId: 5, producerEpoch: 0, baseSequence: 9, isTransactional: true }))).toBeNull();
    // Some clients leave epoch and sequence at 0 without a producer id.
    expect(codeOf(batch({ producerId: -1, producerEpoch: 0, baseSequence: 0, partitionLeaderEpoch: 0 }))).toBeNull();
  });

  it('F43: detects every single corrupt byte that the checksum covers', () => {
    const valid = batch();
    for (let at = header.ATTRIBUTES_OFFSET; at < valid.length; at++) {
      const damaged = Uint8Array.from(valid);
      damaged[at] = (damaged[at] as number) ^ 0x01;
      expect(codeOf(damaged), `byte ${at}`).not.toBeNull();
    }
    const crc = Uint8Array.from(valid);
    crc[header.CRC_OFFSET] = (crc[header.CRC_OFFSET] as number) ^ 0x80;
    expect(codeOf(crc)).toBe(ErrorCode.CORRUPT_MESSAGE);
  });

  const { CORRUPT_MESSAGE, INVALID_RECORD, INVALID_TIMESTAMP, MESSAGE_TOO_LARGE, UNSUPPORTED_COMPRESSION_TYPE } =
    ErrorCode;
  const set32 = (at: number, value: number) => (bytes: Uint8Array) => header.writeInt32(bytes, at, value);
  const set64 = (at: number, value: number) => (bytes: Uint8Array) => header.writeInt64(bytes, at, value);
  const attribute = (bits: number) => (bytes: Uint8Array) => header.writeInt16(bytes, header.ATTRIBUTES_OFFSET, bits);

  it.each<[string, (bytes: Uint8Array) => void, number]>([
    ['a base offset other than 0', set64(header.BASE_OFFSET_OFFSET, 1), INVALID_RECORD],
    ['no records', set32(header.RECORDS_COUNT_OFFSET, 0), INVALID_RECORD],
    ['a negative count', set32(header.RECORDS_COUNT_OFFSET, -1), INVALID_RECORD],
    ['more records than offsets', set32(header.RECORDS_COUNT_OFFSET, 4), INVALID_RECORD],
    ['more offsets than records', set32(header.LAST_OFFSET_DELTA_OFFSET, 3), INVALID_RECORD],
    ['the control bit', attribute(header.CONTROL_FLAG_MASK), INVALID_RECORD],
    ['a delete horizon', attribute(0x40), INVALID_RECORD],
    ['a transaction without a producer id', attribute(header.TRANSACTIONAL_FLAG_MASK), INVALID_RECORD],
    ['a producer id without a sequence number', set64(header.PRODUCER_ID_OFFSET, 7), INVALID_RECORD],
    ['the log append time bit', attribute(header.TIMESTAMP_TYPE_MASK), INVALID_TIMESTAMP],
    ['a timestamp too far ahead', set64(header.MAX_TIMESTAMP_OFFSET, NOW + HOUR + 1), INVALID_TIMESTAMP],
    ['a timestamp too far behind', set64(header.BASE_TIMESTAMP_OFFSET, NOW - 24 * HOUR - 1), INVALID_TIMESTAMP],
    ['a timestamp out of range', (bytes) => bytes.fill(0x7f, 35, 43), INVALID_TIMESTAMP],
    ['an unknown codec', attribute(5), UNSUPPORTED_COMPRESSION_TYPE],
    [
      'a record count that does not match the records',
      (bytes) => {
        header.writeInt32(bytes, header.RECORDS_COUNT_OFFSET, 2);
        header.writeInt32(bytes, header.LAST_OFFSET_DELTA_OFFSET, 1);
      },
      INVALID_RECORD,
    ],
    [
      'a record with the wrong offset delta',
      (bytes) => {
        bytes[61 + 3] = 2;
      },
      INVALID_RECORD,
    ],
    [
      'a record with the wrong length',
      (bytes) => {
        bytes[61] = (bytes[61] as number) - 2;
      },
      INVALID_RECORD,
    ],
  ])('F43: rejects %s', (_what, change, errorCode) => {
    expect(codeOf(changed(change))).toBe(errorCode);
  });

  it('F43: rejects bytes that are not exactly one batch', () => {
    const one = batch();
    expect(codeOf(new Uint8Array(0))).toBe(INVALID_RECORD);
    expect(codeOf(one.subarray(0, 60))).toBe(INVALID_RECORD);
    expect(codeOf(one.subarray(0, -1))).toBe(INVALID_RECORD);
    expect(codeOf(Buffer.concat([one, batch()]))).toBe(INVALID_RECORD);
    expect(codeOf(changed((bytes) => set32(header.LENGTH_OFFSET, 48)(bytes)))).toBe(CORRUPT_MESSAGE);
    const negative = batch();
    header.writeInt32(negative, header.LENGTH_OFFSET, -5);
    expect(codeOf(negative)).toBe(CORRUPT_MESSAGE);
  });

  it.each([
    [0, INVALID_RECORD],
    [1, INVALID_RECORD],
    [3, CORRUPT_MESSAGE],
    [-1, CORRUPT_MESSAGE],
  ])('F43: rejects magic %i', (magic, errorCode) => {
    const bytes = batch();
    bytes[header.MAGIC_OFFSET] = magic;
    expect(codeOf(bytes)).toBe(errorCode);
  });

  it('rejects a batch above the size limit, and accepts one at the limit', () => {
    const bytes = batch();
    expect(codeOf(bytes, { maxBatchBytes: bytes.length })).toBeNull();
    expect(codeOf(bytes, { maxBatchBytes: bytes.length - 1 })).toBe(MESSAGE_TOO_LARGE);
  });

  it('rejects zstd in request versions that do not support it', () => {
    expect(codeOf(batch({ compression: Compression.zstd }), { allowZstd: false })).toBe(UNSUPPORTED_COMPRESSION_TYPE);
    expect(codeOf(batch({ compression: Compression.lz4 }), { allowZstd: false })).toBeNull();
  });

  it.each(Object.entries(Compression))(
    'rejects records without a key if the topic is compacted: %s',
    (_name, compression) => {
      expect(codeOf(batch({ compression }, null))).toBeNull();
      expect(codeOf(batch({ compression }, null), { requireKeys: true })).toBe(INVALID_RECORD);
    },
  );

  describe.each(Object.entries(Compression).filter(([name]) => name !== 'none'))('%s', (_name, compression) => {
    const count = (records: number) => (bytes: Uint8Array) => {
      header.writeInt32(bytes, header.RECORDS_COUNT_OFFSET, records);
      header.writeInt32(bytes, header.LAST_OFFSET_DELTA_OFFSET, records - 1);
    };

    it.each<[string, (bytes: Uint8Array) => void]>([
      ['that cannot be decompressed', (bytes) => bytes.fill(0xa5, header.RECORD_BATCH_OVERHEAD)],
      ['with more records than its count', count(2)],
      ['with fewer records than its count', count(4)],
    ])('F43: rejects a batch %s', (_what, change) => {
      expect(codeOf(changed(change, { compression }))).toBe(INVALID_RECORD);
    });

    it('F44: rejects a decompression bomb', () => {
      const writer = new MemoryRecordsBuilder();
      writer.append(NOW, 'k', Buffer.alloc(900_000));
      const bomb = writer.build({ compression });
      expect(codeOf(bomb)).toBeNull();
      expect(codeOf(bomb, { maxBatchBytes: 50_000 })).toBe(MESSAGE_TOO_LARGE);
    });
  });

  it('rejects transaction markers, which only coordinators may write', () => {
    const marker = encodeTransactionMarkerBatch({
      outcome: 'commit',
      producerId: 5,
      producerEpoch: 0,
      coordinatorEpoch: 0,
      timestamp: NOW,
    });
    expect(codeOf(marker)).toBe(INVALID_RECORD);
  });

  it('KIP-467: names the invalid records', () => {
    const invalidRecords = (bytes: Uint8Array, requireKeys: boolean) =>
      validateBatch(bytes, { ...rules, requireKeys })?.recordErrors.map(({ batchIndex }) => batchIndex);
    const writer = new MemoryRecordsBuilder();
    for (const key of ['a', null, 'b', null]) writer.append(NOW, key, 'value');
    expect(invalidRecords(writer.build(), true)).toEqual([1, 3]);

    const late = new MemoryRecordsBuilder();
    for (const timestamp of [NOW, NOW + HOUR, NOW + HOUR + 1]) late.append(timestamp, 'a', 'value');
    expect(invalidRecords(late.build(), false)).toEqual([2]);
    expect(invalidRecords(changed(set64(header.BASE_OFFSET_OFFSET, 1)), false)).toEqual([]);
  });

  it('names at most 10,000 invalid records', () => {
    const writer = new MemoryRecordsBuilder();
    for (let index = 0; index < 10_001; index += 1) writer.append(NOW, null, null);
    const problem = validateBatch(writer.build(), { ...rules, maxBatchBytes: 1_000_000, requireKeys: true });
    expect(problem?.recordErrors).toHaveLength(10_000);
  });

  it('does not compare timestamps if it does not get the current time', () => {
    const { now: _now, ...timeless } = rules;
    const bytes = changed(set64(header.MAX_TIMESTAMP_OFFSET, NOW + 99 * HOUR));
    expect(validateBatch(bytes, timeless)).toBeNull();
  });
});
