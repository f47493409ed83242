import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Compression } from '../compression/codec.ts';
import { hex, toHex } from '../testing/hex.ts';
import { text } from '../testing/message-arbitrary.ts';
import { protocolErrorCodeOf } from '../testing/protocol-error-code.ts';
import { batchBaseTimestamp, batchMaxTimestamp, batchSizeInBytes } from './batch-header.ts';
import { isBatchCrcValid } from './batch-scan.ts';
import { MemoryRecordsBuilder } from './memory-records-builder.ts';
import type { RecordBytes } from './record-input.ts';
import { decodeRecords, visitRecords } from './record-view.ts';

const content = fc.oneof(fc.constant(null), text, fc.uint8Array({ maxLength: 200, size: 'max' }));
const record = fc.record({
  timestamp: fc.oneof(
    fc.integer({ min: 1_700_000_000_000, max: 1_800_000_000_000 }),
    fc.nat(),
    fc.nat({ max: 2 ** 52 }),
    fc.constant(-1),
  ),
  key: content,
  value: content,
  headers: fc.option(fc.array(fc.record({ key: text, value: content }), { maxLength: 3 }), {
    nil: undefined,
  }),
});
const asHex = (value: RecordBytes): string | null =>
  value === null ? null : typeof value === 'string' ? toHex(Buffer.from(value)) : toHex(value);

describe('MemoryRecordsBuilder', () => {
  it('K1: encodes a batch byte for byte', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(1_700_000_000_000, 'k', 'v');
    expect(toHex(writer.build())).toBe(
      toHex(
        hex(`
          0000000000000000 0000003a ffffffff   # base offset, 58 bytes follow, no leader epoch
          02 e99b8dd8                          # magic, checksum of what follows
          0000 00000000                        # attributes, last offset delta
          0000018bcfe56800 0000018bcfe56800    # base and max timestamp
          ffffffffffffffff ffff ffffffff       # no producer id, epoch, sequence
          00000001                             # one record
          10 00 00 00                          # 8 bytes, attributes, timestamp and offset delta
          02 6b 02 76 00                       # key, value, no headers
        `),
      ),
    );
  });

  it('K14: preserves all records, compressed or not', async () => {
    const codec = fc.constantFrom(...Object.values(Compression));
    await fc.assert(
      fc.property(fc.array(record, { minLength: 1, maxLength: 20 }), codec, (records, compression) => {
        const writer = new MemoryRecordsBuilder({ initialBytes: 61 });
        for (const { timestamp, key, value, headers } of records) writer.append(timestamp, key, value, headers);
        const batch = writer.build({ compression });
        expect(batchSizeInBytes(batch)).toBe(batch.length);
        expect(isBatchCrcValid(batch)).toBe(true);
        expect(batchMaxTimestamp(batch)).toBe(Math.max(...records.map(({ timestamp }) => timestamp)));
        expect(
          decodeRecords(batch).map(({ offset, timestamp, key, value, headers }) => ({
            offset,
            timestamp,
            key: asHex(key),
            value: asHex(value),
            headers: headers.map((header) => [header.key, asHex(header.value)]),
          })),
        ).toEqual(
          records.map(({ timestamp, key, value, headers = [] }, offset) => ({
            offset,
            timestamp,
            key: asHex(key),
            value: asHex(value),
            headers: headers.map((header) => [header.key, asHex(header.value)]),
          })),
        );
      }),
    );
  });

  it('rejects a record that exceeds the maximum size, but always accepts the first', () => {
    const writer = new MemoryRecordsBuilder({ maxBytes: 100, initialBytes: 61 });
    expect(writer.append(1, null, 'x'.repeat(500))).toBe(true);
    expect(writer.append(1, null, 'y')).toBe(false);
    expect(writer.recordCount).toBe(1);
    expect(decodeRecords(writer.build())).toHaveLength(1);

    writer.reset();
    expect(writer.append(1, null, null)).toBe(true);
    const record = 8; // size of the next record: its length and seven bytes
    const room = Math.floor((100 - writer.sizeInBytes) / record);
    for (let i = 0; i < room; i++) expect(writer.append(1, null, null)).toBe(true);
    expect(writer.append(1, null, null)).toBe(false);
    expect(writer.sizeInBytes).toBeLessThanOrEqual(100);
  });

  it('starts a new batch after reset, in the given buffer', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(5000, 'a', 'b');
    writer.build();
    const buffer = new Uint8Array(4096);
    writer.reset(buffer);
    expect([writer.recordCount, writer.sizeInBytes]).toEqual([0, 61]);
    writer.append(7, 'c', 'd');
    const batch = writer.build();
    expect(batch.buffer).toBe(buffer.buffer);
    expect([batchBaseTimestamp(batch), batchMaxTimestamp(batch)]).toEqual([7, 7]);
    expect(decodeRecords(batch)).toHaveLength(1);
  });

  it('preserves gaps in the offsets', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(1, 'a', '1', undefined, 3);
    writer.append(1, 'b', '2', undefined, 9);
    const offsets: number[] = [];
    visitRecords(writer.build({ baseOffset: 100, lastOffsetDelta: 12 }), (cursor) => offsets.push(cursor.offset));
    expect(offsets).toEqual([103, 109]);
  });

  it('rejects timestamps that are not integers', () => {
    for (const timestamp of [Number.NaN, 1.5, 2 ** 53]) {
      expect(protocolErrorCodeOf(() => new MemoryRecordsBuilder().append(timestamp, null, null))).toBe(
        'VALUE_OUT_OF_RANGE',
      );
    }
  });
});
