/**
 * CRC-32C (Castagnoli), the checksum of record batches. Uses the native package if it loads. The TypeScript fallback
 * takes several times as long for large batches.
 *
 * The package is pinned to version 1.10.7, which is compiled for SSE 4.2. Version 1.10.8 is not, and takes two to four
 * times as long, because it calls a function for every eight bytes.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tableCrc32c } from './crc32c-tables.ts';

type NativeCrc32c = (input: Uint8Array, initialState?: number) => number;

/** For shorter input the native call costs more than the loop (measured: break-even near 300 bytes). */
const NATIVE_MIN_BYTES = 256;

const require = createRequire(import.meta.url);
const native = loadNative();

function loadNative(): NativeCrc32c | null {
  try {
    if (lacksSse42()) return null;
    const loaded: { crc32c: NativeCrc32c } = require('@node-rs/crc32');
    return loaded.crc32c;
  } catch {
    // No binary for this platform.
    return null;
  }
}

/** Some virtual machines hide these instructions. Loading the package would kill the process there. */
function lacksSse42(): boolean {
  if (process.platform !== 'linux' || process.arch !== 'x64') return false;
  return !readFileSync('/proc/cpuinfo', 'latin1').includes('sse4_2');
}

export const crc32cImplementation: 'native' | 'tables' = native === null ? 'tables' : 'native';

export function crc32c(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  if (native === null || end - start < NATIVE_MIN_BYTES) return tableCrc32c(bytes, start, end);
  return native(start === 0 && end === bytes.length ? bytes : bytes.subarray(start, end));
}
