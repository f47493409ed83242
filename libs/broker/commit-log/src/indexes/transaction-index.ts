import { ByteReader, ByteWriter, ProtocolError } from '@seatlog/kafka-protocol';
import { type FileHandle, type FileSystem, FileSystemError } from '@seatlog/runtime';
import { isNewerBinaryVersion, newerVersionError } from '../format-version.ts';
import type { AbortedTransaction } from '../partition-log.ts';

const VERSION = 0;
const ENTRY_BYTES = 34;

/**
 * Transactions whose abort markers are in one segment, in the order of the markers (X5). The file `<base>.txnindex`
 * exists only if it has entries.
 *
 * A start cannot detect a missing entry without reading the whole log. Therefore the file is synced with its segment,
 * unlike the other indexes.
 */
export class TransactionIndex {
  readonly #files: FileSystem;
  readonly #path: string;
  #entries: AbortedTransaction[] | null = null;
  #savedCount = 0;
  #hasMalformedTail = false;
  #isDirty = false;

  constructor(files: FileSystem, path: string) {
    this.#files = files;
    this.#path = path;
  }

  /** Reads the file if the entries are not in memory. */
  get entries(): readonly AbortedTransaction[] {
    return this.#load();
  }

  /** Whether the file continues with something other than valid entries. */
  get isMalformed(): boolean {
    this.#load();
    return this.#hasMalformedTail;
  }

  /** Adds an entry in memory. Ignores known entries, because a recovery may replay their markers. */
  append(aborted: AbortedTransaction): void {
    const entries = this.#load();
    if (aborted.lastOffset <= (entries.at(-1)?.lastOffset ?? -1)) return;
    entries.push(aborted);
    this.#isDirty = true;
  }

  /**
   * Adds the transactions that overlap the offsets from `from` to `end` (exclusive) to `found`. Returns true if later
   * segments cannot contain any more (X6).
   */
  collect(from: number, end: number, found: AbortedTransaction[]): boolean {
    const entries = this.#load();
    for (let index = this.#countBelow(from); ; index += 1) {
      const entry = entries[index];
      if (entry === undefined) return false;
      if (entry.firstOffset < end) found.push(entry);
      if (entry.lastStableOffset >= end) return true;
    }
  }

  /** Removes the entries with a marker at or after `offset`. The caller must sync the directory. */
  truncate(offset: number): void {
    const entries = this.#load();
    const count = this.#countBelow(offset);
    if (count === entries.length && !this.#hasMalformedTail) return;
    entries.length = count;
    this.#savedCount = Math.min(this.#savedCount, count);
    this.#hasMalformedTail = false;
    this.#isDirty = count > 0;
    if (count === 0) this.#files.unlink(this.#path);
    else this.syncNow();
  }

  save(): void {
    this.#write().close();
  }

  /** Saves and syncs new entries. The caller must sync the directory. */
  sync(done: (error: FileSystemError | null) => void): void {
    if (!this.#isDirty) return done(null);
    let file: FileHandle;
    try {
      file = this.#write();
    } catch (error) {
      if (error instanceof FileSystemError) return done(error);
      throw error;
    }
    this.#isDirty = false;
    return file.sync((error) => {
      file.close();
      done(error);
    });
  }

  syncNow(): void {
    if (!this.#isDirty) return;
    const file = this.#write();
    try {
      file.syncNow();
      this.#isDirty = false;
    } finally {
      file.close();
    }
  }

  /** Frees the memory. An empty index stays loaded, so that searches need not look for its file. */
  unload(): void {
    if (!this.#isDirty && this.#savedCount > 0) this.#entries = null;
  }

  /** Brings the file up to date and returns it open. */
  #write(): FileHandle {
    const entries = this.#load();
    const unsaved = encodeTransactionIndex(entries.slice(this.#savedCount));
    const file = this.#files.open(this.#path, 'create');
    try {
      if (unsaved.length > 0) file.writeNow([unsaved], this.#savedCount * ENTRY_BYTES);
      if (file.size() > entries.length * ENTRY_BYTES) file.truncate(entries.length * ENTRY_BYTES);
    } catch (error) {
      file.close();
      throw error;
    }
    this.#savedCount = entries.length;
    return file;
  }

  #load(): AbortedTransaction[] {
    if (this.#entries !== null) return this.#entries;
    const bytes = this.#files.stat(this.#path) === null ? new Uint8Array(0) : this.#files.readFile(this.#path);
    this.#entries = decodeValidEntries(bytes, this.#path);
    this.#savedCount = this.#entries.length;
    this.#hasMalformedTail = bytes.length > this.#savedCount * ENTRY_BYTES;
    return this.#entries;
  }

  #countBelow(offset: number): number {
    const entries = this.#load();
    let low = 0;
    let high = entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((entries[middle]?.lastOffset ?? offset) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

export function encodeTransactionIndex(entries: readonly AbortedTransaction[]): Uint8Array {
  const writer = new ByteWriter();
  for (const entry of entries) {
    writer.int16(VERSION);
    writer.int64(entry.producerId);
    writer.int64(entry.firstOffset);
    writer.int64(entry.lastOffset);
    writer.int64(entry.lastStableOffset);
  }
  return writer.toBytes();
}

/** Stops at the first entry that is incomplete or out of order, which a power failure can leave behind. */
function decodeValidEntries(bytes: Uint8Array, path: string): AbortedTransaction[] {
  const reader = new ByteReader(bytes);
  const entries: AbortedTransaction[] = [];
  try {
    while (reader.remaining >= ENTRY_BYTES) {
      const version = reader.int16();
      if (isNewerBinaryVersion(version, VERSION)) throw newerVersionError(path, version, VERSION);
      if (version !== VERSION) break;
      const entry = {
        producerId: reader.int64(),
        firstOffset: reader.int64(),
        lastOffset: reader.int64(),
        lastStableOffset: reader.int64(),
      };
      if (entry.lastOffset < entry.firstOffset || entry.lastOffset <= (entries.at(-1)?.lastOffset ?? 0)) break;
      entries.push(entry);
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return entries;
}
