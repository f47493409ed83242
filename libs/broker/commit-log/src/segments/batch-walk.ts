import {
  batchCrc,
  BatchHeaderView,
  computeBatchCrc,
  crc32c,
  ProtocolError,
  RECORD_BATCH_OVERHEAD,
} from '@seatlog/kafka-protocol';
import type { FileHandle } from '@seatlog/runtime';
import type { CooperativeTask } from '../cooperative-task.ts';
import { isNewerBinaryVersion, newerVersionError } from '../format-version.ts';

/** What is wrong with a batch; `truncated` if the bytes end before it does. */
export type BatchCorruption = 'truncated' | 'length' | 'magic' | 'offset' | 'epoch' | 'checksum';

/** The CRC covers everything from the attributes to the end of the batch. */
const ATTRIBUTES_OFFSET = 21;
const MAGIC = 2;
/** Base offset, length, leader epoch and magic, which batches of all versions begin with. */
const COMMON_HEADER_BYTES = 17;
const MAX_OFFSET_GAP = 2 ** 31;

/** Checks length and magic of the batch at `position`. `available` is the number of bytes from there to the end. */
export function findFrameCorruption(
  headers: BatchHeaderView,
  position: number,
  available: number,
): BatchCorruption | null {
  if (available < RECORD_BATCH_OVERHEAD) return 'truncated';
  const size = headers.sizeInBytes(position);
  if (size < RECORD_BATCH_OVERHEAD) return 'length';
  if (headers.magic(position) !== MAGIC) return 'magic';
  return size > available ? 'truncated' : null;
}

export function hasValidChecksum(bytes: Uint8Array, position: number): boolean {
  return batchCrc(bytes, position) === computeBatchCrc(bytes, position);
}

/** Returns -1 for an offset that is out of range. */
export function baseOffsetOf(headers: BatchHeaderView, position: number): number {
  try {
    return headers.baseOffset(position);
  } catch (error) {
    // No log assigns offsets above Number.MAX_SAFE_INTEGER.
    if (error instanceof ProtocolError) return -1;
    throw error;
  }
}

/**
 * Called for each batch with its position in the buffer, its last offset, its position in the file, and the headers of
 * the buffer, which are read at the position in the buffer. Returning `false` stops the walk.
 */
export type BatchVisitor = (
  bytes: Uint8Array,
  position: number,
  lastOffset: number,
  filePosition: number,
  headers: BatchHeaderView,
) => boolean | undefined;

export interface HeaderCheck {
  /** The batch is at `position` in the file, and at `at` in the buffer, whose bytes are valid up to `bufferEnd`. */
  verify(headers: BatchHeaderView, at: number, position: number, bufferEnd: number): BatchCorruption | null;
}

export interface WalkOptions {
  readonly from: number;
  readonly to: number;
  /** Minimum base offset of the first batch. */
  readonly expectedOffset: number;
  /** Requires each batch to begin exactly at the end offset of the previous one. */
  readonly isContiguous?: boolean;
  readonly verifier?: HeaderCheck;
  /** `bodies` loads whole batches and checks their CRC; `headers` skips the records, except those of control batches. */
  readonly depth: 'headers' | 'bodies';
}

export interface WalkEnd {
  /** End of the walk: `to`, or the start of the batch that is corrupt or at which the visitor stopped. */
  readonly position: number;
  readonly nextOffset: number;
  readonly corruption: BatchCorruption | null;
}

const BODY_WINDOW_BYTES = 1024 * 1024;
const HEADER_WINDOW_BYTES = 64 * 1024;
/** Covers the usual distance between two index entries, after which most searches end. */
const FIRST_WINDOW_BYTES = 8 * 1024;

/** Bytes that `walkBatchesCooperatively` walks before it yields. */
export const SLICE_BYTES = 1024 * 1024;

/** All walks throw LOG_VERSION_UNSUPPORTED at a batch of a newer format. */
export function walkBatches(file: FileHandle, options: WalkOptions, visit: BatchVisitor): WalkEnd {
  return new BatchWalk(file, options, visit).to(options.to);
}

export function* walkBatchesCooperatively(
  file: FileHandle,
  options: WalkOptions,
  visit: BatchVisitor,
): CooperativeTask<WalkEnd> {
  const walk = new BatchWalk(file, options, visit);
  for (let bound = options.from + SLICE_BYTES; bound < options.to; bound += SLICE_BYTES) {
    const end = walk.to(bound);
    if (walk.isStopped) return end;
    yield null;
  }
  return walk.to(options.to);
}

/** Yields each batch after checking its CRC. A batch is valid until the next one is requested. */
export function* readBatches(file: FileHandle, options: Omit<WalkOptions, 'depth'>): Generator<Uint8Array, WalkEnd> {
  let batch: Uint8Array = new Uint8Array(0);
  const walk = new BatchWalk(file, { ...options, depth: 'bodies' }, (bytes, at, _lastOffset, _position, headers) => {
    batch = bytes.subarray(at, at + headers.sizeInBytes(at));
    return true;
  });
  let end = walk.to(options.from);
  while (end.position < options.to) {
    end = walk.to(end.position + 1);
    if (walk.isStopped) break;
    yield batch;
  }
  return end;
}

