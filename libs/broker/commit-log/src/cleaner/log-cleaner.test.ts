import { batchDeleteHorizon, Compression, decodeRecords, MemoryRecordsBuilder } from '@seatlog/kafka-protocol';
import { batchBaseOffset } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { PartitionLog } from '../partition-log.ts';
import { CompactionHarness } from '../testing/compaction-harness.ts';
import { contentsOf } from '../testing/crash-model.ts';
import type { TestDirectoryOptions } from '../testing/test-directory.ts';

const DIRECTORY = '/logs/seats-0';
const FIRST_SEGMENT = `${DIRECTORY}/00000000000000000000`;
const UNCLEANED = '0[a=1] 1[a=2] 2[a=3] 3[a=4]';
const CLEANED = '0[] 3[a=4]';
const inTransaction = { producerId: 7, isTransactional: true };

/** Four values of one key, in two inactive segments. */
function dirtyLog(options?: TestDirectoryOptions): CompactionHarness {
  const harness = new CompactionHarness(options);
  harness.writeEach('a=1', 'a=2');
  harness.log.roll();
  harness.writeEach('a=3', 'a=4');
  harness.log.roll();
  return harness;
}

function addDirtyPartition(harness: CompactionHarness): PartitionLog {
  const log = harness.test.log('other');
  for (const batch of contentsOf(dirtyLog().log)) harness.test.append(log, batch);
  log.updateHighWatermark(log.logEndOffset);
  log.roll();
  return log;
}

function filesWith(suffix: string, { test }: CompactionHarness): number[] {
  const names = test.files.readDirectory(DIRECTORY).map(({ name }) => name);
  return names.filter((name) => name.endsWith(suffix)).map((name) => Number.parseInt(name, 10));
}

function cleanUntilWritten(harness: CompactionHarness): void {
  harness.startCleaner();
  while (harness.test.turns.pending > 0 && filesWith('.cleaned', harness).length === 0) harness.test.turns.end();
  expect(filesWith('.log.cleaned', harness)).toEqual([0]);
}

function checkpointOf({ test }: CompactionHarness): string {
  return Buffer.from(test.files.readFile('/logs/cleaner-offset-checkpoint')).toString();
}

describe('the cleanable range', () => {
  it('C1: ends at the high watermark and at the active segment', () => {
    const harness = dirtyLog();
    harness.write('a=5');
    harness.log.updateHighWatermark(3);
    harness.runCleaner();
    expect(harness.dump()).toBe('0[] 2[a=3] 3[a=4] 4[a=5]');
    harness.log.updateHighWatermark(5);
    harness.runCleaner();
    expect(harness.dump()).toBe(`${CLEANED} 4[a=5]`);
  });

  it('C1, C16: ends at an open transaction, also directly after a start', () => {
    const harness = dirtyLog();
    harness.write('a=open', inTransaction);
    harness.log.roll();
    harness.crash('power');
    harness.runCleaner();
    expect(harness.dump()).toBe(`${CLEANED} 4[a=open]`);
  });

  it('C1: excludes segments within min.compaction.lag.ms', () => {
    const harness = dirtyLog({ config: { minCompactionLagMs: 1000 }, cleaner: { backoffMs: 500 } });
    for (const expected of [UNCLEANED, CLEANED]) {
      harness.test.clock.advance(500);
      harness.test.turns.endAll();
      expect(harness.dump()).toBe(expected);
    }
  });

  it('C1: starts at the log start if the checkpoint is beyond the log', () => {
    const harness = dirtyLog();
    harness.test.files.editFile('/logs/cleaner-offset-checkpoint', () => Buffer.from('0\n1\nseats 0 99\n'));
    harness.crash('process');
    harness.runCleaner();
    expect(harness.dump()).toBe(CLEANED);
  });
});

