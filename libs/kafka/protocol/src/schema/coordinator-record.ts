/**
 * Record in `__consumer_offsets` or `__transaction_state`. Keys and values begin with an int16: the type of a key, or
 * the version of a value. A null value is a tombstone.
 */
import { ByteReader } from '../byte-reader.ts';
import { ByteWriter } from '../byte-writer.ts';
import type { RecordSchema } from './record-schema.ts';

export interface CoordinatorRecord {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** Keys have only one version, so Kafka stores the type in its place. */
const KEY_VERSION = 0;

export function keyWithType<Input>(type: number, schema: RecordSchema<unknown, Input>, body: Input): Uint8Array {
  const writer = new ByteWriter();
  writer.int16(type);
  schema.write(writer, body, KEY_VERSION);
  return writer.toBytes();
}

/** Writes the version and then the body. The consumer protocol and transaction markers have this layout too. */
export function valueWithVersion<Input>(
  version: number,
  schema: RecordSchema<unknown, Input>,
  body: Input,
): Uint8Array {
  const writer = new ByteWriter();
  writer.int16(version);
  schema.write(writer, body, version);
  return writer.toBytes();
}

export function splitPrefix(bytes: Uint8Array): { readonly prefix: number; readonly body: Uint8Array } {
  const prefix = new ByteReader(bytes).int16();
  return { prefix, body: bytes.subarray(2) };
}
