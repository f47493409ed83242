/**
 * Kafka's compression codecs, synchronous. Decompression is limited to `maxBytes`: it throws DECOMPRESSED_TOO_LARGE
 * before it allocates memory for a larger declared size, and as soon as the actual output exceeds the limit. Invalid
 * data throws COMPRESSED_DATA_CORRUPT.
 */
import { ProtocolError } from '../protocol-error.ts';
import { compressGzip, decompressGzip, validateGzip } from './gzip.ts';
import { compressLz4, decompressLz4, loadLz4, validateLz4 } from './lz4.ts';
import { compressSnappy, decompressSnappy, loadSnappy } from './snappy.ts';
import { compressZstd, decompressZstd, validateZstd } from './zstd.ts';

export const Compression = Object.freeze({ none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 } as const);

export type CompressionName = keyof typeof Compression;

interface Codec {
  /** Throws UNKNOWN_COMPRESSION if this installation lacks the codec. */
  load?(): unknown;
  compress(bytes: Uint8Array): Uint8Array;
  decompress(bytes: Uint8Array, maxBytes: number): Uint8Array;
  validate?(bytes: Uint8Array, decompressed: Uint8Array): void;
}

const CODECS: readonly (Codec | null)[] = [
  null,
  { compress: compressGzip, decompress: decompressGzip, validate: validateGzip },
  { load: loadSnappy, compress: compressSnappy, decompress: decompressSnappy },
  { load: loadLz4, compress: compressLz4, decompress: decompressLz4, validate: validateLz4 },
  { compress: compressZstd, decompress: decompressZstd, validate: validateZstd },
];

const NAMES: readonly CompressionName[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

export function isKnownCompression(compression: number): boolean {
  return compression >= 0 && compression < CODECS.length;
}

export function compressionName(compression: number): CompressionName {
  const name = NAMES[compression];
  if (name === undefined) throw unknownCompression(compression);
  return name;
}

/** Throws UNKNOWN_COMPRESSION if the codec needs a package that is not installed. */
export function requireCodec(compression: number): void {
  codecOf(compression)?.load?.();
}

export function compress(compression: number, bytes: Uint8Array): Uint8Array {
  return codecOf(compression)?.compress(bytes) ?? bytes;
}

export function decompress(compression: number, bytes: Uint8Array, maxBytes: number): Uint8Array {
  return codecOf(compression)?.decompress(bytes, maxBytes) ?? bytes;
}

/**
 * Throws COMPRESSED_DATA_CORRUPT for data that `decompress` has read, but that Kafka's Java client or librdkafka cannot.
 * It is for new batches only, because stored ones must stay readable.
 */
export function validateCompressed(compression: number, bytes: Uint8Array, decompressed: Uint8Array): void {
  codecOf(compression)?.validate?.(bytes, decompressed);
}

function codecOf(compression: number): Codec | null {
  const codec = CODECS[compression];
  if (codec === undefined) throw unknownCompression(compression);
  return codec;
}

function unknownCompression(compression: number): ProtocolError {
  return new ProtocolError('UNKNOWN_COMPRESSION', `unknown compression type ${compression}`);
}
