import { MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { TailBlock } from './tail-block.ts';
import { PartitionTail, TailCache } from './tail-cache.ts';

const BATCH_BYTES = 20_000;
/** Batches in a block of maximum size. The cache in these tests has space for three such blocks. */
const BATCHES_PER_BLOCK = 26;
const LIMIT_BYTES = 1_600_000;

function batch(fill: number): Uint8Array {
  const writer = new MemoryRecordsBuilder({ maxBytes: 1_000_000 });
  writer.append(0, null, new Uint8Array(BATCH_BYTES).fill(fill));
  return Uint8Array.from(writer.build({}));
}

function lastBatchIn(block: TailBlock): Uint8Array {
  return block.view(block.usedBytes - batch(0).length, block.usedBytes);
}

interface Scenario {
  readonly cache: TailCache;
  readonly tail: PartitionTail;
  append(): Uint8Array;
  write(upTo: number): void;
}

function scenario(limitBytes: number): Scenario {
  const cache = new TailCache(limitBytes);
  let written = 0;
  let next = 0;
  const tail = new PartitionTail(cache, () => written);
  return {
    cache,
    tail,
    append: () => lastBatchIn(tail.append(batch(next), next, ++next)),
    write: (upTo) => {
      written = upTo;
    },
  };
}

const fillOf = (bytes: Uint8Array): number => bytes.at(-100) ?? -1;

describe('PartitionTail', () => {
  it('copies batches, so that the caller can reuse its memory', () => {
    const { tail } = scenario(1_000_000);
    const original = batch(7);
    const appended = lastBatchIn(tail.append(original, 0, 1));
    original.fill(0xff);
    expect(Buffer.from(appended).equals(batch(7))).toBe(true);
  });

  it('stays within its limit', () => {
    const { cache, append, write } = scenario(LIMIT_BYTES);
    for (let offset = 0; offset < 400; offset += 1) {
      append();
      write(offset + 1);
      expect(cache.sizeBytes).toBeLessThanOrEqual(LIMIT_BYTES);
    }
  });

  it('reuses the memory of evicted blocks', () => {
    const { append, write } = scenario(LIMIT_BYTES);
    const buffers = new Set<ArrayBufferLike>();
    for (let offset = 0; offset < 800; offset += 1) {
      buffers.add(append().buffer);
      write(offset + 1);
    }
    // The small initial blocks, and those that fit into the limit.
    expect(buffers.size).toBeLessThan(12);
  });

  it.each([
    ['small blocks', 3, batch(0)],
    ['blocks of another size', 1, new Uint8Array(700_000)],
  ])('reuses memory after many partitions have left %s behind', { tags: 'long' }, (_, batches, content) => {
    const { cache, append, write } = scenario(LIMIT_BYTES);
    const blocks = Array.from({ length: 400 }, () => new PartitionTail(cache, () => batches)).flatMap((tail) =>
      Array.from({ length: batches }, (_, offset) => {
        const block = tail.append(content, offset, offset + 1);
        block.retain();
        return block;
      }),
    );
    for (const block of blocks) block.release();

    const buffers = new Set<ArrayBufferLike>();
    for (let offset = 0; offset < 1600; offset += 1) {
      buffers.add(append().buffer);
      write(offset + 1);
    }
    expect(buffers.size).toBeLessThan(12);
  });

  it('reuses the memory of a removed partition, unless it is not yet written', () => {
    const cache = new TailCache(LIMIT_BYTES);
    const fill = (written: number): Set<ArrayBufferLike> => {
      const tail = new PartitionTail(cache, () => written);
      const buffers = new Set<ArrayBufferLike>();
      for (let offset = 0; offset < 60; offset += 1) {
        buffers.add(lastBatchIn(tail.append(batch(offset), offset, offset + 1)).buffer);
      }
      tail.clear();
      expect(cache.sizeBytes).toBe(0);
      return buffers;
    };
    const first = fill(60);
    const second = fill(0);
    expect(second.intersection(first).size).toBeGreaterThan(1);
    expect(fill(60).intersection(second).size).toBe(0);
  });

  it('does not reuse memory before readers have released it', () => {
    const { tail, append, write } = scenario(LIMIT_BYTES);
    for (let offset = 0; offset < 120; offset += 1) append();
    write(120);
    const block = tail.find(119);
    const view = block?.view(0, BATCH_BYTES) ?? new Uint8Array(0);
    const before = fillOf(view);
    block?.retain();
    for (let offset = 120; offset < 400; offset += 1) {
      append();
      write(offset + 1);
    }
    expect(tail.find(119)).toBeNull();
    expect(fillOf(view)).toBe(before);
    block?.release();
    for (let offset = 400; offset < 400 + BATCHES_PER_BLOCK * 4; offset += 1) {
      append();
      write(offset + 1);
    }
    expect(fillOf(view)).not.toBe(before);
  });

  it('does not reuse memory before it is written, however much is queued', () => {
    const { append } = scenario(LIMIT_BYTES);
    const appended = Array.from({ length: 400 }, append);
    expect(appended.length * BATCH_BYTES).toBeGreaterThan(LIMIT_BYTES);
    expect(appended.map(fillOf)).toEqual(appended.map((_, offset) => offset & 0xff));
  });

  it('can fill a block that is too large for the cache', () => {
    const { append, write } = scenario(10);
    const appended: Uint8Array[] = [];
    for (let offset = 0; offset < 20; offset += 1) appended.push(append());
    expect(appended.map(fillOf)).toEqual(appended.map((_, offset) => offset));
    write(20);
  });

  it('uses smaller blocks if more partitions are busy than there are large ones', { tags: 'long' }, () => {
    const cache = new TailCache(LIMIT_BYTES);
    const tails = Array.from({ length: 20 }, () => new PartitionTail(cache, () => Number.MAX_SAFE_INTEGER));
    let next = 0;
    for (let round = 0; round < 200; round += 1) {
      for (const tail of tails) tail.append(batch(round), next, (next += 1));
    }
    // With blocks of maximum size, only three partitions would be cached.
    const inMemory = tails.filter((tail, index) => tail.find(next - tails.length + index) !== null);
    expect(inMemory.length).toBeGreaterThan(tails.length / 2);
  });
});
