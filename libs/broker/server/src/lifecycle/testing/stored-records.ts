import assert from 'node:assert/strict';
import {
  batchBaseOffset,
  batchBaseSequence,
  batchesIn,
  batchPartitionLeaderEpoch,
  batchProducerId,
  decodeRecords,
  isBatchCrcValid,
} from '@seatlog/kafka-protocol';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';

/** Key and value have one character for each byte. */
export interface StoredRecord {
  readonly key: string;
  readonly value: string;
  readonly epoch: number;
  /** -1 without idempotence. */
  readonly producerId: number;
  readonly sequence: number;
}

/**
 * Returns the records that the replica has from `start` to `end`, which is exclusive, by offset. Their checksums must be
 * valid, and the leader epochs of the log must describe them.
 */
export function recordsOf(replica: ReadablePartition, start: number, end: number): Map<number, StoredRecord> {
  const { topic, index, log } = replica;
  const records = new Map<number, StoredRecord>();
  const upperBound = Math.min(end, log.logEndOffset);
  const first = Math.max(start, log.logStartOffset);
  for (let from = first; from < upperBound;) {
    const read = replica.read(from, { maxBytes: 100 * (upperBound - from), bound: 'log-end' });
    const bytes = Buffer.concat(read.records);
    read.release();
    for (const batch of batchesIn(bytes)) {
      assert(isBatchCrcValid(batch), `a log has only valid batches: ${topic}-${index}`);
      const [epoch, producerId] = [batchPartitionLeaderEpoch(batch), batchProducerId(batch)];
      for (const { offset, key, value } of decodeRecords(batch)) {
        if (offset < first || offset >= upperBound) continue;
        const known = log.leaderEpochs.findLast(({ startOffset }) => startOffset <= offset)?.epoch;
        assert(known === epoch, `a log knows the epochs of its records: offset ${offset} of ${topic}-${index}`);
        const sequence = batchBaseSequence(batch) + offset - batchBaseOffset(batch);
        records.set(offset, { key: textOf(key), value: textOf(value), epoch, producerId, sequence });
      }
    }
    assert(read.nextOffset > from, `a log can be read to its end: offset ${from} of ${topic}-${index}`);
    from = read.nextOffset;
  }
  return records;
}

function textOf(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString('latin1');
}
