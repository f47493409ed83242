/**
 * Iterates over the records of one batch without an object per record: `next()` advances the cursor, whose fields then
 * locate key, value and headers. Validates every length and throws RECORD_CORRUPT if the records do not fill the batch
 * exactly. Decompresses a compressed batch once, up to `maxDecompressedBytes`.
 *
 *     const cursor = new RecordCursor(batch);
 *     while (cursor.next()) seen.add(cursor.offset);
 */
import { ByteReader, decodeUtf8 } from '../byte-reader.ts';
import { decompress } from '../compression/codec.ts';
import { MAX_VARLONG_BYTES } from '../limits.ts';
import { ProtocolError } from '../protocol-error.ts';
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchCompression,
  batchHasLogAppendTime,
  batchMaxTimestamp,
  batchRecordCount,
  batchSizeInBytes,
  RECORD_BATCH_OVERHEAD,
} from './batch-header.ts';

const TWO_POW_32 = 0x1_0000_0000;

export interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}

const DEFAULT_MAX_DECOMPRESSED_BYTES = 64 * 1024 * 1024;

/** Size of the smallest record: seven fields of one byte. */
const MIN_RECORD_BYTES = 7;

const NO_HEADERS: readonly RecordHeader[] = Object.freeze([]);

export class RecordCursor {
  /** The bytes that the positions below refer to: the batch itself, or its decompressed records. */
  readonly bytes: Uint8Array;
  readonly recordCount: number;

  offset = -1;
  offsetDelta = -1;
  timestamp = -1;
  keyStart = 0;
  /** −1 for null. */
  keyLength = -1;
  valueStart = 0;
  /** −1 for null. */
  valueLength = -1;
  headersStart = 0;
  recordEnd = 0;

  readonly #end: number;
  readonly #baseOffset: number;
  readonly #baseTimestamp: number;
  /** Timestamp of all records if the log assigned it, otherwise −1. */
  readonly #appendTime: number;
  #at: number;
  #index = 0;

  constructor(batch: Uint8Array, position = 0, maxDecompressedBytes: number = DEFAULT_MAX_DECOMPRESSED_BYTES) {
    const size = batch.length - position < RECORD_BATCH_OVERHEAD ? 0 : batchSizeInBytes(batch, position);
    if (size < RECORD_BATCH_OVERHEAD || size > batch.length - position) {
      throw corrupt(`invalid batch size of ${size} bytes, ${batch.length - position} bytes remaining`);
    }
    const start = position + RECORD_BATCH_OVERHEAD;
    const compression = batchCompression(batch, position);
    if (compression === 0) {
      this.bytes = batch;
      this.#at = start;
      this.#end = position + size;
    } else {
      this.bytes = decompress(compression, batch.subarray(start, position + size), maxDecompressedBytes);
      this.#at = 0;
      this.#end = this.bytes.length;
    }
    this.recordCount = batchRecordCount(batch, position);
    if (this.recordCount < 0 || this.recordCount * MIN_RECORD_BYTES > this.#end - this.#at) {
      throw corrupt(`${this.recordCount} records do not fit into ${this.#end - this.#at} bytes`);
    }
    this.#baseOffset = batchBaseOffset(batch, position);
    this.#baseTimestamp = batchBaseTimestamp(batch, position);
    this.#appendTime = batchHasLogAppendTime(batch, position) ? batchMaxTimestamp(batch, position) : -1;
  }

