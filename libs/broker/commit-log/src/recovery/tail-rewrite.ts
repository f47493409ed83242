/**
 * Rewrites bytes that may exist only in the page cache. After a failed sync the kernel considers its pages clean, so
 * the next sync succeeds without writing them. Writing the same bytes again makes the pages dirty.
 */
import type { LogSegment } from '../segments/log-segment.ts';

const CHUNK_BYTES = 1024 * 1024;

export function* rewriteTail({ file, sizeBytes }: LogSegment, from: number): Generator<null, void, void> {
  const buffer = new Uint8Array(Math.min(CHUNK_BYTES, Math.max(0, sizeBytes - from)));
  let position = from;
  while (position < sizeBytes) {
    const length = file.read(buffer, position, 0, Math.min(buffer.length, sizeBytes - position));
    if (length === 0) return;
    file.writeNow([buffer.subarray(0, length)], position);
    position += length;
    yield null;
  }
}
