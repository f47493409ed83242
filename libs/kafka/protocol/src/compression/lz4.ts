/**
 * LZ4 in its frame format. The package writes the frames: independent blocks, no content size and no checksums, which
 * every Kafka client can read. Reading parses the frame here and passes single blocks to the package, because
 * otherwise the size of a block could not be limited before memory is allocated.
 *
 * Reads all frames that clients write: with or without content size, with independent or linked blocks, and with
 * uncompressed blocks. Reading skips the checksums of a frame, because that of the batch already covers these bytes.
 * Other clients verify them, so `validateLz4` does.
 */
import type * as Lz4 from 'lz4-napi';
import { nativeCodec } from '../native-packages.ts';
import { corrupt, tooLarge } from './decompression-error.ts';
import { xxhash32 } from './xxhash32.ts';

const MAGIC = 0x184d_2204;
const VERSION = 1;
const STORED_BIT = 0x8000_0000;
const WINDOW_BYTES = 64 * 1024;
/** Maximum number of bytes that one compressed byte can expand to. */
const MAX_RATIO = 255;
const CHECKSUM_BYTES = 4;
const MIN_MATCH_BYTES = 4;
/** The reference decoder copies whole words, so it needs this many literals at the end of a block. */
const LAST_LITERALS = 5;
/** For the same reason, the last match starts at least this far before the end of its output buffer. */
const LAST_MATCH_DISTANCE = 12;

export const loadLz4 = nativeCodec('lz4', 'lz4-napi') as () => typeof Lz4;

export function compressLz4(bytes: Uint8Array): Uint8Array {
  return loadLz4().compressFrameSync(asBuffer(bytes), {});
}

interface FrameDescriptor {
  readonly hasLinkedBlocks: boolean;
  readonly hasBlockChecksums: boolean;
  readonly maxBlockBytes: number;
  readonly contentSize: number | null;
  /** Position of the first block. */
  readonly end: number;
}

export function decompressLz4(bytes: Uint8Array, maxBytes: number): Uint8Array {
  const frame = asBuffer(bytes);
  const descriptor = readDescriptor(frame);
  if (descriptor.contentSize !== null && descriptor.contentSize > maxBytes) throw tooLarge(maxBytes);
  const parts: Uint8Array[] = [];
  let total = 0;
  let at = descriptor.end;
  for (;;) {
    if (frame.length - at < 4) throw corrupt('lz4', 'frame has no end mark');
    const word = frame.readUInt32LE(at);
    at += 4;
    if (word === 0) break;
    const size = word & ~STORED_BIT;
    if (size > frame.length - at || size > descriptor.maxBlockBytes) {
      throw corrupt('lz4', `block of ${size} bytes, ${frame.length - at} bytes remaining`);
    }
    const block = frame.subarray(at, at + size);
    const isStored = word >= STORED_BIT;
    const part = isStored
      ? storedBlock(block, maxBytes - total, maxBytes)
      : expandBlock(block, descriptor, lastWindow(descriptor, parts), maxBytes - total, maxBytes);
    total += part.length;
    parts.push(part);
    at += size + (descriptor.hasBlockChecksums ? CHECKSUM_BYTES : 0);
  }
  return Buffer.concat(parts, total);
}

/** Requires a frame that `decompressLz4` has read. */
export function validateLz4(bytes: Uint8Array, decompressed: Uint8Array): void {
  const frame = asBuffer(bytes);
  const descriptor = readDescriptor(frame);
  const flags = frame.readUInt8(4);
  const headerChecksumAt = descriptor.end - 1;
  if (descriptor.hasLinkedBlocks) throw corrupt('lz4', 'linked blocks are not supported');
  if ((flags & 0x02) !== 0 || (frame.readUInt8(5) & 0x8f) !== 0) throw corrupt('lz4', 'reserved bits must be 0');
  if (frame[headerChecksumAt] !== ((xxhash32(frame.subarray(4, headerChecksumAt)) >>> 8) & 0xff)) {
    throw corrupt('lz4', 'wrong checksum of the frame header');
  }
  // A size of 0 means that it is unknown.
  if (descriptor.contentSize && descriptor.contentSize !== decompressed.length)
    throw corrupt('lz4', 'wrong content size');
  const end = validateBlocks(frame, descriptor);
  const hasContentChecksum = (flags & 0x04) !== 0;
  if (frame.length - end !== (hasContentChecksum ? CHECKSUM_BYTES : 0)) {
    throw corrupt('lz4', `${frame.length - end} bytes after the end mark`);
  }
  if (hasContentChecksum && frame.readUInt32LE(end) !== xxhash32(decompressed)) {
    throw corrupt('lz4', 'wrong checksum of the content');
  }
}

