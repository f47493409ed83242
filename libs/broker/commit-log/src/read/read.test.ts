import { batchBaseOffset } from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { LogRead } from '../partition-log.ts';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory, type TestDirectoryOptions } from '../testing/test-directory.ts';
import type { PageCache } from './prefetcher.ts';

function basesOf(read: LogRead): number[] {
  const bases: number[] = [];
  for (const bytes of read.records) {
    for (let at = 0; at < bytes.length; at += new DataView(bytes.buffer, bytes.byteOffset).getInt32(at + 8) + 12) {
      bases.push(batchBaseOffset(bytes, at));
    }
  }
  return bases;
}

/** Ten batches of two offsets and 100 bytes each. */
function filled(options: TestDirectoryOptions = {}): TestDirectory {
  const test = openTestDirectory(options);
  for (let round = 0; round < 10; round += 1) test.append(test.log(), testBatch({ count: 2, fill: round }));
  return test;
}

const CACHED: TestDirectoryOptions = {};
const FROM_FILES: TestDirectoryOptions = { limits: { tailCacheBytes: 0 } };

describe.each([
  ['memory', CACHED],
  ['files', FROM_FILES],
])('a read from %s', (place, options) => {
  it('begins with the whole batch that contains the offset', () => {
    const log = filled(options).log();
    const read = log.read(5, { maxBytes: 250, upperBound: 20 });
    expect([basesOf(read), read.nextOffset, read.sizeBytes]).toEqual([[4, 6], 8, 200]);
    expect(read.cachedBytes).toBe(place === 'memory' ? 200 : 0);
  });

  it('K7: continues across segments', () => {
    const test = filled({ ...options, config: { segmentBytes: 250 } });
    expect(test.log().describeSegments()).toHaveLength(5);
    const read = test.log().read(3, { maxBytes: 10_000, upperBound: 20 });
    expect(basesOf(read)).toEqual([2, 4, 6, 8, 10, 12, 14, 16, 18]);
  });

  it('K7: returns one whole batch above the size limit if requested', () => {
    const test = filled(options);
    test.append(test.log(), testBatch({ size: 300_000 }));
    const upperBound = 21;
    expect(basesOf(test.log().read(20, { maxBytes: 1, upperBound }))).toEqual([20]);
    expect(basesOf(test.log().read(0, { maxBytes: 1, upperBound }))).toEqual([0]);
    const none = test.log().read(6, { maxBytes: 99, upperBound, minOneBatch: false });
    expect([none.records, none.nextOffset, none.sizeBytes]).toEqual([[], 6, 0]);
    expect(basesOf(test.log().read(6, { maxBytes: 100, upperBound, minOneBatch: false }))).toEqual([6]);
  });

  it('returns no batch that reaches the upper bound', () => {
    const log = filled(options).log();
    const read = (upperBound: number): number[] => basesOf(log.read(4, { maxBytes: 10_000, upperBound }));
    expect([read(4), read(5), read(6), read(9), read(10)]).toEqual([[], [], [4], [4, 6], [4, 6, 8]]);
    expect(read(1000)).toHaveLength(8);
  });

  it('R26: rejects offsets outside the log with OFFSET_OUT_OF_RANGE, and returns nothing at the log end', () => {
    const log = filled(options).log();
    log.updateHighWatermark(20);
    log.deleteRecordsBefore(3);
    const at = (offset: number) => () => log.read(offset, { maxBytes: 1, upperBound: 20 });
    expect(at(2)).toThrow(expect.objectContaining({ code: 'OFFSET_OUT_OF_RANGE', kafkaErrorCode: 1 }));
    expect(at(21)).toThrow(expect.objectContaining({ code: 'OFFSET_OUT_OF_RANGE' }));
    expect(at(20)().records).toEqual([]);
    expect(basesOf(at(3)())).toEqual([2]);
  });
});

