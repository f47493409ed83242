/**
 * Snapshots of the metadata log, stored next to its segments.
 *
 * A snapshot is written to a temporary file, synced and renamed, whether it was created here or fetched from the
 * leader. A file with the final name is therefore complete, unless the disk lost data. The latest readable snapshot is
 * used. Older snapshots, and the log that it replaces, are removed only when it is in place.
 */
import {
  type MetadataImage,
  decodeSnapshot,
  MetadataError,
  encodeSnapshot,
  type LoadedSnapshot,
  parseSnapshotFileName,
  SNAPSHOT_SUFFIX,
  type SnapshotId,
  type StoredSnapshot,
  snapshotFileName,
  snapshotId,
} from '@seatlog/metadata-quorum';
import type { FileHandle, FileSystem, FileSystemError } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';

/** Suffix of a snapshot that is still being fetched. An interrupted fetch starts again from the beginning. */
const FETCHED_SUFFIX = `${SNAPSHOT_SUFFIX}.part`;

export class SnapshotFiles {
  readonly #directory: string;
  readonly #files: FileSystem;
  readonly #log: Logger;
  /** Complete snapshots, latest last. */
  #stored: readonly StoredSnapshot[] = [];
  #isWriting = false;
  #incomplete: { readonly id: SnapshotId; readonly handle: FileHandle } | null = null;

  constructor(directory: string, files: FileSystem, log: Logger) {
    this.#directory = directory;
    this.#files = files;
    this.#log = log;
  }

  get latest(): StoredSnapshot | null {
    return this.#stored.at(-1) ?? null;
  }

  /** True while a snapshot is being written. Only one can be written at a time. */
  get isWriting(): boolean {
    return this.#isWriting;
  }

  /** Loads the latest readable snapshot; returns null if there is none. Removes the files of interrupted writes. */
  loadLatest(): LoadedSnapshot | null {
    for (const name of this.#names()) {
      if (name.endsWith(`${SNAPSHOT_SUFFIX}.tmp`) || name.endsWith(FETCHED_SUFFIX)) {
        this.#files.unlink(this.#path(name));
      }
    }
    const found = this.#names()
      .map(parseSnapshotFileName)
      .filter((id) => id !== null)
      .map((id) => ({ id, sizeInBytes: this.#files.stat(this.#path(snapshotFileName(id)))?.size ?? 0 }))
      .sort(byEnd);
    for (let latest = found.at(-1); latest !== undefined; latest = found.at(-1)) {
      const loaded = this.#load(latest.id);
      if (loaded !== null) {
        this.#stored = found;
        return loaded;
      }
      found.pop();
    }
    return null;
  }

  /** Reads a part of a snapshot. Returns null if the snapshot does not exist or `position` is out of range. */
  read(id: SnapshotId, position: number, maxBytes: number): Uint8Array | null {
    if (!this.#stored.some((known) => isSame(known.id, id))) return null;
    const handle = this.#files.open(this.#path(snapshotFileName(id)), 'read');
    try {
      const sizeBytes = handle.size();
      if (position < 0 || position > sizeBytes) return null;
      const bytes = new Uint8Array(Math.max(0, Math.min(maxBytes, sizeBytes - position)));
      const read = handle.read(bytes, position);
      return bytes.subarray(0, read);
    } finally {
      handle.close();
    }
  }

  /** Writes a snapshot of the image. `done` gets its id once the snapshot would survive a power failure. */
  write(
    image: MetadataImage,
    lastTimestamp: number,
    done: (error: FileSystemError | null, id: SnapshotId) => void,
  ): void {
    const id = snapshotId(image);
    this.#isWriting = true;
    const bytes = Buffer.concat([...encodeSnapshot(image, lastTimestamp)]);
    this.#files.replaceFileInBackground(this.#path(snapshotFileName(id)), bytes, (error) => {
      this.#isWriting = false;
      if (error === null) this.#add({ id, sizeInBytes: bytes.length });
      done(error, id);
    });
  }

  /** Starts to receive a snapshot in chunks, and drops an incomplete one. */
  beginFetch(id: SnapshotId): void {
    this.abortFetch();
    const handle = this.#files.open(this.#path(`${snapshotFileName(id)}.part`), 'create');
    handle.truncate(0);
    this.#incomplete = { id, handle };
  }

  writeFetchedChunk(position: number, bytes: Uint8Array): void {
    if (bytes.length > 0) this.#incomplete?.handle.writeNow([bytes], position);
  }

  /** Validates the received snapshot, syncs it and gives it its final name. Throws if it is incomplete or corrupt. */
  completeFetch(): LoadedSnapshot {
    const incomplete = this.#incomplete;
    if (incomplete === null) throw new Error('no snapshot is being fetched');
    const { id, handle } = incomplete;
    try {
      handle.syncNow();
      const name = snapshotFileName(id);
      const bytes = this.#files.readFile(handle.path);
      const loaded = decodeSnapshot(bytes, id);
      this.#files.rename(handle.path, this.#path(name));
      this.#files.syncDirectory(this.#directory);
      handle.close();
      this.#incomplete = null;
      this.#add({ id, sizeInBytes: bytes.length });
      return loaded;
    } catch (error) {
      this.abortFetch();
      throw error;
    }
  }

  abortFetch(): void {
    if (this.#incomplete === null) return;
    const { handle } = this.#incomplete;
    this.#incomplete = null;
    handle.close();
    this.#files.unlink(handle.path);
  }

  removeBefore(id: SnapshotId): void {
    const older = this.#stored.filter((stored) => stored.id.endOffset < id.endOffset);
    this.#stored = this.#stored.filter((stored) => stored.id.endOffset >= id.endOffset);
    for (const stored of older) {
      const path = this.#path(snapshotFileName(stored.id));
      this.#files.unlinkInBackground(path, (error) => {
        if (error !== null) this.#log.warn('Failed to remove an old metadata snapshot', { path, error });
      });
    }
  }

  #load(id: SnapshotId): LoadedSnapshot | null {
    try {
      return decodeSnapshot(this.#files.readFile(this.#path(snapshotFileName(id))), id);
    } catch (error) {
      if (error instanceof MetadataError && error.code === 'UNKNOWN_RECORD') throw error;
      const path = this.#path(snapshotFileName(id));
      this.#log.error('Cannot read a metadata snapshot; trying the previous one', { path, error });
      return null;
    }
  }

  #add(added: StoredSnapshot): void {
    this.#stored = [...this.#stored.filter(({ id }) => !isSame(id, added.id)), added].sort(byEnd);
  }

  #names(): string[] {
    return this.#files
      .readDirectory(this.#directory)
      .filter((entry) => entry.type === 'file')
      .map((entry) => entry.name);
  }

  #path(name: string): string {
    return `${this.#directory}/${name}`;
  }
}

function byEnd(a: StoredSnapshot, b: StoredSnapshot): number {
  return a.id.endOffset - b.id.endOffset || a.id.epoch - b.id.epoch;
}

function isSame(a: SnapshotId, b: SnapshotId): boolean {
  return a.endOffset === b.endOffset && a.epoch === b.epoch;
}
