/**
 * File system port.
 *
 * Operations that the page cache serves in microseconds are synchronous. Operations that wait for the device take a
 * completion callback. There are no promises, so that a simulation can deliver completions as its own events.
 *
 * A completion is called exactly once, possibly before the call returns. It is never called after `close`, so close a
 * handle only when it has no operation in flight. Synchronous calls throw `FileSystemError`.
 */
export interface FileSystem {
  /** Opens a file. `create` creates a missing file and keeps the contents of an existing one. */
  open(path: string, mode: OpenMode): FileHandle;
  /** Reads the whole file. Throws ENOENT if it does not exist. */
  readFile(path: string): Uint8Array;
  /** Replaces the contents atomically: writes and syncs `<path>.tmp`, renames it to `path` and syncs the directory. */
  replaceFile(path: string, bytes: Uint8Array): void;
  /** Like `replaceFile`, but does not block. Wait for `done` before you replace the same path again. */
  replaceFileInBackground(path: string, bytes: Uint8Array, done: Completion): void;
  /** Returns null if the path does not exist. */
  stat(path: string): FileStat | null;
  /** Describes the disk that has this path. Returns null if it has no fixed size. */
  diskSpace(path: string): DiskSpace | null;
  /** Returns the entries of a directory, sorted by name. */
  readDirectory(path: string): readonly DirectoryEntry[];
  /** Creates a directory and its parents. Does nothing if it exists. */
  makeDirectory(path: string): void;
  /** Makes changes to the directory's entries (creations, renames, removals) survive a power failure. */
  syncDirectory(path: string): void;
  syncDirectoryInBackground(path: string, done: Completion): void;
  /** Replaces the target if it is a file. Does not sync the parent directories. */
  rename(from: string, to: string): void;
  /** Removes a file. Does nothing if it does not exist. */
  unlink(path: string): void;
  /** Like `unlink`, but does not block, because freeing the blocks of a large file takes milliseconds. */
  unlinkInBackground(path: string, done: Completion): void;
  /** Removes an empty directory. */
  removeDirectory(path: string): void;
  /**
   * Takes an exclusive lock that is released when the process ends, even if it is killed, so a leftover lock file does
   * no harm. Throws ELOCKED if any process has the lock, including this one.
   */
  lock(path: string): FileLock;
}

export interface FileHandle {
  readonly path: string;
  /** For system calls that this port lacks. Only files of the operating system have one. */
  readonly descriptor?: number;
  size(): number;
  /**
   * Reads `length` bytes at `position` into `buffer`; by default, fills the buffer. Returns the number of bytes read,
   * which is lower than requested only at the end of the file.
   */
  read(buffer: Uint8Array, position: number, bufferOffset?: number, length?: number): number;
  /**
   * Writes the chunks in order, starting at `position`. Continues after partial writes until everything is written or
   * the system returns an error; `written` is the number of bytes that were written. Do not modify the chunks until
   * `done` is called.
   */
  write(chunks: readonly Uint8Array[], position: number, done: WriteCompletion): void;
  /** Writes synchronously. If it throws, an unknown part of the chunks was written. */
  writeNow(chunks: readonly Uint8Array[], position: number): void;
  truncate(size: number): void;
  /**
   * Calls fdatasync without blocking. Do not retry after an error: the unsynced data may be lost even if a later sync
   * succeeds.
   */
  sync(done: Completion): void;
  syncNow(): void;
  close(): void;
}

/** `read`: must exist. `write`: read and write, must exist. `create`: read and write, created if missing. */
export type OpenMode = 'read' | 'write' | 'create';

export type Completion = (error: FileSystemError | null) => void;

export type WriteCompletion = (error: FileSystemError | null, written: number) => void;

export interface FileStat {
  readonly type: EntryType;
  readonly size: number;
  readonly modifiedAt: number;
}

export interface DiskSpace {
  readonly totalBytes: number;
  /** What a process without privileges can still write. */
  readonly usableBytes: number;
}

export type EntryType = 'file' | 'directory' | 'other';

export interface DirectoryEntry {
  readonly name: string;
  readonly type: EntryType;
}

export interface FileLock {
  release(): void;
}

export class FileSystemError extends Error {
  override readonly name = 'FileSystemError';
  /** System error code, for example ENOENT, ENOSPC, EIO, EACCES or EMFILE; ELOCKED from `lock`. */
  readonly code: string;
  readonly operation: string;
  readonly path: string;

  constructor(code: string, operation: string, path: string, detail: string, options?: ErrorOptions) {
    super(`${operation} ${path}: ${detail} (${code})`, options);
    this.code = code;
    this.operation = operation;
    this.path = path;
  }
}

export function readFileIfExists(files: FileSystem, path: string): Uint8Array | null {
  try {
    return files.readFile(path);
  } catch (error) {
    if (error instanceof FileSystemError && error.code === 'ENOENT') return null;
    throw error;
  }
}

/** Returns whether the disk is full. Unlike a device failure, this is transient. */
export function isOutOfSpace(error: FileSystemError): boolean {
  return error.code === 'ENOSPC' || error.code === 'EDQUOT';
}

/** Returns whether the process or the system has reached its limit of open files. That is transient too. */
export function isOutOfFiles(error: FileSystemError): boolean {
  return error.code === 'EMFILE' || error.code === 'ENFILE';
}
