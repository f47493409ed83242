/** Reads the log and the checkpoints from the files alone, so that it also works for a broker that was killed. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  batchBaseOffset,
  batchesIn,
  batchLastOffset,
  batchPartitionLeaderEpoch,
  batchRecordCount,
  decodeRecords,
} from '@seatlog/kafka-protocol';
import { segmentFiles } from '../../faults/replica-logs.ts';

export interface DumpedRecord {
  readonly offset: number;
  readonly value: string;
}

export interface DumpedBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly count: number;
  readonly leaderEpoch: number;
  readonly records: readonly DumpedRecord[];
}

export function logBytes(partitionFolder: string): Buffer {
  return Buffer.concat(segmentFiles(partitionFolder, 'log').map((file) => readFileSync(file)));
}

/** Decodes all complete batches. A batch that is still being written is omitted. */
export function dumpLog(partitionFolder: string): readonly DumpedBatch[] {
  return Array.from(batchesIn(logBytes(partitionFolder)), dumpBatch);
}

function dumpBatch(bytes: Uint8Array): DumpedBatch {
  const records = [...decodeRecords(bytes)].map((record) => ({
    offset: record.offset,
    value: Buffer.from(record.value ?? []).toString(),
  }));
  return {
    baseOffset: batchBaseOffset(bytes, 0),
    lastOffset: batchLastOffset(bytes, 0),
    count: batchRecordCount(bytes, 0),
    leaderEpoch: batchPartitionLeaderEpoch(bytes, 0),
    records,
  };
}

export const valuesOf = (batches: readonly DumpedBatch[]): readonly string[] =>
  batches.flatMap(({ records }) => records.map(({ value }) => value));

export function dumpLines(batches: readonly DumpedBatch[]): readonly string[] {
  return batches.flatMap(({ baseOffset, lastOffset, count, leaderEpoch, records }) => [
    `batch offsets ${baseOffset}-${lastOffset} (count ${count}) partitionLeaderEpoch=${leaderEpoch}`,
    ...records.map(({ offset, value }) => `  offset ${offset}: ${value}`),
  ]);
}

/**
 * Returns `leader-epoch-checkpoint` in one line: version, count, then each epoch with its start offset. Empty if there
 * is no file.
 */
export function readEpochFile(partitionFolder: string): string {
  return readLines(join(partitionFolder, 'leader-epoch-checkpoint')).join(' ');
}

export function readHighWatermark(logDirectory: string, topic: string, partition: number): number | null {
  const lines = readLines(join(logDirectory, 'replication-offset-checkpoint'));
  const own = lines.map((line) => line.split(' ')).find(([name, index]) => name === topic && index === `${partition}`);
  return own?.[2] === undefined ? null : Number(own[2]);
}

function readLines(file: string): readonly string[] {
  return existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split('\n') : [];
}