describe('the log cleaner', () => {
  it('C2: waits for min.cleanable.dirty.ratio, and cleans the dirtiest log first', () => {
    const harness = dirtyLog({ config: { minCleanableDirtyRatio: 0.5 } });
    harness.runCleaner();
    harness.write('a=5');
    harness.rollAndClean();
    expect(harness.dump()).toBe(`${CLEANED} 4[a=5]`);
    harness.write('a=6');
    addDirtyPartition(harness);
    harness.rollAndClean();
    expect(harness.test.events.map(({ partition }) => partition)).toEqual(['seats-0', 'other-0', 'seats-0']);
  });

  it('C2: rolls and cleans an idle log after max.compaction.lag.ms, at any ratio', () => {
    const harness = new CompactionHarness({ config: { minCleanableDirtyRatio: 1, maxCompactionLagMs: 1000 } });
    harness.writeEach('a=1', 'a=2', 'a=3', 'a=4');
    for (const expected of [UNCLEANED, CLEANED]) {
      harness.test.clock.advance(1000);
      harness.runCleaner();
      expect(harness.dump()).toBe(expected);
    }
  });

  it.each([true, false])('C2: rolls an active segment of 1 MiB only if the topic is eager (%s)', (isEager) => {
    const harness = new CompactionHarness({ cleaner: { isEager: () => isEager } });
    harness.writeEach(`a=${'x'.repeat(2 ** 20)}`, 'a=2');
    harness.runCleaner();
    expect(harness.log.sizeBytes < 1000).toBe(isEager);
  });

  it.each([
    { dedupeBufferBytes: 24, passes: 6 },
    { dedupeBufferBytes: 1_000_000, passes: 1 },
  ])('C4: needs $passes passes with a key table of $dedupeBufferBytes bytes', ({ dedupeBufferBytes, passes }) => {
    const harness = new CompactionHarness({ cleaner: { dedupeBufferBytes } });
    for (const prefix of 'aabcbc')
      harness.write(Array.from({ length: 400 }, (_, key) => `${prefix}${key}=1`).join(' '));
    harness.rollAndClean();
    expect(harness.readCommitted()).toHaveLength(1200);
    expect(harness.test.directory.cleanerStats.passes).toBe(passes);
  });

  it('stays within log.cleaner.io.max.bytes.per.second', () => {
    const harness = dirtyLog({ cleaner: { maxBytesPerSecond: 100 } });
    const bytesRead = 2 * harness.log.sizeBytes;
    let elapsedMs = 0;
    for (harness.runCleaner(); harness.dump() !== CLEANED && elapsedMs < 60_000; elapsedMs += 10) {
      harness.test.clock.advance(10);
      harness.test.turns.endAll();
    }
    expect(elapsedMs).toBe(10 * (bytesRead + harness.log.sizeBytes));
  });

  it.each([false, true])(
    'C14: fences a corrupt log, reports the position, and continues with the other logs (thread: %s)',
    (hasCleanerThread) => {
      const harness = dirtyLog({ hasCleanerThread });
      const other = addDirtyPartition(harness);
      harness.test.files.editFile(`${FIRST_SEGMENT}.log`, (bytes) => bytes.fill(9, bytes.length - 2));
      harness.runCleaner();
      expect(harness.log.failure?.code).toBe('LOG_CORRUPT');
      expect(harness.test.events[0]?.message).toContain(`${FIRST_SEGMENT}.log at position 70`);
      expect(harness.test.directory.cleanerStats.uncleanablePartitions).toBe(1);
      expect(contentsOf(other)).toHaveLength(2);
    },
  );

  it.each([false, true])('C14: leaves nothing behind on a full disk, and retries (thread: %s)', (hasCleanerThread) => {
    const harness = dirtyLog({ hasCleanerThread });
    harness.test.files.fault = ({ name, path }) =>
      name === 'write' && path.endsWith('.cleaned') ? { code: 'ENOSPC' } : undefined;
    harness.runCleaner();
    expect([harness.dump(), harness.log.failure, filesWith('.cleaned', harness)]).toEqual([UNCLEANED, null, []]);
    harness.test.files.fault = () => undefined;
    harness.runCleaner();
    expect(harness.dump()).toBe(CLEANED);
  });

  it.each([
    ['compact', CLEANED],
    ['compact,delete', ''],
  ] as const)('C15: applies retention to %s only with delete', (cleanupPolicy, expected) => {
    const harness = dirtyLog({ config: { cleanupPolicy, retentionMs: 10 } });
    cleanUntilWritten(harness);
    harness.test.clock.advance(11);
    expect(harness.test.directory.applyRetention()).toBe(0);
    harness.test.turns.endAll();
    expect(harness.dump()).toBe(expected);
  });
});

