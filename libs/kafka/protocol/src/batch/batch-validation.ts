/**
 * Validates the records of one partition in a Produce request before they are appended: the header, the checksum, and
 * the framing of each record. Compressed batches are decompressed, because consumers could never get past a batch that
 * they cannot read.
 */
import { isKnownCompression, validateCompressed } from '../compression/codec.ts';
import { ErrorCode } from '../error-table.ts';
import { ProtocolError } from '../protocol-error.ts';
import {
  BASE_OFFSET_OFFSET,
  BASE_TIMESTAMP_OFFSET,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCompression,
  batchHasDeleteHorizon,
  batchHasLogAppendTime,
  batchIsControl,
  batchIsTransactional,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  CURRENT_MAGIC_VALUE,
  MAX_TIMESTAMP_OFFSET,
  PRODUCER_ID_OFFSET,
  readInt32,
  RECORD_BATCH_OVERHEAD,
} from './batch-header.ts';
import { isBatchCrcValid } from './batch-scan.ts';
import { RecordCursor } from './record-cursor.ts';

const MAX_SAFE_HIGH = 0x1f_ffff;

/**
 * Maximum size of the decompressed records, as a multiple of `maxBatchBytes`. Without it, a batch of some kilobytes
 * could block the event loop for a tenth of a second.
 */
export const MAX_EXPANSION = 16;

/** Maximum number of records that a response names. A compressed batch can contain a million invalid ones. */
const MAX_RECORD_ERRORS = 10_000;

export interface BatchRules {
  /** `message.max.bytes` of the topic: maximum size of the batch as received, so after compression. */
  readonly maxBatchBytes: number;
  /** False for Produce requests below version 7. */
  readonly allowZstd: boolean;
  /** True for topics with `cleanup.policy=compact`, which need a key in every record. */
  readonly requireKeys: boolean;
  /**
   * Current time in epoch milliseconds. Omit it if the log assigns the timestamps; those of the producer are then not
   * compared.
   */
  readonly now?: number;
  /** `message.timestamp.after.max.ms`. */
  readonly maxTimestampAheadMs?: number;
  /** `message.timestamp.before.max.ms`. */
  readonly maxTimestampBehindMs?: number;
}

/** A record that caused the rejection of its batch (KIP-467). */
export interface RecordError {
  /** Index of the record in its batch. */
  readonly batchIndex: number;
  readonly batchIndexErrorMessage: string;
}

export interface BatchProblem {
  readonly errorCode: number;
  readonly reason: string;
  readonly recordErrors: readonly RecordError[];
}

export function validateBatch(bytes: Uint8Array, rules: BatchRules): BatchProblem | null {
  return (
    validateSize(bytes, rules) ??
    validateCompression(bytes, rules) ??
    validateCrc(bytes) ??
    validateHeader(bytes) ??
    validateRecords(bytes, rules) ??
    validateTimestamps(bytes, rules)
  );
}

function problem(errorCode: number, reason: string, recordErrors: readonly RecordError[] = []): BatchProblem {
  return { errorCode, reason, recordErrors };
}

function recordProblem(errorCode: number, recordErrors: readonly RecordError[]): BatchProblem {
  const [first] = recordErrors;
  const others = recordErrors.length > 1 ? ' More records are invalid.' : '';
  return problem(errorCode, `${first?.batchIndexErrorMessage}${others}`, recordErrors);
}

function validateSize(bytes: Uint8Array, rules: BatchRules): BatchProblem | null {
  if (bytes.length === 0) {
    return problem(
      ErrorCode.INVALID_RECORD,
      'Produce requests must contain exactly one batch per partition, but there is none.',
    );
  }
  if (bytes.length < RECORD_BATCH_OVERHEAD) {
    return problem(
      ErrorCode.INVALID_RECORD,
      `The batch is shorter than a batch header, which has ${RECORD_BATCH_OVERHEAD} bytes.`,
    );
  }
  const magic = batchMagic(bytes);
  if (magic !== CURRENT_MAGIC_VALUE) {
    const isKnown = magic >= 0 && magic < CURRENT_MAGIC_VALUE;
    return problem(
      isKnown ? ErrorCode.INVALID_RECORD : ErrorCode.CORRUPT_MESSAGE,
      `Magic ${magic} is not supported; use record format ${CURRENT_MAGIC_VALUE}.`,
    );
  }
  const size = batchSizeInBytes(bytes);
  if (size > rules.maxBatchBytes) {
    return problem(ErrorCode.MESSAGE_TOO_LARGE, `The batch has ${size} bytes; the maximum is ${rules.maxBatchBytes}.`);
  }
  if (size < RECORD_BATCH_OVERHEAD) {
    return problem(ErrorCode.CORRUPT_MESSAGE, `The batch size of ${size} bytes is smaller than the batch header.`);
  }
  if (size > bytes.length) {
    return problem(
      ErrorCode.INVALID_RECORD,
      `The batch size is ${size} bytes, but only ${bytes.length} bytes were received.`,
    );
  }
  if (size < bytes.length) {
    return problem(
      ErrorCode.INVALID_RECORD,
      'Produce requests must contain exactly one batch per partition, but there are more.',
    );
  }
  return null;
}

function validateCompression(bytes: Uint8Array, rules: BatchRules): BatchProblem | null {
  const compression = batchCompression(bytes);
  if (!isKnownCompression(compression)) {
    return problem(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, `Unknown compression type ${compression}.`);
  }
  if (compression === 4 && !rules.allowZstd) {
    return problem(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, 'zstd compression requires Produce version 7 or higher.');
  }
  return null;
}

