import { gunzipSync, gzipSync, inflateRawSync } from 'node:zlib';
import { corrupt, fromZlibError, outputOptions } from './decompression-error.ts';

const MEMBER_START = Buffer.of(0x1f, 0x8b, 0x08);
const FIXED_HEADER_BYTES = 10;
const Flag = { HEADER_CRC: 0x02, EXTRA: 0x04, NAME: 0x08, COMMENT: 0x10 } as const;

export function compressGzip(bytes: Uint8Array): Uint8Array {
  return gzipSync(bytes);
}

export function decompressGzip(bytes: Uint8Array, maxBytes: number): Uint8Array {
  try {
    return gunzipSync(bytes, outputOptions(bytes, maxBytes));
  } catch (error) {
    throw fromZlibError('gzip', error, maxBytes);
  }
}

/** librdkafka reads only the first member, and would lose the records of the others. */
export function validateGzip(bytes: Uint8Array, decompressed: Uint8Array): void {
  const member = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  if (member.length < FIXED_HEADER_BYTES) throw corrupt('gzip', 'header is truncated');
  if (!member.includes(MEMBER_START, FIXED_HEADER_BYTES)) return;
  const first = inflateRawSync(member.subarray(headerLength(member)));
  if (first.length < decompressed.length) throw corrupt('gzip', 'more than one member');
}

function headerLength(member: Buffer): number {
  const flags = member.readUInt8(3);
  let at = FIXED_HEADER_BYTES;
  if ((flags & Flag.EXTRA) !== 0) at += 2 + member.readUInt16LE(at);
  if ((flags & Flag.NAME) !== 0) at = member.indexOf(0, at) + 1;
  if ((flags & Flag.COMMENT) !== 0) at = member.indexOf(0, at) + 1;
  return (flags & Flag.HEADER_CRC) === 0 ? at : at + 2;
}