/** Returns the position after the end mark. */
function validateBlocks(frame: Buffer, { end, hasBlockChecksums, maxBlockBytes }: FrameDescriptor): number {
  let at = end;
  for (let word = frame.readUInt32LE(at); word !== 0; word = frame.readUInt32LE(at)) {
    const block = frame.subarray(at + 4, at + 4 + (word & ~STORED_BIT));
    at += 4 + block.length;
    // Java takes an empty block for the end mark.
    if (block.length === 0) throw corrupt('lz4', 'empty block');
    if (word < STORED_BIT && !endsInLiterals(block, maxBlockBytes)) throw corrupt('lz4', 'invalid end of a block');
    if (!hasBlockChecksums) continue;
    if (frame.readUInt32LE(at) !== xxhash32(block)) throw corrupt('lz4', 'wrong checksum of a block');
    at += CHECKSUM_BYTES;
  }
  return at + 4;
}

/** Checks the rules for the end of a compressed block, which the package does not need, but the reference decoder does. */
function endsInLiterals(block: Uint8Array, maxBlockBytes: number): boolean {
  let at = 0;
  let output = 0;
  while (at < block.length) {
    const token = block[at++] as number;
    let literals = token >>> 4;
    for (let more = literals === 15; more; more = block[at++] === 255) literals += block[at] as number;
    at += literals;
    if (at >= block.length) return literals >= (output === 0 ? 1 : LAST_LITERALS);
    output += literals;
    if (output > maxBlockBytes - LAST_MATCH_DISTANCE) return false;
    at += 2;
    output += MIN_MATCH_BYTES + (token & 15);
    for (let more = (token & 15) === 15; more; more = block[at++] === 255) output += block[at] as number;
  }
  return false;
}

function readDescriptor(frame: Buffer): FrameDescriptor {
  if (frame.length < 7 || frame.readUInt32LE(0) !== MAGIC) throw corrupt('lz4', 'frame magic is missing');
  const flags = frame.readUInt8(4);
  if (flags >>> 6 !== VERSION) throw corrupt('lz4', `unsupported frame version ${flags >>> 6}`);
  if ((flags & 0x01) !== 0) throw corrupt('lz4', 'dictionaries are not supported');
  const sizeCode = (frame.readUInt8(5) >>> 4) & 0x07;
  if (sizeCode < 4) throw corrupt('lz4', `invalid block size code ${sizeCode}`);
  const hasContentSize = (flags & 0x08) !== 0;
  const headerChecksumAt = 6 + (hasContentSize ? 8 : 0);
  if (frame.length < headerChecksumAt + 1) throw corrupt('lz4', 'frame header is truncated');
  return {
    hasLinkedBlocks: (flags & 0x20) === 0,
    hasBlockChecksums: (flags & 0x10) !== 0,
    maxBlockBytes: 1 << (8 + 2 * sizeCode),
    contentSize: hasContentSize ? frame.readUInt32LE(6) + frame.readUInt32LE(10) * 2 ** 32 : null,
    end: headerChecksumAt + 1,
  };
}

function storedBlock(block: Uint8Array, remainingBytes: number, maxBytes: number): Uint8Array {
  if (block.length > remainingBytes) throw tooLarge(maxBytes);
  return block;
}

function expandBlock(
  block: Uint8Array,
  descriptor: FrameDescriptor,
  window: Buffer | undefined,
  remainingBytes: number,
  maxBytes: number,
): Uint8Array {
  const maxPossibleBytes = Math.min(descriptor.maxBlockBytes, block.length * MAX_RATIO);
  const limit = Math.min(maxPossibleBytes, remainingBytes);
  // The package reads the maximum size from the first four bytes, and returns only the bytes that it decompressed.
  const sized = Buffer.allocUnsafe(4 + block.length);
  sized.writeUInt32LE(limit, 0);
  sized.set(block, 4);
  const { uncompressSync } = loadLz4();
  try {
    return uncompressSync(sized, window);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    if (limit < maxPossibleBytes && reason.includes('too small')) throw tooLarge(maxBytes);
    throw corrupt('lz4', reason);
  }
}

/** Linked blocks may refer to the preceding 64 KiB. */
function lastWindow(descriptor: FrameDescriptor, parts: readonly Uint8Array[]): Buffer | undefined {
  if (!descriptor.hasLinkedBlocks || parts.length === 0) return undefined;
  const tail: Uint8Array[] = [];
  let length = 0;
  for (let i = parts.length - 1; i >= 0 && length < WINDOW_BYTES; i--) {
    const part = parts[i] as Uint8Array;
    tail.unshift(part);
    length += part.length;
  }
  const joined = Buffer.concat(tail, length);
  return joined.subarray(Math.max(0, length - WINDOW_BYTES));
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
