import { BatchHeaderView, RECORD_BATCH_OVERHEAD } from '@seatlog/kafka-protocol';
import { FileSystemError } from '@seatlog/runtime';
import { type BatchCorruption, hasValidChecksum, findFrameCorruption, walkBatches } from '../segments/batch-walk.ts';
import { HeaderVerifier } from '../segments/header-verifier.ts';
import type { LeaderEpochCache } from '../indexes/leader-epoch-cache.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { LogError } from '../log-error.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import type { OpenSegmentCache } from '../segments/open-segment-cache.ts';
import type { BatchPosition, FileRegion, LogRead, LookupTrace, ReadOptions } from '../partition-log.ts';
import type { BufferPool } from './buffer-pool.ts';
import type { SegmentList } from '../segments/segment-list.ts';
import type { TailBlock } from './tail-block.ts';
import type { PartitionTail } from './tail-cache.ts';
import type { LoadListener, Prefetcher } from './prefetcher.ts';

/** Read-ahead for the search, because the index leads to a position up to one index interval before the batch. */
const SEARCH_BYTES = 8 * 1024;

/** Maximum size of one file read, unless a single batch is larger. Larger results are assembled from several reads. */
const MAX_READ_BYTES = 4 * 1024 * 1024;

/**
 * Smaller reads are copied, because the additional system calls would cost more than the copy (Z2). Seatlog's client
 * relies on this to have a corrupt batch verified.
 */
const MIN_ZERO_COPY_READ_BYTES = 64 * 1024;
/** A region ends at an index entry, so it is smaller than its read. */
const MIN_REGION_BYTES = MIN_ZERO_COPY_READ_BYTES / 2;
/** What was just appended is still in the processor's cache, so a copy from the tail cache is cheaper up to this size. */
const MIN_TAIL_REGION_BYTES = 512 * 1024;

export interface ReadRange extends Pick<ReadOptions, 'regionAsChunk' | 'loadListener'> {
  readonly offset: number;
  /** Only batches that end before this offset are read. */
  readonly bound: number;
  readonly maxBytes: number;
  readonly minOneBatch: boolean;
}

interface ReadLimits {
  readonly bound: number;
  readonly maxBytes: number;
  /** Returns the first batch even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean;
}

interface BatchChunk {
  readonly bytes: Uint8Array;
  readonly nextOffset: number;
  readonly buffer: Uint8Array;
  /** Whether the next batch is known to exceed the size limit. */
  readonly fillsRead: boolean;
}

interface BatchRegion extends FileRegion {
  readonly nextOffset: number;
  /** Whether the next batch would exceed the size limit. */
  readonly fillsRead: boolean;
}

/** Reads whole batches, from the tail cache if possible and otherwise from the files, across segment boundaries. */
export class LogReader {
  readonly #segments: SegmentList;
  readonly #tail: PartitionTail;
  readonly #epochs: LeaderEpochCache;
  readonly #openSegments: OpenSegmentCache;
  readonly #buffers: BufferPool;
  readonly #prefetcher: Prefetcher;

  constructor(
    segments: SegmentList,
    tail: PartitionTail,
    epochs: LeaderEpochCache,
    { openSegments, readBuffers, prefetcher }: LogEnvironment,
  ) {
    this.#segments = segments;
    this.#tail = tail;
    this.#epochs = epochs;
    this.#openSegments = openSegments;
    this.#buffers = readBuffers;
    this.#prefetcher = prefetcher;
  }

