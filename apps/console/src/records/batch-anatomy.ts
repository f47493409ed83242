/** Names every byte of a record batch. One record is shown field by field, and the others as two blocks. Pure. */
import {
  batchCompression,
  batchHasLogAppendTime,
  batchIsControl,
  batchIsTransactional,
  batchPartitionLeaderEpoch,
  ByteReader,
  Compression,
  RecordCursor,
} from '@seatlog/kafka-protocol';
import type { AnnotatedBytes, BatchField, StoredBatch } from '@seatlog/view-contracts';
import { preview } from './preview.ts';

const MAX_UNPACKED_BYTES = 8 * 1024 * 1024;
const MAX_HEADERS = 8;

/** Describes the record at `offset` in detail. Returns null if the batch lacks it, and throws if the records are corrupt. */
export function describeBatch(batch: Uint8Array, offset: number): Omit<StoredBatch, 'file'> | null {
  const cursor = new RecordCursor(batch, 0, MAX_UNPACKED_BYTES);
  const stored = new FieldReader(batch);
  const unpacked = batchCompression(batch) === Compression.none ? null : new FieldReader(cursor.bytes);
  readHeader(stored, batch);
  if (!readRecords(unpacked ?? stored, cursor, offset)) return null;
  stored.skipTo(batch.length, 'compressed records', 'value', `${cursor.bytes.length} bytes when unpacked`);
  return {
    ...stored.result(),
    unpacked: unpacked?.result() ?? null,
    leaderEpoch: batchPartitionLeaderEpoch(batch),
    isMarker: batchIsControl(batch),
  };
}

class FieldReader extends ByteReader {
  readonly #fields: BatchField[] = [];

  /** Names the bytes that were read since the previous field, if there are any. */
  add(name: string, group: BatchField['group'], text: string | number): void {
    const from = this.#fields.at(-1)?.to ?? 0;
    if (this.position > from) this.#fields.push({ name, group, from, to: this.position, text: String(text) });
  }

  skipTo(position: number, name: string, group: BatchField['group'], text: string | number): void {
    this.advance(position - this.position);
    this.add(name, group, text);
  }

  /** Reads a length and that number of bytes. */
  addBytes(name: string, group: BatchField['group']): void {
    const length = this.varint();
    this.add(`${name} length`, 'record', length < 0 ? '-1: null' : length);
    this.add(name, group, preview(this.view(Math.max(0, length))));
  }

  result(): AnnotatedBytes {
    return { bytes: Buffer.from(this.bytes).toString('base64'), fields: this.#fields };
  }
}

function readHeader(reader: FieldReader, batch: Uint8Array): void {
  const orNone = (value: number) => (value === -1 ? '-1: none' : value);
  const time = (value: number) => (value < 0 ? orNone(value) : (new Date(value).toJSON() ?? value));
  reader.add('base offset', 'log', reader.int64());
  reader.add('batch length', 'log', `${reader.int32()} bytes follow`);
  reader.add('partition leader epoch', 'log', reader.int32());
  reader.add('magic', 'log', `${reader.int8()}, the version of the format`);
  reader.add('CRC-32C', 'checksum', reader.uint32().toString(16).padStart(8, '0'));
  reader.add('attributes', 'header', `${reader.int16()}: ${attributesOf(batch)}`);
  reader.add('last offset delta', 'header', reader.int32());
  reader.add('base timestamp', 'header', time(reader.int64()));
  reader.add('max timestamp', 'header', time(reader.int64()));
  reader.add('producer id', 'header', orNone(reader.int64()));
  reader.add('producer epoch', 'header', orNone(reader.int16()));
  reader.add('base sequence', 'header', orNone(reader.int32()));
  reader.add('records count', 'header', reader.int32());
}

function attributesOf(batch: Uint8Array): string {
  const [codec] = Object.entries(Compression).find(([, id]) => id === batchCompression(batch)) ?? [];
  return [
    codec === 'none' ? 'not compressed' : codec,
    batchIsTransactional(batch) ? 'in a transaction' : 'no transaction',
    ...(batchIsControl(batch) ? ['control batch'] : []),
    ...(batchHasLogAppendTime(batch) ? ['log append time'] : []),
  ].join(', ');
}

/** Returns false if no record has this offset. */
function readRecords(reader: FieldReader, cursor: RecordCursor, offset: number): boolean {
  let earlier = 0;
  let start = reader.position;
  for (; cursor.next() && cursor.offset < offset; earlier++) start = cursor.recordEnd;
  reader.skipTo(start, 'earlier records', 'record', earlier);
  if (earlier === cursor.recordCount || cursor.offset !== offset) return false;

  reader.add('record length', 'record', reader.varint());
  reader.add('record attributes', 'record', `${reader.int8()}, unused`);
  reader.add('timestamp delta', 'record', `${readVarlong(reader)} ms`);
  reader.add('offset delta', 'record', `${reader.varint()}, so the offset is ${cursor.offset}`);
  reader.addBytes('key', 'key');
  reader.addBytes('value', 'value');
  const headers = reader.varint();
  reader.add('headers count', 'record', headers);
  for (let header = 0; header < Math.min(headers, MAX_HEADERS); header++) {
    reader.addBytes('header key', 'key');
    reader.addBytes('header value', 'value');
  }
  reader.skipTo(cursor.recordEnd, 'more headers', 'record', headers - MAX_HEADERS);
  reader.skipTo(reader.bytes.length, 'later records', 'record', cursor.recordCount - earlier - 1);
  return true;
}

function readVarlong(reader: ByteReader): bigint {
  let zigzag = 0n;
  for (let shift = 0n; ; shift += 7n) {
    const byte = reader.uint8();
    zigzag |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return (zigzag >> 1n) ^ -(zigzag & 1n);
  }
}
