import { accessSync, closeSync, constants, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { errorMessage } from './node-errors.ts';
import { decodeText } from './text/decode-text.ts';
import { InputError } from './text/input-error.ts';
import { formatSize } from './text/quantities.ts';

export interface TextFileOptions {
  /** Default: 16 MiB. */
  readonly maxBytes?: number;
}

const DEFAULT_MAX_BYTES = 16 * 2 ** 20;
const CHUNK_BYTES = 64 * 1024;

/** Reads a file that a user wrote, as `decodeText` describes. Throws an `InputError` that names the file. */
export function readTextFile(path: string, options: TextFileOptions = {}): string {
  return decodeText(readInputFile(path, options), path);
}

/** Like `readTextFile`, but returns the bytes. */
export function readInputFile(path: string, { maxBytes = DEFAULT_MAX_BYTES }: TextFileOptions = {}): Uint8Array {
  let bytes: Uint8Array | null;
  try {
    bytes = readUpTo(path, maxBytes);
  } catch (error) {
    throw readError(path, error);
  }
  if (bytes !== null) return bytes;
  const problem = `${path} is larger than the limit of ${formatSize(maxBytes)}`;
  throw new InputError('FILE_TOO_LARGE', problem, 'check the path, or use a smaller file');
}

/** Throws the errors of `readTextFile` for a file that will be read as a stream. Does not open it: it may be a pipe. */
export function checkInputFile(path: string): void {
  try {
    accessSync(path, constants.R_OK);
  } catch (error) {
    throw readError(path, error);
  }
  if (statSync(path).isDirectory()) throw folderError(path);
}

function folderError(path: string): InputError {
  return new InputError('FILE_IS_FOLDER', `${path} is a folder`, 'give the path of a file');
}

/** Returns null above the limit. Reads in chunks, because a pipe or device has no size. */
function readUpTo(path: string, maxBytes: number): Uint8Array | null {
  const descriptor = openSync(path, 'r');
  try {
    const stats = fstatSync(descriptor);
    if (stats.isFile() && stats.size > maxBytes) return null;
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    for (let total = 0; total <= maxBytes;) {
      const length = readSync(descriptor, buffer);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(buffer.subarray(0, length)));
      total += length;
    }
    return null;
  } finally {
    closeSync(descriptor);
  }
}

function readError(path: string, error: unknown): InputError {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  if (code === 'ENOENT' || code === 'ENOTDIR') {
    return new InputError('FILE_NOT_FOUND', `${path} does not exist`, 'check the path');
  }
  if (code === 'EISDIR') return folderError(path);
  const problem = `${path} cannot be read (${errorMessage(error)})`;
  return new InputError('FILE_UNREADABLE', problem, 'check the path and its permissions');
}
