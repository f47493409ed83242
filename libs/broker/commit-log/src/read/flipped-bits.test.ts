// @module-tag long
import {
  batchesIn,
  batchLastOffset,
  encodeTransactionMarkerBatch,
  MemoryRecordsBuilder,
  RECORD_BATCH_OVERHEAD,
} from '@seatlog/kafka-protocol';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { LogError } from '../log-error.ts';
import type { PartitionLog } from '../partition-log.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const FOLDER = '/logs/seats-0';
const FIRST_SEGMENT = `${FOLDER}/00000000000000000000`;
const BATCHES = 40;
const RUNS = Number(process.env['FLIPPED_BITS'] ?? 100) * 3;
const REFUSED = 'refused';

/** Several segments, epochs and aborted transactions. Compaction leaves gaps of several sizes. */
function written(cleanupPolicy: 'delete' | 'compact'): TestDirectory {
  const test = openTestDirectory({
    config: { cleanupPolicy, segmentBytes: 1200, indexIntervalBytes: 300 },
    limits: { tailCacheBytes: 0 },
  });
  const log = test.log();
  for (let index = 0; index < BATCHES; index += 1) {
    const [timestamp, epoch] = [test.clock.now() + (index >> 1), index >> 4];
    const producer = { producerId: index >> 3, producerEpoch: 0 };
    const builder = new MemoryRecordsBuilder();
    for (let count = 0; count <= index % 3; count += 1)
      builder.append(timestamp, index % 5 < 2 ? `${index}` : 'old', 'v');
    const batch =
      index % 8 === 6
        ? encodeTransactionMarkerBatch({ ...producer, outcome: 'abort', coordinatorEpoch: 0, timestamp })
        : builder.build(index % 8 === 4 ? { ...producer, baseSequence: 0, isTransactional: true } : {});
    const guard =
      index % 8 === 4
        ? log.startVerification({ ...producer, firstSequence: 0, lastSequence: index % 3, isTransactional: true })
        : null;
    test.append(log, batch, epoch, guard === null ? {} : { verificationGuard: guard });
  }
  log.updateHighWatermark(log.logEndOffset);
  test.directory.compact(() => {});
  test.turns.endAll();
  test.clock.advance(1);
  return test;
}

/** What a consumer can learn at each offset and timestamp. */
function observe(log: PartitionLog, end: number, now: number): string[] {
  const attempt = (query: () => unknown): string => {
    try {
      return JSON.stringify(query());
    } catch (error) {
      if (error instanceof LogError && ['LOG_CORRUPT', 'LOG_VERSION_UNSUPPORTED'].includes(error.code)) return REFUSED;
      throw error;
    }
  };
  const readFrom = (offset: number): unknown[] => {
    const batches: Uint8Array[] = [];
    let next = offset;
    while (next < Math.min(end, offset + 8)) {
      const read = log.read(next, { maxBytes: 400, upperBound: end });
      if (read.nextOffset <= next) throw new Error(`the read at ${next} makes no progress`);
      batches.push(...batchesIn(Buffer.concat(read.records)));
      read.release();
      next = read.nextOffset;
    }
    const wanted = batches.filter((batch, index) => index === 0 || batchLastOffset(batch) < offset + 8);
    return [Buffer.concat(wanted).toString('hex'), log.abortedTransactions(offset, offset + 1)];
  };
  return [
    String(log.logEndOffset),
    ...Array.from({ length: end }, (_, offset) => attempt(() => readFrom(offset))),
    ...Array.from({ length: BATCHES / 2 }, (_, ms) => attempt(() => log.findByTimestamp(now + ms - 1)?.baseOffset)),
  ];
}

function flip({ files }: TestDirectory, path: string, position: number, bit: number): void {
  files.editFile(path, (bytes) => bytes.fill((bytes[position] ?? 0) ^ (1 << bit), position, position + 1));
}

function batchPositions({ files }: TestDirectory, path: string): number[] {
  const bytes = files.readFile(path);
  return Array.from(batchesIn(bytes), ({ byteOffset }) => byteOffset - bytes.byteOffset);
}

