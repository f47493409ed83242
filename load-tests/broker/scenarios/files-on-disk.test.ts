import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MemoryRecordsBuilder, setBaseOffset, setPartitionLeaderEpoch } from '@seatlog/kafka-protocol';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { dumpLines, dumpLog, readEpochFile, readHighWatermark, valuesOf } from './files-on-disk.ts';

function batch(baseOffset: number, leaderEpoch: number, values: readonly string[]): Uint8Array {
  const writer = new MemoryRecordsBuilder();
  for (const value of values) writer.append(1, null, value, undefined);
  const bytes = Uint8Array.from(writer.build({}));
  setBaseOffset(bytes, 0, baseOffset);
  setPartitionLeaderEpoch(bytes, 0, leaderEpoch);
  return bytes;
}

describe('a dumped log', () => {
  it('contains all segments, up to the last complete batch', () => {
    const folder = folderOfTest();
    const torn = batch(3, 1, ['new-2']).subarray(0, 40);
    writeFileSync(join(folder, '00000000000000000000.log'), batch(0, 0, ['ok-1', 'ok-2']));
    writeFileSync(join(folder, '00000000000000000002.log'), Buffer.concat([batch(2, 1, ['new-1']), torn]));
    const batches = dumpLog(folder);
    expect(valuesOf(batches)).toEqual(['ok-1', 'ok-2', 'new-1']);
    expect(dumpLines(batches)).toEqual([
      'batch offsets 0-1 (count 2) partitionLeaderEpoch=0',
      '  offset 0: ok-1',
      '  offset 1: ok-2',
      'batch offsets 2-2 (count 1) partitionLeaderEpoch=1',
      '  offset 2: new-1',
    ]);
  });
});

describe('checkpoint files', () => {
  it('return the epochs in one line, and nothing without a file', () => {
    const folder = folderOfTest();
    expect(readEpochFile(folder)).toBe('');
    writeFileSync(join(folder, 'leader-epoch-checkpoint'), '0\n2\n0 0\n1 10\n');
    expect(readEpochFile(folder)).toBe('0 2 0 0 1 10');
  });

  it('return the high watermark of one partition', () => {
    const folder = folderOfTest();
    expect(readHighWatermark(folder, 'rep', 0)).toBeNull();
    writeFileSync(join(folder, 'replication-offset-checkpoint'), '0\n2\nother 0 5\nrep 0 18\n');
    expect(readHighWatermark(folder, 'rep', 0)).toBe(18);
    expect(readHighWatermark(folder, 'rep', 1)).toBeNull();
  });
});
