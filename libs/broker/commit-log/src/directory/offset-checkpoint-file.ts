import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import {
  assertCheckpointVersion,
  decodeCheckpoint,
  encodeCheckpoint,
  parseNonNegativeInteger,
} from './checkpoint-format.ts';
import type { LogError } from '../log-error.ts';
import { toLogError } from '../log-error-conversion.ts';
import type { FlushCallback } from '../partition-log.ts';
import { parsePartitionName, partitionName } from './partition-name.ts';

/** Offsets by `<topic>-<partition>`. */
type OffsetsByPartition = ReadonlyMap<string, number>;

/**
 * Offset checkpoint file of a log directory, written in the background. Writes requested while one is in flight are
 * combined into one. Unchanged contents are not written again.
 */
export class OffsetCheckpointFile {
  readonly path: string;
  readonly #files: FileSystem;
  readonly #contents: () => OffsetsByPartition;
  #callbacks: FlushCallback[] = [];
  #isWriting = false;
  #lastWritten: string | null = null;

  constructor(files: FileSystem, path: string, contents: () => OffsetsByPartition) {
    this.path = path;
    this.#files = files;
    this.#contents = contents;
  }

  /** Returns the offset of each partition; null if the file is malformed. A missing or empty file has no entries. */
  read(): Map<string, number> | null {
    const bytes = readFileIfExists(this.#files, this.path);
    if (bytes === null || bytes.length === 0) return new Map();
    assertCheckpointVersion(this.path, bytes);
    return decodeOffsetCheckpoint(bytes);
  }

  write(done: FlushCallback): void {
    this.#callbacks.push(done);
    if (!this.#isWriting) this.#writeNext();
  }

  #writeNext(): void {
    const callbacks = this.#callbacks.splice(0);
    const bytes = encodeOffsetCheckpoint(this.#contents());
    const text = new TextDecoder().decode(bytes);
    if (text === this.#lastWritten) return completeAll(callbacks, null);
    this.#isWriting = true;
    return this.#files.replaceFileInBackground(this.path, bytes, (error) => {
      this.#isWriting = false;
      if (error === null) this.#lastWritten = text;
      completeAll(callbacks, error === null ? null : toLogError(error));
      if (this.#callbacks.length > 0 && !this.#isWriting) this.#writeNext();
    });
  }
}

function completeAll(callbacks: readonly FlushCallback[], error: LogError | null): void {
  for (const done of callbacks) done(error);
}

/** Encodes lines `topic partition offset`, sorted, so that equal offsets produce equal files. */
export function encodeOffsetCheckpoint(offsets: OffsetsByPartition): Uint8Array {
  const lines = Array.from(offsets, ([name, offset]) => {
    const parsed = parsePartitionName(name);
    return parsed === null ? null : `${parsed.topic} ${parsed.partition} ${offset}`;
  });
  return encodeCheckpoint(lines.filter((line) => line !== null).sort());
}

export function decodeOffsetCheckpoint(bytes: Uint8Array): Map<string, number> | null {
  const rows = decodeCheckpoint(bytes, 3);
  if (rows === null) return null;
  const offsets = new Map<string, number>();
  for (const [topic, partitionText, offsetText] of rows) {
    const partition = parseNonNegativeInteger(partitionText);
    const offset = parseNonNegativeInteger(offsetText);
    if (topic === undefined || partition === null || offset === null) return null;
    offsets.set(partitionName(topic, partition), offset);
  }
  return offsets;
}
