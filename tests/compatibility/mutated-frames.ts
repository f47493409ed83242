/** Compressed batches whose frames are changed at random. Their CRCs are valid, as those of a faulty client would be. */
import zlib from 'node:zlib';
import {
  Compression,
  compress,
  MemoryRecordsBuilder,
  RECORD_BATCH_OVERHEAD,
  updateBatchCrc,
} from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { compressFrameSync } from 'lz4-napi';
import { compressSync as rawSnappy } from 'snappy';

export type CodecName = 'gzip' | 'snappy' | 'lz4' | 'zstd';
export const RECORDS_PER_BATCH = 4;

const LENGTH_OFFSET = 8;
const COMPRESSION_OFFSET = 22;
const LZ4_HEADER_BYTES = 7;

type Encoder = (bytes: Buffer) => Uint8Array;

const builder = new MemoryRecordsBuilder();
for (let index = 0; index < RECORDS_PER_BATCH; index++) {
  builder.append(
    1_700_000_000_000,
    `A-${index}`,
    'seats are here. '.repeat(4),
    index % 2 ? [{ key: 'h', value: 'v' }] : [],
  );
}
const plain = Buffer.from(builder.build());
const records = plain.subarray(RECORD_BATCH_OVERHEAD);

const usual =
  (codec: CodecName): Encoder =>
  (bytes) =>
    compress(Compression[codec], bytes);
const twice =
  (encode: Encoder): Encoder =>
  (bytes) =>
    Buffer.concat([encode(bytes.subarray(0, 100)), encode(bytes.subarray(100))]);
const lz4WithHeader =
  (header: string): Encoder =>
  (bytes) =>
    Buffer.concat([Buffer.from(`04224d18${header}`, 'hex'), usual('lz4')(bytes).subarray(LZ4_HEADER_BYTES)]);

/** The optional fields of each format. The first encoder is the usual one. */
const ENCODERS: Record<CodecName, readonly Encoder[]> = {
  gzip: [usual('gzip'), (bytes) => zlib.gzipSync(bytes, { level: 0 }), twice(usual('gzip'))],
  snappy: [usual('snappy'), (bytes) => rawSnappy(bytes), twice(usual('snappy'))],
  lz4: [
    usual('lz4'),
    (bytes) => compressFrameSync(bytes, { contentChecksum: true }),
    (bytes) => compressFrameSync(bytes, { blockChecksums: true }),
    // Linked blocks, and a content size of 15 bytes.
    lz4WithHeader('4040c0'),
    lz4WithHeader('68400f00000000000000a8'),
    twice(usual('lz4')),
  ],
  zstd: [
    usual('zstd'),
    (bytes) => zlib.zstdCompressSync(bytes, { params: { [zlib.constants.ZSTD_c_checksumFlag]: 1 } }),
    (bytes) => zlib.zstdCompressSync(bytes, { params: { [zlib.constants.ZSTD_c_contentSizeFlag]: 0 } }),
    (bytes) => Buffer.concat([Buffer.from('502a4d180100000000', 'hex'), usual('zstd')(bytes)]),
    twice(usual('zstd')),
  ],
};

/** Half of the changes are in the header or the trailer of the frame. Negative positions count from its end. */
const position = fc.oneof(fc.integer({ min: -10, max: 20 }), fc.nat({ max: 400 }));
const mutation = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.tuple(position, fc.nat({ max: 7 })).map(([at, bit]) => (frame: Buffer) => {
      const index = (at + frame.length * 10) % frame.length;
      return Buffer.from(frame.map((byte, each) => (each === index ? byte ^ (1 << bit) : byte)));
    }),
  },
  {
    weight: 1,
    arbitrary: fc
      .uint8Array({ minLength: 1, maxLength: 9 })
      .map((more) => (frame: Buffer) => Buffer.concat([frame, more])),
  },
  {
    weight: 1,
    arbitrary: fc
      .integer({ min: 1, max: 9 })
      .map((count) => (frame: Buffer) => Buffer.concat([frame, Buffer.alloc(count)])),
  },
  { weight: 1, arbitrary: fc.integer({ min: 1, max: 9 }).map((count) => (frame: Buffer) => frame.subarray(0, -count)) },
);

/** Returns a batch of each encoder as it is, and then `count` changed ones. */
export async function mutatedBatches(codec: CodecName, count: number, seed: number): Promise<readonly Buffer[]> {
  const frames = ENCODERS[codec].map((encode) => Buffer.from(encode(records)));
  const changed = fc
    .tuple(fc.constantFrom(...frames), fc.array(mutation, { minLength: 1, maxLength: 2 }))
    .map(([frame, mutations]) => mutations.reduce<Buffer>((bytes, mutate) => mutate(bytes), frame));
  return [...frames, ...(await fc.sample(changed, { numRuns: count, seed }))].map((frame) => {
    const batch = Buffer.concat([plain.subarray(0, RECORD_BATCH_OVERHEAD), frame]);
    batch.writeInt32BE(batch.length - LENGTH_OFFSET - 4, LENGTH_OFFSET);
    batch[COMPRESSION_OFFSET] = Compression[codec];
    updateBatchCrc(batch);
    return batch;
  });
}
