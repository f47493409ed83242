import { describe, expect, it } from 'vitest';
import type { LogConfig } from '../log-config.ts';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const HOUR = 3_600_000;
const START = 1_700_000_000_000;

/** Ten batches of 100 bytes, one a minute, in segments of two; the high watermark at the end. */
function filled(config: Partial<LogConfig>, highWatermark = 10): TestDirectory {
  const test = openTestDirectory({
    config: { segmentBytes: 200, ...config },
    intervals: { retentionCheckMs: 1000 * HOUR },
  });
  const log = test.log();
  for (let round = 0; round < 10; round += 1) test.append(log, testBatch({ timestamp: START + round * 60_000 }));
  log.updateHighWatermark(highWatermark);
  return test;
}

function stateOf(test: TestDirectory): { start: number; segments: number[]; end: number } {
  const log = test.log();
  return {
    start: log.logStartOffset,
    segments: log.describeSegments().map((segment) => segment.baseOffset),
    end: log.logEndOffset,
  };
}

describe('the producers of deleted segments', () => {
  const SNAPSHOT = '/logs/seats-0/00000000000000000002.snapshot';
  const batchOf = (producerId: number, sequence: number) => testBatch({ producerId, producerEpoch: 0, sequence });
  const deletions = {
    retention: (test: TestDirectory) => test.log().applyRetention(START),
    DeleteRecords: (test: TestDirectory) => test.log().deleteRecordsBefore(2),
  };

  describe.each(['retention', 'DeleteRecords'] as const)('after %s', (deletion) => {
    it.each(['unsynced', 'damaged', 'missing'])('K15: survive a power failure if their snapshot was %s', (state) => {
      let test = openTestDirectory({ config: { segmentBytes: 200, retentionMs: -1, retentionBytes: 100 } });
      for (const batch of [batchOf(7, 0), batchOf(7, 1), batchOf(8, 0)]) test.append(test.log(), batch);
      if (state === 'damaged') test.files.editFile(SNAPSHOT, (contents) => contents.slice(0, 5));
      if (state === 'missing') test.files.unlink(SNAPSHOT);
      test.log().updateHighWatermark(3);
      deletions[deletion](test);
      test.log().flush(() => undefined);
      test.files.syncDirectory('/logs/seats-0');
      test.files.crash({ type: 'power', unsynced: 'lost' });
      test = test.crash('process');
      expect(stateOf(test)).toEqual({ start: 2, segments: [2], end: 3 });
      expect(() => test.append(test.log(), batchOf(7, 3))).toThrow(/sequence/);
      test.append(test.log(), batchOf(7, 1));
      expect(test.log().logEndOffset).toBe(3);
    });
  });
});

describe('retention', () => {
  it('K9: deletes segments in which all records are too old', () => {
    const test = filled({ retentionMs: HOUR });
    expect(test.log().applyRetention(START + 4 * 60_000 + HOUR)).toBe(2);
    expect(stateOf(test)).toEqual({ start: 4, segments: [4, 6, 8], end: 10 });
    expect(() => test.log().read(3, { maxBytes: 1, upperBound: 10 })).toThrow(/outside \[4, 10\]/);
  });

  it('K9: deletes the oldest segments as long as the rest is large enough', () => {
    const test = filled({ retentionMs: -1, retentionBytes: 500 });
    expect(test.log().applyRetention(START)).toBe(2);
    expect(stateOf(test)).toEqual({ start: 4, segments: [4, 6, 8], end: 10 });
    expect(test.log().sizeBytes).toBe(600);
  });

  it('K9: keeps segments that are not completely below the high watermark', () => {
    const test = filled({ retentionMs: HOUR }, 5);
    expect(test.log().applyRetention(START + 100 * HOUR)).toBe(2);
    expect(stateOf(test)).toEqual({ start: 4, segments: [4, 6, 8], end: 10 });
  });

  it('K9: rolls the active segment if it is too old as well', () => {
    const test = filled({ retentionMs: HOUR });
    expect(test.log().applyRetention(START + 100 * HOUR)).toBe(5);
    expect(stateOf(test)).toEqual({ start: 10, segments: [10], end: 10 });
    expect(test.append(test.log(), testBatch()).firstOffset).toBe(10);
    expect(stateOf(test.restart())).toEqual({ start: 10, segments: [10], end: 11 });
  });

  it('deletes nothing without limits, or in topics that are only compacted', () => {
    for (const config of [{ retentionMs: -1 }, { retentionMs: 1, cleanupPolicy: 'compact' as const }]) {
      expect(
        filled(config)
          .log()
          .applyRetention(START + 1000 * HOUR),
      ).toBe(0);
    }
  });

  it('F14: deletes nothing too early when the wall clock jumps ahead', () => {
    const test = filled({ retentionMs: HOUR });
    test.clock.jump(48 * HOUR);
    expect(test.directory.applyRetention()).toBe(0);
    test.clock.advance(2 * HOUR);
    expect(test.directory.applyRetention()).toBe(5);
  });

  it('F14: follows a wall clock that was behind at the start, a day after its correction', () => {
    const test = filled({ retentionMs: 100 * HOUR });
    const deletedAfter = (hours: number): number => (test.clock.advance(hours * HOUR), test.directory.applyRetention());
    expect(deletedAfter(30)).toBe(0);
    test.clock.jump(500 * HOUR);
    expect([0, 23, 1].map(deletedAfter)).toEqual([0, 0, 5]);
  });

  it('runs periodically for all partitions', () => {
    const test = openTestDirectory({ config: { segmentBytes: 200, retentionMs: HOUR } });
    const log = test.log();
    test.append(log, testBatch({ timestamp: test.clock.now() }));
    log.updateHighWatermark(1);
    test.clock.advance(HOUR);
    expect(log.logStartOffset).toBe(0);
    test.clock.advance(300_001);
    expect(log.logStartOffset).toBe(1);
  });

  it('renames files immediately and unlinks them after file.delete.delay.ms', () => {
    const test = filled({ retentionMs: HOUR, fileDeleteDelayMs: 1000 });
    const deleted = (): number =>
      test.files.readDirectory('/logs/seats-0').filter((entry) => entry.name.endsWith('.deleted')).length;
    test.log().applyRetention(START + HOUR + 60_001);
    expect([deleted(), stateOf(test).segments[0]]).toEqual([3, 2]);
    test.clock.advance(999);
    expect(deleted()).toBe(3);
    test.clock.advance(1);
    expect(deleted()).toBe(0);
  });
});

