import * as fs from 'node:fs';
import type { Completion, FileHandle, WriteCompletion } from './file-system.ts';
import { attempt, toFileSystemError } from './node-errors.ts';

/**
 * Writes up to this size are synchronous, because the thread pool would cost more than the write. Larger ones use the
 * pool, so that no single write blocks the event loop for long.
 */
const MAX_SYNC_WRITE_BYTES = 256 * 1024;

/** Maximum number of buffers in one vectored write (IOV_MAX). */
const MAX_BUFFERS_PER_WRITE = 1024;

export class NodeFileHandle implements FileHandle {
  readonly path: string;
  readonly descriptor: number;

  constructor(path: string, descriptor: number) {
    this.path = path;
    this.descriptor = descriptor;
  }

  size(): number {
    return attempt('fstat', this.path, () => fs.fstatSync(this.descriptor).size);
  }

  read(buffer: Uint8Array, position: number, bufferOffset = 0, length = buffer.length - bufferOffset): number {
    let total = 0;
    try {
      while (total < length) {
        const count = fs.readSync(this.descriptor, buffer, bufferOffset + total, length - total, position + total);
        if (count === 0) break;
        total += count;
      }
    } catch (cause) {
      throw toFileSystemError('read', this.path, cause);
    }
    return total;
  }

  write(chunks: readonly Uint8Array[], position: number, done: WriteCompletion): void {
    if (totalLength(chunks) > MAX_SYNC_WRITE_BYTES) {
      this.#writeAsync(chunks, position, 0, done);
      return;
    }
    const written = { bytes: 0 };
    try {
      this.#writeSync(chunks, position, written);
    } catch (cause) {
      done(toFileSystemError('write', this.path, cause), written.bytes);
      return;
    }
    done(null, written.bytes);
  }

  writeNow(chunks: readonly Uint8Array[], position: number): void {
    attempt('write', this.path, () => this.#writeSync(chunks, position, { bytes: 0 }));
  }

  truncate(size: number): void {
    attempt('truncate', this.path, () => fs.ftruncateSync(this.descriptor, size));
  }

  sync(done: Completion): void {
    fs.fdatasync(this.descriptor, (cause) => {
      done(cause === null ? null : toFileSystemError('fdatasync', this.path, cause));
    });
  }

  syncNow(): void {
    attempt('fdatasync', this.path, () => fs.fdatasyncSync(this.descriptor));
  }

  close(): void {
    attempt('close', this.path, () => fs.closeSync(this.descriptor));
  }

  /** Loops, because on a full disk the system first returns a short count, and an error only for the next write. */
  #writeSync(chunks: readonly Uint8Array[], position: number, written: { bytes: number }): void {
    let rest = chunks;
    while (rest.length > 0) {
      const only = rest.length === 1 ? rest[0] : undefined;
      const count =
        only === undefined
          ? fs.writevSync(this.descriptor, rest.slice(0, MAX_BUFFERS_PER_WRITE), position + written.bytes)
          : fs.writeSync(this.descriptor, only, 0, only.length, position + written.bytes);
      written.bytes += count;
      rest = remainingChunks(rest, count);
    }
  }

  #writeAsync(chunks: readonly Uint8Array[], position: number, written: number, done: WriteCompletion): void {
    const part = chunks.length > MAX_BUFFERS_PER_WRITE ? chunks.slice(0, MAX_BUFFERS_PER_WRITE) : chunks;
    fs.writev(this.descriptor, part, position, (cause, count) => {
      if (cause !== null) {
        done(toFileSystemError('write', this.path, cause), written);
        return;
      }
      const rest = remainingChunks(chunks, count);
      if (rest.length === 0) done(null, written + count);
      else this.#writeAsync(rest, position + count, written + count, done);
    });
  }
}

export function totalLength(chunks: readonly Uint8Array[]): number {
  let total = 0;
  for (const chunk of chunks) total += chunk.length;
  return total;
}

/** Returns what is left of the chunks after a write of `count` bytes. */
export function remainingChunks(chunks: readonly Uint8Array[], count: number): readonly Uint8Array[] {
  let remaining = count;
  for (let index = 0; index < chunks.length; index += 1) {
    const chunk = chunks[index];
    if (chunk === undefined) break;
    if (remaining < chunk.length) return [chunk.subarray(remaining), ...chunks.slice(index + 1)];
    remaining -= chunk.length;
  }
  return [];
}
