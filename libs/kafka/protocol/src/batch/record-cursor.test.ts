import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Compression, compress } from '../compression/codec.ts';
import { hex } from '../testing/hex.ts';
import { protocolErrorCodeOf } from '../testing/protocol-error-code.ts';
import {
  LENGTH_OFFSET,
  RECORD_BATCH_OVERHEAD,
  RECORDS_COUNT_OFFSET,
  setLogAppendTime,
  writeInt32,
} from './batch-header.ts';
import { MemoryRecordsBuilder } from './memory-records-builder.ts';
import { RecordCursor } from './record-cursor.ts';
import { decodeRecords, visitRecords } from './record-view.ts';

function batchOf(records: Uint8Array, count: number, compression = 0): Uint8Array {
  const writer = new MemoryRecordsBuilder();
  writer.append(1000, null, null);
  const header = writer.build().subarray(0, RECORD_BATCH_OVERHEAD);
  const batch = Buffer.concat([header, compress(compression, records)]);
  writeInt32(batch, LENGTH_OFFSET, batch.length - 12);
  writeInt32(batch, RECORDS_COUNT_OFFSET, count);
  batch[22] = compression;
  return batch;
}

const walk = (batch: Uint8Array): void => visitRecords(batch, (cursor) => void cursor.headers());

describe('RecordCursor', () => {
  it('locates key, value and headers without allocations', () => {
    const batch = batchOf(hex('1e 00 00 00 04 6b31 06 763131 02 02 68 02 69'), 1);
    const cursor = new RecordCursor(batch);
    expect(cursor.next()).toBe(true);
    expect([cursor.keyStart - 61, cursor.keyLength, cursor.valueStart - 61, cursor.valueLength]).toEqual([5, 2, 8, 3]);
    expect(cursor.headers()).toEqual([{ key: 'h', value: Buffer.from('i') }]);
    expect(cursor.next()).toBe(false);
  });

  it('returns the log append time for all records if the log has set it', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(1000, null, 'a');
    writer.append(2000, null, 'b');
    const batch = writer.build();
    expect(decodeRecords(batch).map(({ timestamp }) => timestamp)).toEqual([1000, 2000]);
    setLogAppendTime(batch, 0, 5000);
    expect(decodeRecords(batch).map(({ timestamp }) => timestamp)).toEqual([5000, 5000]);
  });

  it('accepts an empty batch, which compaction may leave', () => {
    expect(decodeRecords(batchOf(new Uint8Array(0), 0))).toEqual([]);
  });

  it.each([
    ['10 00 00 00 01 01 00', 1, 'a record that exceeds the batch'],
    ['0c 00 00 00 01 01 00 ff', 1, 'bytes after the last record'],
    ['0c 00 00 00 01 01 00', 2, 'a missing record'],
    ['0c 00 00 00 10 01 00', 1, 'a key that exceeds its record'],
    ['0c 00 00 00 01 10 00', 1, 'a value that exceeds its record'],
    ['0c 00 00 00 03 01 00', 1, 'a key length of −2'],
    ['0c 00 00 00 01 03 00', 1, 'a value length of −2'],
    ['0a 00 00 00 01 01', 1, 'a missing header count'],
    ['01 00 00 00 01 01 00', 1, 'a record length of −1'],
    ['ffffffff1f 00 00 00 01 01 00', 1, 'a length with more than 32 bits'],
    ['8080808080 00 00 00 00 01 01 00', 1, 'a length with six bytes'],
  ])('F43: rejects %s with %i: %s', (bytes, count) => {
    expect(protocolErrorCodeOf(() => walk(batchOf(hex(bytes), count)))).toBe('RECORD_CORRUPT');
  });

  it.each([
    ['10 00 00 00 01 01 02 01 01', 'RECORD_CORRUPT', 'a null key'],
    ['10 00 00 00 01 01 02 7e 00', 'TRUNCATED', 'a key that exceeds the record'],
    ['10 00 00 00 01 01 02 00 7e', 'TRUNCATED', 'a value that exceeds the record'],
    ['0c 00 00 00 01 01 01', 'COUNT_OUT_OF_BOUNDS', 'a negative count'],
    ['14 00 00 00 01 01 feffffff0f', 'COUNT_OUT_OF_BOUNDS', 'a count that exceeds the remaining bytes'],
    ['10 00 00 00 01 01 00 0000', 'RECORD_CORRUPT', 'bytes after the headers'],
  ])('F42: rejects headers that do not fit their record: %s is %s: %s', (bytes, code) => {
    expect(protocolErrorCodeOf(() => walk(batchOf(hex(bytes), 1)))).toBe(code);
  });

  it('F42: rejects an impossible record count before it reads a record', () => {
    expect(protocolErrorCodeOf(() => new RecordCursor(batchOf(hex('0c 00 00 00 01 01 00'), 0x7fff_ffff)))).toBe(
      'RECORD_CORRUPT',
    );
    expect(protocolErrorCodeOf(() => new RecordCursor(batchOf(hex('0c 00 00 00 01 01 00'), -1)))).toBe(
      'RECORD_CORRUPT',
    );
  });

  it('F43: rejects an incomplete batch', () => {
    const batch = batchOf(hex('0c 00 00 00 01 01 00'), 1);
    for (let length = 0; length < batch.length; length++) {
      expect(protocolErrorCodeOf(() => new RecordCursor(batch.subarray(0, length)))).toBe('RECORD_CORRUPT');
    }
  });

  it('F44: decompresses records only up to the given limit', () => {
    const bomb = batchOf(new Uint8Array(10_000_000), 1, Compression.zstd);
    expect(protocolErrorCodeOf(() => new RecordCursor(bomb, 0, 1_000_000))).toBe('DECOMPRESSED_TOO_LARGE');
  });

  it('F42: throws only ProtocolError, whatever the bytes', async () => {
    const writer = new MemoryRecordsBuilder();
    for (let i = 0; i < 5; i++) writer.append(i * 1e10, `k${i}`, 'value', [{ key: 'h', value: null }]);
    const valid = writer.build();
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 5 }), (changes) => {
        const damaged = Buffer.from(valid);
        for (const [at, byte] of changes) {
          damaged[RECORD_BATCH_OVERHEAD + (at % (damaged.length - RECORD_BATCH_OVERHEAD))] = byte;
        }
        expect(() => protocolErrorCodeOf(() => walk(damaged))).not.toThrow();
      }),
      { numRuns: 2000 },
    );
  });
});