  read(range: ReadRange): LogRead {
    const result = new AssembledRead(range.offset, this.#buffers);
    while (result.nextOffset < range.bound) {
      const minOneBatch = range.minOneBatch && result.sizeBytes === 0;
      const limits = { bound: range.bound, maxBytes: range.maxBytes - result.sizeBytes, minOneBatch };
      if (limits.maxBytes <= 0 && !minOneBatch) break;
      const block = this.#tail.find(result.nextOffset);
      const mayContinue =
        block === null || this.#prefersRegion(result.nextOffset, limits, range)
          ? this.#addFromFile(result, limits, range, block)
          : addFromMemory(result, block, limits);
      if (!mayContinue) break;
    }
    return result;
  }

  traceLookup(offset: number): LookupTrace | null {
    const segment = this.#segmentContaining(offset);
    if (segment === null) return null;
    const { indexes, baseOffset } = segment;
    const batches: BatchPosition[] = [];
    const range = { from: segment.positionFor(offset), to: segment.sizeBytes, expectedOffset: baseOffset };
    walkBatches(segment.file, { ...range, depth: 'headers' }, (_, at, lastOffset, position, headers) => {
      batches.push({ position, sizeBytes: headers.sizeInBytes(at), baseOffset: headers.baseOffset(at), lastOffset });
      return lastOffset < offset;
    });
    if (!this.#segments.isActive(segment)) this.#openSegments.touch(segment);
    return { segment: baseOffset, index: indexes.offsets.encode(), batches };
  }

  /** Returns whether so much can be read that a region is cheaper than a copy from the tail cache. */
  #prefersRegion(offset: number, { maxBytes, bound }: ReadLimits, range: ReadRange): boolean {
    if (range.regionAsChunk === undefined || maxBytes < MIN_TAIL_REGION_BYTES) return false;
    const { baseOffset, nextOffset, sizeBytes, indexes } = this.#segments.active;
    if (offset < baseOffset) return true;
    const start = indexes.positionFor(offset);
    if (sizeBytes - start < MIN_TAIL_REGION_BYTES) return false;
    return bound >= nextOffset || indexes.positionFor(bound) - start >= MIN_TAIL_REGION_BYTES;
  }

  /** Returns whether the read may continue. `block` has the next batch, if the tail cache does. */
  #addFromFile(result: AssembledRead, limits: ReadLimits, range: ReadRange, block: TailBlock | null): boolean {
    const segment = this.#segmentContaining(result.nextOffset);
    if (segment === null) return false;
    const { regionAsChunk, loadListener } = range;
    if (loadListener !== undefined && !this.#prefetcher.canOpen(segment, loadListener)) {
      result.isLoading = true;
      return false;
    }
    try {
      const from = Math.min(segment.indexes.positionFor(result.nextOffset), segment.sizeBytes);
      const length = limits.maxBytes + SEARCH_BYTES;
      if (loadListener !== undefined && !this.#prefetcher.isReady(segment, from, length, loadListener)) {
        result.isLoading = true;
        return false;
      }
      const allowsRegion = regionAsChunk !== undefined && range.maxBytes >= MIN_ZERO_COPY_READ_BYTES;
      const region = allowsRegion ? this.#findRegion(segment, from, result.nextOffset, limits) : null;
      if (allowsRegion && region !== null) {
        segment.sentBytes = Math.max(segment.sentBytes, region.position + region.length);
        result.addRegion(segment, regionAsChunk(region), region.nextOffset);
        return !region.fillsRead;
      }
      if (block !== null) return addFromMemory(result, block, limits);
      const chunk = this.#readSegment(segment, from, result.nextOffset, limits);
      if (chunk !== null) result.add(chunk);
      return chunk !== null && !chunk.fillsRead;
    } catch (error) {
      // Return the valid batches. The next read starts at the failing one and throws.
      if (result.sizeBytes > 0 && (error instanceof LogError || error instanceof FileSystemError)) return false;
      throw error;
    } finally {
      if (!this.#segments.isActive(segment)) this.#openSegments.touch(segment);
    }
  }

  #segmentContaining(offset: number): LogSegment | null {
    const all = this.#segments.all;
    let index = this.#segments.indexOf(offset);
    while ((all[index]?.nextOffset ?? Number.POSITIVE_INFINITY) <= offset || all[index]?.sizeBytes === 0) index += 1;
    return all[index] ?? null;
  }

  /**
   * Returns the batches from the offset on, up to an index entry or the end of the segment. Only the first header is
   * verified. A region has one leader epoch and no gaps, so a client can check the others against it (Z8).
   */
  #findRegion(segment: LogSegment, from: number, offset: number, { maxBytes, bound }: ReadLimits): BatchRegion | null {
    const { indexes, file, sizeBytes } = segment;
    const positionBefore = (end: number): number => (end >= segment.nextOffset ? sizeBytes : indexes.positionFor(end));
    const readableEnd = positionBefore(bound);
    if (Math.min(maxBytes, readableEnd - from) < MIN_REGION_BYTES) return null;
    const view = new SegmentView(segment, this.#epochs, this.#buffers);
    try {
      view.load(from, SEARCH_BYTES);
      const position = findBatch(view, from, offset);
      const limit = Math.min(position + maxBytes, readableEnd, positionBefore(view.verifier.epochEnd), sizeBytes);
      const end = limit === sizeBytes ? limit : indexes.offsets.floorPosition(limit);
      const length = end - position;
      if (length < Math.max(MIN_REGION_BYTES, view.claimedSizeAt(position))) return null;
      const isCachedFrom = (at: number, listener: LoadListener): boolean =>
        this.#prefetcher.probe(segment, file, at, end, listener);
      if (end === sizeBytes)
        return { file, position, length, isCachedFrom, nextOffset: segment.nextOffset, fillsRead: false };
      view.load(end, RECORD_BATCH_OVERHEAD);
      if (!view.matchesIndex(end)) return null;
      const fillsRead = length + view.claimedSizeAt(end) > maxBytes;
      return { file, position, length, isCachedFrom, nextOffset: view.baseOffsetAt(end), fillsRead };
    } finally {
      view.release();
    }
  }