describe('reads', () => {
  it('do not return queued appends or writes in flight', () => {
    const test = filled();
    const log = test.log();
    test.files.completions = 'held';
    log.append(testBatch(), 0, () => undefined);
    test.turns.end();
    expect(() => log.read(21, { maxBytes: 1, upperBound: 99 })).toThrow(/outside \[0, 20\]/);
    expect(log.read(20, { maxBytes: 1000, upperBound: 99 }).records).toEqual([]);
  });

  it('F3: report a corrupt batch with its file and position, after returning the valid ones before it', () => {
    const test = filled({ ...FROM_FILES, config: { segmentBytes: 500 } });
    const log = test.log();
    test.files.editFile('/logs/seats-0/00000000000000000000.log', (contents) => {
      contents[390] = (contents[390] ?? 0) ^ 1;
      return contents;
    });
    const read = log.read(0, { maxBytes: 10_000, upperBound: 20 });
    expect(basesOf(read)).toEqual([0, 2, 4]);
    expect(() => log.read(read.nextOffset, { maxBytes: 10_000, upperBound: 20 })).toThrow(
      expect.objectContaining({
        code: 'LOG_CORRUPT',
        message: '/logs/seats-0/00000000000000000000.log at position 300: batch with bad checksum',
      }),
    );
    expect([log.failure?.code, test.failures.map((failure) => failure.code)]).toEqual(['LOG_CORRUPT', ['LOG_CORRUPT']]);
    expect(basesOf(log.read(10, { maxBytes: 150, upperBound: 20 })), 'the other batches can be read').toEqual([10]);
    expect(log.append(testBatch(), 0, () => undefined).accepted, 'nothing is appended').toBe(false);
  });

  it('F3: report a corrupt length and a truncated file as well', () => {
    for (const edit of [
      (contents: Uint8Array) => contents.fill(0, 100, 200),
      (contents: Uint8Array) => contents.fill(0x7f, 108, 112),
      (contents: Uint8Array) => contents.subarray(0, 150),
    ]) {
      const test = filled({ ...FROM_FILES });
      test.files.editFile('/logs/seats-0/00000000000000000000.log', (contents) => edit(contents).slice());
      expect(() => test.log().read(2, { maxBytes: 1, upperBound: 20 })).toThrow(/at position 100: batch with bad/);
    }
  });

  describe('F3: of a log that is marked as suspect after a read has found corruption', () => {
    const corrupted = (shouldMarkSuspect: boolean): TestDirectory => {
      const test = filled({ ...FROM_FILES, config: { segmentBytes: 500 } });
      // Everything is synced and therefore trusted.
      const before = test.restart();
      before.files.editFile('/logs/seats-0/00000000000000000000.log', (contents) => {
        contents[390] = (contents[390] ?? 0) ^ 1;
        return contents;
      });
      expect(() => before.log().read(6, { maxBytes: 10_000, upperBound: 20 })).toThrow(/bad checksum/);
      if (shouldMarkSuspect) before.log().markSuspect();
      return before.restart();
    };

    it('the next start truncates the log at the corruption, and reports that records may be lost', () => {
      const test = corrupted(true);
      expect([test.log().logEndOffset, test.log().failure]).toEqual([6, null]);
      expect(test.directory.previousBrokerEpoch).toBeNull();
      expect(basesOf(test.log().read(0, { maxBytes: 10_000, upperBound: 20 }))).toEqual([0, 2, 4]);
    });

    it('without the mark, the next start keeps the readable batches after the corruption', () => {
      const test = corrupted(false);
      expect(test.log().logEndOffset).toBe(20);
      expect(basesOf(test.log().read(10, { maxBytes: 150, upperBound: 20 }))).toEqual([10]);
    });

    it('the mark has no effect if no read has found corruption', () => {
      const test = filled({ ...FROM_FILES });
      test.log().markSuspect();
      expect(test.restart().log().logEndOffset).toBe(20);
    });
  });

  it('reuse buffers after they are released', () => {
    const log = filled(FROM_FILES).log();
    const first = log.read(0, { maxBytes: 1000, upperBound: 20 });
    const buffer = first.records[0]?.buffer;
    first.release();
    first.release();
    const second = log.read(0, { maxBytes: 1000, upperBound: 20 });
    const third = log.read(0, { maxBytes: 1000, upperBound: 20 });
    expect(second.records[0]?.buffer).toBe(buffer);
    expect(third.records[0]?.buffer).not.toBe(buffer);
  });

  it('K3, K7: return the same from memory and from files, for any offset, limit and bound', {
    tags: 'long',
  }, async () => {
    const sizes = fc.array(fc.tuple(fc.integer({ min: 61, max: 9000 }), fc.integer({ min: 1, max: 5 })), {
      minLength: 1,
      maxLength: 40,
    });
    const query = fc.tuple(
      fc.double({ min: 0, max: 1, noNaN: true }),
      fc.nat(20_000),
      fc.double({ min: 0, max: 1.1, noNaN: true }),
    );
    const segmentBytes = fc.constantFrom(14, 3000, 1_000_000);
    await fc.assert(
      fc.property(
        sizes,
        fc.array(query, { minLength: 1, maxLength: 10 }),
        segmentBytes,
        (batches, queries, segment) => {
          const logs = [CACHED, FROM_FILES].map((options) => {
            const test = openTestDirectory({
              ...options,
              config: { segmentBytes: segment, indexIntervalBytes: 500 },
            });
            for (const [size, count] of batches) test.append(test.log(), testBatch({ size, count }));
            return test.log();
          });
          for (const [part, maxBytes, bound] of queries) {
            const [cached, fromFiles] = logs.map((log) => {
              const end = log.logEndOffset;
              const read = log.read(Math.floor(part * end), {
                maxBytes,
                upperBound: Math.floor(bound * end),
              });
              return { bases: basesOf(read), next: read.nextOffset, bytes: Buffer.concat(read.records) };
            });
            expect(fromFiles).toEqual(cached);
          }
        },
      ),
      { numRuns: 150 },
    );
  });
});

it('Z7: a read opens a closed segment only after its indexes are loaded in the background', () => {
  const loads = new Map<string, () => void>();
  const pageCache: PageCache = {
    has: () => true,
    load: () => {},
    loadPath: (path, length, done) => void loads.set(`${path.replace(/.*\/0*(?=\d)/, '')} ${length}`, done),
  };
  const limits = { tailCacheBytes: 0, openSegments: 1 };
  const log = filled({ limits, config: { segmentBytes: 250 }, pageCache })
    .restart()
    .log();
  let notifications = 0;
  const loadListener = { loaded: () => void (notifications += 1) };
  const read = (offset: number) => log.read(offset, { maxBytes: 100, upperBound: 20, loadListener });
  // Opening a segment closes the previous one.
  for (const [round, base] of [4, 8, 4].entries()) {
    expect([read(base), read(base)]).toMatchObject([
      { sizeBytes: 0, isLoading: true },
      { sizeBytes: 0, isLoading: true },
    ]);
    const files = ['log 0', 'index Infinity', 'timeindex Infinity', 'txnindex Infinity', 'txncrc Infinity'];
    expect([...loads.keys()]).toEqual(files.map((file) => `${base}.${file}`));
    for (const done of loads.values()) {
      expect(notifications).toBe(round);
      done();
    }
    loads.clear();
    expect([notifications, basesOf(read(base)), basesOf(read(18)), loads.size]).toEqual([round + 1, [base], [18], 0]);
  }
});