class BatchWalk {
  isStopped = false;
  readonly #path: string;
  readonly #options: WalkOptions;
  readonly #visit: BatchVisitor;
  readonly #window: FileWindow;
  #position: number;
  #expected: number;

  constructor(file: FileHandle, options: WalkOptions, visit: BatchVisitor) {
    const { from, to, expectedOffset, depth } = options;
    this.#path = file.path;
    this.#options = options;
    this.#visit = visit;
    this.#window = new FileWindow(file, to, depth === 'bodies' ? BODY_WINDOW_BYTES : HEADER_WINDOW_BYTES);
    this.#position = from;
    this.#expected = expectedOffset;
  }

  to(bound: number): WalkEnd {
    const { to, depth, verifier, isContiguous = false } = this.#options;
    const visit = this.#visit;
    const window = this.#window;
    const hasBodies = depth === 'bodies';
    let position = this.#position;
    let expected = this.#expected;
    let corruption: BatchCorruption | null = null;
    while (position < bound) {
      const remaining = to - position;
      let at = window.at(position, Math.min(RECORD_BATCH_OVERHEAD, remaining));
      corruption = findFrameCorruption(window.headers, at, remaining);
      if (corruption !== null) {
        this.#assertKnownMagic(at, position, expected);
        break;
      }
      // Read each field only once, because a file can contain millions of small batches.
      const size = window.headers.sizeInBytes(at);
      if (hasBodies || window.headers.isControl(at)) at = window.at(position, size);
      const { bytes, headers } = window;
      const baseOffset = baseOffsetOf(headers, at);
      const offsetDelta = headers.lastOffsetDelta(at);
      if (offsetDelta < 0 || baseOffset < expected || (isContiguous && baseOffset !== expected)) corruption = 'offset';
      else if (hasBodies && headers.crc(at) !== crc32c(bytes, at + ATTRIBUTES_OFFSET, at + size))
        corruption = 'checksum';
      else if (verifier !== undefined) corruption = verifier.verify(headers, at, position, window.length);
      const lastOffset = baseOffset + offsetDelta;
      if (corruption !== null || visit(bytes, at, lastOffset, position, headers) === false) break;
      expected = lastOffset + 1;
      position += size;
    }
    this.isStopped = position < bound;
    this.#position = position;
    this.#expected = expected;
    return { position, nextOffset: expected, corruption };
  }

  /** A whole batch that continues the log with a newer magic is not corrupt, so recovery must not truncate it. */
  #assertKnownMagic(at: number, position: number, expected: number): void {
    const remaining = this.#options.to - position;
    if (remaining < COMMON_HEADER_BYTES) return;
    const { headers } = this.#window;
    const magic = headers.magic(at);
    const size = headers.sizeInBytes(at);
    const gap = baseOffsetOf(headers, at) - expected;
    const isFramed = size >= COMMON_HEADER_BYTES && size <= remaining && gap >= 0 && gap < MAX_OFFSET_GAP;
    if (!isFramed || !isNewerBinaryVersion(magic, MAGIC)) return;
    throw newerVersionError(`the batch at position ${position} of ${this.#path}`, magic, MAGIC);
  }
}

/**
 * Buffered part of the file. The buffer starts small, because a stream of large ones makes V8 run one full collection
 * after another. It grows with each further read up to `maxBytes`, and beyond that only for a larger batch.
 */
class FileWindow {
  bytes: Uint8Array;
  headers: BatchHeaderView;
  readonly #file: FileHandle;
  readonly #end: number;
  readonly #maxBytes: number;
  #start = 0;
  #length = 0;

  constructor(file: FileHandle, end: number, maxBytes: number) {
    this.#file = file;
    this.#end = end;
    this.#maxBytes = maxBytes;
    this.bytes = new Uint8Array(Math.min(FIRST_WINDOW_BYTES, Math.max(end, RECORD_BATCH_OVERHEAD)));
    this.headers = new BatchHeaderView(this.bytes);
  }

  get length(): number {
    return this.#length;
  }

  /** Loads `length` bytes from `filePosition` unless they are buffered. Returns their position in `bytes`. */
  at(filePosition: number, length: number): number {
    if (filePosition < this.#start || filePosition + length > this.#start + this.#length)
      this.#load(filePosition, length);
    return filePosition - this.#start;
  }

  #load(filePosition: number, length: number): void {
    const grown = this.#length === 0 ? 0 : Math.min(8 * this.bytes.length, this.#maxBytes, this.#end - filePosition);
    const size = Math.max(length, grown);
    if (size > this.bytes.length) {
      this.bytes = new Uint8Array(size);
      this.headers = new BatchHeaderView(this.bytes);
    }
    const bytesToRead = Math.min(this.bytes.length, this.#end - filePosition);
    this.#start = filePosition;
    this.#length = this.#file.read(this.bytes, filePosition, 0, bytesToRead);
    // The file has become shorter. The missing bytes read as zeros and are therefore reported as corrupt.
    if (this.#length < length) this.bytes.fill(0, this.#length, length);
  }
}
