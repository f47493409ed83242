import { gzipSync, zstdCompressSync } from 'node:zlib';
import * as fc from 'fast-check';
import { compressSync as rawSnappy } from 'snappy';
import { compressFrameSync } from 'lz4-napi';
import { describe, expect, it } from 'vitest';
import { hex, toHex } from '../testing/hex.ts';
import { protocolErrorCodeOf } from '../testing/protocol-error-code.ts';
import {
  Compression,
  type CompressionName,
  compress,
  compressionName,
  decompress,
  isKnownCompression,
  validateCompressed,
} from './codec.ts';

const MEGABYTE = 1024 * 1024;
const NAMES = ['gzip', 'snappy', 'lz4', 'zstd'] as const;

const repetitive = Buffer.from('seat A-1 is held by someone; '.repeat(20_000));

describe.each(NAMES)('K14: %s', (name) => {
  const codec = Compression[name];

  it('restores the original bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 3000, size: 'max' }), (bytes) => {
        expect(toHex(decompress(codec, compress(codec, bytes), MEGABYTE))).toBe(toHex(bytes));
      }),
    );
    const shrunk = compress(codec, repetitive);
    expect(shrunk.length).toBeLessThan(repetitive.length / 5);
    expect(Buffer.compare(decompress(codec, shrunk, repetitive.length), repetitive)).toBe(0);
  });

  it('reads bytes within a larger buffer', () => {
    const shrunk = compress(codec, repetitive.subarray(0, 5000));
    const surrounded = Buffer.concat([Buffer.alloc(13, 0xaa), shrunk, Buffer.alloc(7, 0xbb)]);
    const inside = new Uint8Array(surrounded.buffer, surrounded.byteOffset + 13, shrunk.length);
    expect(toHex(decompress(codec, inside, MEGABYTE))).toBe(toHex(repetitive.subarray(0, 5000)));
  });

  it('F44: stops a decompression bomb at the limit', () => {
    const bomb = compress(codec, Buffer.alloc(8 * MEGABYTE));
    expect(bomb.length).toBeLessThan(MEGABYTE / 2);
    expect(protocolErrorCodeOf(() => decompress(codec, bomb, MEGABYTE))).toBe('DECOMPRESSED_TOO_LARGE');
    expect(protocolErrorCodeOf(() => decompress(codec, bomb, 8 * MEGABYTE - 1))).toBe('DECOMPRESSED_TOO_LARGE');
    expect(decompress(codec, bomb, 8 * MEGABYTE)).toHaveLength(8 * MEGABYTE);
  });

  it('rejects truncated data', () => {
    const shrunk = compress(codec, repetitive);
    for (const length of [0, 1, 8, 16, 17, 40, shrunk.length >> 1, shrunk.length - 1]) {
      expect(
        protocolErrorCodeOf(() => decompress(codec, shrunk.subarray(0, length), MEGABYTE)),
        `${length}`,
      ).toBe(name === 'snappy' && length === 16 ? null : 'COMPRESSED_DATA_CORRUPT');
    }
  });

  it('F44: rejects corrupt bytes with ProtocolError and never exceeds the limit', async () => {
    const shrunk = compress(codec, repetitive.subarray(0, 4000));
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { minLength: 1, maxLength: 4 }), (changes) => {
        const damaged = Buffer.from(shrunk);
        for (const [at, byte] of changes) damaged[at % damaged.length] = byte;
        let length = 0;
        const code = protocolErrorCodeOf(() => {
          length = decompress(codec, damaged, 100_000).length;
        });
        expect([null, 'COMPRESSED_DATA_CORRUPT', 'DECOMPRESSED_TOO_LARGE']).toContain(code);
        expect(length).toBeLessThanOrEqual(100_000);
      }),
    );
  });
});

