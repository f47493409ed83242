/**
 * Finds offsets by timestamp for ListOffsets. The log returns the matching batch, and the record is then found inside
 * it, compressed or not. A result is never before the log start offset, which may be in the middle of a batch, and
 * always below the bound up to which the client may read.
 */
import type { LocatedBatch } from '@seatlog/commit-log';
import { RecordCursor } from '@seatlog/kafka-protocol';
import type { ReadablePartition } from './readable-partition.ts';

export interface TimedOffset {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

/** Kafka's special timestamps. */
export const LATEST_TIMESTAMP = -1;
export const EARLIEST_TIMESTAMP = -2;
export const MAX_TIMESTAMP = -3;
export const EARLIEST_LOCAL_TIMESTAMP = -4;
export const LATEST_TIERED_TIMESTAMP = -5;
export const EARLIEST_PENDING_UPLOAD_TIMESTAMP = -6;

/** Kafka's response if there is no such record. */
export const NO_OFFSET: TimedOffset = { offset: -1, timestamp: -1, leaderEpoch: -1 };

/** `timestamp` may be one of the special values above. Throws `LogError` if the log cannot be read. */
export function offsetForTimestamp(partition: ReadablePartition, timestamp: number, bound: number): TimedOffset {
  switch (timestamp) {
    case LATEST_TIMESTAMP:
      return { offset: bound, timestamp: -1, leaderEpoch: partition.log.latestLeaderEpoch };
    case EARLIEST_TIMESTAMP:
    case EARLIEST_LOCAL_TIMESTAMP:
      return earliest(partition);
    case LATEST_TIERED_TIMESTAMP:
    case EARLIEST_PENDING_UPLOAD_TIMESTAMP:
      return NO_OFFSET;
    case MAX_TIMESTAMP:
      return latestRecord(partition, bound);
    default:
      return firstRecordSince(partition, timestamp, bound);
  }
}

function firstRecordSince(partition: ReadablePartition, timestamp: number, bound: number): TimedOffset {
  const { log, logStartOffset } = partition;
  let from = logStartOffset;
  for (;;) {
    const found = log.findByTimestamp(timestamp, bound, from);
    if (found === null) return NO_OFFSET;
    const record = visibleRecords(found, logStartOffset, bound).find((each) => each.timestamp >= timestamp);
    if (record !== undefined) return record;
    // The matching record is outside the readable range.
    from = found.lastOffset + 1;
  }
}

function latestRecord(partition: ReadablePartition, bound: number): TimedOffset {
  const { log, logStartOffset } = partition;
  let latest = NO_OFFSET;
  const isBetter = (timestamp: number, offset: number): boolean =>
    timestamp > latest.timestamp || (timestamp === latest.timestamp && offset < latest.offset);
  const ranges = [{ from: logStartOffset, to: bound }];
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    const found = log.findMaxTimestamp(range.to, range.from);
    if (found === null || !isBetter(found.maxTimestamp, found.baseOffset)) continue;
    for (const record of visibleRecords(found, logStartOffset, bound)) {
      if (isBetter(record.timestamp, record.offset)) latest = record;
    }
    if (latest.timestamp === found.maxTimestamp && latest.offset <= found.lastOffset) continue;
    // The record with the batch's largest timestamp is outside the readable range, or compaction has removed it.
    ranges.push({ from: found.lastOffset + 1, to: range.to }, { from: range.from, to: found.baseOffset });
  }
  return latest;
}

function earliest(partition: ReadablePartition): TimedOffset {
  const offset = partition.logStartOffset;
  const entry = partition.log.leaderEpochs.findLast(({ startOffset }) => startOffset <= offset);
  return { offset, timestamp: -1, leaderEpoch: entry?.epoch ?? -1 };
}

function visibleRecords(found: LocatedBatch, logStartOffset: number, bound: number): readonly TimedOffset[] {
  const records: TimedOffset[] = [];
  const cursor = new RecordCursor(found.batch);
  while (cursor.next()) {
    const { offset, timestamp } = cursor;
    if (offset >= logStartOffset && offset < bound) {
      records.push({ offset, timestamp, leaderEpoch: found.leaderEpoch });
    }
  }
  return records;
}
