import { ByteReader, ByteWriter, crc32c, ProtocolError } from '@seatlog/kafka-protocol';
import { type FileHandle, type FileSystem, FileSystemError } from '@seatlog/runtime';
import { isNewerBinaryVersion, newerVersionError } from '../format-version.ts';
import { LogError } from '../log-error.ts';
import type { AbortedTransaction } from '../partition-log.ts';
import { segmentFilePath } from '../segments/segment-files.ts';

const VERSION = 0;
const ENTRY_BYTES = 34;
const CHECKSUM_BYTES = 4;

/**
 * Transactions whose abort markers are in one segment, in the order of the markers (X5). The file `<base>.txnindex`
 * exists only if it has entries.
 *
 * A start cannot detect a missing entry without reading the whole log. Therefore the file is synced with its segment,
 * unlike the other indexes.
 *
 * A corrupt entry would hide committed records or reveal aborted ones, and Kafka's format has no room for a checksum. So
 * `<base>.txncrc` has a CRC-32C for each entry (Z8). Entries without one, such as those of Apache Kafka, are trusted.
 */
export class TransactionIndex {
  readonly #files: FileSystem;
  readonly #path: string;
  readonly #checksumPath: string;
  #entries: AbortedTransaction[] | null = null;
  #savedCount = 0;
  #savedChecksums = 0;
  #hasMalformedTail = false;
  #isDirty = false;

  constructor(files: FileSystem, directory: string, baseOffset: number) {
    this.#files = files;
    this.#path = segmentFilePath(directory, baseOffset, 'txnindex');
    this.#checksumPath = segmentFilePath(directory, baseOffset, 'txncrc');
  }

  /** Reads the file if the entries are not in memory. Throws if it is malformed. */
  get entries(): readonly AbortedTransaction[] {
    this.assertIntact();
    return this.#load();
  }

  /** Whether the file continues with something other than valid entries. */
  get isMalformed(): boolean {
    this.#load();
    return this.#hasMalformedTail;
  }

  assertIntact(): void {
    if (this.isMalformed) throw new LogError('LOG_CORRUPT', `${this.#path} is corrupt; the next start rebuilds it`);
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
    this.#savedChecksums = Math.min(this.#savedChecksums, count);
    this.#hasMalformedTail = false;
    this.#isDirty = count > 0;
    if (count === 0) for (const path of [this.#checksumPath, this.#path]) this.#files.unlink(path);
    else this.syncNow();
  }

  save(): void {
    for (const file of this.#write()) file.close();
  }

  /** Saves and syncs new entries. The caller must sync the directory. */
  sync(done: (error: FileSystemError | null) => void): void {
    if (!this.#isDirty) return done(null);
    let index: FileHandle;
    let checksums: FileHandle;
    try {
      [index, checksums] = this.#write();
    } catch (error) {
      if (error instanceof FileSystemError) return done(error);
      throw error;
    }
    this.#isDirty = false;
    const finish = (error: FileSystemError | null): void => {
      index.close();
      checksums.close();
      done(error);
    };
    return index.sync((error) => (error === null ? checksums.sync(finish) : finish(error)));
  }

  syncNow(): void {
    if (!this.#isDirty) return;
    const files = this.#write();
    try {
      for (const file of files) file.syncNow();
      this.#isDirty = false;
    } finally {
      for (const file of files) file.close();
    }
  }

  /** Frees the memory. An empty index stays loaded, so that searches need not look for its file. */
  unload(): void {
    if (!this.#isDirty && this.#savedCount > 0) this.#entries = null;
  }

  /** Brings both files up to date and returns them open. */
  #write(): [index: FileHandle, checksums: FileHandle] {
    const entries = this.#load();
    const index = this.#files.open(this.#path, 'create');
    let checksums: FileHandle | undefined;
    try {
      replaceTail(index, this.#savedCount * ENTRY_BYTES, encodeTransactionIndex(entries.slice(this.#savedCount)));
      checksums = this.#files.open(this.#checksumPath, 'create');
      replaceTail(
        checksums,
        this.#savedChecksums * CHECKSUM_BYTES,
        encodeChecksums(entries.slice(this.#savedChecksums)),
      );
    } catch (error) {
      index.close();
      checksums?.close();
      throw error;
    }
    this.#savedCount = this.#savedChecksums = entries.length;
    return [index, checksums];
  }

  #read(path: string): Uint8Array {
    return this.#files.stat(path) === null ? new Uint8Array(0) : this.#files.readFile(path);
  }

  #load(): AbortedTransaction[] {
    if (this.#entries !== null) return this.#entries;
    const bytes = this.#read(this.#path);
    const checksums = bytes.length === 0 ? bytes : this.#read(this.#checksumPath);
    this.#entries = decodeValidEntries(cutAtBadChecksum(bytes, checksums), this.#path);
    this.#savedCount = this.#entries.length;
    this.#savedChecksums = Math.min(this.#savedCount, Math.floor(checksums.length / CHECKSUM_BYTES));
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

export function encodeChecksums(entries: readonly AbortedTransaction[]): Uint8Array {
  const bytes = encodeTransactionIndex(entries);
  const writer = new ByteWriter();
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES) writer.int32(crc32c(bytes, at, at + ENTRY_BYTES) | 0);
  return writer.toBytes();
}

function cutAtBadChecksum(bytes: Uint8Array, checksums: Uint8Array): Uint8Array {
  const reader = new ByteReader(checksums);
  for (let at = 0; at + ENTRY_BYTES <= bytes.length && reader.remaining >= CHECKSUM_BYTES; at += ENTRY_BYTES) {
    if (reader.int32() !== (crc32c(bytes, at, at + ENTRY_BYTES) | 0)) return bytes.subarray(0, at);
  }
  return bytes;
}

function replaceTail(file: FileHandle, position: number, bytes: Uint8Array): void {
  if (bytes.length > 0) file.writeNow([bytes], position);
  if (file.size() > position + bytes.length) file.truncate(position + bytes.length);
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
