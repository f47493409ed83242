/**
 * Loads the packages with native code on demand, so that a program that does not use one can be installed or bundled
 * without it. This is an edge of the library, because it looks at the machine.
 */
import { ProtocolError } from './protocol-error.ts';

/** Throws if the package, or its binary for this platform, is not installed. */
export function requireNative(name: string): unknown {
  // Bundlers follow an imported `createRequire`, and then fail on the binaries.
  const { createRequire } = process.getBuiltinModule('node:module');
  // In a CommonJS bundle, `import.meta.url` is missing or names a file of the machine that built it.
  const origins = [import.meta.url, typeof __filename === 'string' ? __filename : ''].filter(Boolean);
  let failure: unknown;
  for (const origin of origins) {
    try {
      return createRequire(origin)(name);
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure;
}

/** Returns a function that loads the package once. It throws UNKNOWN_COMPRESSION if the package is missing. */
export function nativeCodec(codec: string, name: string): () => unknown {
  let loaded: unknown;
  return () => {
    try {
      return (loaded ??= requireNative(name));
    } catch (cause) {
      const message = `${codec} compression requires the npm package "${name}" with its optional dependencies`;
      throw Object.assign(new ProtocolError('UNKNOWN_COMPRESSION', message), { cause });
    }
  };
}