describe('deleteRecordsBefore', () => {
  it('K9: raises the log start offset immediately and deletes the segments below it', () => {
    const test = filled({});
    test.log().deleteRecordsBefore(5);
    expect(stateOf(test)).toEqual({ start: 5, segments: [4, 6, 8], end: 10 });
    test.log().deleteRecordsBefore(3);
    expect(stateOf(test).start).toBe(5);
    test.log().deleteRecordsBefore(10);
    expect(stateOf(test)).toEqual({ start: 10, segments: [8], end: 10 });
  });

  it('K9: does not bring back a deleted segment that a sync had not reached', () => {
    let test = openTestDirectory({ config: { segmentBytes: 200 } });
    const log = test.log();
    test.files.completions = 'held';
    for (let round = 0; round < 10; round += 1) {
      log.append(testBatch(), 0, () => undefined);
      test.turns.endAll();
      const write = test.files.heldCompletions.findIndex(({ name }) => name === 'write');
      if (write >= 0) test.files.deliver(write);
    }
    // The second sync has the segments 2, 4 and 6 before it.
    while (log.recoveryPoint < 2) test.files.deliver();
    log.updateHighWatermark(10);
    log.deleteRecordsBefore(8);
    test.files.deliverAll();
    expect(log.recoveryPoint).toBe(8);
    test.files.crash({ type: 'power', unsynced: 'lost' });
    test.files.completions = 'immediate';
    const names = test.files.readDirectory('/logs/seats-0').map(({ name }) => name);
    expect(names.filter((name) => name.endsWith('.log'))).toEqual(['00000000000000000008.log']);
    test = test.crash('process');
    expect(stateOf(test)).toMatchObject({ start: 8, segments: [8] });
  });

  it('is rejected above the high watermark', () => {
    const test = filled({}, 6);
    expect(() => test.log().deleteRecordsBefore(7)).toThrow(expect.objectContaining({ code: 'OFFSET_OUT_OF_RANGE' }));
    expect(stateOf(test).start).toBe(0);
  });

  it('persists across a restart, and across a crash after the next checkpoint', () => {
    let test = filled({});
    test.log().deleteRecordsBefore(5);
    test = test.restart();
    expect(stateOf(test).start).toBe(5);
    test.log().updateHighWatermark(10);
    test.log().deleteRecordsBefore(7);
    test.clock.advance(60_000);
    test = test.crash('power');
    expect(stateOf(test)).toEqual({ start: 7, segments: [6, 8], end: 10 });
    expect(new TextDecoder().decode(test.files.readFile('/logs/log-start-offset-checkpoint'))).toBe(
      '0\n1\nseats 0 7\n',
    );
  });

  it('is kept if the process is killed before the next checkpoint', () => {
    let test = filled({});
    test.log().deleteRecordsBefore(5);
    test.turns.end();
    for (let kills = 0; kills < 2; kills += 1) {
      test = test.crash('process');
      expect(stateOf(test)).toEqual({ start: 5, segments: [4, 6, 8], end: 10 });
    }
  });

  it('restarts the log at the log start offset if a power failure lost everything after it', () => {
    let test = openTestDirectory();
    test.append(test.log(), testBatch({ count: 50 }));
    test.log().flush(() => undefined);
    test.append(test.log(), testBatch({ count: 50 }));
    test.log().updateHighWatermark(100);
    test.log().deleteRecordsBefore(100);
    test.directory.checkpoint();
    test.files.editFile('/logs/seats-0/00000000000000000000.log', (contents) => contents.slice(0, 100));
    test = test.crash('process');
    expect(stateOf(test)).toEqual({ start: 100, segments: [100], end: 100 });
  });
});
