// @module-tag long
import { describe, expect, it } from 'vitest';
import { testBatch } from '../testing/test-batch.ts';
import { openTestDirectory, type TestDirectory } from '../testing/test-directory.ts';

const PARTITIONS = 3;
const BATCHES = 20;

/** Several MiB of records in three partitions, without a clean shutdown. */
function crashed(type: 'process' | 'power' = 'process'): TestDirectory {
  const test = openTestDirectory();
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const log = test.log('seats', partition);
    for (let batch = 0; batch < BATCHES; batch += 1) {
      test.append(log, testBatch({ count: 2, size: 64 * 1024, fill: batch }));
    }
  }
  const next = test.crash(type, { load: false });
  // Each reading of the clock advances it, so that a turn ends after a few steps.
  const { clock } = next;
  const monotonic = clock.monotonic.bind(clock);
  let readings = 0;
  clock.monotonic = () => monotonic() + 3 * readings++;
  return next;
}

/** Runs turns until everything is loaded, and returns their number. */
function loadCooperatively(test: TestDirectory, eachTurn: () => void = () => {}): number {
  const calls: string[] = [];
  let turns = 0;
  test.directory.loadAllCooperatively(
    () => test.config,
    () => calls.push('done'),
  );
  expect(calls).toEqual([]);
  while (test.turns.pending > 0) {
    test.turns.end();
    turns += 1;
    eachTurn();
  }
  expect(calls).toEqual(['done']);
  return turns;
}

const contents = (test: TestDirectory) =>
  [...test.directory.partitions()].map(({ topic, partition, logEndOffset, recoveryPoint }) => ({
    topic,
    partition,
    logEndOffset,
    recoveryPoint,
  }));

describe('cooperative loading', () => {
  it('returns to the event loop, reports its progress, and loads the same as synchronous loading', () => {
    const atOnce = crashed();
    atOnce.directory.loadAll(() => atOnce.config);
    const inTurns = crashed();
    const left: number[] = [];
    const turns = loadCooperatively(inTurns, () => left.push(inTurns.directory.unloadedPartitions().length));
    expect(turns).toBeGreaterThan(PARTITIONS);
    expect(left).toContain(1);
    expect(left.at(-1)).toBe(0);
    expect(contents(inTurns)).toEqual(contents(atOnce));
    expect(contents(inTurns).map(({ logEndOffset }) => logEndOffset)).toEqual(Array(PARTITIONS).fill(2 * BATCHES));
    inTurns.close();
    expect(inTurns.restart({ load: false }).directory.hadCleanShutdown).toBe(true);
  });

  it('F1, F2: loads the same after a power failure', () => {
    const atOnce = crashed('power');
    atOnce.directory.loadAll(() => atOnce.config);
    const inTurns = crashed('power');
    loadCooperatively(inTurns);
    expect(contents(inTurns)).toEqual(contents(atOnce));
  });

  it('syncs recovered files in the background, then continues', () => {
    const test = crashed();
    test.files.completions = 'held';
    let isDone = false;
    test.directory.loadAllCooperatively(
      () => test.config,
      () => {
        isDone = true;
      },
    );
    for (let partition = 0; partition < PARTITIONS; partition += 1) {
      test.turns.endAll();
      const held = test.files.heldCompletions.findIndex(({ name }) => name === 'sync');
      expect([held >= 0, isDone]).toEqual([true, false]);
      expect(test.directory.get('seats', partition)).toBeUndefined();
      test.files.deliver(held);
    }
    test.turns.endAll();
    expect(isDone).toBe(true);
  });

  it('F8: excludes a partition that cannot be synced, and loads the others', () => {
    const test = crashed();
    test.files.fault = ({ name, path }) => (name === 'sync' && path.includes('seats-1') ? { code: 'EIO' } : undefined);
    loadCooperatively(test);
    expect([...test.directory.failures.keys()]).toEqual(['seats-1']);
    expect(contents(test).map(({ partition }) => partition)).toEqual([0, 2]);
  });

  it('KAFKA-15375: leaves no clean shutdown marker if it is interrupted', () => {
    for (const turnsBefore of [0, 1, 2]) {
      const test = crashed();
      test.directory.loadAllCooperatively(
        () => test.config,
        () => expect.unreachable('loading must stop when the directory is closed'),
      );
      for (let turn = 0; turn < turnsBefore; turn += 1) test.turns.end();
      test.close();
      test.turns.endAll();
      const next = test.crash('process', { load: false });
      expect(next.directory.hadCleanShutdown).toBe(false);
      loadCooperatively(next);
      expect(contents(next).map(({ logEndOffset }) => logEndOffset)).toEqual(Array(PARTITIONS).fill(2 * BATCHES));
    }
  });
});