describe('a cleaned batch', () => {
  it('C5: keeps the last record of each key, and no record without a key', () => {
    const harness = new CompactionHarness();
    harness.writeEach('a=1 b=1 =1', 'c=1', 'a=2 c');
    harness.rollAndClean();
    expect(harness.dump()).toBe('0[b=1] 4[a=2 c]');
    expect(harness.test.events.at(-1)).toMatchObject({ level: 'warn', message: expect.stringContaining('1 records') });
  });

  it.each(Object.entries(Compression))('C6: keeps its header and its other records (%s)', (_, compression) => {
    const harness = new CompactionHarness();
    const builder = new MemoryRecordsBuilder();
    for (const [index, key] of ['a', 'b', 'a'].entries())
      builder.append(1000 + index, key, 'v', [{ key: 'h', value: null }]);
    harness.test.append(harness.log, builder.build({ compression, producerId: 5, producerEpoch: 2, baseSequence: 9 }));
    harness.write('a=2', { compression });
    const before = contentsOf(harness.log);
    harness.rollAndClean();
    const after = contentsOf(harness.log);
    // All fields except length, CRC and record count.
    const header = (batch: Uint8Array) => [
      ...batch.subarray(0, 8),
      ...batch.subarray(12, 17),
      ...batch.subarray(21, 57),
    ];
    expect(after.map(header)).toEqual(before.map(header));
    expect(decodeRecords(after[0]!)).toMatchObject([
      { offset: 1, timestamp: 1001, headers: [{ key: 'h', value: null }] },
    ]);
    expect([...after[1]!]).toEqual([...before[1]!]);
  });

  it('C7: keeps a tombstone for delete.retention.ms from its first cleaning', () => {
    const harness = new CompactionHarness({ config: { deleteRetentionMs: 1000 } });
    const { clock } = harness.test;
    harness.write('a=1 a b=1');
    clock.advance(5000);
    harness.rollAndClean();
    expect(contentsOf(harness.log).map(batchDeleteHorizon)).toEqual([clock.now() + 1000]);
    clock.advance(999);
    harness.write('c=1');
    harness.rollAndClean();
    expect(harness.dump()).toBe('0[a b=1] 3[c=1]');
    clock.advance(1);
    harness.runCleaner();
    expect(harness.dump()).toBe('0[b=1] 3[c=1]');
  });

  it('C8: keeps a marker as long as its data, and then for delete.retention.ms', () => {
    const harness = new CompactionHarness({ config: { deleteRetentionMs: 1000 } });
    harness.write('x=1');
    for (const records of ['a=1', 'b=1']) {
      harness.write(records, inTransaction);
      harness.end(7, 'commit');
    }
    harness.write('b=2');
    harness.log.removeExpiredProducers(0);
    harness.rollAndClean();
    expect(harness.dump()).toBe('0[x=1] 1[a=1] 2[marker] 4[marker] 5[b=2]');
    harness.test.clock.advance(1000);
    harness.runCleaner();
    expect(harness.dump()).toBe('0[x=1] 1[a=1] 2[marker] 5[b=2]');
  });

  it('C9: stays without records for a known producer, the start of an epoch and the end of the range', () => {
    const harness = new CompactionHarness({ config: { deleteRetentionMs: 0 } });
    harness.write('x=1');
    harness.write('a=1', { producerId: 5 });
    harness.write('a=2', inTransaction);
    harness.end(7, 'abort', 2);
    harness.leaderEpoch = 1;
    harness.writeEach('a=3', 'a=4', 'a', 'y=1');
    harness.log.updateHighWatermark(7);
    harness.rollAndClean();
    expect(harness.dump()).toBe('0[x=1] 1[] 3[marker] 4[] 6[] 7[y=1]');
  });

  it('C18: is hidden from consumers if it is empty, unless they could not pass it otherwise', () => {
    const harness = new CompactionHarness();
    for (let update = 0; update < 10; update++) harness.write(`seat=${update}`, { producerId: 5 });
    harness.rollAndClean();
    expect(harness.dump()).toBe('0[] 5[] 6[] 7[] 8[] 9[seat=9]');
    for (const { log } of [harness, harness.replicate()]) {
      const offsetsOf = (maxBytes: number, upperBound: number) =>
        log.read(0, { maxBytes, upperBound, isForConsumer: true }).records.map((batch) => batchBaseOffset(batch));
      expect([offsetsOf(1000, 10), offsetsOf(1, 10), offsetsOf(1000, 9)]).toEqual([[9], [9], [8]]);
    }
  });
});

