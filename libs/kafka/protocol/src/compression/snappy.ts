/**
 * Snappy in the framing of the Java library (xerial), which Kafka clients write: an 8-byte magic, two version numbers,
 * then blocks, each with its compressed size in front. Some clients send a single raw block without framing, which is
 * also read.
 */
import type * as Snappy from 'snappy';
import { nativeCodec } from '../native-packages.ts';
import { corrupt, tooLarge } from './decompression-error.ts';

const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const HEADER_BYTES = 16;
const FRAMING_VERSION = 1;
const BLOCK_SIZE_BYTES = 4;
/** Block size of the Java library. Its readers allocate buffers of this size. */
const BLOCK_BYTES = 32 * 1024;
/** Upper bound of the compression ratio: the format needs at least 3 bytes to copy 64. */
const MAX_RATIO = 22;
const MAX_PREAMBLE_BYTES = 5;

export const loadSnappy = nativeCodec('snappy', 'snappy') as () => typeof Snappy;

export function compressSnappy(bytes: Uint8Array): Uint8Array {
  const { compressSync } = loadSnappy();
  const header = Buffer.alloc(HEADER_BYTES);
  MAGIC.copy(header);
  header.writeInt32BE(FRAMING_VERSION, 8);
  header.writeInt32BE(FRAMING_VERSION, 12);
  const parts: Uint8Array[] = [header];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = compressSync(bytes.subarray(at, at + BLOCK_BYTES));
    const size = Buffer.alloc(BLOCK_SIZE_BYTES);
    size.writeInt32BE(block.length);
    parts.push(size, block);
  }
  return Buffer.concat(parts);
}

export function decompressSnappy(bytes: Uint8Array, maxBytes: number): Uint8Array {
  if (!isFramed(bytes)) return decompressBlock(bytes, maxBytes, maxBytes);
  const framed = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: Uint8Array[] = [];
  let total = 0;
  let at = HEADER_BYTES;
  while (at < framed.length) {
    if (framed.length - at < BLOCK_SIZE_BYTES) throw corrupt('snappy', 'block size is truncated');
    const size = framed.readInt32BE(at);
    at += BLOCK_SIZE_BYTES;
    if (size <= 0 || size > framed.length - at) {
      throw corrupt('snappy', `block of ${size} bytes, ${framed.length - at} bytes remaining`);
    }
    const part = decompressBlock(framed.subarray(at, at + size), maxBytes - total, maxBytes);
    total += part.length;
    parts.push(part);
    at += size;
  }
  return Buffer.concat(parts, total);
}

function isFramed(bytes: Uint8Array): boolean {
  return bytes.length >= HEADER_BYTES && MAGIC.equals(bytes.subarray(0, MAGIC.length));
}

function decompressBlock(block: Uint8Array, remainingBytes: number, maxBytes: number): Uint8Array {
  const uncompressedBytes = uncompressedLength(block);
  if (uncompressedBytes > remainingBytes) throw tooLarge(maxBytes);
  if (uncompressedBytes > block.length * MAX_RATIO)
    throw corrupt('snappy', 'declared length exceeds the maximum compression ratio');
  const { uncompressSync } = loadSnappy();
  let result: string | Buffer;
  try {
    result = uncompressSync(block, { asBuffer: true });
  } catch (error) {
    throw corrupt('snappy', error instanceof Error ? error.message : String(error));
  }
  if (typeof result === 'string') throw corrupt('snappy', 'decoder returned a string');
  return result;
}

function uncompressedLength(block: Uint8Array): number {
  let length = 0;
  for (let i = 0; i < MAX_PREAMBLE_BYTES; i++) {
    const byte = block[i];
    if (byte === undefined) break;
    length += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) return length;
  }
  throw corrupt('snappy', 'block length is truncated or too long');
}