  #readSegment(segment: LogSegment, from: number, offset: number, limits: ReadLimits): BatchChunk | null {
    const view = new SegmentView(segment, this.#epochs, this.#buffers);
    try {
      const bytesToRead = Math.min(MAX_READ_BYTES, Math.max(limits.maxBytes, RECORD_BATCH_OVERHEAD));
      view.load(from, bytesToRead + SEARCH_BYTES);
      return takeBatches(view, findBatch(view, from, offset), limits);
    } catch (error) {
      view.release();
      throw error;
    }
  }
}

function addFromMemory(result: AssembledRead, block: TailBlock, limits: ReadLimits): boolean {
  const start = block.positionOf(result.nextOffset);
  const end = block.endOf(start, limits.maxBytes, limits.bound, limits.minOneBatch);
  if (end === start) return false;
  result.addCached(block, block.view(start, end), block.offsetAt(end));
  return true;
}

/** Returns the position of the first batch that ends after the offset. Its header is verified, and in the window. */
function findBatch(view: SegmentView, indexed: number, offset: number): number {
  const { segment, verifier } = view;
  let position = indexed === 0 || view.matchesIndex(indexed) ? indexed : segment.positionFor(offset);
  let previous = -1;
  for (; position < segment.sizeBytes; position += view.claimedSizeAt(position)) {
    view.verifyHeader(position);
    if (verifier.nextOffset > offset) {
      // What looks like a gap may be a corrupt length or last offset of the previous batch.
      if (previous >= 0 && view.baseOffsetAt(position) > offset) view.verifyChecksum(previous, position);
      return position;
    }
    previous = position;
  }
  throw segment.corruptionError(Math.max(0, previous), 'offset');
}

function takeBatches(view: SegmentView, start: number, limits: ReadLimits): BatchChunk | null {
  const first = view.claimedSizeAt(start);
  if (first > limits.maxBytes && !limits.minOneBatch) return view.release();
  const bytesToRead = Math.min(limits.maxBytes, MAX_READ_BYTES, view.segment.sizeBytes - start);
  view.ensure(start, Math.max(first, bytesToRead));
  let position = start;
  let nextOffset = -1;
  let fillsRead = false;
  while (view.hasBytes(position, RECORD_BATCH_OVERHEAD)) {
    const size = view.claimedSizeAt(position);
    fillsRead = position > start && position + size - start > limits.maxBytes;
    if (fillsRead) break;
    const corruption = (position > start ? view.checkHeader(position) : null) ?? view.checkBody(position, size);
    // Return the valid batches. The next read starts at this one, and throws if it is corrupt.
    if (corruption !== null && position > start) break;
    if (corruption !== null) throw view.segment.corruptionError(position, corruption);
    if (view.verifier.nextOffset > limits.bound) break;
    nextOffset = view.verifier.nextOffset;
    position += size;
  }
  return position === start ? view.release() : view.take(start, position, nextOffset, fillsRead);
}

const NO_BYTES: Uint8Array = new Uint8Array(0);
const NO_HEADERS = new BatchHeaderView(NO_BYTES);

class SegmentView {
  readonly segment: LogSegment;
  readonly verifier: HeaderVerifier;
  readonly #buffers: BufferPool;
  #buffer = NO_BYTES;
  #headers = NO_HEADERS;
  #start = 0;
  #length = 0;
  /** Size of the last load. The pooled buffer can be far larger. */
  #windowBytes = RECORD_BATCH_OVERHEAD;

  constructor(segment: LogSegment, epochs: LeaderEpochCache, buffers: BufferPool) {
    this.segment = segment;
    this.verifier = new HeaderVerifier(segment, segment.indexes.offsets, epochs.entries);
    this.#buffers = buffers;
  }

  load(position: number, length: number): void {
    const bytesToRead = Math.min(length, this.segment.sizeBytes - position);
    if (bytesToRead > this.#buffer.length) {
      this.release();
      this.#buffer = this.#buffers.allocate(bytesToRead);
      this.#headers = new BatchHeaderView(this.#buffer);
    }
    this.#start = position;
    this.#windowBytes = length;
    this.#length = this.segment.file.read(this.#buffer, position, 0, bytesToRead);
  }

