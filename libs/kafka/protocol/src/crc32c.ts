/** CRC-32C (Castagnoli), the checksum of record batches. */
import zlib from 'node:zlib';

/** `@types/node` does not declare this function. */
const { crc32c: checksum } = zlib as typeof zlib & { readonly crc32c: (data: Uint8Array) => number };

export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  return checksum(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end));
}
