import {
  Compression,
  encodeTransactionMarkerBatch,
  MemoryRecordsBuilder,
  setBaseOffset,
  setPartitionLeaderEpoch,
} from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FetchedRecord } from './consumed-record.ts';
import { extentOf, FetchedBlock, type AbortedTransaction } from './fetched-block.ts';

const source = { topic: 't', partition: 0, declaration: null };

interface BatchShape {
  readonly baseOffset: number;
  readonly values: readonly string[];
  readonly compression?: number;
  readonly producerId?: number;
}

function batch({ baseOffset, values, compression = 0, producerId }: BatchShape): Uint8Array {
  const writer = new MemoryRecordsBuilder();
  for (const value of values) writer.append(1000, `k-${value}`, value);
  const transaction =
    producerId === undefined ? {} : { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true };
  return writer.build({ compression, baseOffset, partitionLeaderEpoch: 3, ...transaction });
}

function marker(baseOffset: number, producerId: number, outcome: 'abort' | 'commit'): Uint8Array {
  const bytes = encodeTransactionMarkerBatch({
    outcome,
    producerId,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    timestamp: 1000,
  });
  setBaseOffset(bytes, 0, baseOffset);
  setPartitionLeaderEpoch(bytes, 0, 3);
  return bytes;
}

function block(
  parts: readonly Uint8Array[],
  fetchOffset: number,
  options: { aborted?: readonly AbortedTransaction[]; readCommitted?: boolean; checkCrcs?: boolean } = {},
): FetchedBlock {
  const bytes = Buffer.concat(parts);
  const { aborted = [], readCommitted = false, checkCrcs = true } = options;
  return new FetchedBlock(source, bytes, extentOf(bytes, fetchOffset), fetchOffset, 100, aborted, {
    readCommitted,
    checkCrcs,
  });
}

function readAll(from: FetchedBlock, limit = 1000): string[] {
  const seen: string[] = [];
  while (!from.isExhausted) {
    const records: FetchedRecord[] = [];
    from.read(limit, records);
    expect(records.length).toBeLessThanOrEqual(limit);
    seen.push(...records.map(({ offset, value }) => `${offset}:${Buffer.from(value ?? []).toString()}`));
  }
  return seen;
}