describe('the swap', () => {
  it.each([
    { segmentBytes: 280, bases: [0, 4] },
    { segmentBytes: 279, bases: [0, 2, 4] },
  ])(
    'C10, C12: merges segments up to $segmentBytes bytes, and keeps the snapshots of the others',
    ({ segmentBytes, bases }) => {
      const harness = dirtyLog({ config: { segmentBytes } });
      harness.runCleaner();
      expect([filesWith('.log', harness), filesWith('.snapshot', harness)]).toEqual([bases, bases.slice(1)]);
    },
  );

  it('C10, C11: keeps the aborted transactions that have data, even if it fails halfway', () => {
    const harness = new CompactionHarness();
    harness.write('a=1');
    for (const records of ['a=2', 'a=3']) {
      harness.write(records, inTransaction);
      harness.end(7, 'abort', 2);
    }
    harness.log.updateHighWatermark(3);
    harness.test.files.fault = ({ name, path }) =>
      name === 'rename' && filesWith('.deleted', harness).length > 1 && path.includes(FIRST_SEGMENT)
        ? { code: 'EIO' }
        : undefined;
    harness.rollAndClean();
    expect(harness.log.failure?.code).toBe('LOG_FENCED');
    harness.test.files.fault = () => undefined;
    harness.crash('process');
    expect(harness.dump()).toBe('0[a=1] 2[marker] 3[a=3] 4[marker]');
    expect(harness.log.abortedTransactions(0, 5)).toMatchObject([{ firstOffset: 3, lastOffset: 4 }]);
  });

  it('C13: is followed by the checkpoint, which truncation lowers and DeleteRecords raises', () => {
    const harness = dirtyLog();
    harness.runCleaner();
    expect(checkpointOf(harness)).toBe('0\n1\nseats 0 4\n');
    harness.log.truncateTo(2, () => {});
    expect([harness.log.logEndOffset, checkpointOf(harness)]).toEqual([1, '0\n1\nseats 0 1\n']);
    harness.write('a=5');
    harness.log.deleteRecordsBefore(2);
    harness.test.directory.checkpoint();
    expect(checkpointOf(harness)).toBe('0\n1\nseats 0 2\n');
    harness.test.directory.delete('seats', 0);
    expect(checkpointOf(harness)).toBe('0\n0\n');
  });

  it.each<[string, (harness: CompactionHarness) => void, string]>([
    ['a truncation', ({ log }) => log.truncateTo(1, () => {}), '0[a=1]'],
    ['DeleteRecords', ({ log }) => log.deleteRecordsBefore(2), '2[] 3[a=4]'],
    ['a change of policy', ({ log }) => log.updateConfig({ ...log.config, cleanupPolicy: 'delete' }), UNCLEANED],
    ['the deletion of the partition', ({ test }) => test.directory.delete('seats', 0), ''],
    ['a shutdown', (harness) => void (harness.test = harness.test.restart()), UNCLEANED],
  ])('C13: does not use what was written before %s', (_, interfere, expected) => {
    const harness = dirtyLog();
    cleanUntilWritten(harness);
    interfere(harness);
    harness.test.turns.endAll();
    expect([harness.dump(), filesWith('.cleaned', harness), harness.test.failures]).toEqual([expected, [], []]);
  });

  it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
    'C13: discards the work of the thread after a truncation in turn %i',
    (turns) => {
      const harness = dirtyLog({ hasCleanerThread: true });
      harness.startCleaner();
      for (let turn = 0; turn < turns; turn += 1) harness.test.turns.end();
      harness.log.truncateTo(1, () => {});
      harness.test.turns.endAll();
      expect([harness.dump(), filesWith('.cleaned', harness), harness.test.failures]).toEqual(['0[a=1]', [], []]);
    },
  );

  it('C11: does not happen if the thread cannot sync the files', () => {
    const harness = dirtyLog({ hasCleanerThread: true });
    harness.test.files.fault = ({ name, path }) =>
      name === 'sync' && path.endsWith('.cleaned') ? { code: 'EIO' } : undefined;
    harness.runCleaner();
    expect([harness.dump(), filesWith('.cleaned', harness)]).toEqual([UNCLEANED, []]);
  });

  it('C17: is atomic for reads, and leaves earlier reads intact', () => {
    const harness = dirtyLog();
    const read = harness.log.read(0, { maxBytes: 1000, upperBound: 4 });
    const bytes = Buffer.concat(read.records);
    const seen = new Set<string>();
    for (harness.startCleaner(); harness.test.turns.pending > 0; harness.test.turns.end()) seen.add(harness.dump());
    expect([...seen]).toEqual([UNCLEANED, CLEANED]);
    expect(Buffer.concat(read.records)).toEqual(bytes);
  });
});

it.each([14, 1000])(
  'K10: a follower with the policy delete keeps gaps after a power failure (%i bytes per segment)',
  (segmentBytes) => {
    const leader = dirtyLog();
    leader.runCleaner();
    const follower = leader.replicate({ config: { cleanupPolicy: 'delete', flushMessages: 1, segmentBytes } });
    follower.crash('power');
    expect(follower.dump()).toBe(CLEANED);
  },
);