  hasBytes(position: number, length: number): boolean {
    return position >= this.#start && position + length <= this.#start + this.#length;
  }

  ensure(position: number, length: number): void {
    if (!this.hasBytes(position, length)) this.load(position, length);
  }

  matchesIndex(position: number): boolean {
    if (!this.hasBytes(position, RECORD_BATCH_OVERHEAD)) return false;
    return this.segment.indexes.matches(position, this.#headers, position - this.#start);
  }

  /** Loads the header of the next batch, and throws if it is corrupt. */
  verifyHeader(position: number): void {
    if (!this.hasBytes(position, RECORD_BATCH_OVERHEAD)) this.load(position, this.#windowBytes);
    const corruption = this.hasBytes(position, RECORD_BATCH_OVERHEAD) ? this.checkHeader(position) : 'truncated';
    if (corruption !== null) throw this.segment.corruptionError(position, corruption);
  }

  /** Loads a batch together with the header at its `end`, and throws if the batch is corrupt. */
  verifyChecksum(position: number, end: number): void {
    this.ensure(position, end - position + RECORD_BATCH_OVERHEAD);
    const corruption = this.checkBody(position, end - position);
    if (corruption !== null) throw this.segment.corruptionError(position, corruption);
  }

  /** Must be called once for each batch, in order. The header must be in the window. */
  checkHeader(position: number): BatchCorruption | null {
    const at = position - this.#start;
    const corruption = findFrameCorruption(this.#headers, at, this.segment.sizeBytes - position);
    return corruption ?? this.verifier.verify(this.#headers, at, position, this.#length);
  }

  checkBody(position: number, size: number): BatchCorruption | null {
    if (!this.hasBytes(position, size)) return 'truncated';
    const at = position - this.#start;
    return hasValidChecksum(this.#buffer, at) ? null : 'checksum';
  }

  baseOffsetAt(position: number): number {
    return this.#headers.baseOffset(position - this.#start);
  }

  /** The header must be in the window. It is not validated. */
  claimedSizeAt(position: number): number {
    return this.#headers.sizeInBytes(position - this.#start);
  }

  take(start: number, end: number, nextOffset: number, fillsRead: boolean): BatchChunk {
    const bytes = this.#buffer.subarray(start - this.#start, end - this.#start);
    return { bytes, nextOffset, buffer: this.#buffer, fillsRead };
  }

  release(): null {
    if (this.#buffer.length > 0) this.#buffers.deallocate(this.#buffer);
    this.#buffer = NO_BYTES;
    this.#headers = NO_HEADERS;
    this.#length = 0;
    return null;
  }
}

class AssembledRead implements LogRead {
  readonly records: Uint8Array[] = [];
  sizeBytes = 0;
  cachedBytes = 0;
  regionBytes = 0;
  isLoading = false;
  nextOffset: number;
  readonly #pool: BufferPool;
  #buffers: Uint8Array[] = [];
  #blocks: TailBlock[] = [];
  #pinned: LogSegment[] | null = null;

  constructor(offset: number, pool: BufferPool) {
    this.nextOffset = offset;
    this.#pool = pool;
  }

  addCached(block: TailBlock, bytes: Uint8Array, nextOffset: number): void {
    block.retain();
    this.#blocks.push(block);
    this.records.push(bytes);
    this.sizeBytes += bytes.length;
    this.cachedBytes += bytes.length;
    this.nextOffset = nextOffset;
  }

  addRegion(segment: LogSegment, chunk: Uint8Array, nextOffset: number): void {
    segment.pin();
    this.#pinned ??= [];
    this.#pinned.push(segment);
    this.records.push(chunk);
    this.sizeBytes += chunk.length;
    this.regionBytes += chunk.length;
    this.nextOffset = nextOffset;
  }

  add(chunk: BatchChunk): void {
    this.records.push(chunk.bytes);
    this.sizeBytes += chunk.bytes.length;
    this.nextOffset = chunk.nextOffset;
    this.#buffers.push(chunk.buffer);
  }

  release(): void {
    for (const buffer of this.#buffers) this.#pool.deallocate(buffer);
    for (const block of this.#blocks) block.release();
    if (this.#pinned !== null) for (const segment of this.#pinned.splice(0)) segment.unpin();
    this.#buffers = [];
    this.#blocks = [];
  }
}
