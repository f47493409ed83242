import { LogError } from '@seatlog/commit-log';
import {
  batchBaseOffset,
  batchesIn,
  batchIsControl,
  batchIsTransactional,
  batchProducerId,
  ErrorCode,
  RecordCursor,
} from '@seatlog/kafka-protocol';
import type { ReadablePartition } from '../replicas/readable-partition.ts';
import type { BrokerServices } from '../requests/services.ts';
import { type ClassicRequestOf, type ClassicResponse, encodeClassicRecord } from './classic-codec.ts';
import { statusOf } from './classic-status.ts';

/** Limits one read and one response, because converting records blocks the event loop. */
const MAX_BYTES = 1024 * 1024;

/**
 * Returns committed records from the offset on, and at least one if there is one (H4). The response cannot move the
 * client past aborted records, so this reads on until it finds a record, one slice per turn of the event loop.
 */
export async function fetchRecords(
  { replicas, metrics, turns }: BrokerServices,
  request: ClassicRequestOf<'fetch'>,
): Promise<ClassicResponse> {
  const failure = (errorCode: number): ClassicResponse => ({ type: 'fetch', status: statusOf(errorCode), records: [] });
  metrics.fetchRequests += 1;
  try {
    for (let { offset } = request; ; await new Promise<void>((resolve) => turns.defer(resolve))) {
      const { partition, errorCode } = replicas.leaderPartition(request.topic, request.partition);
      if (partition === undefined || errorCode !== ErrorCode.NONE) return failure(errorCode);
      const { records, nextOffset } = readSlice(partition, offset, Math.min(request.maxBytes, MAX_BYTES));
      if (records.length > 0 || nextOffset === offset) return { type: 'fetch', status: statusOf(errorCode), records };
      offset = nextOffset;
    }
  } catch (error) {
    if (error instanceof LogError) return failure(error.kafkaErrorCode);
    throw error;
  }
}

function readSlice(
  partition: ReadablePartition,
  offset: number,
  maxBytes: number,
): { records: Uint8Array[]; nextOffset: number } {
  const read = partition.read(offset, { maxBytes: MAX_BYTES, bound: 'last-stable' });
  const slice = { records: [] as Uint8Array[], nextOffset: read.nextOffset };
  try {
    const aborted = partition.log.abortedTransactions(offset, read.nextOffset);
    const isAborted = (batch: Uint8Array): boolean => {
      const at = batchBaseOffset(batch);
      return aborted.some(
        ({ producerId, firstOffset, lastOffset }) =>
          firstOffset <= at && at < lastOffset && producerId === batchProducerId(batch),
      );
    };
    let sizeBytes = 0;
    for (const batch of read.records.flatMap((bytes) => [...batchesIn(bytes)])) {
      if (batchIsControl(batch) || (batchIsTransactional(batch) && isAborted(batch))) continue;
      for (const cursor = new RecordCursor(batch); cursor.next();) {
        if (cursor.offset < offset) continue;
        const record = encodeClassicRecord(cursor.offset, cursor.timestamp, {
          key: cursor.key(),
          value: cursor.value(),
        });
        sizeBytes += record.length;
        if (sizeBytes > maxBytes && slice.records.length > 0) return slice;
        slice.records.push(record);
      }
    }
    return slice;
  } finally {
    read.release();
  }
}