describe('fetched block', () => {
  it('starts in the middle of a batch and continues across batches, with any limit', () => {
    const parts = [
      batch({ baseOffset: 10, values: ['a', 'b', 'c'] }),
      batch({ baseOffset: 13, values: ['d'], compression: Compression.gzip }),
    ];
    for (const limit of [1, 2, 3, 100]) {
      expect(readAll(block(parts, 11), limit)).toEqual(['11:b', '12:c', '13:d']);
    }
  });

  it('reads its extent from the headers, without the incomplete batch at the end', () => {
    const whole = batch({ baseOffset: 5, values: ['a', 'b'] });
    const cut = batch({ baseOffset: 7, values: ['c'] }).subarray(0, 65);
    const extent = extentOf(Buffer.concat([whole, cut]), 5);
    expect(extent).toMatchObject({
      nextOffset: 7,
      completeBytes: whole.length,
      lastEpoch: 3,
      neededBytes: 0,
    });
    const large = batch({ baseOffset: 7, values: ['x'.repeat(500)] });
    expect(extentOf(large.subarray(0, 100), 7)).toMatchObject({
      nextOffset: 7,
      completeBytes: 0,
      neededBytes: large.length,
    });
    expect(extentOf(Buffer.alloc(100, 7), 7)).toMatchObject({ corruption: 'batch' });
  });

  it.each([
    ['gaps between batches in order', [3, 7, 8], 9, null],
    ['a gap before the only batch', [3], 4, null],
    ['a gap before the last batch', [0, 1, 9], 2, null],
    ['a batch that has moved forward', [0, 9, 2], 1, 'offsets'],
    ['a first batch that has moved forward', [8, 1], 0, 'offsets'],
    ['a batch that has moved back', [0, 1, 0, 3], 2, 'offsets'],
  ])('Z8: ends before an offset that the next batch does not confirm: %s', (_, offsets, nextOffset, corruption) => {
    const bytes = Buffer.concat(offsets.map((baseOffset) => batch({ baseOffset, values: ['a'] })));
    expect(extentOf(bytes, 0)).toMatchObject({ nextOffset, corruption });
  });

  it('F43: skips a batch with a wrong checksum, but returns the records before it', () => {
    const bad = Uint8Array.from(batch({ baseOffset: 2, values: ['c'] }));
    bad[bad.length - 1] = (bad.at(-1) ?? 0) ^ 1;
    const damaged = block([batch({ baseOffset: 0, values: ['a', 'b'] }), bad], 0);
    const records: FetchedRecord[] = [];
    damaged.read(100, records);
    expect(records.length).toBe(2);
    expect(damaged.nextOffset).toBe(2);
    expect(() => damaged.read(100, [])).toThrow(expect.objectContaining({ code: 'CORRUPT_MESSAGE' }));
    const trusting = block([bad], 2, { checkCrcs: false });
    expect(readAll(trusting).length).toBe(1);
  });

  it('skips control batches and continues after their offsets', () => {
    const with_ = block([batch({ baseOffset: 0, values: ['a'], producerId: 7 }), marker(1, 7, 'commit')], 0);
    expect(readAll(with_)).toEqual(['0:a']);
    expect(with_.nextOffset).toBe(2);
  });

  it('continues after the end of a compacted batch, also if its last records are gone', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(1000, null, 'a', undefined, 0);
    writer.append(1000, null, 'd', undefined, 3);
    for (const compression of [Compression.none, Compression.gzip]) {
      const compacted = writer.build({ compression, baseOffset: 10, lastOffsetDelta: 9, partitionLeaderEpoch: 3 });
      for (const [parts, nextOffset] of [
        [[compacted], 20],
        [[compacted, marker(20, 7, 'commit')], 21],
      ] as const) {
        const from = block(parts, 10);
        const records: FetchedRecord[] = [];
        from.read(2, records);
        expect(records.map(({ offset }) => offset)).toEqual([10, 13]);
        expect(from.nextOffset).toBe(nextOffset);
        expect(from.isExhausted).toBe(true);
      }
      expect(extentOf(compacted, 10).nextOffset).toBe(20);
    }
  });

  it('K15: read_committed skips aborted transactions and no others', () => {
    const parts = [
      batch({ baseOffset: 0, values: ['7-aborted'], producerId: 7 }),
      batch({ baseOffset: 1, values: ['8-committed'], producerId: 8 }),
      batch({ baseOffset: 2, values: ['plain'] }),
      marker(3, 7, 'abort'),
      batch({ baseOffset: 4, values: ['7-again'], producerId: 7 }),
      marker(5, 8, 'commit'),
      marker(6, 7, 'commit'),
    ];
    const aborted = [{ producerId: 7, firstOffset: 0 }];
    expect(readAll(block(parts, 0, { aborted, readCommitted: true }))).toEqual([
      '1:8-committed',
      '2:plain',
      '4:7-again',
    ]);
    expect(readAll(block(parts, 0, { aborted }))).toEqual(['0:7-aborted', '1:8-committed', '2:plain', '4:7-again']);
  });

  it('returns every record from the fetch offset, once and in order', async () => {
    const shapes = fc.array(fc.record({ count: fc.integer({ min: 1, max: 9 }), gap: fc.nat(3), zip: fc.boolean() }), {
      minLength: 1,
      maxLength: 8,
    });
    await fc.assert(
      fc.property(shapes, fc.nat(60), fc.integer({ min: 1, max: 12 }), (list, start, limit) => {
        let offset = 0;
        const expected: number[] = [];
        const parts = list.map(({ count, gap, zip }) => {
          offset += gap;
          const baseOffset = offset;
          const values = Array.from({ length: count }, (_, index) => String(baseOffset + index));
          offset += count;
          expected.push(...values.map(Number));
          return batch({ baseOffset, values, compression: zip ? Compression.lz4 : 0 });
        });
        const seen: number[] = [];
        for (let next = start; next < offset;) {
          const fetched = block(parts, next);
          seen.push(...readAll(fetched, limit).map((line) => Number(line.split(':')[1])));
          expect(fetched.nextOffset).toBeGreaterThan(next);
          next = fetched.nextOffset;
        }
        expect(seen).toEqual(expected.filter((value) => value >= start));
      }),
    );
  });

  it('distinguishes an empty key or value from none', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(5, '', '');
    const records: FetchedRecord[] = [];
    block([writer.build()], 0).read(10, records);
    expect([records[0]?.key?.length, records[0]?.value?.length]).toEqual([0, 0]);
  });

  it('returns key, value, headers and position of a record', () => {
    const writer = new MemoryRecordsBuilder();
    writer.append(5, null, null, [
      { key: 'a', value: 'x' },
      { key: 'a', value: null },
    ]);
    const records: FetchedRecord[] = [];
    block([writer.build()], 0).read(10, records);
    const [record] = records;
    expect(record).toMatchObject({
      topic: 't',
      partition: 0,
      offset: 0,
      timestamp: 5,
      key: null,
      value: null,
    });
    expect(record?.headers).toEqual([
      { key: 'a', value: Buffer.from('x') },
      { key: 'a', value: null },
    ]);
  });
});
