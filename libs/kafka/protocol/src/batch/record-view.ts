/** A record whose key, value and headers are decoded only when they are accessed. */
import { decodeHeaders, RecordCursor, type RecordHeader } from './record-cursor.ts';

export class RecordView {
  readonly offset: number;
  readonly timestamp: number;
  readonly #bytes: Uint8Array;
  readonly #keyStart: number;
  readonly #keyLength: number;
  readonly #valueStart: number;
  readonly #valueLength: number;
  readonly #headersStart: number;
  readonly #end: number;

  constructor(cursor: RecordCursor) {
    this.offset = cursor.offset;
    this.timestamp = cursor.timestamp;
    this.#bytes = cursor.bytes;
    this.#keyStart = cursor.keyStart;
    this.#keyLength = cursor.keyLength;
    this.#valueStart = cursor.valueStart;
    this.#valueLength = cursor.valueLength;
    this.#headersStart = cursor.headersStart;
    this.#end = cursor.recordEnd;
  }

  get key(): Uint8Array | null {
    if (this.#keyLength < 0) return null;
    return this.#bytes.subarray(this.#keyStart, this.#keyStart + this.#keyLength);
  }

  get value(): Uint8Array | null {
    if (this.#valueLength < 0) return null;
    return this.#bytes.subarray(this.#valueStart, this.#valueStart + this.#valueLength);
  }

  get headers(): readonly RecordHeader[] {
    return decodeHeaders(this.#bytes, this.#headersStart, this.#end);
  }
}

/** Decodes all records of the batch at `position`. Includes control records; the caller must filter them. */
export function decodeRecords(batch: Uint8Array, position = 0): RecordView[] {
  const cursor = new RecordCursor(batch, position);
  const records: RecordView[] = [];
  while (cursor.next()) records.push(new RecordView(cursor));
  return records;
}

/** Calls `visit` for each record. All calls get the same cursor, so copy what you need after the call. */
export function visitRecords(batch: Uint8Array, visit: (cursor: RecordCursor) => void): void {
  const cursor = new RecordCursor(batch);
  while (cursor.next()) visit(cursor);
}
