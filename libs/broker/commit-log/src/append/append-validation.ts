import {
  batchBaseOffset,
  batchIsControl,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchPartitionLeaderEpoch,
  batchProducerId,
  batchSizeInBytes,
  decodeTransactionMarkerBatch,
  ProtocolError,
  RECORD_BATCH_OVERHEAD,
  setBaseOffset,
  setPartitionLeaderEpoch,
  setLogAppendTime,
} from '@seatlog/kafka-protocol';
import { LogError } from '../log-error.ts';
import type { AppendCallback, AppendOptions, SequenceCheck } from '../partition-log.ts';
import {
  type ProducerStateManager,
  readProducerSequence,
  readTransactionStep,
} from '../producers/producer-state-manager.ts';
import type { QueuedBatch } from './log-writer.ts';
import type { PartitionTail } from '../read/tail-cache.ts';

const MAGIC = 2;

/**
 * Returns null if the bytes are one or more whole batches, judging by their headers. Base offsets are validated only
 * if `hasAssignedOffsets` is set.
 */
export function validateBatches(batches: Uint8Array, hasAssignedOffsets: boolean): LogError | null {
  let position = 0;
  do {
    const remaining = batches.length - position;
    const size = remaining < RECORD_BATCH_OVERHEAD ? 0 : batchSizeInBytes(batches, position);
    const isWhole = size >= RECORD_BATCH_OVERHEAD && size <= remaining && batchMagic(batches, position) === MAGIC;
    if (
      !isWhole ||
      batchLastOffsetDelta(batches, position) < 0 ||
      !hasSafeIntegers(batches, position, hasAssignedOffsets)
    ) {
      return new LogError(
        'BATCH_MALFORMED',
        `no whole record batch at position ${position} of ${batches.length} bytes`,
      );
    }
    position += size;
  } while (position < batches.length);
  return null;
}

/** Offsets, timestamps and producer ids above Number.MAX_SAFE_INTEGER cannot be represented. */
function hasSafeIntegers(batches: Uint8Array, position: number, hasAssignedOffsets: boolean): boolean {
  try {
    if (hasAssignedOffsets) batchBaseOffset(batches, position);
    batchMaxTimestamp(batches, position);
    batchProducerId(batches, position);
    return true;
  } catch (error) {
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

/**
 * Checks the batches against the producer state before any is appended. Returns the first result that is not `next`,
 * or null if there is none. Only the first batch of each run of one producer is checked.
 */
export function checkProducers(
  batches: Uint8Array,
  producers: ProducerStateManager,
  options: AppendOptions,
  nextOffset: number,
): SequenceCheck | null {
  let previousProducer = -1;
  for (let position = 0; position < batches.length; position += batchSizeInBytes(batches, position)) {
    const producerId = batchProducerId(batches, position);
    if (producerId < 0 || producerId === previousProducer) continue;
    previousProducer = producerId;
    const marker = batchIsControl(batches, position) ? decodeTransactionMarkerBatch(batches, position) : null;
    const check =
      marker === null
        ? producers.check(readProducerSequence(batches, position), options)
        : producers.checkMarker(marker, options, nextOffset - 1);
    if (check.outcome !== 'next') return check;
  }
  return null;
}

export function checkContinuity(batches: Uint8Array, nextOffset: number, allowGaps: boolean): LogError | null {
  let expected = nextOffset;
  for (let position = 0; position < batches.length; position += batchSizeInBytes(batches, position)) {
    const baseOffset = batchBaseOffset(batches, position);
    if (baseOffset < expected || (baseOffset > expected && !allowGaps)) {
      return new LogError(
        'BATCH_NOT_CONTIGUOUS',
        `batch starts at offset ${baseOffset}, but the log ends at ${expected}`,
      );
    }
    expected = baseOffset + batchLastOffsetDelta(batches, position) + 1;
  }
  return null;
}

export interface LeaderStamp {
  readonly firstOffset: number;
  readonly leaderEpoch: number;
  /** Null keeps the producers' timestamps. */
  readonly appendTime: number | null;
}

export function stampBatches(batches: Uint8Array, stamp: LeaderStamp): void {
  let offset = stamp.firstOffset;
  for (let position = 0; position < batches.length; position += batchSizeInBytes(batches, position)) {
    setBaseOffset(batches, position, offset);
    setPartitionLeaderEpoch(batches, position, stamp.leaderEpoch);
    if (stamp.appendTime !== null) setLogAppendTime(batches, position, stamp.appendTime);
    offset += batchLastOffsetDelta(batches, position) + 1;
  }
}

/** Queues the batches, which have their final offsets, and returns the last offset. */
export function queueBatches(
  batches: Uint8Array,
  tail: PartitionTail,
  producers: ProducerStateManager,
  done: AppendCallback,
  queue: { enqueue(batch: QueuedBatch): void },
): number {
  let lastOffset = -1;
  for (let position = 0; position < batches.length;) {
    const size = batchSizeInBytes(batches, position);
    const batch = size === batches.length ? batches : batches.subarray(position, position + size);
    const baseOffset = batchBaseOffset(batch);
    lastOffset = baseOffset + batchLastOffsetDelta(batch);
    position += size;
    const block = tail.append(batch, baseOffset, lastOffset + 1);
    queue.enqueue({
      block,
      start: block.usedBytes - size,
      size,
      baseOffset,
      lastOffset,
      maxTimestamp: batchMaxTimestamp(batch),
      leaderEpoch: batchPartitionLeaderEpoch(batch),
      producer: producers.stage(batch, 0),
      transactionStep: readTransactionStep(batch, 0),
      done: position === batches.length ? done : null,
    });
  }
  return lastOffset;
}
