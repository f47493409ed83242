/** Loads the native package for CRC-32C. This is an edge of the library, because it looks at the machine. */
import { requireNative } from './native-packages.ts';

type NativeCrc32c = (input: Uint8Array, initialState?: number) => number;

export function loadNativeCrc32c(): NativeCrc32c | null {
  try {
    return (requireNative('@node-rs/crc32') as { readonly crc32c: NativeCrc32c }).crc32c;
  } catch {
    // No binary for this platform.
    return null;
  }
}