describe('codec numbers', () => {
  it('match the batch attributes', () => {
    expect([0, 1, 2, 3, 4].map(compressionName)).toEqual(['none', ...NAMES] satisfies CompressionName[]);
    expect([-1, 0, 4, 5, 7].map(isKnownCompression)).toEqual([false, true, true, false, false]);
    for (const act of [() => compressionName(5), () => compress(6, repetitive), () => decompress(7, repetitive, 1)]) {
      expect(protocolErrorCodeOf(act)).toBe('UNKNOWN_COMPRESSION');
    }
  });
});

describe('gzip and zstd', () => {
  it('read the output of other encoders', () => {
    const level9 = gzipSync(repetitive, { level: 9 });
    expect(decompress(Compression.gzip, level9, MEGABYTE)).toHaveLength(repetitive.length);
    expect(decompress(Compression.zstd, zstdCompressSync(repetitive), MEGABYTE)).toHaveLength(repetitive.length);
  });
});

describe('snappy', () => {
  const block = '0f 38 73656174732061726520686572650a'; // 15 bytes as one literal, "seats are here\n"

  it('uses the framing of the Java library: magic, two versions, blocks with their size', () => {
    expect(toHex(compress(Compression.snappy, Buffer.from('seats are here\n')))).toBe(
      toHex(hex(`82534e4150505900 00000001 00000001 00000011 ${block}`)),
    );
  });

  it('is read with several blocks, and without framing', () => {
    const framed = hex(`82534e4150505900 00000001 00000001 00000011 ${block} 00000011 ${block}`);
    expect(Buffer.from(decompress(Compression.snappy, framed, 100)).toString()).toBe(
      'seats are here\nseats are here\n',
    );
    expect(Buffer.from(decompress(Compression.snappy, hex(block), 100)).toString()).toBe('seats are here\n');
    const raw = rawSnappy(repetitive);
    expect(decompress(Compression.snappy, raw, MEGABYTE)).toHaveLength(repetitive.length);
  });

  it('F44: rejects a block by its declared length, before it allocates', () => {
    expect(protocolErrorCodeOf(() => decompress(Compression.snappy, hex('ffffffff0f 00'), MEGABYTE))).toBe(
      'DECOMPRESSED_TOO_LARGE',
    );
    expect(protocolErrorCodeOf(() => decompress(Compression.snappy, hex('80800400'), MEGABYTE))).toBe(
      'COMPRESSED_DATA_CORRUPT',
    );
    const second = hex(`82534e4150505900 00000001 00000001 00000011 ${block} 00000011 ${block}`);
    expect(protocolErrorCodeOf(() => decompress(Compression.snappy, second, 29))).toBe('DECOMPRESSED_TOO_LARGE');
  });

  it.each(['00000000', 'ffffffff', '7fffffff', '00000012'])('rejects a block of size %s', (size) => {
    const bytes = hex(`82534e4150505900 00000001 00000001 ${size} ${block}`);
    expect(protocolErrorCodeOf(() => decompress(Compression.snappy, bytes, MEGABYTE))).toBe('COMPRESSED_DATA_CORRUPT');
  });
});

