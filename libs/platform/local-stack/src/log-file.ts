/**
 * Log files of child processes. A child writes directly to its file, so the log is complete even if this process ends,
 * and a slow reader cannot block the child. When a file above the size limit is opened, it is renamed to
 * `<name>.log.1` and a new one is started.
 */
import { closeSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';

const MAX_LOG_FILE_BYTES = 16 * 1024 * 1024;
const MAX_LOG_TAIL_BYTES = 4096;

/** Returns a file descriptor for appending. The caller closes it after passing it to the child. */
export function openLogFile(path: string): number {
  if (logSize(path) > MAX_LOG_FILE_BYTES) renameSync(path, `${path}.1`);
  return openSync(path, 'a', 0o644);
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
