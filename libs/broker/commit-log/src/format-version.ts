import { LogError } from './log-error.ts';

/**
 * No checksum covers the version of a binary format, and a torn write can leave any bytes there. Versions grow in steps
 * of one, so a larger number is corruption.
 */
const MAX_PLAUSIBLE_VERSION = 15;

export function isNewerBinaryVersion(found: number, supported: number): boolean {
  return found > supported && found <= MAX_PLAUSIBLE_VERSION;
}

export function newerVersionError(place: string, found: number, supported: number): LogError {
  const message = `${place} has format version ${found}, but this release reads only up to version ${supported}`;
  return new LogError('LOG_VERSION_UNSUPPORTED', message);
}

/** For text formats. `found` is NaN if the file has no readable version. */
export function assertKnownVersion(path: string, found: number, supported: number): void {
  if (found > supported) throw newerVersionError(path, found, supported);
}