describe.for(['delete', 'compact'] as const)('a flipped bit in a log with the policy %s', (policy) => {
  const sound = written(policy);
  const [end, now] = [sound.log().logEndOffset, sound.clock.now()];
  const expected = observe(sound.log(), end, now);
  sound.close();
  const bytesOf = (names: RegExp, select: (path: string) => number[]) =>
    fc.constantFrom(
      ...sound.files
        .readDirectory(FOLDER)
        .filter(({ name }) => names.test(name))
        .flatMap(({ name }) => select(`${FOLDER}/${name}`).map((position) => [`${FOLDER}/${name}`, position] as const)),
    );
  const all = (path: string): number[] => [...sound.files.readFile(path).keys()];
  const inHeaders = (fields: readonly number[]) =>
    bytesOf(/\.log$/, (path) => batchPositions(sound, path).flatMap((start) => fields.map((field) => start + field)));
  // The lowest bytes of offset, length, epoch and last offset give the most plausible values.
  const places = fc.oneof(
    inHeaders([7]),
    inHeaders([11, 15, 26]),
    inHeaders([...Array(RECORD_BATCH_OVERHEAD).keys()]),
    bytesOf(/\.log$/, all),
    bytesOf(/\.(time)?index$/, all),
    bytesOf(/\.txn/, all),
  );

  it('Z8: changes no result of a read, unless the read fails', async () => {
    expect(expected).not.toContain(REFUSED);
    expect(sound.files.stat(`${FOLDER}/offset-gaps`) !== null).toBe(policy === 'compact');
    const property = fc.property(places, fc.nat(7), fc.boolean(), ([path, position], bit, isAtRest) => {
      let test = written(policy).restart();
      if (isAtRest) test.close();
      flip(test, path, position, bit);
      if (isAtRest) test = test.crash('process');
      const log = test.directory.get('seats', 0);
      const results = log === undefined ? [REFUSED] : observe(log, end, now);
      expect(results.filter((result, index) => result !== REFUSED && result !== expected[index])).toEqual([]);
      if (policy === 'delete' && !path.endsWith('.log')) expect(results).not.toContain(REFUSED);
    });
    await fc.assert(property, { numRuns: RUNS, endOnFailure: true });
  });

  it.for([
    ['offset', 7],
    ['epoch', 15],
    ['magic', 16],
  ] as const)('F3: in the %s of a batch is cut off by the repair', ([, field]) => {
    for (const position of batchPositions(sound, `${FIRST_SEGMENT}.log`)) {
      const test = written(policy);
      flip(test, `${FIRST_SEGMENT}.log`, position + field, 0);
      expect(observe(test.log(), end, now)).toContain(REFUSED);
      test.log().markSuspect();
      expect(test.restart().log().sizeBytes).toBe(position);
    }
  });

  it('Z8: in the transaction index is repaired by the recovery after a crash', () => {
    const test = written(policy).restart();
    for (const { name } of test.files.readDirectory(FOLDER))
      if (name.endsWith('.txnindex')) flip(test, `${FOLDER}/${name}`, 9, 3);
    expect(observe(test.crash('process').log(), end, now)).toEqual(expected);
  });
});

it('Z8: the cleaner does not copy a corrupt header into a new segment', () => {
  const test = written('delete');
  flip(test, `${FIRST_SEGMENT}.log`, (batchPositions(test, `${FIRST_SEGMENT}.log`).at(-1) ?? 0) + 6, 0);
  test.log().updateConfig({ ...test.config, cleanupPolicy: 'compact' });
  test.directory.compact(() => {});
  test.turns.endAll();
  expect(test.log().failure?.message).toContain('bad offset');
});

it.for([
  ['offset', 6],
  ['epoch', 14],
] as const)('Z8: the recovery after a crash does not adopt a corrupt %s', ([, field]) => {
  const test = written('delete');
  const position = batchPositions(test, `${FIRST_SEGMENT}.log`)[3] ?? 0;
  flip(test, `${FIRST_SEGMENT}.log`, position + field, 0);
  expect(test.crash('process', { config: { cleanupPolicy: 'compact' } }).log().sizeBytes).toBe(position);
});