describe('lz4', () => {
  const stored = '0f000080 73656174732061726520686572650a'; // 15 uncompressed bytes
  const end = '00000000';
  const text = (bytes: string): string => Buffer.from(decompress(Compression.lz4, hex(bytes), MEGABYTE)).toString();

  it('is written as independent blocks without size and checksums, which every client can read', () => {
    const frame = Buffer.from(compress(Compression.lz4, repetitive));
    expect(frame.readUInt32LE(0)).toBe(0x184d2204);
    expect(frame.readUInt8(4)).toBe(0b0110_0000);
    expect(frame.readUInt32LE(frame.length - 4)).toBe(0);
  });

  it('is read with and without content size, block and content checksums', () => {
    expect(text(`04224d18 60 40 82 ${stored} ${end}`)).toBe('seats are here\n');
    expect(text(`04224d18 68 40 0f00000000000000 a8 ${stored} ${end}`)).toBe('seats are here\n');
    expect(text(`04224d18 70 40 00 ${stored} 01020304 ${stored} 01020304 ${end}`)).toBe('seats are here\n'.repeat(2));
    expect(text(`04224d18 64 40 a7 ${stored} ${end} 01020304`)).toBe('seats are here\n');
    const checked = compressFrameSync(repetitive, { contentChecksum: true, blockChecksums: true });
    expect(decompress(Compression.lz4, checked, MEGABYTE)).toHaveLength(repetitive.length);
  });

  it('is read with linked blocks', () => {
    // No literals and a match of 15 bytes, 15 bytes back; then five literals, because a block must end with literals.
    const linked = '09000000 0b 0f00 50 2121212121';
    expect(text(`04224d18 40 40 c0 ${stored} ${linked} ${end}`)).toBe('seats are here\nseats are here\n!!!!!');
  });

  it('F44: rejects a content size above the limit before it decompresses', () => {
    const bytes = hex(`04224d18 68 40 0000100000000000 00 ${stored} ${end}`);
    expect(protocolErrorCodeOf(() => decompress(Compression.lz4, bytes, MEGABYTE - 1))).toBe('DECOMPRESSED_TOO_LARGE');
    expect(protocolErrorCodeOf(() => decompress(Compression.lz4, hex(`04224d18 60 40 82 ${stored} ${end}`), 14))).toBe(
      'DECOMPRESSED_TOO_LARGE',
    );
  });

  it.each([
    ['05224d18 60 40 82 00000000', 'a wrong magic'],
    ['04224d18 20 40 82 00000000', 'an unknown version'],
    ['04224d18 61 40 00000000 82 00000000', 'a dictionary'],
    ['04224d18 60 30 82 00000000', 'an unknown block size'],
    ['04224d18 60 40 82 ffffff7f 00', 'a block that exceeds the frame'],
    [`04224d18 60 40 82 ${stored}`, 'no end mark'],
  ])('rejects %s: %s', (bytes) => {
    expect(protocolErrorCodeOf(() => decompress(Compression.lz4, hex(bytes), MEGABYTE))).toBe(
      'COMPRESSED_DATA_CORRUPT',
    );
  });
});

describe('K14: a new batch', () => {
  const stored = '0f000080 73656174732061726520686572650a';
  const joined = (...parts: Uint8Array[]) => toHex(Buffer.concat(parts));
  const [zstd, gzip] = [zstdCompressSync('seats'), gzipSync('seats')];
  const validate = (name: CompressionName, text: string) => () =>
    validateCompressed(Compression[name], hex(text), decompress(Compression[name], hex(text), MEGABYTE));

  it.each([
    ['lz4', 'linked blocks', `04224d18 40 40 c0 ${stored} 00000000`],
    ['lz4', 'reserved bits', `04224d18 60 41 82 ${stored} 00000000`],
    ['lz4', 'checksum of the frame header', `04224d18 60 40 83 ${stored} 00000000`],
    ['lz4', 'checksum of the content', `04224d18 64 40 a7 ${stored} 00000000 01020304`],
    ['lz4', 'checksum of a block', `04224d18 70 40 ad ${stored} 01020304 00000000`],
    ['lz4', 'after the end mark', `04224d18 60 40 82 ${stored} 00000000 00`],
    ['lz4', 'end of a block', '04224d18 60 40 82 06000000 1f61 0100 00 00 00000000'],
    ['zstd', 'after the last frame', joined(zstd, Buffer.of(0))],
    ['gzip', 'more than one member', joined(gzip, gzip)],
  ] as const)('of %s is rejected for "%s", although it can be read', (name, reason, text) => {
    expect(validate(name, text)).toThrow(reason);
  });

  it('may have checksums, several zstd frames, and the bytes of a gzip header in its data', () => {
    const checked = compressFrameSync(repetitive.subarray(7), { contentChecksum: true, blockChecksums: true });
    expect(validate('lz4', toHex(checked))).not.toThrow();
    expect(validate('gzip', toHex(gzipSync(gzip, { level: 0 })))).not.toThrow();
    expect(validate('zstd', joined(zstd, zstd))).not.toThrow();
    expect(decompress(Compression.zstd, Buffer.concat([zstd, zstd]), 10)).toHaveLength(10);
  });
});
