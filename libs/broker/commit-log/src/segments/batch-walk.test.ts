import { setBaseOffset } from '@seatlog/kafka-protocol';
import { SeededRandom, MemoryFileSystem } from '@seatlog/runtime/testing';
import { describe, expect, it, vi } from 'vitest';
import { testBatch } from '../testing/test-batch.ts';
import { walkBatches } from './batch-walk.ts';

const BATCHES = 40_000;

/** Walks a file of several MiB up to the offset. Returns the number of visited batches and the buffer of each read. */
function walkTo(offset: number): { visited: number; bufferKiB: number[] } {
  const batch = testBatch();
  const bytes = Buffer.concat(Array.from({ length: BATCHES }, () => batch));
  for (let index = 0; index < BATCHES; index += 1) setBaseOffset(bytes, index * batch.length, index);
  const file = new MemoryFileSystem({ random: new SeededRandom(1) }).open('/0.log', 'create');
  file.writeNow([bytes], 0);
  const read = vi.spyOn(file, 'read');
  let visited = 0;
  walkBatches(file, { from: 0, to: bytes.length, expectedOffset: 0, depth: 'bodies' }, (_bytes, _at, lastOffset) => {
    visited += 1;
    return lastOffset < offset;
  });
  return { visited, bufferKiB: read.mock.calls.map(([buffer]) => buffer.length / 1024) };
}

describe('a walk through a large file', () => {
  it('needs one small buffer if it ends early', () => {
    expect(walkTo(20)).toEqual({ visited: 21, bufferKiB: [8] });
  });

  it('reads in larger steps if it goes on', () => {
    const { visited, bufferKiB } = walkTo(BATCHES);
    expect([visited, bufferKiB.slice(0, 5)]).toEqual([BATCHES, [8, 64, 512, 1024, 1024]]);
  });
});
