/** Reads the log from the files alone, so that it also works for a broker that was killed. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  batchBaseOffset,
  batchLastOffset,
  batchPartitionLeaderEpoch,
  batchRecordCount,
  batchSizeInBytes,
  decodeRecords,
} from '@seatlog/kafka-protocol';

/** Base offset and length, which are needed to find the next batch. */
const PREFIX_BYTES = 12;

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
  const segments = readdirSync(partitionFolder)
    .filter((name) => /^\d{20}\.log$/.test(name))
    .sort();
  return Buffer.concat(segments.map((name) => readFileSync(join(partitionFolder, name))));
}

/** Decodes all complete batches. A batch that is still being written is omitted. */
export function dumpLog(partitionFolder: string): readonly DumpedBatch[] {
  const bytes = logBytes(partitionFolder);
  const batches: DumpedBatch[] = [];
  for (let position = 0; position + PREFIX_BYTES <= bytes.length; ) {
    const size = batchSizeInBytes(bytes, position);
    if (size <= 0 || position + size > bytes.length) break;
    batches.push(dumpBatch(bytes.subarray(position, position + size)));
    position += size;
  }
  return batches;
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
