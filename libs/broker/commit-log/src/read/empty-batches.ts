/**
 * Hides the empty batches that compaction keeps for replicas (C9). Kafka keeps fewer of them, and some clients fail on
 * two in a row. A consumer gets one only if nothing else can be returned, because it must be able to pass them (C18).
 */
import { batchesIn, batchLastOffset, batchRecordCount } from '@seatlog/kafka-protocol';
import type { LogRead } from '../partition-log.ts';

/** Limits the work of one fetch in a long run of empty batches. */
const MAX_READS = 16;

/** `readFrom` must not return file regions. */
export function readWithoutEmptyBatches(offset: number, readFrom: (offset: number) => LogRead): LogRead {
  let read = readFrom(offset);
  for (let reads = 1; read.sizeBytes > 0; reads++) {
    const batches = read.records.flatMap((bytes) => [...batchesIn(bytes)]);
    const filled = batches.filter((batch) => batchRecordCount(batch) > 0);
    if (filled.length === batches.length) break;
    if (filled.length > 0) return narrow(read, filled);
    const next = reads < MAX_READS ? readFrom(read.nextOffset) : null;
    if (next === null || next.sizeBytes === 0) return narrow(read, batches.slice(-1));
    read.release();
    read = next;
  }
  return read;
}

function narrow(read: LogRead, records: readonly Uint8Array[]): LogRead {
  const sizeBytes = records.reduce((sum, { length }) => sum + length, 0);
  return {
    records,
    sizeBytes,
    nextOffset: batchLastOffset(records.at(-1) as Uint8Array) + 1,
    cachedBytes: Math.min(read.cachedBytes, sizeBytes),
    release: () => read.release(),
  };
}
