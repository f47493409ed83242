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
  /** Like `load`, for up to `length` bytes at the start of a file that is not open. The file may be missing. */
  loadPath(path: string, length: number, done: () => void): void;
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
   * Returns true if the segment can be opened without waiting. Otherwise starts to load its indexes, which have several
   * MiB, and the directory entry of its log file, and notifies the listener later.
   */
  canOpen(segment: LogSegment, listener: LoadListener): boolean {
    const cache = this.#cache;
    if (cache === null || segment.hasIndexes || segment.areIndexesCached) return true;
    return this.#waitFor(segment, listener, (done) => {
      const { indexPaths, path } = segment;
      let remaining = indexPaths.length + 1;
      const loaded = (): void => {
        remaining -= 1;
        if (remaining > 0) return;
        segment.areIndexesCached = true;
        done();
      };
      cache.loadPath(path, 0, loaded);
      for (const indexPath of indexPaths) cache.loadPath(indexPath, Number.POSITIVE_INFINITY, loaded);
    });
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
    const length = Math.max(end - position, MIN_LOAD_BYTES);
    return this.#waitFor(segment, listener, (done) =>
      cache.load(file, position, length, () => {
        segment.cachedFrom = position;
        segment.cachedTo = position + length;
        done();
      }),
    );
  }

  /**
   * Calls `load`, unless the segment has a load in flight. What was loaded must count as cached afterwards, so that a
   * read proceeds even if the load has failed.
   */
  #waitFor(segment: LogSegment, listener: LoadListener, load: (done: () => void) => void): false {
    const listeners = this.#loads.get(segment) ?? new Set();
    listeners.add(listener);
    if (this.#loads.has(segment)) return false;
    this.#loads.set(segment, listeners);
    segment.pin();
    load(() => {
      this.#loads.delete(segment);
      segment.unpin();
      for (const waiting of listeners) waiting.loaded();
    });
    return false;
  }
}
