/**
 * CRC-32C (Castagnoli), the checksum of record batches. Uses the native package if it loads. The TypeScript fallback
 * takes several times as long for large batches.
 */
import { loadNativeCrc32c } from './crc32c-native.ts';
import { tableCrc32c } from './crc32c-tables.ts';

/** For shorter input the native call costs more than the loop (measured: break-even near 300 bytes). */
const NATIVE_MIN_BYTES = 256;

const native = loadNativeCrc32c();

export const crc32cImplementation: 'native' | 'tables' = native === null ? 'tables' : 'native';

export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  if (native === null || end - start < NATIVE_MIN_BYTES) return tableCrc32c(bytes, start, end);
  return native(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end));
}
