/**
 * Log files of child processes. A child writes directly to its file, so the log is complete even if this process ends,
 * and a slow reader cannot block the child. A file above the size limit moves to `<name>.log.1`.
 */
import { closeSync, copyFileSync, fstatSync, openSync, readSync, statSync, truncateSync } from 'node:fs';

const MAX_LOG_FILE_BYTES = 16 * 1024 * 1024;
const MAX_LOG_TAIL_BYTES = 4096;
const ROTATION_INTERVAL_MS = 60_000;

/** Returns a file descriptor for appending. The caller closes it after passing it to the child. */
export function openLogFile(path: string): number {
  rotateIfLarge(path);
  return openSync(path, 'a', 0o644);
}

/** Limits the size of the file until the returned timer is cleared. */
export function keepRotating(path: string): NodeJS.Timeout {
  return setInterval(() => rotateIfLarge(path), ROTATION_INTERVAL_MS).unref();
}

/** The file is copied and emptied, because a running child keeps it open. A line between the two steps is lost. */
function rotateIfLarge(path: string): void {
  try {
    if (logSize(path) <= MAX_LOG_FILE_BYTES) return;
    copyFileSync(path, `${path}.1`);
    truncateSync(path);
  } catch {
    // A full disk must not stop the stack. The next check tries again.
  }
}

/** Returns 0 if the file does not exist. */
export function logSize(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/**
 * Returns the last complete lines, limited to `MAX_LOG_TAIL_BYTES`. Lines before position `from` are omitted, unless a new
 * file has been started since. Returns an empty string if the file does not exist.
 */
export function readLogTail(path: string, from = 0): string {
  let file: number;
  try {
    file = openSync(path, 'r');
  } catch {
    return '';
  }
  try {
    const size = fstatSync(file).size;
    const available = from > size ? size : size - from;
    const length = Math.min(available, MAX_LOG_TAIL_BYTES);
    const bytes = Buffer.alloc(length);
    const read = readSync(file, bytes, 0, length, size - length);
    const text = bytes.toString('utf8', 0, read);
    return length < available ? text.slice(text.indexOf('\n') + 1) : text;
  } finally {
    closeSync(file);
  }
}
