/**
 * Loads the native package for CRC-32C. This is an edge of the library, because it looks at the machine.
 *
 * The package is pinned to version 1.10.7, which is compiled for SSE 4.2. Version 1.10.8 is not, and takes two to four
 * times as long, because it calls a function for every eight bytes.
 */
import { readFileSync } from 'node:fs';
import { requireNative } from './native-packages.ts';

type NativeCrc32c = (input: Uint8Array, initialState?: number) => number;

export function loadNativeCrc32c(): NativeCrc32c | null {
  try {
    if (lacksSse42()) return null;
    return (requireNative('@node-rs/crc32') as { readonly crc32c: NativeCrc32c }).crc32c;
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
