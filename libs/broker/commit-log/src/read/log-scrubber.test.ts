import { MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { FileRegion, PartitionLog } from '../partition-log.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const MIB = 1024 * 1024;
const FIRST_SEGMENT = '/logs/seats-0/00000000000000000000.log';

function batchOf(bytes: number): Uint8Array {
  const builder = new MemoryRecordsBuilder();
  builder.append(0, Uint8Array.of(1), new Uint8Array(bytes).fill(bytes));
  return builder.build();
}

/** A log of 16 batches of a quarter MiB in two segments. A pass begins after a second, and reads 1 MiB per second. */
function filled(config = {}): { test: TestDirectory; log: PartitionLog; batchBytes: number } {
  const test = openTestDirectory({
    config: { segmentBytes: 3 * MIB, ...config },
    scrubber: { bytesPerSecond: MIB, backoffMs: 1000 },
    limits: { tailCacheBytes: 0 },
  });
  const log = test.log();
  for (let count = 0; count < 16; count += 1) test.append(log, batchOf(MIB / 4));
  log.updateHighWatermark(16);
  return { test, log, batchBytes: log.sizeBytes / 16 };
}

function readRegions(log: PartitionLog): { regions: FileRegion[]; release(): void } {
  const regions: FileRegion[] = [];
  const regionAsChunk = (region: FileRegion): Uint8Array => new Uint8Array(regions[regions.push(region) - 1]!.length);
  const read = log.read(0, { maxBytes: 8 * MIB, upperBound: 16, regionAsChunk });
  return { regions, release: () => read.release() };
}

describe('the background check', () => {
  it('keeps its rate, and pauses for ten times the duration of a pass', () => {
    const { test, log } = filled();
    const verifiedAfter = (ms: number): number => {
      test.clock.advance(ms);
      return test.directory.scrubberStats.verifiedBytes;
    };
    expect([verifiedAfter(999), verifiedAfter(1), verifiedAfter(1000)]).toEqual([0, MIB, 2 * MIB]);
    expect([verifiedAfter(4000), verifiedAfter(35_000)]).toEqual([log.sizeBytes, log.sizeBytes]);
    expect(verifiedAfter(15_000)).toBe(2 * log.sizeBytes);
    expect(test.directory.scrubberStats.corruptions).toBe(0);
  });

  it.each([
    ['a record', 5, 1000],
    ['the length of a batch', 5, 10],
    ['the offset of a batch', 5, 6],
    ['the offset of the last batch', 10, 7],
    ['the format of a batch', 5, 16],
  ])('Z3: finds a flipped bit in %s, after which all reads verify', (_, batch, position) => {
    const { test, log, batchBytes } = filled();
    const at = batch * batchBytes + position;
    test.files.editFile(FIRST_SEGMENT, (bytes) => bytes.fill((bytes[at] ?? 0) ^ 1, at, at + 1));
    expect(readRegions(log).regions).not.toEqual([]);
    test.clock.advance(10_000);
    expect(test.directory.scrubberStats.corruptions).toBe(1);
    expect(test.events.at(-1)).toMatchObject({ level: 'error', message: expect.stringContaining(FIRST_SEGMENT) });
    expect(test.append(log, batchOf(10)).firstOffset, 'the only replica takes appends').toBe(16);
    expect(readRegions(log).regions).toEqual([]);
  });

  it.each([
    ['truncated', (test: TestDirectory) => test.log().truncateTo(2, () => {})],
    ['deleted by retention', (test: TestDirectory) => test.log().deleteRecordsBefore(14)],
    ['deleted with its topic', (test: TestDirectory) => test.directory.delete('seats', 0)],
  ])('reports nothing about a segment that is %s meanwhile', (_, change) => {
    const { test } = filled();
    test.clock.advance(1500);
    change(test);
    for (let count = 0; count < 16; count += 1) test.append(test.log(), batchOf(100_001));
    test.clock.advance(100_000);
    expect(test.directory.scrubberStats.corruptions).toBe(0);
  });
});

it('Z5: a file region keeps its bytes while its segment is compacted', () => {
  const { test, log } = filled({ cleanupPolicy: 'compact' });
  const stored = test.files.readFile(FIRST_SEGMENT);
  const { regions, release } = readRegions(log);
  test.directory.compact(() => {});
  test.turns.endAll();
  test.clock.advance(1);
  expect(test.files.readFile(FIRST_SEGMENT).length).toBeLessThan(stored.length);
  const sent = new Uint8Array(stored.length);
  regions[0]?.file.read(sent, 0);
  expect(Buffer.compare(sent, stored)).toBe(0);
  release();
  expect(() => regions[0]?.file.size()).toThrow('closed');
});
