import zlib from 'node:zlib';
import { corrupt, fromZlibError, outputOptions, tooLarge } from './decompression-error.ts';

const MAGIC = 0xfd2f_b528;
const SKIPPABLE_MAGIC = 0x184d_2a50;
const MIN_FRAME_BYTES = 8;
const BLOCK_HEADER_BYTES = 3;
const REPEATED_BYTE_BLOCK = 1;
const CHECKSUM_BYTES = 4;
/** Each frame needs a decoder of its own. Clients write one. */
const MAX_FRAMES = 1024;

export function compressZstd(bytes: Uint8Array): Uint8Array {
  return zlib.zstdCompressSync(bytes);
}

export function decompressZstd(bytes: Uint8Array, maxBytes: number): Uint8Array {
  // Node stops after the first frame, and decodes truncated data without an error.
  const { frames } = splitFrames(bytes);
  if (frames.length === 0) throw corrupt('zstd', 'no complete frame');
  let total = 0;
  const parts = frames.map((frame) => {
    const part = decompressFrame(frame, maxBytes);
    total += part.length;
    if (total > maxBytes) throw tooLarge(maxBytes);
    return part;
  });
  return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts, total);
}

export function validateZstd(bytes: Uint8Array): void {
  const { end } = splitFrames(bytes);
  if (end < bytes.length) throw corrupt('zstd', `${bytes.length - end} bytes after the last frame`);
}

function decompressFrame(frame: Uint8Array, maxBytes: number): Uint8Array {
  try {
    return zlib.zstdDecompressSync(frame, outputOptions(frame, maxBytes));
  } catch (error) {
    throw fromZlibError('zstd', error, maxBytes);
  }
}

/** Returns the frames that have content, and the end of the last complete frame (RFC 8878). */
function splitFrames(bytes: Uint8Array): { readonly frames: readonly Uint8Array[]; readonly end: number } {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const frames: Uint8Array[] = [];
  let at = 0;
  for (let count = 1; buffer.length - at >= MIN_FRAME_BYTES; count++) {
    if (count > MAX_FRAMES) throw corrupt('zstd', `more than ${MAX_FRAMES} frames`);
    const magic = buffer.readUInt32LE(at);
    const isSkippable = magic >>> 4 === SKIPPABLE_MAGIC >>> 4;
    if (magic !== MAGIC && !isSkippable) break;
    const end = isSkippable ? at + MIN_FRAME_BYTES + buffer.readUInt32LE(at + 4) : frameEnd(buffer, at);
    if (end > buffer.length) break;
    if (!isSkippable) frames.push(buffer.subarray(at, end));
    at = end;
  }
  return { frames, end: at };
}

/** The result is beyond the buffer if the frame is truncated. */
function frameEnd(buffer: Buffer, start: number): number {
  const descriptor = buffer.readUInt8(start + 4);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryIdBytes = (1 << (descriptor & 0x03)) >> 1;
  const contentSizeBytes = descriptor < 0x40 ? 1 - windowBytes : 1 << (descriptor >>> 6);
  let at = start + 5 + windowBytes + dictionaryIdBytes + contentSizeBytes;
  while (buffer.length - at >= BLOCK_HEADER_BYTES) {
    const header = buffer.readUIntLE(at, BLOCK_HEADER_BYTES);
    at += BLOCK_HEADER_BYTES + (((header >>> 1) & 0x03) === REPEATED_BYTE_BLOCK ? 1 : header >>> 3);
    if ((header & 0x01) !== 0) return (descriptor & 0x04) === 0 ? at : at + CHECKSUM_BYTES;
  }
  return Infinity;
}