  next(): boolean {
    if (this.#index === this.recordCount) {
      if (this.#at !== this.#end) throw corrupt(`${this.#end - this.#at} unexpected bytes after the last record`);
      return false;
    }
    this.#index++;
    const length = this.#varint();
    const end = this.#at + length;
    if (length < 0 || end > this.#end) throw corrupt(`record of ${length} bytes exceeds the batch`);
    this.recordEnd = end;
    // Skip the attributes: one byte, unused.
    this.#at++;
    const timestampDelta = this.#varlong();
    this.timestamp = this.#appendTime === -1 ? this.#baseTimestamp + timestampDelta : this.#appendTime;
    this.offsetDelta = this.#varint();
    this.offset = this.#baseOffset + this.offsetDelta;
    this.keyLength = this.#varint();
    this.keyStart = this.#at;
    if (this.keyLength > 0) this.#at += this.keyLength;
    if (this.keyLength < -1 || this.#at > end) throw corrupt(`invalid key length ${this.keyLength}`);
    this.valueLength = this.#varint();
    this.valueStart = this.#at;
    if (this.valueLength > 0) this.#at += this.valueLength;
    if (this.valueLength < -1 || this.#at >= end) throw corrupt(`invalid value length ${this.valueLength}`);
    this.headersStart = this.#at;
    this.#at = end;
    return true;
  }

  key(): Uint8Array | null {
    if (this.keyLength < 0) return null;
    return this.bytes.subarray(this.keyStart, this.keyStart + this.keyLength);
  }

  value(): Uint8Array | null {
    if (this.valueLength < 0) return null;
    return this.bytes.subarray(this.valueStart, this.valueStart + this.valueLength);
  }

  headers(): readonly RecordHeader[] {
    return decodeHeaders(this.bytes, this.headersStart, this.recordEnd);
  }

  /** Throws RECORD_CORRUPT unless the headers fill the rest of the record. Unlike `headers()`, it allocates nothing. */
  validateHeaders(): void {
    const end = this.recordEnd;
    this.#at = this.headersStart;
    let remaining = this.#varint();
    for (; remaining > 0 && this.#at < end; remaining--) {
      const keyLength = this.#varint();
      if (keyLength < 0) throw corrupt('header key must not be null');
      this.#at += keyLength;
      const valueLength = this.#varint();
      if (valueLength < -1) throw corrupt(`invalid length ${valueLength} of a header`);
      if (valueLength > 0) this.#at += valueLength;
    }
    if (remaining !== 0 || this.#at !== end) throw corrupt('the headers do not fill their record');
  }

  #varint(): number {
    const byte = this.bytes[this.#at] as number;
    if (byte < 0x80 && this.#at < this.#end) {
      this.#at++;
      return (byte >>> 1) ^ -(byte & 1);
    }
    return this.#longVarint();
  }

  #longVarint(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      if (this.#at >= this.#end) throw corrupt('record is truncated');
      const byte = this.bytes[this.#at++] as number;
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) {
        if (shift === 28 && byte > 0x0f) break;
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw corrupt('varint exceeds 32 bits');
  }

  #varlong(): number {
    const byte = this.bytes[this.#at] as number;
    if (byte < 0x80 && this.#at < this.#end) {
      this.#at++;
      return (byte >>> 1) ^ -(byte & 1);
    }
    return this.#longVarlong();
  }

  #longVarlong(): number {
    let low = 0;
    let high = 0;
    for (let i = 0; i < MAX_VARLONG_BYTES; i++) {
      if (this.#at >= this.#end) throw corrupt('record is truncated');
      const byte = this.bytes[this.#at++] as number;
      const bits = byte & 0x7f;
      if (i < 4) low |= bits << (7 * i);
      else if (i === 4) {
        low |= bits << 28;
        high = bits >>> 4;
      } else high |= bits << (7 * i - 32);
      if (byte < 0x80) {
        if (i === MAX_VARLONG_BYTES - 1 && byte > 1) break;
        return unzigzag64(low, high);
      }
    }
    throw corrupt('varint exceeds 64 bits');
  }
}

export function decodeHeaders(bytes: Uint8Array, start: number, end: number): readonly RecordHeader[] {
  if (end - start === 1 && bytes[start] === 0) return NO_HEADERS;
  const reader = new ByteReader(bytes, start, end);
  const count = reader.varint();
  // A header has at least two bytes: the lengths of key and value.
  reader.checkElements(count, 2, true);
  const headers = new Array<RecordHeader>(count);
  for (let i = 0; i < count; i++) {
    const keyLength = reader.varint();
    if (keyLength < 0) throw corrupt('header key must not be null');
    const keyStart = reader.advance(keyLength);
    const key = decodeUtf8(bytes, keyStart, keyStart + keyLength);
    const valueLength = reader.varint();
    headers[i] = { key, value: valueLength === -1 ? null : reader.view(valueLength) };
  }
  if (reader.remaining !== 0) throw corrupt(`${reader.remaining} unexpected bytes after the headers`);
  return headers;
}

function corrupt(reason: string): ProtocolError {
  return new ProtocolError('RECORD_CORRUPT', reason);
}

function unzigzag64(low: number, high: number): number {
  const sign = -(low & 1);
  const valueLow = ((low >>> 1) | (high << 31)) ^ sign;
  const valueHigh = (high >>> 1) ^ sign;
  const value = valueHigh * TWO_POW_32 + (valueLow >>> 0);
  if (!Number.isSafeInteger(value)) {
    throw new ProtocolError('INT64_OUT_OF_RANGE', '64-bit integer is outside ±(2^53 − 1)');
  }
  return value;
}
