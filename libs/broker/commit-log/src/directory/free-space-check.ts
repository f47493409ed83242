/**
 * Checks the free disk space by writing a temporary file, because no other way is reliable. If a crash leaves the
 * file, the next start or check removes it.
 */
import type { FileHandle, FileSystem } from '@seatlog/runtime';
import { toLogError } from '../log-error-conversion.ts';
import type { FlushCallback } from '../partition-log.ts';

/** Larger than most appends. */
const TEST_BYTES = new Uint8Array(64 * 1024);

export function checkFreeSpace(files: FileSystem, directory: string, done: FlushCallback): void {
  const path = `${directory}/room.tmp`;
  let file: FileHandle;
  try {
    file = files.open(path, 'create');
  } catch (cause) {
    return done(toLogError(cause));
  }
  return file.write([TEST_BYTES], 0, (error) => {
    file.close();
    // If the file cannot be removed, the next check overwrites it.
    files.unlinkInBackground(path, () => done(error === null ? null : toLogError(error)));
  });
}