function validateCrc(bytes: Uint8Array): BatchProblem | null {
  if (isBatchCrcValid(bytes)) return null;
  return problem(ErrorCode.CORRUPT_MESSAGE, 'The checksum of the batch does not match its contents.');
}

function validateHeader(bytes: Uint8Array): BatchProblem | null {
  const invalid = (reason: string): BatchProblem => problem(ErrorCode.INVALID_RECORD, reason);
  if (!isSafeInt64(bytes, BASE_OFFSET_OFFSET) || batchBaseOffset(bytes) !== 0) {
    return invalid('The base offset of a produced batch must be 0.');
  }
  const count = batchRecordCount(bytes);
  if (count <= 0) return invalid(`Invalid record count ${count}.`);
  const lastOffsetDelta = batchLastOffsetDelta(bytes);
  if (lastOffsetDelta + 1 !== count) {
    return invalid(`The batch has ${count} records, but its last offset delta is ${lastOffsetDelta}.`);
  }
  if (batchIsControl(bytes)) return invalid('Clients are not allowed to write control batches.');
  if (batchHasDeleteHorizon(bytes)) return invalid('Clients are not allowed to set a delete horizon.');
  if (!isSafeInt64(bytes, PRODUCER_ID_OFFSET)) return invalid('The producer id is out of range.');
  const producerId = batchProducerId(bytes);
  if (producerId >= 0 && batchBaseSequence(bytes) < 0) {
    return invalid(`The batch has producer id ${producerId} but no sequence number.`);
  }
  if (producerId < 0 && batchIsTransactional(bytes)) {
    return invalid('A transactional batch must have a producer id.');
  }
  return null;
}

function validateTimestamps(bytes: Uint8Array, rules: BatchRules): BatchProblem | null {
  const invalid = (reason: string): BatchProblem => problem(ErrorCode.INVALID_TIMESTAMP, reason);
  if (batchHasLogAppendTime(bytes)) return invalid('Producers must not set the timestamp type to LogAppendTime.');
  if (!isSafeInt64(bytes, BASE_TIMESTAMP_OFFSET) || !isSafeInt64(bytes, MAX_TIMESTAMP_OFFSET)) {
    return invalid('A timestamp is out of range.');
  }
  if (isTimestampInRange(batchMaxTimestamp(bytes), rules) && isTimestampInRange(batchBaseTimestamp(bytes), rules)) {
    return null;
  }
  const recordErrors: RecordError[] = [];
  const cursor = new RecordCursor(bytes, 0, rules.maxBatchBytes * MAX_EXPANSION);
  for (let batchIndex = 0; cursor.next(); batchIndex += 1) {
    if (isTimestampInRange(cursor.timestamp, rules)) continue;
    const { now, maxTimestampAheadMs, maxTimestampBehindMs } = rules;
    const range = `up to ${maxTimestampBehindMs} ms before and ${maxTimestampAheadMs} ms after ${now}`;
    const message = `Timestamp ${cursor.timestamp} of record ${batchIndex} is out of range: ${range}.`;
    recordErrors.push({ batchIndex, batchIndexErrorMessage: message });
    if (recordErrors.length === MAX_RECORD_ERRORS) break;
  }
  return recordErrors.length === 0
    ? invalid('The timestamps in the header of the batch are out of range.')
    : recordProblem(ErrorCode.INVALID_TIMESTAMP, recordErrors);
}

function isTimestampInRange(timestamp: number, rules: BatchRules): boolean {
  const { now, maxTimestampAheadMs = Infinity, maxTimestampBehindMs = Infinity } = rules;
  return (
    now === undefined ||
    timestamp < 0 ||
    Math.abs(timestamp - now) <= (timestamp > now ? maxTimestampAheadMs : maxTimestampBehindMs)
  );
}

function validateRecords(bytes: Uint8Array, rules: BatchRules): BatchProblem | null {
  try {
    const cursor = new RecordCursor(bytes, 0, rules.maxBatchBytes * MAX_EXPANSION);
    const compression = batchCompression(bytes);
    if (compression !== 0) validateCompressed(compression, bytes.subarray(RECORD_BATCH_OVERHEAD), cursor.bytes);
    let recordErrors: RecordError[] | null = null;
    for (let expected = 0; cursor.next(); expected++) {
      cursor.validateHeaders();
      let message: string;
      // Kafka writes an uncompressed batch with wrong deltas unchanged, so franz-go's TestIssue1281 fails only here.
      if (cursor.offsetDelta !== expected) {
        message = `Record ${expected} of the batch has offset delta ${cursor.offsetDelta}.`;
      } else if (rules.requireKeys && cursor.keyLength < 0) {
        message = `Record ${expected} has no key, but the topic is compacted.`;
      } else {
        continue;
      }
      recordErrors ??= [];
      recordErrors.push({ batchIndex: expected, batchIndexErrorMessage: message });
      if (recordErrors.length === MAX_RECORD_ERRORS) break;
    }
    return recordErrors === null ? null : recordProblem(ErrorCode.INVALID_RECORD, recordErrors);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const isTooLarge = error.code === 'DECOMPRESSED_TOO_LARGE';
    // Producers retry CORRUPT_MESSAGE, but the checksum is valid, so that a retry would send the same bytes.
    return problem(isTooLarge ? ErrorCode.MESSAGE_TOO_LARGE : ErrorCode.INVALID_RECORD, `${error.message}.`);
  }
}

function isSafeInt64(bytes: Uint8Array, at: number): boolean {
  const high = readInt32(bytes, at);
  if (high >= -MAX_SAFE_HIGH && high <= MAX_SAFE_HIGH) return true;
  // With this upper half, only −2^53 itself is out of range.
  return high === -MAX_SAFE_HIGH - 1 && readInt32(bytes, at + 4) !== 0;
}
