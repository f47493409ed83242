/**
 * Loads parts of segments into the page cache in the background. Reads and `sendfile` run on the event loop, where a
 * wait for the disk would hold up every other request (Z7).
 */
import type { FileHandle } from '@seatlog/runtime';
import type { LogSegment } from '../segments/log-segment.ts';

export interface PageCache {
  /** Returns false if a read of the byte at `position` would wait for the disk. */
  has(file: FileHandle, position: number): boolean;
  /** Reads without blocking. Errors are left to the read that follows. `done` is never called synchronously. */
  load(file: FileHandle, position: number, length: number, done: () => void): void;
}

export interface LoadListener {
  /** The bytes that a read was missing are in the page cache, so it can be repeated. */
  loaded(): void;
}

/** The kernel reads and evicts files in long runs of pages, so it is enough to test one page in this many bytes. */
const PROBE_DISTANCE_BYTES = 256 * 1024;
const MIN_LOAD_BYTES = 1024 * 1024;

export class Prefetcher {
  readonly #cache: PageCache | null;
  /** Listeners of the one load that a segment may have in flight. */
  readonly #loads = new Map<LogSegment, Set<LoadListener>>();

  /** Without a `cache`, all bytes count as cached. */
  constructor(cache: PageCache | null) {
    this.#cache = cache;
  }

  /**
   * Returns true if the bytes can be read without waiting. Otherwise starts to load them, and notifies the listener
   * later. The segment remembers the last range that was cached, so that most small reads need no system call.
   */
  isReady(segment: LogSegment, position: number, length: number, listener: LoadListener): boolean {
    const end = Math.min(position + length, segment.sizeBytes);
    if (position >= segment.cachedFrom && end <= segment.cachedTo) return true;
    const probedEnd = Math.min(Math.max(end, position + PROBE_DISTANCE_BYTES), segment.sizeBytes);
    return this.probe(segment, segment.file, position, probedEnd, listener);
  }

  /** Like `isReady`, but trusts no earlier result. `file` may be one that a truncation has replaced. */
  probe(segment: LogSegment, file: FileHandle, position: number, end: number, listener: LoadListener): boolean {
    const cache = this.#cache;
    if (cache === null || position >= end) return true;
    let isCached = cache.has(file, end - 1);
    for (let at = position; isCached && at < end; at += PROBE_DISTANCE_BYTES) isCached = cache.has(file, at);
    if (isCached) {
      segment.cachedFrom = position;
      segment.cachedTo = end;
      return true;
    }
    const listeners = this.#loads.get(segment);
    if (listeners === undefined)
      this.#load(cache, segment, file, position, Math.max(end - position, MIN_LOAD_BYTES), listener);
    else listeners.add(listener);
    return false;
  }

  /** The range counts as cached afterwards, so that a read proceeds even if the load has failed. */
  #load(
    cache: PageCache,
    segment: LogSegment,
    file: FileHandle,
    position: number,
    length: number,
    listener: LoadListener,
  ): void {
    const listeners = new Set([listener]);
    this.#loads.set(segment, listeners);
    segment.pin();
    cache.load(file, position, length, () => {
      this.#loads.delete(segment);
      segment.cachedFrom = position;
      segment.cachedTo = position + length;
      segment.unpin();
      for (const waiting of listeners) waiting.loaded();
    });
  }
}
