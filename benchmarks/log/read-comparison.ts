import * as fs from 'node:fs';
import type { PartitionLog } from '@seatlog/commit-log';
import { batchSizeInBytes, computeBatchCrc } from '@seatlog/kafka-protocol';
import { compare, type Comparison, type ComparisonResult } from '../runner/comparison.ts';
import { temporaryFolder } from '../runner/temporary-folder.ts';
import { fill, firstSegment, openLog } from './log-under-test.ts';

const READ_BYTES = 1024 * 1024;
const LOG_BYTES = 24 * READ_BYTES;

export async function compareReads(
  batchBytes: number,
  source: 'memory' | 'files',
  rounds: number,
): Promise<ComparisonResult> {
  using folder = temporaryFolder('log-read');
  await using opened = openLog(folder.path, { tailCacheBytes: source === 'memory' ? 2 * LOG_BYTES : 0 });
  const { log } = opened;
  await fill(log, LOG_BYTES / READ_BYTES, batchBytes);
  const file = firstSegment(folder.path);
  const comparison = source === 'memory' ? fromMemory(log, batchBytes, file) : fromFiles(log, batchBytes, file);
  return await compare(comparison, rounds);
}

function fromMemory(log: PartitionLog, batchBytes: number, file: string): Comparison {
  const whole = fs.readFileSync(file);
  let position = 0;
  return {
    title: `read 1 MiB of ${batchBytes / 1024} KiB batches from memory (views, no copies)`,
    unitsPerCall: READ_BYTES / 1e6,
    unit: 'MB',
    subjects: [
      { name: 'partition log', work: sequentialReads(log) },
      {
        name: 'copy of 1 MiB',
        work: () => {
          position = (position + READ_BYTES) % LOG_BYTES;
          return Buffer.from(whole.subarray(position, position + READ_BYTES)).length;
        },
      },
    ],
  };
}

function fromFiles(log: PartitionLog, batchBytes: number, file: string): Comparison {
  const descriptor = fs.openSync(file, 'r');
  const buffer = Buffer.allocUnsafeSlow(READ_BYTES);
  let position = 0;
  const pread = (): number => {
    position = (position + READ_BYTES) % LOG_BYTES;
    return fs.readSync(descriptor, buffer, 0, READ_BYTES, position);
  };
  const preadAndCheck = (): number => {
    pread();
    let sum = 0;
    for (let at = 0; at < READ_BYTES; at += batchSizeInBytes(buffer, at)) {
      sum += computeBatchCrc(buffer, at) & 1;
    }
    return sum;
  };
  return {
    title: `read 1 MiB of ${batchBytes / 1024} KiB batches from files (page cache)`,
    unitsPerCall: READ_BYTES / 1e6,
    unit: 'MB',
    subjects: [
      { name: 'partition log, CRC checked', work: sequentialReads(log) },
      { name: 'pread + CRC, pooled buffer', work: preadAndCheck },
      { name: 'pread alone, pooled buffer', work: pread },
    ],
  };
}

function sequentialReads(log: PartitionLog): () => number {
  let offset = 0;
  return () => {
    const read = log.read(offset, { maxBytes: READ_BYTES, upperBound: log.logEndOffset });
    offset = read.nextOffset >= log.logEndOffset ? 0 : read.nextOffset;
    read.release();
    return read.sizeBytes;
  };
}
